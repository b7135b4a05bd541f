// `etcdutl swap-back`: turns the data directory of a stopped member into one that Go etcd starts on.
// The log and the raft snapshots have etcd's formats already, so only the database is converted.
//
// It takes effect with one rename, to member/snap/db. Until then the directory is unchanged; from
// then on both servers start on it, since a member takes the newer of that file and its store.

import { chownSync, existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { cleanPath } from '../../lib/base/clean-path.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { compareMinorVersions, minorBelow } from '../../lib/base/version.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { move, publishFile } from '../../lib/process/durable-files.ts';
import { writeOut } from '../../lib/process/output.ts';
import { readTenantRecords } from '../../server/auth/tenant-records.ts';
import { indexOf } from '../../server/storage/bbolt/database-facts.ts';
import { type DataPaths, dataPaths } from '../../server/storage/data-dir.ts';
import { StoreOpenError } from '../../server/storage/rocks/errors.ts';
import { readReceivedPointer } from '../../server/storage/rocks/generations/pointer.ts';
import {
  openStoppedStore,
  type StoppedStore,
} from '../../server/storage/rocks/offline/stopped-store.ts';
import { hasStore } from '../../server/storage/rocks/opening/generation-directory.ts';
import type { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import { exportSnapshot } from '../../server/storage/rocks/snapshots/snapshot-file.ts';
import { parseSnapDatabaseName } from '../../server/storage/snap/snap-file.ts';
import { textFlag } from '../flag-specs.ts';
import { PROGRESS_LINE_MS } from '../limits.ts';
import { Progress } from '../progress.ts';
import { parseTargetVersion } from './offline-store.ts';
import { MetaKey } from './revision-record.ts';
import { isBboltNewer } from './stopped-member.ts';

export const swapBackCommand: Command = {
  use: 'swap-back --data-dir {data dir} [options]',
  short: 'Converts the data directory of a stopped member for Go etcd',
  flags: [
    textFlag('data-dir', 'data directory of a stopped member (required)'),
    textFlag(
      'target-version',
      'version of Go etcd, such as 3.5; refused if the cluster is too new for it',
    ),
  ],
  run: swapBack,
};

async function swapBack({ flags, args }: Invocation): Promise<void> {
  const dataDir = cleanPath(flags.text('data-dir'));
  if (dataDir === '' || args.length > 0)
    throw badArgs('swap-back needs --data-dir, and no argument');
  const asked = flags.text('target-version');
  const target = asked === '' ? undefined : parseTargetVersion(asked);
  const paths = dataPaths(dataDir);
  if (!(await hasStore(paths.rocks))) {
    if (!existsSync(paths.bbolt)) throw failure(`${dataDir} is not the data directory of a member`);
    writeOut(`${dataDir} is a data directory of Go etcd already\n`);
    return;
  }
  const { store, close } = await openStopped(paths);
  try {
    const version = checkVersion(store, target);
    checkQuotas(store);
    await checkReceived(store, paths);
    if (!isBboltNewer(paths.bbolt, store)) await writeDatabase(store, paths);
    const aside = await moveStoreAside(paths);
    writeOut(
      `${dataDir} is ready for Go etcd ${version} or later\n` +
        `The store of etcd-ts is kept in ${aside}; delete it once the member runs\n`,
    );
  } finally {
    await close();
  }
}

/** It holds the member's lock while it is open. */
async function openStopped({ rocks, snap, dataDir }: DataPaths): Promise<StoppedStore> {
  try {
    return await openStoppedStore({
      directory: rocks,
      logger: SILENT_LOGGER,
      temporaryDirectory: join(snap, '..'),
    });
  } catch (cause) {
    const isRunning = cause instanceof StoreOpenError && cause.failure === 'locked';
    const reason = isRunning ? 'the member is running; stop it first' : messageOf(cause);
    throw failure(`cannot read the store of ${dataDir}: ${reason}`, cause);
  }
}

/** A streamed snapshot that is not installed yet is inside the store, where etcd cannot look. */
async function checkReceived(store: RocksBackend, { snap }: DataPaths): Promise<void> {
  const index = indexOf(store.get('meta', MetaKey.consistentIndex));
  for (const name of readdirSync(snap)) {
    if ((parseSnapDatabaseName(name) ?? 0) <= index) continue;
    if ((await readReceivedPointer(join(snap, name))) === undefined) continue;
    throw failure(
      'the member has received a snapshot and not installed it; nothing was changed. ' +
        'Start the member again and let it catch up first',
    );
  }
}

/** The oldest release that starts on this data, as major.minor. etcd refuses a newer cluster. */
function checkVersion(store: RocksBackend, target: string | undefined): string {
  const stored = store.get('cluster', utf8Bytes('clusterVersion'));
  const version = stored === undefined ? '3.5.0' : utf8Text(stored);
  if (target === undefined || compareMinorVersions(version, target) <= 0) return short(version);
  throw failure(
    `the cluster has version ${short(version)}, which etcd ${short(target)} refuses; nothing was ` +
      `changed. Start the member again and run etcdctl downgrade enable ${short(minorBelow(version))} first`,
  );
}

/** Go etcd would apply the writes in the log that a quota refused. */
function checkQuotas(store: RocksBackend): void {
  if (readTenantRecords(store, 'quota').length === 0) return;
  throw failure(
    'the cluster has quotas, which Go etcd does not enforce; nothing was changed. ' +
      'Start the member again and run etcdctl quota remove --all first',
  );
}

async function writeDatabase(
  store: RocksBackend,
  { snap, bbolt, member }: DataPaths,
): Promise<void> {
  // Both servers remove a file of this name at their start.
  const part = join(snap, 'db.tmp.swap-back');
  const progress = new Progress('writing the database', 'bytes');
  progress.expect(store.sizeInUseBytes());
  logLine('info', 'writing the database', { path: bbolt, 'size-bytes': store.sizeInUseBytes() });
  let writtenBytes = 0;
  const timer = setInterval(() => {
    const size = statSync(part, { throwIfNoEntry: false })?.size ?? writtenBytes;
    progress.add(size - writtenBytes);
    writtenBytes = size;
  }, PROGRESS_LINE_MS);
  try {
    rmSync(part, { force: true });
    await exportSnapshot(store, part);
    // Root may convert for a member that runs as another user.
    const { uid, gid } = statSync(member);
    if (process.getuid?.() === 0) chownSync(part, uid, gid);
    await publishFile(part, bbolt);
  } catch (cause) {
    rmSync(part, { force: true });
    throw failure(`cannot write ${bbolt}, nothing was changed: ${messageOf(cause)}`, cause);
  } finally {
    clearInterval(timer);
    progress.end();
  }
}

async function moveStoreAside({ rocks }: DataPaths): Promise<string> {
  let aside = `${rocks}.old`;
  for (let number = 2; existsSync(aside); number++) aside = `${rocks}.old.${number}`;
  await move(rocks, aside);
  return aside;
}

function short(version: string): string {
  return version.split('.', 2).join('.');
}

function failure(message: string, cause?: unknown): ExitError {
  return new ExitError(Exit.error, message, { cause });
}
