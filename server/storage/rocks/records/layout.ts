// How the committed revisions of a generation are stored: in blocks (format 3), or one row each
// (formats 1 and 2).

import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import type { Revision } from '../../../../lib/base/revision-key.ts';

export type RecordName = Omit<RevisionRecord, 'value'>;

/** See Backend.scanRevisions. */
export interface ScanRange {
  readonly fromMain: number;
  readonly fromSub: number;
  readonly toMain: number;
  readonly limit: number;
}

/** Nothing may be read between a change and `write`. */
export interface Layout {
  /** No record comes before this revision. */
  first(): Revision;
  last(): Revision | undefined;
  get(main: number, sub: number, tombstone: boolean): Uint8Array | undefined;
  /** See Backend.getRevisions. */
  getMany(
    mains: ArrayLike<number>,
    subs: ArrayLike<number>,
    bytesMax: number,
  ): (Uint8Array | undefined)[];
  scan(range: ScanRange): RevisionRecord[];
  /** At most once for each write, and before `append`. Ignores records that are not there. */
  remove(names: readonly RecordName[]): void;
  append(main: number, sub: number, tombstone: boolean, value: Uint8Array): void;
  /** Writes the changes, with whatever else is in the generation's batch. */
  write(): void;
}

/** Records from a revision on; see Backend.scanRevisions. */
export function scanFrom(layout: Layout, { main, sub }: Revision, limit: number): RevisionRecord[] {
  return layout.scan({ fromMain: main, fromSub: sub, toMain: Number.MAX_SAFE_INTEGER, limit });
}

/** The revision after the last record. */
export function endOf(layout: Layout): Revision {
  const last = layout.last();
  return last === undefined ? { main: 0, sub: 0 } : { main: last.main, sub: last.sub + 1 };
}
