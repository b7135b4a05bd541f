// Creates a member's data directory from a snapshot: a database without the old membership, and the
// WAL of a new cluster. It uses Go etcd's layout, so either server can start from it. The `member`
// directory appears atomically. etcd: etcdutl/snapshot/v3_snapshot.go.

import { randomUUID } from 'node:crypto';
import { equalBytes, uint64Bytes, utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { RAISE_MARK_KEY } from '../../lib/base/revision-raise.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { type BootstrapLog, bootstrapLog } from '../../server/cluster/bootstrap.ts';
import { formatId, memberJson } from '../../server/cluster/member.ts';
import { restoredClusterId } from '../../server/cluster/member-id.ts';
import { SOURCE_MEMBERS_KEY } from '../../server/cluster/source-members.ts';
import { v2StoreJson } from '../../server/cluster/v2-store.ts';
import type { BboltReader, Pair } from '../../server/storage/bbolt/bbolt-reader.ts';
import { type BucketSource, writeBboltFile } from '../../server/storage/bbolt/bbolt-writer.ts';
import { BboltError } from '../../server/storage/bbolt/page.ts';
import { checkSnapshotFile } from '../../server/storage/bbolt/snapshot-file.ts';
import type { DiskFile } from '../../server/storage/file-system.ts';
import { SnapDirectory } from '../../server/storage/snap/snap-directory.ts';
import { Wal } from '../../server/storage/wal/wal.ts';
import { Progress } from '../progress.ts';
import { withDatabase } from './database-file.ts';
import { ROWS_PER_BATCH } from './limits.ts';
import type { RestoreTarget } from './restore-flags.ts';
import { prepareRestore, type RestorePlaces } from './restore-places.ts';
import type { RestorePlan } from './restore-plan.ts';
import {
  type Admin,
  AUTH_BUCKET,
  restoredAuth,
  USERS_BUCKET,
  usersWith,
} from './restored-users.ts';
import {
  bumpedRevision,
  type Change,
  type ClockBump,
  changedPairs,
  isSalvaged,
  type RevisionBump,
} from './revision-bump.ts';
import {
  KEY_BUCKET,
  META_BUCKET,
  MetaKey,
  mainRevision,
  metaValue,
  revisionKey,
} from './revision-record.ts';

type Bump = RevisionBump | ClockBump;
type Target = RestoreTarget<Bump>;

export interface RestoreOptions extends Target {
  readonly snapshotPath: string;
  readonly skipHashCheck: boolean;
}

const MEMBERS_BUCKET = utf8Bytes('members');
const REMOVED_BUCKET = utf8Bytes('members_removed');
const CLUSTER_BUCKET = utf8Bytes('cluster');
const CLUSTER_VERSION_KEY = 'clusterVersion';

/** Throws ExitError. Whatever goes wrong, nothing is left behind. */
export async function restoreSnapshot(options: RestoreOptions, plan: RestorePlan): Promise<void> {
  await restoreInto(options, (places) => writeMember(options, plan, places));
}

/**
 * Like restoreSnapshot, but `make` produces the snapshot after the target is validated. It may
 * create the scratch directory, which is deleted afterwards. Returns the result of `make`.
 */
export async function restoreMade<Made extends { readonly file: string }>(
  target: Target & { readonly skipHashCheck?: boolean },
  plan: RestorePlan,
  make: (scratch: string) => Promise<Made>,
): Promise<Made> {
  return await restoreInto(target, async (places) => {
    const made = await make(places.scratch);
    const options = { skipHashCheck: true, ...target, snapshotPath: made.file };
    await writeMember(options, plan, places);
    return made;
  });
}

async function restoreInto<Result>(
  { dataDir, walDir }: Target,
  write: (places: RestorePlaces) => Promise<Result>,
): Promise<Result> {
  const places = prepareRestore(dataDir, walDir);
  try {
    const result = await write(places);
    places.commit();
    return result;
  } catch (error) {
    places.abandon();
    throw error;
  }
}

async function writeMember(
  options: RestoreOptions,
  plan: RestorePlan,
  places: RestorePlaces,
): Promise<void> {
  const log = firstLog(plan);
  using progress = new Progress('restoring snapshot', 'bytes');
  const clusterId = await withDatabase(options.snapshotPath, async (reader, file) => {
    if (!options.skipHashCheck) checkHash(file);
    progress.expect(file.sizeBytes());
    const bump = options.revisionBump ?? (isSalvaged(reader) ? 'auto' : 0);
    const rewrite = { plan, log, bump, admin: options.admin, lastRevision: 0 };
    await writeBboltFile(`${places.snap}/db`, withProgress(buckets(reader, rewrite), progress));
    saveRaftSnapshot(places.snap, { plan, log, reader });
    return clusterIdOf(rewrite);
  });
  await writeLog(places.wal, { ...plan, clusterId }, log);
  options.onWritten?.({ ...plan, clusterId });
}

/** With a number for the bump it is etcd's ID, since etcd's tool may restore other machines. */
function clusterIdOf({ plan, bump, lastRevision }: Rewrite): bigint {
  if (typeof bump === 'number' || plan.continued !== undefined) return plan.clusterId;
  // A lone member need not agree with others, so even a second restore of one file differs.
  const source = plan.members.length === 1 ? randomUUID() : String(lastRevision);
  return restoredClusterId(plan.clusterId, source);
}

function firstLog({ members, continued }: RestorePlan): BootstrapLog {
  const log = bootstrapLog(members);
  if (continued === undefined) return log;
  const hardState = { term: continued.term, vote: 0n, commit: continued.index };
  return { ...log, entries: [], hardState };
}

/** Wraps the buckets to report each written batch to `progress`. */
function* withProgress(
  sources: Iterable<BucketSource>,
  progress: Progress,
): Generator<BucketSource> {
  for (const { name, batches } of sources) {
    yield { name, batches: batchesWithProgress(batches, progress) };
  }
}

async function* batchesWithProgress(
  batches: BucketSource['batches'],
  progress: Progress,
): AsyncGenerator<readonly Pair[]> {
  for await (const batch of batches) {
    yield batch;
    progress.add(batch.reduce((sum, [key, value]) => sum + key.length + value.length, 0));
  }
}

/** As in etcd, a hash mismatch is reported without the prefix used for a damaged database. */
function checkHash(file: DiskFile): void {
  try {
    checkSnapshotFile(file);
  } catch (cause) {
    if (!(cause instanceof BboltError)) throw cause;
    throw new ExitError(Exit.error, cause.message, { cause });
  }
}

interface Rewrite {
  readonly plan: RestorePlan;
  readonly log: BootstrapLog;
  readonly bump: Bump;
  readonly admin: Admin | undefined;
  /** The source's revision. Set when the bucket "key" is written, unless the bump is 0. */
  lastRevision: number;
}

/** The snapshot's buckets, with the membership and some "meta" values replaced. */
function* buckets(reader: BboltReader, rewrite: Rewrite): Generator<BucketSource> {
  const names = reader.bucketNames();
  const { bump, admin } = rewrite;
  const ofAdmin = admin === undefined ? [] : [AUTH_BUCKET, USERS_BUCKET];
  for (const needed of [KEY_BUCKET, MEMBERS_BUCKET, REMOVED_BUCKET, META_BUCKET, ...ofAdmin]) {
    if (!names.some((name) => equalBytes(name, needed))) names.push(needed);
  }
  names.sort((a, b) => Buffer.compare(a, b));
  for (const name of names) {
    if (equalBytes(name, MEMBERS_BUCKET)) {
      yield { name, batches: [membersPairs(rewrite.plan)] };
    } else if (equalBytes(name, REMOVED_BUCKET)) {
      yield { name, batches: [removedPairs(rewrite.plan)] };
    } else if (equalBytes(name, META_BUCKET)) {
      yield { name, batches: metaBatches(reader, rewrite) };
    } else if (equalBytes(name, USERS_BUCKET) && admin !== undefined) {
      yield { name, batches: usersWith(reader, admin) };
    } else if (equalBytes(name, AUTH_BUCKET)) {
      const wallMs = typeof bump === 'object' ? bump.wallMs : undefined;
      yield { name, batches: [restoredAuth(reader, { wallMs, enables: admin !== undefined })] };
    } else if (equalBytes(name, KEY_BUCKET) && bump !== 0) {
      yield { name, batches: bumpedBatches(reader, rewrite) };
    } else {
      yield { name, batches: reader.batches(name, ROWS_PER_BATCH) };
    }
  }
}

function membersPairs({ members }: RestorePlan): readonly Pair[] {
  const pairs = members.map(
    (member): Pair => [utf8Bytes(formatId(member.id)), utf8Bytes(memberJson(member))],
  );
  return pairs.sort((a, b) => Buffer.compare(a[0], b[0]));
}

function removedPairs({ continued }: RestorePlan): readonly Pair[] {
  return (continued?.removedIds ?? [])
    .map((id): Pair => [utf8Bytes(formatId(id)), utf8Bytes('removed')])
    .sort((a, b) => Buffer.compare(a[0], b[0]));
}

/** All records, followed by an empty one unless the bump is `auto`. */
function* bumpedBatches(reader: BboltReader, rewrite: Rewrite): Generator<readonly Pair[]> {
  const { bump } = rewrite;
  let last = 0;
  for (const batch of reader.batches(KEY_BUCKET, ROWS_PER_BATCH)) {
    last = mainRevision(batch.at(-1)?.[0] ?? new Uint8Array());
    yield batch;
  }
  // A compaction may have removed the last records, those of an earlier bump too.
  for (const key of [MetaKey.scheduledCompact, MetaKey.finishedCompact]) {
    const mark = metaValue(reader.pairs(META_BUCKET), key);
    if (mark !== undefined) last = Math.max(last, mainRevision(mark));
  }
  rewrite.lastRevision = last;
  if (bump !== 'auto') yield [[revisionKey(bumpedRevision(last, bump)), new Uint8Array()]];
}

function bumpMarks(bump: Bump, last: number): Change[] {
  if (bump === 0) return [[RAISE_MARK_KEY, undefined]];
  const isAuto = bump === 'auto';
  const bumped = revisionKey(bumpedRevision(last, bump));
  const marks: Change[] = [
    [MetaKey.scheduledCompact, bumped],
    [RAISE_MARK_KEY, isAuto ? revisionKey(last) : undefined],
  ];
  // A finished compaction sets the revision without a record or a job, so the raise can replace it.
  return isAuto ? [...marks, [MetaKey.finishedCompact, bumped]] : marks;
}

/** "key" sorts before "meta", so the last revision is known when this runs. */
function* metaBatches(reader: BboltReader, rewrite: Rewrite): Generator<readonly Pair[]> {
  const { plan, log, bump, lastRevision } = rewrite;
  const source = [...reader.pairs(MEMBERS_BUCKET)].map(([, json]) => utf8Text(json));
  const isLeftAlone = plan.members.length === 1 && source.length > 1;
  yield changedPairs(reader, META_BUCKET, [
    [MetaKey.consistentIndex, uint64Bytes(BigInt(log.hardState.commit))],
    [MetaKey.term, uint64Bytes(BigInt(log.hardState.term))],
    [SOURCE_MEMBERS_KEY, isLeftAlone ? utf8Bytes(`[${source.join()}]`) : undefined],
    ...bumpMarks(bump, lastRevision),
  ]);
}

/** Writes the initial Raft snapshot. Members up to 3.7 do not start without it. */
function saveRaftSnapshot(
  directory: string,
  {
    plan,
    log,
    reader,
  }: {
    readonly plan: RestorePlan;
    readonly log: BootstrapLog;
    readonly reader: BboltReader;
  },
): void {
  const { commit, term } = log.hardState;
  const removedIds = plan.continued?.removedIds ?? [];
  const clusterVersion = clusterVersionOf(reader);
  const data = v2StoreJson({ members: plan.members, removedIds, clusterVersion }, commit);
  const metadata = { confState: log.confState, index: commit, term };
  new SnapDirectory(directory).saveNow({ data, metadata });
}

function clusterVersionOf(reader: BboltReader): string | undefined {
  for (const [key, value] of reader.pairs(CLUSTER_BUCKET)) {
    if (utf8Text(key) === CLUSTER_VERSION_KEY) return utf8Text(value);
  }
  return undefined;
}

async function writeLog(directory: string, plan: RestorePlan, log: BootstrapLog): Promise<void> {
  const { entries, hardState, confState } = log;
  await new Promise<void>((resolve, reject) => {
    const metadata = { nodeId: plan.memberId, clusterId: plan.clusterId };
    const wal = Wal.create(directory, metadata, { onFatal: reject, fillAhead: false });
    wal.append(entries, hardState, true);
    wal.saveSnapshot({ index: hardState.commit, term: hardState.term, confState });
    wal.close(resolve);
  });
}
