// Limits the calls waiting in this member's queues and decides when to delete their keys. Calls
// with the same lease and name share a key, as when a client retries. The last to leave deletes it,
// unless one of them succeeded.

import { FairShare, type Owner } from '../../../lib/base/fair-share.ts';

/**
 * Calls that wait for a lock, for a leadership, or watch a leader: each holds a watcher, some 2 KB
 * in all.
 */
const QUEUED_CALLS_MAX = 100_000;

interface SharedKey {
  calls: number;
  /** True while the key exists only for these waiting calls. */
  isTheirs: boolean;
}

export class Places {
  readonly #keys: Map<string, SharedKey> = new Map();
  readonly #calls: FairShare = new FairShare(QUEUED_CALLS_MAX);

  /** The number of calls in progress. */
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

  /** The call succeeded, so the key now belongs to its client. */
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

/** Latin-1 maps distinct keys to distinct strings. */
function nameOf(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString('latin1');
}
