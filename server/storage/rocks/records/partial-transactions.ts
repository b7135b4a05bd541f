// Owns transactions that are too big for one batch of the database. Their records are written in
// parts, and before the first of them a mark with their revision, which goes with the batch that
// ends them. A start that finds the mark takes all records from that revision on back: the log has
// the transaction, and it is applied again from the beginning.

import { mainOf, type Revision, RevisionKeyScratch } from '../../../../lib/base/revision-key.ts';
import type { Generation } from '../generations/generation.ts';
import { SLICE_ROWS } from '../limits.ts';
import { type Layout, scanFrom } from './layout.ts';
import { UNFINISHED_KEY } from './meta-buckets.ts';

/** What is written under the mark: the key of the first record that may have to go. */
function markOf(main: number): Uint8Array {
  return new RevisionKeyScratch().encode(main, 0, false).slice();
}

export function markUnfinished(generation: Generation, main: number): void {
  generation.putMeta(UNFINISHED_KEY, markOf(main));
}

export function unmarkUnfinished(generation: Generation): void {
  generation.deleteMeta(UNFINISHED_KEY);
}

/** Takes the records from `mark` on out of the database, then the mark itself. */
export function takeBackUnfinished(generation: Generation, layout: Layout, mark: Uint8Array): void {
  for (let from: Revision | undefined = { main: mainOf(mark), sub: 0 }; from !== undefined; ) {
    const records = scanFrom(layout, from, SLICE_ROWS);
    layout.remove(records);
    layout.write();
    from = records.at(-1);
  }
  unmarkUnfinished(generation);
  generation.write();
}
