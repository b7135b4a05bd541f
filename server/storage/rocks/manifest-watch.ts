// Keeps RocksDB's manifest short. It gains an edit with each flush and compaction, and a start
// reads them all. RocksDB begins a new one only when it opens or at 1 GiB, and the binding has no
// option for that size. So the store is reopened while it serves.

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Logger } from '../../../lib/base/logger.ts';
import { diskSpaceOf } from '../../../lib/process/disk-space.ts';
import type { WatchedStore } from './compression-watch.ts';
import { StoreFatalError } from './errors.ts';
import { MANIFEST_CHECK_BYTES, MANIFEST_GROWTH_BYTES_MAX, REOPEN_ROOM_FACTOR } from './limits.ts';
import { keptFreeBytes } from './room-check.ts';

export class ManifestWatch {
  readonly #store: WatchedStore;
  readonly #logger: Logger;
  readonly #onFatal: (error: Error) => void;
  #writtenBytes = 0;
  /** The size of the manifest after the last attempt, so that a failure is not repeated soon. */
  #leftBytes = 0;
  #isChecking = false;

  constructor(store: WatchedStore, logger: Logger, onFatal: (error: Error) => void) {
    this.#store = store;
    this.#logger = logger;
    this.#onFatal = onFatal;
  }

  onWritten(sizeBytes: number): void {
    this.#writtenBytes += sizeBytes;
    if (this.#writtenBytes >= MANIFEST_CHECK_BYTES && !this.#isChecking) void this.check();
  }

  /** Never rejects. */
  async check(): Promise<void> {
    this.#writtenBytes = 0;
    this.#isChecking = true;
    // Files vanish while they are measured; the next check will tell.
    const isDue = await this.#isDue().catch(() => false);
    if (isDue && !this.#store.replacer.isChanging) await this.#reopen();
    this.#isChecking = false;
  }

  async #isDue(): Promise<boolean> {
    if (this.#store.hasOldLayout) return false;
    const manifestBytes = await this.#bytesOf(/^MANIFEST-/);
    if (manifestBytes < this.#leftBytes + MANIFEST_GROWTH_BYTES_MAX) return false;
    const { path, flushBytes } = this.#store.liveGeneration;
    const copiedBytes = manifestBytes + (await this.#bytesOf(/\.log$/));
    const neededBytes = REOPEN_ROOM_FACTOR * (copiedBytes + flushBytes) + keptFreeBytes(path);
    return (await diskSpaceOf(path)).freeBytes >= neededBytes;
  }

  async #reopen(): Promise<void> {
    try {
      await this.#store.replacer.reopenLive();
      this.#logger.info('began a new manifest of the store');
    } catch (error) {
      if (error instanceof StoreFatalError) this.#onFatal(error);
      else this.#logger.warn('failed to begin a new manifest of the store', { error });
    }
    this.#leftBytes = await this.#bytesOf(/^MANIFEST-/).catch(() => this.#leftBytes);
  }

  async #bytesOf(pattern: RegExp): Promise<number> {
    const { path } = this.#store.liveGeneration;
    let sum = 0;
    for (const name of await readdir(path)) {
      if (pattern.test(name)) sum += (await stat(join(path, name))).size;
    }
    return sum;
  }
}
