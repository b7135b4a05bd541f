// Adapts a member's flushes, some seconds after writes and only while its disk has room. A tiny
// store that is written slowly flushes early, which frees a memtable of deleted history. One that
// got small files on a nearly full disk gets the usual ones back.

import type { Logger } from '../../../lib/base/logger.ts';
import { FLUSH_BYTES_MAX } from '../../../lib/base/memory-budget.ts';
import { diskSpaceOf } from '../../../lib/process/disk-space.ts';
import { setTimeout } from '../../../lib/process/real-timers.ts';
import type { WatchedStore } from './compression-watch.ts';
import { storeReserveBytes } from './generations/reserve.ts';
import { stepBytesWithin } from './generations/tuning.ts';

/** A memtable of this size is flushed if less than that was written in the last interval. */
const EARLY_FLUSH_BYTES = 16 * 1024 * 1024;
const FLUSH_WATCH_MS = 10_000;

/** An early flush or a larger one takes up to this many flushes of space, for a table and logs. */
const SPARE_FLUSHES = 3;

export class FlushWatch {
  readonly #store: WatchedStore;
  /** The size of a flush that a start would choose. */
  readonly #flushBytes: number;
  readonly #logger: Logger;
  /** Bytes written since the last check. */
  #writtenBytes = 0;
  #isPlanned = false;

  constructor(store: WatchedStore, flushBytes: number, logger: Logger) {
    this.#store = store;
    this.#flushBytes = flushBytes;
    this.#logger = logger;
  }

  onWritten(sizeBytes: number): void {
    this.#writtenBytes += sizeBytes;
    if (!this.#isPlanned) this.#plan();
  }

  /** Never rejects. */
  async check(): Promise<void> {
    const isBusy = this.#writtenBytes >= EARLY_FLUSH_BYTES;
    this.#writtenBytes = 0;
    this.#isPlanned = false;
    if (isBusy) this.#plan();
    if (this.#dueStep(isBusy) === undefined) return;
    const space = await diskSpaceOf(this.#store.liveGeneration.path).catch(() => undefined);
    const step = this.#dueStep(isBusy);
    if (step === undefined || space === undefined) return;
    if (space.freeBytes < this.#roomyBytes(space.totalBytes)) return;
    const live = this.#store.liveGeneration;
    // A failed flush also fails the next write, which reports it.
    if (step === 'flush') await live.flush().catch(() => undefined);
    else if (await live.enlargeFlushes(this.#flushBytes)) {
      this.#logger.info('the disk has room, so the store has its usual files and reserve again');
    }
  }

  /** The free space that leaves the reserve of a store with the usual files. */
  #roomyBytes(diskBytes: number): number {
    const flushBytes = this.#flushBytes;
    const stepBytes = stepBytesWithin(diskBytes, flushBytes);
    const tableBytes = this.#store.liveGeneration.state.tableBytes();
    const reserveBytes = storeReserveBytes({ flushBytes, stepBytes, tableBytes }, diskBytes);
    return reserveBytes + SPARE_FLUSHES * flushBytes;
  }

  #plan(): void {
    this.#isPlanned = true;
    setTimeout(() => void this.check(), FLUSH_WATCH_MS).unref();
  }

  #dueStep(isBusy: boolean): 'flush' | 'enlarge' | undefined {
    const store = this.#store;
    if (store.replacer.isChanging) return undefined;
    const { flushBytes, state } = store.liveGeneration;
    if (state.isFlushing()) return undefined;
    if (flushBytes < this.#flushBytes) return 'enlarge';
    // The value cache holds all of such a store. A larger one would be read more slowly from its
    // tables, and rewritten more often.
    const pays = flushBytes === FLUSH_BYTES_MAX && store.sizeInUseBytes() < EARLY_FLUSH_BYTES;
    return pays && !isBusy && state.memtableBytes() >= EARLY_FLUSH_BYTES ? 'flush' : undefined;
  }
}
