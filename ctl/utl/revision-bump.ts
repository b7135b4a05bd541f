// The flag --bump-revision, and the mark with which a database asks for a revision from the clock.

import { concatBytes, EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { RESTORE_BUMP } from '../../lib/base/limits.ts';
import { RAISE_MARK_KEY, raisedRevision } from '../../lib/base/revision-raise.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import type { BboltReader, Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { META_BUCKET, MetaKey, metaValue } from './revision-record.ts';

/** A number is added to the revision. `auto` also leaves the mark of lib/base/revision-raise.ts. */
export type RevisionBump = number | 'auto';

export type Change = readonly [key: Uint8Array, value: Uint8Array | undefined];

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

/** The records of a small bucket, in order, with new values. Undefined deletes a key. */
export function changedPairs(
  reader: BboltReader,
  bucket: Uint8Array,
  changes: readonly Change[],
): Pair[] {
  const kept = [...reader.pairs(bucket)].filter(
    ([key]) => !changes.some(([changed]) => equalBytes(key, changed)),
  );
  const added = changes.flatMap(([key, value]): Pair[] => (value ? [[key, value]] : []));
  return [...kept, ...added].sort((a, b) => Buffer.compare(a[0], b[0]));
}

/** The bucket "meta" of a salvaged file. */
export function withSalvageMark(reader: BboltReader): Pair[] {
  return changedPairs(reader, META_BUCKET, [[RAISE_MARK_KEY, salvageMark(reader)]]);
}
