// Exports a stopped member's store and the rest of its log to a snapshot file, even if the member
// cannot start. The data directory is not modified.

import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { publishFile } from '../../lib/process/durable-files.ts';
import { writeOut } from '../../lib/process/output.ts';
import { hasLogFromBeforeRestore } from '../../server/member/boot/unused-restore.ts';
import { indexOf, readDatabaseFacts } from '../../server/storage/bbolt/database-facts.ts';
import { appendHash, hasHash } from '../../server/storage/bbolt/snapshot-file.ts';
import { type DataPaths, dataPaths } from '../../server/storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { isSalvageable, StoreOpenError } from '../../server/storage/rocks/errors.ts';
import { openStoppedStore } from '../../server/storage/rocks/offline/stopped-store.ts';
import { holdsWrites } from '../../server/storage/rocks/opening/generation-directory.ts';
import type { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import { exportSnapshot } from '../../server/storage/rocks/snapshots/snapshot-file.ts';
import { openPartFile } from '../part-file.ts';
import { copyBbolt } from './bbolt-copy.ts';
import {
  applyLogTail,
  exportWithLogTail,
  hasWrites,
  type LogTail,
  lostLogLine,
  type OnLostLog,
  readLogTail,
  refuseLostLog,
  storedIn,
  type Target,
} from './log-tail.ts';
import { MetaKey } from './revision-record.ts';
import { salvageInto } from './salvage.ts';
import { finishSalvage, type UsersLoss } from './salvaged-file.ts';

export function isDataDir(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

/**
 * The data directory for a path that names one, or its member/snap/db while that does not exist:
 * etcd's own recipes start from that file.
 */
export function dataDirOf(path: string): string | undefined {
  if (isDataDir(path)) return path;
  const dataDir = resolve(path, '../../..');
  const { bbolt, rocks } = dataPaths(dataDir);
  return resolve(path) === bbolt && !existsSync(bbolt) && isDataDir(rocks) ? dataDir : undefined;
}

/** Go etcd has run on the directory since the store was last written. */
export function isBboltNewer(bbolt: string, store: Pick<RocksBackend, 'get'>): boolean {
  const facts = isFile(bbolt) ? readDatabaseFacts(bbolt) : undefined;
  if (facts === undefined) return false;
  const isOwn = facts.memberIds.some((id) => store.get('members', utf8Bytes(id)) !== undefined);
  const index = indexOf(store.get('meta', MetaKey.consistentIndex));
  return facts.index > index && (isOwn || index === 0);
}

function isFile(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isFile() === true;
}

/** Runs `use` with a file that holds the data of a stopped member. Throws ExitError. */
export async function withDatabaseOf<Result>(
  paths: DataPaths,
  use: (file: string) => Promise<Result>,
): Promise<Result> {
  // Created on first use: a restored directory needs none, and /tmp may be read-only.
  let scratch: string | undefined;
  const target: Target = {
    get scratch(): string {
      scratch ??= mkdtempSync(join(tmpdir(), 'etcdutl-'));
      return scratch;
    },
    get file(): string {
      return join(this.scratch, 'db');
    },
  };
  try {
    const { file } = await readMember(paths, target);
    if (scratch !== undefined) addHash(file);
    return await use(file);
  } finally {
    if (scratch !== undefined) rmSync(scratch, { recursive: true, force: true });
  }
}

/** Writes a stopped member's data to `file` and appends its hash. Throws ExitError. */
export async function saveStore(paths: DataPaths, file: string, isSalvage: boolean): Promise<void> {
  const part = await openPartFile(file, Exit.error);
  await part.handle.close();
  const scratch = mkdtempSync(join(dirname(resolve(file)), 'etcd-store-'));
  try {
    const target = { scratch, file: isSalvage ? join(scratch, 'salvaged.db') : part.path };
    let loss: UsersLoss = 'none';
    if (isSalvage && (await maybeBbolt(paths.dataDir)) === undefined) {
      loss = await explained(paths, () => salvageInto(paths, target), '');
    } else {
      const read = await readMember(paths, target, isSalvage ? printLostLog : refuseLostLog);
      if (read.file !== target.file) await copyBbolt(read.file, target.file);
    }
    if (isSalvage) await finishSalvage(target.file, part.path, loss);
    addHash(part.path);
    await publishFile(part.path, file);
  } finally {
    for (const path of [part.path, scratch]) rmSync(path, { recursive: true, force: true });
  }
}

const printLostLog: OnLostLog = (reason, stored) => writeOut(`${lostLogLine(reason, stored)}\n`);

export interface ReadMember {
  /** The target, or the member's own bbolt database if that has everything. */
  readonly file: string;
  readonly tail: LogTail;
}

/** Reads all that a stopped member has, ours or a Go etcd, as one database. Throws ExitError. */
export async function readMember(
  paths: DataPaths,
  target: Target,
  onLostLog: OnLostLog = refuseLostLog,
): Promise<ReadMember> {
  const database = await maybeBbolt(paths.dataDir);
  if (database === undefined) {
    const advice = '; etcdutl snapshot salvage saves what is readable';
    const tail = await explained(paths, () => exportStore(paths, target, onLostLog), advice);
    return { file: target.file, tail };
  }
  const stored = storedIn(database);
  const tail: LogTail = hasLogFromBeforeRestore(paths)
    ? { kind: 'unusable', reason: `the log in ${paths.wal} is from before the restore` }
    : readLogTail(paths.wal, stored);
  if (tail.kind !== 'read') onLostLog(tail.reason, stored);
  if (!hasWrites(tail)) return { file: database, tail };
  await exportWithLogTail(database, tail, target);
  return { file: target.file, tail };
}

/**
 * The database of a Go etcd or of a restore, if that is what a member would start from: the
 * store is empty, or older.
 */
async function maybeBbolt(dataDir: string): Promise<string | undefined> {
  const { bbolt, rocks } = dataPaths(dataDir);
  if (!isFile(bbolt)) return undefined;
  // Treat a damaged store as non-empty, so that reading it reports the damage.
  if (!(await holdsWrites(rocks).catch(() => true))) return bbolt;
  if (await isNewerThanStore(bbolt, rocks).catch(() => false)) return bbolt;
  logLine('warn', 'ignoring a bbolt database: the member has its own data', { path: bbolt });
  return undefined;
}

async function isNewerThanStore(bbolt: string, directory: string): Promise<boolean> {
  const { store, close } = await openStoppedStore({ directory, logger: SILENT_LOGGER });
  try {
    return isBboltNewer(bbolt, store);
  } finally {
    await close();
  }
}

/** Words a failure to read the store. `advice` is added if a salvage may help. */
async function explained<Result>(
  { dataDir, rocks }: DataPaths,
  read: () => Promise<Result>,
  advice: string,
): Promise<Result> {
  if (!existsSync(rocks)) {
    throw new ExitError(Exit.error, `${dataDir} is not the data directory of a member`);
  }
  try {
    return await read();
  } catch (cause) {
    if (cause instanceof ExitError) throw cause;
    const reason =
      cause instanceof StoreOpenError && cause.failure === 'locked'
        ? 'the member is running; use etcdctl snapshot save'
        : `${messageOf(cause)}${isSalvageable(cause) ? advice : ''}`;
    throw new ExitError(Exit.error, `cannot read the store of ${dataDir}: ${reason}`, { cause });
  }
}

async function exportStore(
  paths: DataPaths,
  { scratch, file }: Target,
  onLostLog: OnLostLog,
): Promise<LogTail> {
  const options = { directory: paths.rocks, logger: SILENT_LOGGER, temporaryDirectory: scratch };
  const { store, isNamed, close } = await openStoppedStore(options);
  try {
    const fields = { 'data-dir': paths.dataDir };
    if (!isNamed) logLine('warn', 'CURRENT is missing or damaged; using the only database', fields);
    const memberIds = store.entries('members').map(([id]) => utf8Text(id));
    const stored = { index: indexOf(store.get('meta', MetaKey.consistentIndex)), memberIds };
    const tail = readLogTail(paths.wal, stored);
    if (tail.kind !== 'read') onLostLog(tail.reason, stored);
    await applyLogTail(store, tail);
    await exportSnapshot(store, file, { durable: false });
    return tail;
  } finally {
    await close();
  }
}

function addHash(path: string): void {
  const file = NODE_FILE_SYSTEM.open(path, 'write');
  try {
    if (!hasHash(file.sizeBytes())) appendHash(file);
  } finally {
    file.close();
  }
}
