// The flag --bump-revision, and the mark with which a database asks for a revision from the clock.

import { concatBytes, EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { RESTORE_BUMP } from '../../lib/base/limits.ts';
import { RAISE_MARK_KEY, raisedRevision } from '../../lib/base/revision-raise.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { BboltReader, type Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { ROWS_PER_BATCH } from './limits.ts';
import { META_BUCKET, MetaKey, metaValue } from './revision-record.ts';

/** A number is added to the revision. `auto` also leaves the mark of lib/base/revision-raise.ts. */
export type RevisionBump = number | 'auto';

export type MetaChange = readonly [key: Uint8Array, value: Uint8Array | undefined];

/**
 * `auto` for the only member of a cluster. It needs no agreement, so the revision is taken from the
 * clock at once, which also serves Go etcd.
 */
export interface ClockBump {
  readonly wallMs: number;
  /** A revision that clients are known to have seen, in case the clock is behind. */
  readonly seenRevision: number;
}

export function bumpAlone(bump: RevisionBump, seenRevision: number = 0): number | ClockBump {
  return bump === 'auto' ? { wallMs: Date.now(), seenRevision } : bump;
}

export function bumpedRevision(revision: number, bump: RevisionBump | ClockBump): number {
  if (typeof bump !== 'object') return revision + (bump === 'auto' ? RESTORE_BUMP : bump);
  const raised = raisedRevision(revision, bump.wallMs);
  return raised > bump.seenRevision ? raised : bump.seenRevision + RESTORE_BUMP;
}

/** Undefined without the flag. Throws ExitError. */
export function readRevisionBump(flags: FlagSet): RevisionBump | undefined {
  if (!flags.changed('bump-revision')) return undefined;
  const text = flags.text('bump-revision');
  if (text === 'auto') return text;
  const bump = Number(text.replaceAll('_', '') || Number.NaN);
  if (Number.isSafeInteger(bump) && bump >= 0) return bump;
  throw badArgs(`--bump-revision takes a number or auto, got ${JSON.stringify(text)}`);
}

/** Only for the salvaged file itself: a cluster that skipped the raise passes the mark on. */
export function isSalvaged(reader: BboltReader): boolean {
  const mark = metaValue(reader.pairs(META_BUCKET), RAISE_MARK_KEY);
  return mark !== undefined && equalBytes(mark, salvageMark(reader));
}

/** The file's position in the log, which every restore changes. */
function salvageMark(reader: BboltReader): Uint8Array {
  const keys = [MetaKey.consistentIndex, MetaKey.term];
  return concatBytes(keys.map((key) => metaValue(reader.pairs(META_BUCKET), key) ?? EMPTY_BYTES));
}

/** The records of the bucket "meta", in order, with new values. Undefined deletes a key. */
export function changedMeta(reader: BboltReader, changes: readonly MetaChange[]): Pair[] {
  const kept = [...reader.pairs(META_BUCKET)].filter(
    ([key]) => !changes.some(([changed]) => equalBytes(key, changed)),
  );
  const added = changes.flatMap(([key, value]): Pair[] => (value ? [[key, value]] : []));
  return [...kept, ...added].sort((a, b) => Buffer.compare(a[0], b[0]));
}

/** Copies a database, and adds the mark. */
export async function copyWithRaiseMark(source: string, target: string): Promise<void> {
  const file = NODE_FILE_SYSTEM.open(source, 'read');
  try {
    const reader = new BboltReader(file);
    const others = reader.bucketNames().filter((name) => !equalBytes(name, META_BUCKET));
    const buckets = [
      {
        name: META_BUCKET,
        batches: [changedMeta(reader, [[RAISE_MARK_KEY, salvageMark(reader)]])],
      },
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
