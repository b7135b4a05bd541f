// The flag --bump-revision, and the mark with which a database asks for a revision from the clock.

import { equalBytes } from '../../lib/base/bytes.ts';
import { RAISE_MARK_KEY } from '../../lib/base/revision-raise.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { BboltReader, type Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { ROWS_PER_BATCH } from './limits.ts';
import { META_BUCKET } from './revision-record.ts';

/** A number is added to the revision. `auto` also leaves the mark of lib/base/revision-raise.ts. */
export type RevisionBump = number | 'auto';

/** Undefined without the flag. Throws ExitError. */
export function readRevisionBump(flags: FlagSet): RevisionBump | undefined {
  if (!flags.changed('bump-revision')) return undefined;
  const text = flags.text('bump-revision');
  if (text === 'auto') return text;
  const bump = Number(text.replaceAll('_', '') || Number.NaN);
  if (Number.isSafeInteger(bump) && bump >= 0) return bump;
  throw badArgs(`--bump-revision takes a number or auto, got ${JSON.stringify(text)}`);
}

/** The records of the bucket "meta", in order, with or without the mark. */
export function withRaiseMark(meta: Iterable<Pair>, isMarked: boolean): Pair[] {
  const pairs = [...meta].filter(([key]) => !equalBytes(key, RAISE_MARK_KEY));
  if (isMarked) pairs.push([RAISE_MARK_KEY, Uint8Array.of(1)]);
  return pairs.sort((a, b) => Buffer.compare(a[0], b[0]));
}

/** Copies a database, and adds the mark. */
export async function copyWithRaiseMark(source: string, target: string): Promise<void> {
  const file = NODE_FILE_SYSTEM.open(source, 'read');
  try {
    const reader = new BboltReader(file);
    const others = reader.bucketNames().filter((name) => !equalBytes(name, META_BUCKET));
    const buckets = [
      { name: META_BUCKET, batches: [withRaiseMark(reader.pairs(META_BUCKET), true)] },
      ...others.map((name) => ({ name, batches: reader.batches(name, ROWS_PER_BATCH) })),
    ];
    await writeBboltFile(
      target,
      buckets.sort((a, b) => Buffer.compare(a.name, b.name)),
    );
  } finally {
    file.close();
  }
}
