// Limits the total memory of a member's watchers. They live on V8's heap, and exhausting it kills
// the process. etcd has no such limit.

import { LONG_WATCHED_BYTES_MAX, SHORT_WATCHED_BYTES_MAX, WATCHER_BYTES } from './limits.ts';
import type { Watcher } from './watcher.ts';

export class WatchBudget {
  #leftBytes: number;
  /** Long keys also cost time: every change is compared with them. */
  #leftLongBytes: number = LONG_WATCHED_BYTES_MAX;

  constructor(sizeBytes: number) {
    this.#leftBytes = sizeBytes;
  }

  /** Whether there is room for a watcher whose key and range end have `keyBytes` together. */
  fits(keyBytes: number): boolean {
    if (WATCHER_BYTES + keyBytes > this.#leftBytes) return false;
    return keyBytes <= SHORT_WATCHED_BYTES_MAX || keyBytes <= this.#leftLongBytes;
  }

  take(watcher: Watcher): void {
    this.#change(watcher, -1);
  }

  release(watcher: Watcher): void {
    this.#change(watcher, 1);
  }

  #change({ key, end = '' }: Watcher, sign: number): void {
    const keyBytes = key.length + end.length;
    this.#leftBytes += sign * (WATCHER_BYTES + keyBytes);
    if (keyBytes > SHORT_WATCHED_BYTES_MAX) this.#leftLongBytes += sign * keyBytes;
  }
}
