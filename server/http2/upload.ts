// The memory of one request from its first bytes to its handler, for gRPC, JSON and WebSocket
// alike. The rest of a large request may arrive only when there is memory for all of it. A sender
// that is slow loses that claim, but not its request: then only what it has sent counts.

import type { ClientMemory } from '../../lib/base/client-memory.ts';
import type { Owner } from '../../lib/base/fair-share.ts';
import { type Client, Hold, type Holder } from '../../lib/base/memory-pool.ts';

export type UploadPools = Pick<ClientMemory, 'requests' | 'uploads'>;

export class Upload implements Holder {
  /** A user, or an address. It loses its oldest request first if it has the most. */
  readonly owner: Owner;
  readonly #memory: UploadPools;
  readonly #body: Hold;
  #claim: Hold | undefined = undefined;
  #movedBytes = 0;

  /** `refuse` ends the request. */
  constructor(memory: UploadPools, owner: string, refuse: () => void) {
    this.owner = owner;
    this.#memory = memory;
    const onYield = (): void => {
      this.release();
      refuse();
    };
    this.#body = new Hold(memory.requests, this, { takeMovedBytes: () => 0, onYield });
  }

  get heldBytes(): number {
    return this.#body.sizeBytes;
  }

  get hasClaim(): boolean {
    return this.#claim !== undefined;
  }

  /** Counts the memory of the request after `receivedBytes` more have arrived. May refuse it. */
  hold(sizeBytes: number, receivedBytes = 0): void {
    this.#movedBytes += receivedBytes;
    this.#body.resize(sizeBytes);
  }

  /** True if the request may arrive whole. Otherwise calls `onRoom` when it may. */
  claim(client: Client, sizeBytes: number, onRoom: () => void): boolean {
    this.#claim = new Hold(this.#memory.uploads, client, this);
    return this.#claim.take(sizeBytes, onRoom);
  }

  /** The request is whole and waits for the server. If `isLarge`, further uploads wait for it. */
  keep(client: Client, sizeBytes: number, isLarge: boolean): void {
    // Any number of lapsed claims can end at once, and would take the share of other users.
    const staysLapsed = this.#claim?.isLapsed === true && !this.#memory.uploads.hasRoom(client);
    if (!staysLapsed && (isLarge || this.#claim !== undefined)) {
      this.#claim?.resize(0);
      this.#claim = new Hold(this.#memory.uploads, client);
      this.#claim.resize(sizeBytes);
    }
    this.#body.resize(sizeBytes);
  }

  release(): void {
    this.#claim?.resize(0);
    this.#body.resize(0);
  }

  takeMovedBytes(): number {
    const movedBytes = this.#movedBytes;
    this.#movedBytes = 0;
    return movedBytes;
  }

  onYield(): void {
    this.#claim?.lapse();
  }
}
