// Opens a member's data directory. It first validates the directories, the log with its newest
// snapshot, and the store. It then opens and locks the store, cleans up after any crash and reopens
// the log. A new member gets a new log. Any problem with the disk results in a StartError and
// changes nothing. etcd: server/etcdserver/bootstrap.go.

import { existsSync } from 'node:fs';
import { must } from '../../../lib/base/assert.ts';
import { isFullDisk, messageOf } from '../../../lib/base/message-of.ts';
import { hasCode } from '../../../lib/process/files.ts';
import { StartError } from '../../host/start-error.ts';
import { type IndexCheckpoint, readCheckpoint } from '../../mvcc/checkpoint-reader.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { readDatabaseFacts } from '../../storage/bbolt/database-facts.ts';
import {
  DataDirError,
  type DataPaths,
  dataPaths,
  inspectDataDir,
  makeDataDir,
} from '../../storage/data-dir.ts';
import { dataSpace, scratchBytes, segmentBytesOn } from '../../storage/disk-room.ts';
import { ownerProblem } from '../../storage/file-owners.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import { limitStoreThreads } from '../../storage/rocks/bulk/store-thread.ts';
import { damageOf, lockedError, StoreOpenError } from '../../storage/rocks/errors.ts';
import {
  hasStore,
  holdsWrites,
  isStoreLocked,
  type StoreCheck,
} from '../../storage/rocks/opening/generation-directory.ts';
import { recordFormat } from '../../storage/rocks/opening/store-format.ts';
import { RocksBackend, type RocksBackendOptions } from '../../storage/rocks/rocks-backend.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { releaseReserve } from '../../storage/wal/reserve-names.ts';
import { setLogAside } from '../../storage/wal/set-log-aside.ts';
import { Wal } from '../../storage/wal/wal.ts';
import { WalError } from '../../storage/wal/wal-error.ts';
import type { MemberStorage } from '../parts/member-storage.ts';
import type { FoundCluster, LoneMember, StorageOptions } from '../parts/storage-options.ts';
import { checkTakeover } from './check-takeover.ts';
import { databaseFiles, openSpill } from './database-files.ts';
import { createLogOfStore } from './force-new-cluster.ts';
import { refuseMissingMembers } from './missing-members.ts';
import { continueLog, createLog, type LogOnDisk, positionFault } from './open-log.ts';
import {
  adoptDatabase,
  finishTakeover,
  hasDatabase,
  maybeDefragment,
  ownDatabaseIndex,
  undoTakeover,
} from './prepare-database.ts';
import { type FoundLog, findLog } from './raft-log.ts';
import { upgradeStore } from './store-upgrade.ts';
import { requireLogOfRestore } from './unused-restore.ts';

/** A member's open and locked storage, and the state read from it. */
export interface OpenStorage extends MemberStorage {
  readonly backend: RocksBackend;
  readonly wal: Wal;
  readonly snapshots: SnapDirectory;
}

/**
 * The state found on disk:
 *   log        a log, whether or not there is a store: missing entries are reapplied
 *   storeOnly  a store that was written to, and no log that can be used
 *   nothing    a new member
 */
type Found =
  | { readonly kind: 'log'; readonly log: FoundLog; readonly databaseIndex: number }
  | { readonly kind: 'storeOnly' }
  | { readonly kind: 'nothing'; readonly cluster: FoundCluster };

/** The context of the steps after validation. */
interface Disk {
  readonly paths: DataPaths;
  readonly snapshots: SnapDirectory;
  readonly backend: RocksBackend;
  readonly options: StorageOptions;
}

/** The store and the log have different histories, or one of them is truncated. */
class PositionError extends Error {
  override readonly name: string = 'PositionError';
}

/** Advice for damage that a start cannot repair. See docs/operations.md. */
const REPAIR =
  'keep a copy of the directory (etcdutl snapshot salvage --data-dir saves what is readable), then ' +
  'remove the member from the cluster and add it again with an empty data directory (etcdctl ' +
  'member replace does both), or restore a snapshot (docs/operations.md, "A damaged data directory")';

