// Counts the deleted records that may still be on the disk, and removes them: in place where
// RocksDB can be asked to, and otherwise by a copy of the records in use.

import { existsSync } from 'node:fs';
import { diskSpaceSync } from '../../../../lib/process/disk-space.ts';
import type { Generation } from './generation.ts';
import { canCompact } from './native-compaction.ts';
import { checkRoom, neededBytes, reclaim } from './reclaim.ts';

/** The largest store that a defragmentation copies, which takes a second or two. */
const COPIED_STORE_BYTES_MAX = 256 * 1024 * 1024;

/**
 * The least garbage assumed in newly opened files, as a fraction of their size. The size in use
 * overstates small records, so comparing the two sizes can miss garbage.
 */
const UNKNOWN_GARBAGE_FRACTION = 1 / 16;

export interface GarbageHost {
  readonly liveGeneration: Generation;
  readonly hasOldLayout: boolean;
  sizeInUseBytes(): number;
  rewrite(): Promise<void>;
}

export class Garbage {
  readonly #store: GarbageHost;
  /** Running totals of the bytes deleted from the store, and of those removed from the disk. */
  #deletedBytes = 0;
  #removedBytes = 0;
  /** Replaced files that hold deleted records, and were kept for open views. */
  #stale: readonly string[] = [];
  #running: Promise<unknown> = Promise.resolve();
  /** The removal that has not begun yet, which further callers share. */
  #next: Promise<void> | undefined = undefined;

  constructor(store: GarbageHost) {
    this.#store = store;
    this.estimate();
  }

  /** The uncompressed size of the garbage. An upper bound, since RocksDB frees some by itself. */
  get sizeBytes(): number {
    return this.#deletedBytes - this.#removedBytes;
  }

  /** True while an open view keeps files with records that `remove` has dropped. */
  get hasStaleFiles(): boolean {
    return this.#stale.some((file) => existsSync(file));
  }

  /** The free disk space that `remove` needs. */
  get neededBytes(): number {
    const { liveGeneration } = this.#store;
    const how = this.isRemovedInPlace ? 'inPlace' : 'copy';
    return neededBytes(liveGeneration, this.#store.sizeInUseBytes(), how);
  }

  get isRemovedInPlace(): boolean {
    return !this.#store.hasOldLayout && canCompact();
  }

  add(sizeBytes: number): void {
    this.#deletedBytes += sizeBytes;
  }

  /** Estimates the garbage from the size of the files, when their deletions were not counted. */
  estimate(): void {
    const storedBytes = this.#store.liveGeneration.state.storedBytes();
    const surplusBytes = storedBytes - this.#store.sizeInUseBytes();
    this.#removedBytes = this.#deletedBytes;
    this.add(Math.max(surplusBytes, Math.ceil(UNKNOWN_GARBAGE_FRACTION * storedBytes)));
  }

  /** Runs a rewrite, and then counts all earlier deletions as removed. */
  async removeBy(work: () => Promise<void>): Promise<void> {
    const deletedBytes = this.#deletedBytes;
    await work();
    this.#removedBytes = Math.max(this.#removedBytes, deletedBytes);
  }

  /**
   * Removes the records that were deleted before this call. Throws before it writes if space is
   * short. `prefersCopy`: a small store is copied if that fits, which also merges small blocks.
   */
  remove(prefersCopy: boolean = false): Promise<void> {
    this.#next ??= this.#running.then(() => {
      this.#next = undefined;
      return this.#remove(prefersCopy);
    });
    this.#running = this.#next.catch(() => undefined);
    return this.#next;
  }

  async #remove(prefersCopy: boolean): Promise<void> {
    const live = this.#store.liveGeneration;
    const inUseBytes = this.#store.sizeInUseBytes();
    const copyBytes = neededBytes(live, inUseBytes, 'copy');
    const isSmall = prefersCopy && inUseBytes < COPIED_STORE_BYTES_MAX;
    if (
      (isSmall && diskSpaceSync(live.path).freeBytes >= 2 * copyBytes) ||
      !this.isRemovedInPlace
    ) {
      checkRoom(live, copyBytes);
      return this.#store.rewrite();
    }
    try {
      await this.removeBy(async () => {
        this.#stale = await reclaim(live, inUseBytes);
      });
    } catch (error) {
      if (live === this.#store.liveGeneration) throw error;
      // A snapshot has replaced the store, and has closed the old one.
      await this.#remove(prefersCopy);
    }
  }
}
