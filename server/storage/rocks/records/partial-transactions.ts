// Handles transactions too large for one batch. Their records are written in parts, preceded by a
// mark with their revision that the final batch deletes. If startup finds the mark, it rolls back
// all records from that revision on, and the transaction is replayed from the log.

import { mainOf, type Revision, RevisionKeyScratch } from '../../../../lib/base/revision-key.ts';
import type { Generation } from '../generations/generation.ts';
import { SLICE_ROWS } from '../limits.ts';
import { UNFINISHED_KEY } from '../own-keys.ts';
import { type Layout, scanFrom } from './layout.ts';

/** The mark's value: the key of the first record to roll back. */
function markOf(main: number): Uint8Array {
  return new RevisionKeyScratch().encode(main, 0, false).slice();
}

export function markUnfinished(generation: Generation, main: number): void {
  generation.putMeta(UNFINISHED_KEY, markOf(main));
}

export function unmarkUnfinished(generation: Generation): void {
  generation.deleteMeta(UNFINISHED_KEY);
}

/** Deletes the records from `mark` on, then the mark itself. */
export function rollBackPartial(generation: Generation, layout: Layout, mark: Uint8Array): void {
  for (let from: Revision | undefined = { main: mainOf(mark), sub: 0 }; from !== undefined;) {
    const records = scanFrom(layout, from, SLICE_ROWS);
    layout.remove(records);
    layout.write();
    from = records.at(-1);
  }
  unmarkUnfinished(generation);
  generation.write();
}