/** Opens or creates a member's storage. Throws StartError. */
export async function openStorage(given: StorageOptions): Promise<OpenStorage> {
  limitStoreThreads(given.threadCount ?? Infinity);
  const paths = dataPaths(given.dataDir, given.walDir);
  const options = { ...given, wal: { segmentSizeBytes: segmentBytesOn(paths.wal), ...given.wal } };
  const snapshots = new SnapDirectory(paths.snap, {
    logger: options.logger,
    ...(options.snapMetrics === undefined ? {} : { metrics: options.snapMetrics }),
  });
  let backend: RocksBackend | undefined;
  let isFirstTakeover = false;
  let checkpoint: IndexCheckpoint | undefined;
  const takeCheckpoint = (): IndexCheckpoint | undefined => {
    // The index checkpoint is invalid if the database was replaced after opening.
    const taken = backend?.hasCheckpoint === true ? checkpoint : undefined;
    checkpoint = undefined;
    return taken;
  };
  try {
    inspectDataDir(paths, options.logger);
    await options.recover?.();
    requireLogOfRestore(paths, options.forceNewCluster !== undefined);
    const found = await judge(paths, snapshots, options);
    isFirstTakeover = hasDatabase(paths.member) && !existsSync(paths.rocks);
    await admit(found, paths, options);
    makeDataDir(paths);
    backend = await openStore(paths.wal, found, {
      directory: paths.rocks,
      logger: options.logger,
      flushBytes: options.flushBytes,
      compression: options.compression,
      check: checkOf(found, snapshots, options),
      onCheckpoint: (kept) => {
        checkpoint = readCheckpoint(kept);
      },
    });
    return { ...(await resume(found, { paths, snapshots, backend, options })), takeCheckpoint };
  } catch (cause) {
    await backend?.close();
    // The copy may have filled the disk. Without the lock, it may be another process's.
    if (isFirstTakeover && (backend !== undefined || isFullDisk(cause))) undoTakeover(paths);
    if (cause instanceof StartError) throw cause;
    throw new StartError(textOf(cause, paths), { cause });
  }
}

/** The advice to replace the member needs proof of damage, since following it destroys data. */
function textOf(cause: unknown, paths: DataPaths): string {
  const { member, rocks, bbolt } = paths;
  const message = messageOf(cause);
  const failure = cause instanceof StoreOpenError ? cause.failure : undefined;
  if (isFullDisk(cause) || cause instanceof DataDirError) return message;
  // A file that may not be read can look like a missing one.
  const denial = ownerProblem(paths);
  if (denial !== undefined) return `${message}; ${denial}`;
  const isDamage =
    cause instanceof WalError ||
    cause instanceof PositionError ||
    failure === 'unfitting' ||
    (failure === 'unreadable' && damageOf(cause) !== undefined);
  if (!isDamage) return message;
  const isOfStore = !(cause instanceof WalError) && hasDatabase(member) && existsSync(rocks);
  const other = isOfStore ? `move ${rocks} away to start from the database ${bbolt}, or ` : '';
  return `${message}; ${other}${REPAIR}`;
}

/** Reads log and store. Changes nothing. */
async function judge(
  paths: DataPaths,
  snapshots: SnapDirectory,
  { logger, forceNewCluster, foundCluster }: StorageOptions,
): Promise<Found> {
  const { dataDir, wal, rocks, member } = paths;
  const hasData = async (): Promise<boolean> => hasDatabase(member) || (await holdsWrites(rocks));
  try {
    if (Wal.exists(wal)) {
      const log = findLog(wal, snapshots, logger);
      await checkStoreIsThere(paths, snapshots, log.start.index);
      return { kind: 'log', log, databaseIndex: ownDatabaseIndex(member, log) };
    }
  } catch (error) {
    // Concurrent writes by another process can look like damage.
    if (await isStoreLocked(rocks)) throw lockedError(dataDir);
    const mayBeIntact =
      hasCode(error, 'EMFILE', 'ENFILE', 'ENOMEM') || ownerProblem(paths) !== undefined;
    if (forceNewCluster === undefined || mayBeIntact || !(await hasData())) throw error;
    logger.warn('the write-ahead log is damaged and not used', { path: wal, error });
  }
  if (!(await hasData())) return { kind: 'nothing', cluster: await foundCluster() };
  if (forceNewCluster !== undefined) return { kind: 'storeOnly' };
  throw new StartError(
    `the write-ahead log in ${wal} is missing, but ${member} has data: put the log back ` +
      '(check --wal-dir and its mount), start once ' +
      `with --force-new-cluster to continue without it, or ${REPAIR}`,
  );
}

/** Refuses what the settings do not allow on these files. Changes nothing. */
async function admit(
  found: Found,
  paths: DataPaths,
  { config, logger }: StorageOptions,
): Promise<void> {
  if (config === undefined || found.kind === 'nothing') return;
  const log = found.kind === 'log' ? found.log : undefined;
  if (log !== undefined) await refuseMissingMembers(config, log, logger);
  if (!hasDatabase(paths.member)) return;
  const isOwn = found.kind === 'log' && found.databaseIndex > 0;
  if (!isOwn && (await holdsWrites(paths.rocks))) return;
  const database = readDatabaseFacts(paths.bbolt);
  if (database !== undefined) await checkTakeover(config, database, log);
}

/** A missing store is recreated empty, which works only if the log is complete. */
async function checkStoreIsThere(
  { rocks, member }: DataPaths,
  snapshots: SnapDirectory,
  snapshotIndex: number,
): Promise<void> {
  if (snapshotIndex === 0 || hasDatabase(member) || (await hasStore(rocks))) return;
  if (existsSync(snapshots.databasePath(snapshotIndex))) return;
  throw new PositionError(
    `the store in ${rocks} is missing, and the log starts after index ${snapshotIndex}`,
  );
}

