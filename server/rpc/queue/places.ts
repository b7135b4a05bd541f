// Owns what the calls of this member that wait in a queue have in common: how many there may be,
// and whose key is deleted when a call ends. Calls with one lease and one name share one key, as
// happens when a client asks again before its first call has ended: the last of them deletes it,
// and none does once one of them was told that it is in front.

import { FairShare, type Owner } from '../../../lib/base/fair-share.ts';
import { QUEUED_CALLS_MAX } from '../limits.ts';

interface SharedKey {
  calls: number;
  /** True while the key is there only for the sake of these calls. */
  isTheirs: boolean;
}

export class Places {
  readonly #keys: Map<string, SharedKey> = new Map();
  readonly #calls: FairShare = new FairShare(QUEUED_CALLS_MAX);

  /** Calls from their beginning to their end. */
  get callCount(): number {
    return this.#calls.total;
  }

  /** False when too many calls wait already. */
  enter(owner: Owner): boolean {
    return this.#calls.take(owner);
  }

  exit(owner: Owner): void {
    this.#calls.release(owner);
  }

  /** `isNew`: the call has just created the key. */
  take(key: Uint8Array, isNew: boolean): void {
    const name = nameOf(key);
    const shared = this.#keys.get(name);
    if (shared === undefined) this.#keys.set(name, { calls: 1, isTheirs: isNew });
    else {
      shared.calls++;
      shared.isTheirs ||= isNew;
    }
  }

  /** The call was answered: the key is its client's now. */
  keep(key: Uint8Array): void {
    const shared = this.#keys.get(nameOf(key));
    if (shared !== undefined) shared.isTheirs = false;
    this.leave(key);
  }

  /** True when the key has to be deleted. */
  leave(key: Uint8Array): boolean {
    const name = nameOf(key);
    const shared = this.#keys.get(name);
    if (shared === undefined) return false;
    shared.calls--;
    if (shared.calls > 0) return false;
    this.#keys.delete(name);
    return shared.isTheirs;
  }
}

/** Every key has a name of its own, whatever its bytes are. */
function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
