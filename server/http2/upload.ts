// Accounts for the memory of one gRPC, JSON or WebSocket request until its handler runs. A large
// request must reserve its full size before the rest of it may arrive. If the sender is slow, the
// reservation expires, and the request continues with only its received bytes counted.

import type { ClientMemory } from '../../lib/base/client-memory.ts';
import type { Owner } from '../../lib/base/fair-share.ts';
import { type Client, Hold, type Holder } from '../../lib/base/memory-pool.ts';

export type UploadPools = Pick<ClientMemory, 'requests' | 'uploads'>;

export class Upload implements Holder {
  /** A user or an address. On overflow, the owner with the most bytes loses its oldest request. */
  readonly owner: Owner;
  readonly #memory: UploadPools;
  readonly #body: Hold;
  #claim: Hold | undefined = undefined;
  #movedBytes = 0;

  /** `refuse` ends the request. */
  constructor(memory: UploadPools, owner: string, refuse: () => void) {
    this.owner = owner;
    this.#memory = memory;
    const onEvict = (): void => {
      this.release();
      refuse();
    };
    this.#body = new Hold(memory.requests, this, { takeMovedBytes: () => 0, onEvict });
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

  /** Reserves the request's full size. Returns true, or calls `onRoom` once it is reserved. */
  claim(client: Client, sizeBytes: number, onRoom: () => void): boolean {
    this.#claim = new Hold(this.#memory.uploads, client, this);
    return this.#claim.take(sizeBytes, onRoom);
  }

  /** Counts a complete request that awaits its handler. If `isLarge`, it delays other uploads. */
  keep(client: Client, sizeBytes: number, isLarge: boolean): void {
    // Many slow uploads can finish at once. Reserving for all would take other users' shares.
    const staysExpired = this.#claim?.isExpired === true && !this.#memory.uploads.hasRoom(client);
    if (!staysExpired && (isLarge || this.#claim !== undefined)) {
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

  onEvict(): void {
    this.#claim?.expireReservation();
  }
}
