// Reads everything that a stopped member has, ours or a Go etcd, as one database: its store with
// the rest of its log applied. Entries that it did not know to be committed count too, since the
// lost leader may have acknowledged them. The data directory is only read.
import { join } from 'node:path';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { exportSnapshot, importSnapshot } from '../../server/storage/rocks/bulk/snapshot-file.ts';
import { openStoppedStore } from '../../server/storage/rocks/opening/stopped-store.ts';
import { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import { type LogContents, readLog, validSnapshots } from '../../server/storage/wal/read-log.ts';
import { Wal } from '../../server/storage/wal/wal.ts';
import { WalError } from '../../server/storage/wal/wal-error.ts';
import { withDatabase } from '../utl/database-file.ts';
import { META_BUCKET, MetaKey, metaValue, readU64 } from '../utl/revision-record.ts';
import { maybeBbolt } from '../utl/stopped-member.ts';
import { LEASE_TTL_SECONDS_MIN } from './limits.ts';

export interface Survivor {
  /** A bbolt database. */
  readonly file: string;
  /** The last index that is in it, and the highest term that the member has seen. */
  readonly position: { readonly index: number; readonly term: number };
  /** Undefined when it is lost or damaged. */
  readonly log: LogContents | undefined;
}

type Position = Survivor['position'];

export async function readSurvivor(dataDir: string, scratch: string): Promise<Survivor> {
  const { wal, rocks } = dataPaths(dataDir);
  const file = join(scratch, 'db');
  const bbolt = await maybeBbolt(dataDir);
  if (bbolt === undefined) {
    const options = { directory: rocks, logger: SILENT_LOGGER, temporaryDirectory: scratch };
    const { store, close } = await openStoppedStore(options);
    try {
      const stored = positionOf((key) => store.get('meta', key));
      return await catchUp(store, { stored, log: findLog(wal, stored), file });
    } finally {
      await close();
    }
  }
  const meta = await withDatabase(bbolt, (reader) => [...reader.pairs(META_BUCKET)]);
  const stored = positionOf((key) => metaValue(meta, key));
  const log = findLog(wal, stored);
  if (log?.entries.some(({ index }) => index > stored.index) !== true) {
    return { file: bbolt, position: endOf(stored, log), log };
  }
  const store = await RocksBackend.open({
    directory: join(scratch, 'store'),
    logger: SILENT_LOGGER,
  });
  try {
    await importSnapshot(store, bbolt);
    return await catchUp(store, { stored, log, file });
  } finally {
    await store.close();
  }
}

function positionOf(read: (key: Uint8Array) => Uint8Array | undefined): Position {
  const [index = 0, term = 0] = [MetaKey.consistentIndex, MetaKey.term].map((key) => {
    const value = read(key);
    return value === undefined ? 0 : readU64(value, 0);
  });
  return { index, term };
}

function findLog(directory: string, stored: Position): LogContents | undefined {
  if (!Wal.exists(directory)) return withoutLog('it is missing');
  try {
    const snapshots = validSnapshots(NODE_FILE_SYSTEM, directory);
    const start = snapshots.at(-1) ?? { index: 0, term: 0 };
    if (start.index > stored.index) {
      const message = `the database ends at index ${stored.index}, and the log starts after ${start.index}`;
      throw new ExitError(Exit.error, `${message}: start the member once, then try again`);
    }
    return readLog(NODE_FILE_SYSTEM, directory, start);
  } catch (error) {
    if (!(error instanceof WalError)) throw error;
    return withoutLog(messageOf(error));
  }
}

function withoutLog(reason: string): undefined {
  logLine('warn', 'the write-ahead log is not used; the last writes may be missing', { reason });
}

async function catchUp(
  store: RocksBackend,
  { stored, log, file }: Omit<Survivor, 'position'> & { readonly stored: Position },
): Promise<Survivor> {
  const rest = log?.entries.filter(({ index }) => index > stored.index) ?? [];
  if (rest.length > 0) {
    // Loaded lazily, because other commands do not need these server modules.
    const { Replay } = await import('../../server/archive/replay.ts');
    const leases = { minTtlSeconds: LEASE_TTL_SECONDS_MIN, keepsCheckpoints: false };
    new Replay(store).apply(rest, leases, Number.MAX_SAFE_INTEGER);
    logLine('info', 'applied the rest of the log', { entries: rest.length });
  }
  await exportSnapshot(store, file, { durable: false, inThread: false });
  return { file, position: endOf(stored, log), log };
}

function endOf(stored: Position, log: LogContents | undefined): Position {
  return {
    index: Math.max(stored.index, log?.entries.at(-1)?.index ?? 0),
    term: Math.max(stored.term, log?.hardState.term ?? 0, 1),
  };
}
