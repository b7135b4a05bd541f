// Creates the first member of a new cluster from a backup or a log archive. Containers restart, so
// it can be interrupted and rerun at any point. An existing result of the same request is kept, so
// the revision is never raised twice. Any other existing data is an error.
//
//    DIRECTORY/etcd-ts-owner    the request, first (volume-owner.ts)
//    DIRECTORY/snapshot.part    the backup on its way
//    DIRECTORY/data/member      appears whole, last
//    DIRECTORY/restored.json    what was restored

import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { decrypt, readEnvelope } from '../../lib/age/age-file.ts';
import type { Keys } from '../../lib/age/keys.ts';
import { RESTORE_BUMP } from '../../lib/base/limits.ts';
import { USED_VOLUME } from '../../lib/base/used-volume.ts';
import { type Bucket, BucketError } from '../../lib/bucket/bucket.ts';
import { withEncryption } from '../../lib/bucket/encrypted-bucket.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { remove, replaceFile, writeScratchFile } from '../../lib/process/durable-files.ts';
import { gunzipped } from '../../lib/process/gzip.ts';
import type { ReplayTarget } from '../../server/archive/find-replay.ts';
import { humanSize } from '../print/go-text.ts';
import { Progress } from '../progress.ts';
import { replayArchive } from '../utl/archive-replay.ts';
import type { RestorePlan } from '../utl/restore-plan.ts';
import type { Admin } from '../utl/restored-users.ts';
import { bumpAlone, type RevisionBump } from '../utl/revision-bump.ts';
import { restoreMade, restoreSnapshot } from '../utl/snapshot-restore.ts';
import { checkRoom, withinRoom } from './disk-room.ts';
import { RESTORE_ROOM_FACTOR } from './limits.ts';
import { readSaved } from './saved-database.ts';
import { claimVolume, releaseVolume } from './volume-owner.ts';

export interface RestoreOrder {
  readonly bucket: Bucket;
  readonly bucketUrl: string;
  readonly keys: Keys;
  /** The backup's name, or a description of the point in an archive. */
  readonly name: string;
  /** Undefined for a backup. */
  readonly moment: ReplayTarget | undefined;
  /** Empty: the hash in the snapshot is enough. */
  readonly sha256: string;
  /** A volume; the member's data directory is `data` in it. */
  readonly directory: string;
  readonly plan: RestorePlan;
  readonly revisionBump: RevisionBump;
  /** The highest revision that the replaced cluster is known to have had; 0: not known. */
  readonly seenRevision: number;
  /** The quota of the member; 0: not known. */
  readonly quotaBytes: number;
  readonly admin?: Admin | undefined;
}

/** The values used to verify the running member against the restored data. */
export interface RestoreReport {
  readonly name: string;
  readonly revision: number;
  readonly compactRevision: number;
  readonly hash: number;
}

/** Throws ExitError or BucketError. It is safe to retry after a failure. */
export async function restoreBackup(order: RestoreOrder): Promise<string> {
  const dataDir = join(order.directory, 'data');
  const reportPath = join(order.directory, 'restored.json');
  const isNewDirectory = !existsSync(order.directory);
  await claimVolume(order.directory, requestOf(order));
  if (!existsSync(join(dataDir, 'member'))) {
    await remove(reportPath);
    await remove(dataDir);
    try {
      if (order.moment === undefined) await restore(order, dataDir);
      else await restoreMoment(order, order.moment, dataDir);
    } catch (error) {
      await releaseVolume(order.directory);
      if (isNewDirectory) await rm(order.directory, { recursive: true, force: true });
      throw error;
    }
  }
  if (!existsSync(reportPath)) {
    await replaceFile(reportPath, JSON.stringify(await describe(order.name, dataDir)));
  }
  return await readFile(reportPath, 'utf8');
}

/** The member ID follows from the peer URL and the cluster's token. */
function requestOf({ plan, name, bucketUrl, sha256, revisionBump }: RestoreOrder): string {
  const source = `${name} in ${bucketUrl}${sha256 === '' ? '' : `, SHA-256 ${sha256}`}`;
  // Volumes of release 0.8.0 have this number for `auto`, and a restore may span an upgrade.
  const bump = revisionBump === 'auto' ? RESTORE_BUMP : revisionBump;
  return `member ${plan.memberId.toString(16)} from ${source}, revision +${bump}`;
}

