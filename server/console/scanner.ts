// Scans the key index for a viewer, in slices. Scans take turns, so that many of them block the
// event loop no longer than one.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { FairShare } from '../../lib/base/fair-share.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { Binary } from './api.ts';
import { binaryOf, boundOf, bytesOf, withPrefix } from './intervals.ts';
import { SCAN_SLICE_MS, SCANS_MAX } from './limits.ts';
import type { Viewer } from './viewer.ts';
import { ownerOfViewer } from './viewer.ts';

export interface Scan {
  readonly prefix: Binary;
  readonly from?: Binary;
  /** The oldest revision that `visit` looks at. Without one, a compaction does not end it. */
  readonly revision?: number;
  /**
   * Called with each key and its index row, including deleted keys. Returns a later key to skip to,
   * the same key to be called again, END to stop, or nothing to continue. It must not search the
   * index, which would move the cursor.
   */
  readonly visit: (key: Binary, row: number) => Binary | undefined;
}

export class Scanner {
  readonly store: MvccStore;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  #lastTurn: Promise<void> = Promise.resolve();
  readonly #scans: FairShare = new FairShare(SCANS_MAX);

  constructor(store: MvccStore, clock: Clock, scheduler: Scheduler) {
    this.store = store;
    this.#clock = clock;
    this.#scheduler = scheduler;
  }

  /** Rejects with compacted, futureRev or tooManyRequests, and when the viewer is gone. */
  async scan(viewer: Viewer, scan: Scan): Promise<void> {
    const { read, signal } = viewer;
    const owner = ownerOfViewer(viewer);
    if (!this.#scans.take(owner)) throw new EtcdError('tooManyRequests');
    try {
      let from = scan.from ?? '';
      for (const { begin, end } of withPrefix(read, scan.prefix)) {
        if (from < begin) from = begin;
        while (from < end) {
          await this.#nextTurn();
          signal.throwIfAborted();
          if (this.store.isReady) from = this.#slice(from, end, scan);
        }
      }
    } finally {
      this.#scans.release(owner);
    }
  }

  /** The current keys of a prefix that the viewer may read. */
  count({ read }: Viewer, prefix: Binary): number {
    return withPrefix(read, prefix).reduce(
      (sum, { begin, end }) => sum + this.store.index.countLive(bytesOf(begin), boundOf(end)),
      0,
    );
  }

  #nextTurn(): Promise<void> {
    this.#lastTurn = this.#lastTurn.then(() => new Promise((done) => this.#scheduler.soon(done)));
    return this.#lastTurn;
  }

  /** Returns the key at which to continue. */
  #slice(from: Binary, end: Binary, { revision = this.store.revision, visit }: Scan): Binary {
    if (revision < this.store.compactRevision) throw new EtcdError('compacted');
    if (revision > this.store.revision) throw new EtcdError('futureRev');
    const { index } = this.store;
    const bound = boundOf(end);
    const endMs = this.#clock.monotonicMs() + SCAN_SLICE_MS;
    let isMore = index.walk(bytesOf(from), bound);
    while (isMore) {
      const row = index.walkId();
      const key = binaryOf(index.keyView(row));
      const next = visit(key, row);
      if (next !== undefined && next >= end) return next;
      if (this.#clock.monotonicMs() >= endMs) return next ?? `${key}\0`;
      isMore = next === undefined ? index.walkNext() : index.walk(bytesOf(next), bound);
    }
    return end;
  }
}
