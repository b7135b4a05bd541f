// Scans the key index for a viewer, in slices. Scans take turns, so that many of them block the
// event loop no longer than one.

import { EtcdError } from '../../lib/base/errors.ts';
import { FairShare } from '../../lib/base/fair-share.ts';
import type { LongWork } from '../../lib/process/long-work.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { Binary } from './api.ts';
import { binaryOf, boundOf, bytesOf, withPrefix } from './intervals.ts';
import { SCANS_MAX } from './limits.ts';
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

/** No client can name the empty key, whose record holds the place of a raised revision. */
const FIRST_KEY: Binary = '\0';

export class Scanner {
  readonly store: MvccStore;
  readonly #work: LongWork;
  readonly #scans: FairShare = new FairShare(SCANS_MAX);

  constructor(store: MvccStore, work: LongWork) {
    this.store = store;
    this.#work = work;
  }

  /** Rejects with compacted, futureRev or tooManyRequests, and when the viewer is gone. */
  async scan(viewer: Viewer, scan: Scan): Promise<void> {
    const owner = ownerOfViewer(viewer);
    if (!this.#scans.take(owner)) throw new EtcdError('tooManyRequests');
    try {
      let from = scan.from || FIRST_KEY;
      for (const { begin, end } of withPrefix(viewer.read, scan.prefix)) {
        if (from < begin) from = begin;
        while (from < end) from = await this.#walk(viewer, scan, from, end);
      }
    } finally {
      this.#scans.release(owner);
    }
  }

  /** The current keys of a prefix that the viewer may read. */
  count({ read }: Viewer, prefix: Binary): number {
    return withPrefix(read, prefix).reduce(
      (sum, { begin, end }) =>
        sum + this.store.index.countLive(bytesOf(begin || FIRST_KEY), boundOf(end)),
      0,
    );
  }

  /** Visits the keys of one interval. Resolves with the key at which to continue. */
  #walk(viewer: Viewer, { revision, visit }: Scan, begin: Binary, end: Binary): Promise<Binary> {
    const { store } = this;
    const bound = boundOf(end);
    let from = begin;
    /** The index's cursor is at the key before `from`. Other work moves it between slices. */
    let isWalking = false;
    const visitNext = (): boolean => {
      if (!isWalking) {
        viewer.signal.throwIfAborted();
        if (!store.isReady) return false;
        checkRevision(store, revision);
      }
      const { index } = store;
      if (!(isWalking ? index.walkNext() : index.walk(bytesOf(from), bound))) {
        from = end;
        return false;
      }
      const row = index.walkId();
      const key = binaryOf(index.keyView(row));
      const next = visit(key, row);
      isWalking = next === undefined;
      from = next ?? `${key}\0`;
      return next === undefined || next < end;
    };
    return new Promise((resolve, reject) => {
      this.#work.runLater({
        owner: ownerOfViewer(viewer),
        step: () => {
          try {
            return visitNext();
          } catch (error) {
            reject(error);
            return false;
          }
        },
        afterSlice: (hasMore) => {
          isWalking = false;
          if (!hasMore) resolve(from);
        },
      });
    });
  }
}

function checkRevision(store: MvccStore, revision: number = store.revision): void {
  if (revision < store.compactRevision) throw new EtcdError('compacted');
  if (revision > store.revision) throw new EtcdError('futureRev');
}
