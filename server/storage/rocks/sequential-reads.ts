// Owns noticing that lists of revisions go through the store in its own order, as they do for keys
// that were written in theirs: an import, a mirror, a queue. RocksDB reads the blocks of a list one
// by one and tells the system not to read ahead, so that each 4 KiB that is not in memory is a wait
// for the disk. Pure.

import { READ_AHEAD_INTERVAL_BYTES, SEQUENTIAL_REVISIONS_PER_RECORD } from './limits.ts';

/** One list of records that was read. */
export interface ListRead {
  readonly firstMain: number;
  readonly lastMain: number;
  readonly count: number;
  readonly sizeBytes: number;
}

export class SequentialReads {
  #lastMain = 0;
  /** Read in order since the last reading ahead. */
  #sizeBytes = 0;

  /** True when it is time to read ahead, from the end of this list on. */
  note({ firstMain, lastMain, count, sizeBytes }: ListRead): boolean {
    const spanMax = count * SEQUENTIAL_REVISIONS_PER_RECORD;
    const isNear = (from: number, to: number): boolean => to >= from && to - from <= spanMax;
    const goesOn = isNear(this.#lastMain, firstMain) && isNear(firstMain, lastMain);
    this.#lastMain = lastMain;
    this.#sizeBytes = goesOn ? this.#sizeBytes + sizeBytes : 0;
    if (this.#sizeBytes < READ_AHEAD_INTERVAL_BYTES) return false;
    this.#sizeBytes = 0;
    return true;
  }
}