/**
 * Compares the log with the store before opening it, if the store's own logs show its position.
 * Otherwise `openLog` does the check.
 */
function checkOf(
  found: Found,
  snapshots: SnapDirectory,
  { forceNewCluster }: StorageOptions,
): StoreCheck {
  return (lastWrites) => {
    if (found.kind !== 'log' || forceNewCluster !== undefined) return undefined;
    const { index } = readPosition(lastWrites);
    const { start, contents } = found.log;
    // The snapshot is still to be installed.
    if (index < start.index && existsSync(snapshots.databasePath(start.index))) return undefined;
    // An empty store is filled, and one behind the database is replaced.
    if (index === 0 || found.databaseIndex > index) return undefined;
    return positionFault(index, start.index, start.index + contents.entries.length);
  };
}

/** The store's lock protects the whole directory. */
async function openStore(
  wal: string,
  found: Found,
  options: RocksBackendOptions,
): Promise<RocksBackend> {
  try {
    return await RocksBackend.open(options);
  } catch (error) {
    if (!isFullDisk(error) || found.kind !== 'log') throw error;
    options.logger.warn(
      'the disk is full: releasing the space that the write-ahead log has in reserve',
    );
    releaseReserve(NODE_FILE_SYSTEM, wal, found.log.contents.end);
    return await RocksBackend.open(options);
  }
}

async function resume(found: Found, disk: Disk): Promise<OpenStorage> {
  const { paths, snapshots, backend, options } = disk;
  const { logger } = options;
  const ownIndex = found.kind === 'log' ? found.databaseIndex : 0;
  const isTakenOver =
    found.kind !== 'nothing' && (await adoptDatabase(backend, paths.member, logger, ownIndex));
  const adoptedIndex = readPosition(backend).index;
  const onDisk = await openLog(found, disk);
  snapshots.removeLeftovers();
  await backend.removeLeftovers();
  await recordFormat(paths.rocks, logger);
  await maybeDefragment(backend, options.defragThresholdMegabytes, logger);
  if (options.compression === 'auto') backend.watchCompression();
  backend.watchFlushes();
  const spareBytes = (): Promise<number> =>
    scratchBytes(paths.snap, options.keepsReserve === true ? backend : undefined);
  const position = readPosition(backend);
  let kept: string | undefined;
  const undo = (): void => {
    // After a snapshot from the leader, the log no longer continues the database.
    if ((snapshots.names()[0]?.index ?? 0) <= position.index) undoTakeover(paths, kept);
  };
  return {
    isTakenOver,
    finishTakeover: (log) => {
      kept = finishTakeover(paths.member, log);
    },
    undoTakeover: isTakenOver && position.index === adoptedIndex ? undo : undefined,
    upgrade: () => upgradeStore(backend, logger),
    files: { paths, backend, snapshots, wal: onDisk.wal },
    databases: databaseFiles(backend, snapshots, logger, spareBytes),
    spareBytes,
    space: await dataSpace(backend, paths),
    spill: openSpill(backend, paths.snap, options.quotaBytes ?? -1, logger),
    backend,
    snapshots,
    position,
    ...onDisk,
  };
}

async function openLog(found: Found, disk: Disk): Promise<LogOnDisk> {
  const { paths, backend, options } = disk;
  if (found.kind === 'nothing') return createLog(paths.wal, found.cluster, options.wal);
  if (found.kind === 'storeOnly') return replaceLog(disk, options.forceNewCluster);
  const { start, contents } = found.log;
  await finishInstall(disk, start.index);
  const { index } = readPosition(backend);
  const lastIndex = start.index + contents.entries.length;
  if (index > lastIndex && options.forceNewCluster !== undefined) {
    return replaceLog(disk, options.forceNewCluster);
  }
  const fault = positionFault(index, start.index, lastIndex);
  if (fault !== undefined) throw new PositionError(fault);
  return continueLog(found.log, paths.wal, options);
}

/** Sets the log aside and creates a new one from the store. */
function replaceLog(disk: Disk, lone: LoneMember | undefined): Promise<LogOnDisk> {
  const { paths, backend, snapshots, options } = disk;
  setLogAside(paths.wal);
  return createLogOfStore(
    { backend, snapshots, walDirectory: paths.wal, wal: options.wal, logger: options.logger },
    must(lone, 'a log is replaced because of --force-new-cluster'),
  );
}

/**
 * Finishes an interrupted snapshot installation. A snapshot takes effect with its WAL record, but
 * its database is installed afterwards.
 */
async function finishInstall(
  { backend, snapshots, options }: Disk,
  snapshotIndex: number,
): Promise<void> {
  const path = snapshots.databasePath(snapshotIndex);
  if (readPosition(backend).index >= snapshotIndex || !existsSync(path)) return;
  options.logger.info('Recovering from snapshot backend', { 'snapshot-index': snapshotIndex });
  await databaseFiles(backend, snapshots, options.logger).install(snapshotIndex);
}