async function restore(order: RestoreOrder, dataDir: string): Promise<void> {
  const { bucket, name, directory, plan, quotaBytes } = order;
  const found = await bucket.find(name);
  if (found === undefined) throw new BucketError('missing', `there is no backup ${name}`);
  const { sizeBytes } = found;
  const envelope = await readEnvelope(name, await bucket.read(name));
  checkQuota(name, envelope?.plainSizeOf(sizeBytes) ?? sizeBytes, quotaBytes);
  const snapshotPath = join(directory, 'snapshot.part');
  await rm(snapshotPath, { force: true });
  await checkRoom(directory, sizeBytes * RESTORE_ROOM_FACTOR);
  logLine('info', 'fetching backup', { name, 'size-bytes': sizeBytes });
  try {
    await fetchFile(await bucket.read(name), {
      path: snapshotPath,
      sizeBytes,
      ...order,
      keys: envelope && order.keys,
    });
    const revisionBump = bumpAlone(order.revisionBump, order.seenRevision);
    const options = { snapshotPath, dataDir, walDir: '', skipHashCheck: false, revisionBump };
    await restoreSnapshot({ ...options, admin: order.admin }, plan);
  } finally {
    await rm(snapshotPath, { force: true });
  }
}

async function restoreMoment(
  { bucket, keys, name, plan, quotaBytes, admin, ...order }: RestoreOrder,
  moment: ReplayTarget,
  dataDir: string,
): Promise<void> {
  logLine('info', 'restoring from the archive', { moment: name });
  const revisionBump = bumpAlone(order.revisionBump, order.seenRevision);
  await restoreMade({ dataDir, walDir: '', revisionBump, admin }, plan, async (scratch) => {
    const made = await replayArchive(withEncryption(bucket, keys), moment, scratch);
    checkQuota(name, (await stat(made.file)).size, quotaBytes);
    return made;
  });
}

function checkQuota(name: string, sizeBytes: number, quotaBytes: number): void {
  if (quotaBytes === 0 || sizeBytes <= quotaBytes) return;
  const [size, quota] = [humanSize(sizeBytes), humanSize(quotaBytes)];
  throw new ExitError(Exit.error, `${name} has ${size}, and the quota of the member is ${quota}`);
}

interface Fetched {
  /** Undefined for a file that is not encrypted. */
  readonly keys: Keys | undefined;
  readonly path: string;
  readonly name: string;
  readonly sizeBytes: number;
  readonly sha256: string;
  readonly directory: string;
  readonly quotaBytes: number;
}

/** A compressed backup shows its size only while it is unpacked. */
async function* withinQuota(
  { name, quotaBytes }: Pick<Fetched, 'name' | 'quotaBytes'>,
  chunks: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let sizeBytes = 0;
  for await (const chunk of chunks) {
    sizeBytes += chunk.length;
    if (quotaBytes > 0 && sizeBytes > quotaBytes) {
      const message = `${name} unpacks to more than the quota of the member, ${humanSize(quotaBytes)}`;
      throw new ExitError(Exit.error, message);
    }
    yield chunk;
  }
}

async function fetchFile(
  content: Readable,
  { path, name, keys, directory, quotaBytes, ...wanted }: Fetched,
): Promise<void> {
  const hash = createHash('sha256');
  using progress = new Progress('fetching backup', 'bytes');
  progress.expect(wanted.sizeBytes);
  const hashed = async function* (chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      hash.update(chunk);
      progress.add(chunk.length);
      yield chunk;
    }
  };
  const plain = keys === undefined ? hashed(content) : decrypt(name, hashed(content), keys);
  const unpacked = withinQuota({ name, quotaBytes }, gunzipped(name, plain));
  await writeScratchFile(path, withinRoom(directory, RESTORE_ROOM_FACTOR, unpacked));
  const sha256 = hash.digest('hex');
  if (wanted.sha256 === '' || wanted.sha256 === sha256) return;
  throw new ExitError(Exit.error, `${name} has SHA-256 ${sha256}, not ${wanted.sha256}`);
}

/** Must run before the member starts and converts this database to its own store. */
async function describe(name: string, dataDir: string): Promise<RestoreReport> {
  const database = join(dataDir, 'member/snap/db');
  if (!existsSync(database)) {
    throw new ExitError(
      Exit.error,
      `${USED_VOLUME}: a member has run on it, and restored.json is gone`,
    );
  }
  const { hash, hashRevision, compactRevision } = await readSaved(database);
  return { name, revision: hashRevision, compactRevision, hash };
}
