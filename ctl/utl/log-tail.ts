// The entries of a stopped member's Raft log that its database lacks. The log is synced with every
// write and the database is not, so after a crash the log alone has the newest acknowledged writes.
// Entries that the member did not know to be committed count too: the commit index is not synced
// either, and a lost leader may have acknowledged them.
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { readDatabaseFacts } from '../../server/storage/bbolt/database-facts.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { RocksBackend } from '../../server/storage/rocks/rocks-backend.ts';
import {
  exportSnapshot,
  importSnapshot,
} from '../../server/storage/rocks/snapshots/snapshot-file.ts';
import { type LogContents, readLog, validSnapshots } from '../../server/storage/wal/read-log.ts';
import { Wal } from '../../server/storage/wal/wal.ts';
import { LEASE_TTL_SECONDS_MIN } from '../backup/limits.ts';

/** How far a database has come, and whose it is. */
export interface Stored {
  readonly index: number;
  /** Hexadecimal. Empty if they are not known. */
  readonly memberIds: readonly string[];
}

/** The database to write, and an empty directory on its disk. */
export interface Target {
  readonly file: string;
  readonly scratch: string;
}

export type LogTail =
  | { readonly kind: 'read'; readonly log: LogContents; readonly entries: LogContents['entries'] }
  /** The log is intact, but does not reach back to the database. */
  | { readonly kind: 'behind'; readonly reason: string }
  /** It has a `log` if that is intact, but ends before the database. */
  | { readonly kind: 'unusable'; readonly reason: string; readonly log?: LogContents };

export function storedIn(database: string): Stored {
  return readDatabaseFacts(database) ?? { index: 0, memberIds: [] };
}

export function readLogTail(directory: string, { index, memberIds }: Stored): LogTail {
  const unusable = (reason: string): LogTail => ({ kind: 'unusable', reason });
  let newest = 0;
  try {
    if (!Wal.exists(directory)) return unusable(`there is no log in ${directory}`);
    const snapshots = validSnapshots(NODE_FILE_SYSTEM, directory);
    newest = snapshots.at(-1)?.index ?? 0;
    const start = snapshots.findLast((one) => one.index <= index) ?? { index: 0, term: 0 };
    const log = readLog(NODE_FILE_SYSTEM, directory, start);
    const entries = log.entries.filter((entry) => entry.index > index);
    const id = log.metadata.nodeId.toString(16);
    // A new member is not in its own database until it has applied its addition.
    const mayBeNew = memberIds.length === 0 || entries.some(({ type }) => type !== 0);
    if (entries.length > 0 && !mayBeNew && !memberIds.includes(id)) {
      return unusable(
        `the log in ${directory} is of member ${id}, which the database does not know`,
      );
    }
    const lastIndex = start.index + log.entries.length;
    if (lastIndex < index) {
      const reason = `the log in ${directory} ends at index ${lastIndex}, before the database`;
      return { kind: 'unusable', reason, log };
    }
    if (index + entries.length >= newest) return { kind: 'read', log, entries };
  } catch (error) {
    if (newest <= index) return unusable(messageOf(error));
  }
  const reason = `the database ends at index ${index}, and the log starts after ${newest}`;
  return { kind: 'behind', reason };
}

/** Whether applying it may change a database. A new leader's entry is empty. */
export function hasWrites(tail: LogTail): boolean {
  return tail.kind === 'read' && tail.entries.some(({ data }) => data.length > 0);
}

/** What a reader of a stopped member does about a log that it cannot apply. It may throw. */
export type OnLostLog = (reason: string, stored: Stored) => void;

/** Throws ExitError. */
export function refuseLostLog(reason: string, { index }: Stored): never {
  throw new ExitError(
    Exit.error,
    `${reason}, so the writes after index ${index} may be missing; if the member has a --wal-dir, ` +
      'give it to etcdutl snapshot save; if its log is lost, etcdutl snapshot salvage saves the rest',
  );
}

/** The line of a salvage's report. */
export function lostLogLine(reason: string, { index }: Stored): string {
  return `lost: possibly the newest writes, from entry ${index + 1} of the write-ahead log on: ${reason}`;
}

/** The revisions of a store before and after the log was applied. */
export type Applied = readonly [before: number, after: number];

/** `store` must be a copy. Returns undefined if there was nothing to apply. */
export async function applyLogTail(
  store: RocksBackend,
  tail: LogTail,
): Promise<Applied | undefined> {
  if (tail.kind !== 'read' || !hasWrites(tail)) return undefined;
  // Loaded lazily, because other commands do not need these server modules.
  const { Replay } = await import('../../server/archive/replay.ts');
  const { entries, log } = tail;
  const replay = new Replay(store);
  const before = replay.revision;
  const leases = { minTtlSeconds: LEASE_TTL_SECONDS_MIN, keepsCheckpoints: false };
  replay.apply(entries, leases, Number.MAX_SAFE_INTEGER);
  logLine('info', 'applied the rest of the log', {
    entries: entries.length,
    'not-known-as-committed': entries.filter(({ index }) => index > log.hardState.commit).length,
    revision: replay.revision,
  });
  return [before, replay.revision];
}

/** Writes `database` with the log applied to `file`, by way of a new store in `scratch`. */
export async function exportWithLogTail(
  database: string,
  tail: LogTail,
  { scratch, file }: Target,
): Promise<Applied | undefined> {
  const store = await RocksBackend.open({ directory: `${scratch}/store`, logger: SILENT_LOGGER });
  try {
    await importSnapshot(store, database);
    const applied = await applyLogTail(store, tail);
    await exportSnapshot(store, file, { durable: false });
    return applied;
  } finally {
    await store.close();
  }
}
