// Exports a stopped member's store to a snapshot file, even if the member cannot start. The data
// directory is not modified.

import { createReadStream, existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { publishFile, writeScratchFile } from '../../lib/process/durable-files.ts';
import { indexOf, readDatabaseFacts } from '../../server/storage/bbolt/database-facts.ts';
import { appendHash, hasHash } from '../../server/storage/bbolt/snapshot-file.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { exportSnapshot } from '../../server/storage/rocks/bulk/snapshot-file.ts';
import { isSalvageable, StoreOpenError } from '../../server/storage/rocks/errors.ts';
import { holdsWrites } from '../../server/storage/rocks/generations/generation-directory.ts';
import { openStoppedStore } from '../../server/storage/rocks/opening/stopped-store.ts';
import type { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import { openPartFile } from '../part-file.ts';
import { MetaKey } from './revision-record.ts';
import { salvageInto } from './salvage.ts';

function isDataDir(path: string): boolean {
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

/** Runs `use` with a file that holds the data of the member in `dataDir`. Throws ExitError. */
export async function withDatabaseOf<Result>(
  dataDir: string,
  use: (file: string) => Promise<Result>,
): Promise<Result> {
  const database = await maybeBbolt(dataDir);
  if (database !== undefined) return use(database);
  const temporary = mkdtempSync(join(tmpdir(), 'etcdutl-'));
  try {
    const file = join(temporary, 'db');
    await exportStore(dataDir, file);
    addHash(file);
    return await use(file);
  } finally {
    rmSync(temporary, { recursive: true, force: true });
  }
}

/** Writes a stopped member's data to `file` and appends its hash. Throws ExitError. */
export async function saveStore(dataDir: string, file: string, isSalvage = false): Promise<void> {
  const part = await openPartFile(file, Exit.error);
  try {
    await part.handle.close();
    const database = await maybeBbolt(dataDir);
    if (database === undefined) await exportStore(dataDir, part.path, isSalvage);
    else await writeScratchFile(part.path, createReadStream(database));
    addHash(part.path);
    await publishFile(part.path, file);
  } finally {
    rmSync(part.path, { force: true });
  }
}

/**
 * The database of a Go etcd or of a restore, if that is what a member would start from: the
 * store is empty, or older.
 */
export async function maybeBbolt(dataDir: string): Promise<string | undefined> {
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

async function exportStore(dataDir: string, file: string, isSalvage = false): Promise<void> {
  const directory = dataPaths(dataDir).rocks;
  if (!existsSync(directory)) {
    throw new ExitError(Exit.error, `${dataDir} is not the data directory of a member`);
  }
  const fields = { 'data-dir': dataDir };
  try {
    await (isSalvage ? salvageInto(directory, file) : exportWhole(directory, file, fields));
  } catch (cause) {
    const reason =
      cause instanceof StoreOpenError && cause.failure === 'locked'
        ? 'the member is running; use etcdctl snapshot save'
        : messageOf(cause);
    const mayHelp = !isSalvage && isSalvageable(cause);
    const advice = mayHelp ? '; etcdutl snapshot salvage saves what is readable' : '';
    throw new ExitError(Exit.error, `cannot read the store of ${dataDir}: ${reason}${advice}`, {
      cause,
    });
  }
  logLine(
    'warn',
    'read the store alone; writes that are only in the write-ahead log are missing',
    fields,
  );
}

async function exportWhole(
  directory: string,
  file: string,
  fields: { 'data-dir': string },
): Promise<void> {
  const { store, isNamed, close } = await openStoppedStore({
    directory,
    logger: SILENT_LOGGER,
    temporaryDirectory: dirname(resolve(file)),
  });
  if (!isNamed) logLine('warn', 'CURRENT is missing or damaged; using the only database', fields);
  await exportSnapshot(store, file, { inThread: false }).finally(close);
}

function addHash(path: string): void {
  const file = NODE_FILE_SYSTEM.open(path, 'write');
  try {
    if (!hasHash(file.sizeBytes())) appendHash(file);
  } finally {
    file.close();
  }
}
