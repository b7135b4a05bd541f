// Owns transactions that are too big for one batch of the database. Their records are written in
// parts, and before the first of them a mark with their revision, which goes with the batch that
// ends them. A start that finds the mark takes all records from that revision on back: the log has
// the transaction, and it is applied again from the beginning.

import { at } from '../../../lib/base/assert.ts';
import type { Generation } from './generation.ts';
import { SLICE_ROWS } from './limits.ts';
import { UNFINISHED_KEY } from './meta-buckets.ts';
import { RevisionKeyScratch } from './revision-key.ts';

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
export function takeBackUnfinished(generation: Generation, mark: Uint8Array): void {
  let from = mark;
  for (let finished = false; !finished; ) {
    const { rows } = generation.scan('revisions', from, undefined, SLICE_ROWS);
    finished = rows.length < 2 * SLICE_ROWS;
    for (let i = 0; i < rows.length; i += 2) generation.deleteRevision(at(rows, i));
    // The next scan begins at the last of them, not before a growing number of deleted ones.
    if (rows.length > 0) from = at(rows, rows.length - 2);
    generation.write();
  }
  unmarkUnfinished(generation);
  generation.write();
}
