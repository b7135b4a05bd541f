// Owns making the database of a past moment from an archive: the base before it, and the log from
// there on, applied to a store of its own. What was recorded on the way is compared.
import { join } from 'node:path';
import type { Bucket } from '../../bucket/bucket.ts';
import { must } from '../base/assert.ts';
import type { RocksBackend } from '../storage/rocks/rocks-backend.ts';
import { exportSnapshot } from '../storage/rocks/snapshot-file.ts';
import { ArchiveError } from './archive-error.ts';
import { readBytes } from './bucket-bytes.ts';
import {
  checkReaches,
  chooseBase,
  type FoundBase,
  gapText,
  type ReplayTarget,
  type SegmentRun,
  segmentsAfter,
} from './find-replay.ts';
import { lastTimeMs, readLog } from './log-reader.ts';
import type { LogPosition } from './names.ts';
import { readArchive } from './read-archive.ts';
import { type Digest, decodeBase, type Head } from './records.ts';
import type { Replay } from './replay.ts';
import { type BaseRestore, withRestoredBase } from './restore-base.ts';

export interface ArchiveRestore extends BaseRestore {
  readonly target: ReplayTarget;
}

/** The database of that moment. */
export interface RestoredDatabase {
  /** A bbolt database, in the directory given. */
  readonly file: string;
  readonly index: number;
  /** When its last entry was committed. */
  readonly timeMs: number;
  readonly digest: Digest;
}

/** Throws ArchiveError for an archive that does not lead there. */
export async function restoreArchive(options: ArchiveRestore): Promise<RestoredDatabase> {
  const { bucket, target, directory, listener } = options;
  const found = await findBase(bucket, target);
  const run = segmentsAfter(found.chain, found.base.at.index);
  if (target.kind === 'time') await checkTime(bucket, target.timeMs, { found, run });
  return await withRestoredBase(options, found, async (replay, backend) => {
    const { at, timeMs } = found.base;
    listener?.onPhase('replaying the log', 0);
    const lastMs = (await replayRun(replay, { ...options, at, run })) ?? timeMs;
    checkRevision(replay, target, run);
    listener?.onPhase('saving the database', 0);
    const file = join(directory, 'db');
    const digest = await saveDatabase(replay, backend, file);
    return { file, timeMs: lastMs, index: replay.appliedIndex, digest };
  });
}

/** Returns the HashKV of what was saved. Both read every record, so they go side by side. */
async function saveDatabase(replay: Replay, backend: RocksBackend, file: string): Promise<Digest> {
  let digest: Digest | undefined;
  const onView = (): void => {
    digest = replay.digest();
  };
  await exportSnapshot(backend, file, { durable: false, onView });
  return must(digest, 'a snapshot that was written had a view');
}

interface Found {
  readonly found: FoundBase & {
    readonly next: FoundBase | undefined;
    readonly head: Head | undefined;
  };
  readonly run: SegmentRun;
}

async function findBase(bucket: Bucket, target: ReplayTarget): Promise<Found['found']> {
  const { chains, head } = await readArchive(bucket);
  const bases: FoundBase[] = [];
  for (const chain of chains) {
    for (const { name } of chain.bases) {
      bases.push({ chain, name, base: decodeBase(await readBytes(bucket, name), name) });
    }
  }
  const found = chooseBase(bases, target);
  const next = bases.find(({ chain }) => chain.chain > found.chain.chain);
  return { ...found, next, head };
}

async function checkTime(bucket: Bucket, timeMs: number, { found, run }: Found): Promise<void> {
  const last = run.segments.at(-1);
  const lastMs = last && (await lastTimeMs(bucket, last));
  checkReaches(timeMs, found.chain.chain, {
    gap: run.gap,
    lastMs: lastMs ?? found.base.timeMs,
    next: found.next?.base,
    head: found.head,
  });
}

/** Returns when the last entry that was applied had been committed, if there was one. */
async function replayRun(
  replay: Replay,
  {
    bucket,
    target,
    listener,
    at,
    run,
  }: ArchiveRestore & { readonly at: LogPosition; readonly run: SegmentRun },
): Promise<number | undefined> {
  const revisionMax = target.kind === 'revision' ? target.revision : Number.MAX_SAFE_INTEGER;
  const endMs = target.kind === 'time' ? target.timeMs : Number.POSITIVE_INFINITY;
  let lastMs: number | undefined;
  for await (const segment of readLog(bucket, run.segments, at)) {
    const { timesMs, leases, digests, sizeBytes } = segment;
    const end = timesMs.findIndex((timeMs) => timeMs > endMs);
    const entries = end < 0 ? segment.entries : segment.entries.slice(0, end);
    const count = replay.apply(entries, leases, revisionMax);
    if (count > 0) lastMs = timesMs[count - 1];
    if (count < timesMs.length) break;
    for (const digest of digests) replay.check(digest);
    listener?.onBytes(sizeBytes);
  }
  return lastMs;
}

/** Throws ArchiveError when the log ended before the revision that was asked for. */
function checkRevision(replay: Replay, target: ReplayTarget, { gap }: SegmentRun): void {
  if (target.kind !== 'revision' || replay.revision === target.revision) return;
  const reason = gap === undefined ? 'the archive ends there' : `${gapText(gap)} are missing`;
  throw new ArchiveError(
    `cannot restore revision ${target.revision}: ${reason}; can restore up to revision ${replay.revision}`,
  );
}
