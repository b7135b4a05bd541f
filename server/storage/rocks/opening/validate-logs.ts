// Owns the judgement of RocksDB's logs: whether they hold every write that is in no table yet.
// RocksDB itself replays the logs that it finds; a log that is missing, empty or cut between two
// others is to it as if its writes had never been, and it removes all logs afterwards. So this is
// judged before it opens them. Pure.
//
// Every write has a sequence number, and each log goes on where the one before ended:
//
//   12.log 800..899    13.log 900..949    15.log 950..      whole, when tables hold all before 12.log
//   12.log 800..899                       15.log 950..      13.log is missing

import type { Manifest } from './manifest.ts';
import type { RecordLogEnd } from './record-log.ts';
import type { SyncedLogs } from './synced-logs.ts';

/** What was read of one log. */
export interface LogSummary {
  readonly name: string;
  readonly number: number;
  readonly end: RecordLogEnd;
  /** Up to the end of the last good record. */
  readonly goodBytes: number;
  /** Where the last few good records begin. */
  readonly tailStart: number;
  /**
   * Sequence numbers: of the first write, and the one that the next log must begin with. Undefined
   * without a write.
   */
  readonly first: number | undefined;
  readonly next: number | undefined;
}

/** What the judgement needs of a manifest. */
export type ManifestView = Pick<
  Manifest,
  'number' | 'columns' | 'tablesSequence' | 'firstLogNumber' | 'isFirstLogNamed' | 'firstLogAfter'
>;

export type LogsVerdict =
  /**
   * Everything that was written, but for a write that was under way; empty when nothing ever was.
   */
  | { readonly kind: 'whole'; readonly isEmpty: boolean }
  /**
   * The logs end early, but behind what was synced: the rest comes from the raft log. Before
   * RocksDB sees them, those in `unusable` must go and those in `damaged` must end after their last
   * good record.
   */
  | {
      readonly kind: 'early';
      readonly reason: string;
      readonly damaged: readonly LogSummary[];
      readonly unusable: readonly LogSummary[];
    }
  /** Writes are lost that cannot come back. */
  | { readonly kind: 'lost'; readonly reason: string };

/** How far the logs can be followed. */
interface LogsEnd {
  /** So many of the list. */
  readonly usableCount: number;
  /**
   * The sequence number of the first write that is not there; undefined where that is not known.
   */
  readonly next: number | undefined;
  /** Why not to the end of the list. */
  readonly reason: string | undefined;
}

/** The number of the manifest of a database that was never open. */
const UNOPENED_MANIFEST = 1;

/** `logs` in ascending order, without those that the manifest has no need of. */
export function judgeLogs(
  manifest: ManifestView,
  logs: readonly LogSummary[],
  synced: SyncedLogs,
): LogsVerdict {
  const lost = missingSynced(manifest, logs, synced) ?? missingFirst(manifest, logs);
  if (lost !== undefined) return { kind: 'lost', reason: lost };
  const { usableCount, next, reason } = follow(manifest, logs);
  const damaged = logs.slice(0, usableCount).filter(({ end }) => end === 'damaged');
  const why = reason ?? (damaged.length === 0 ? undefined : damaged.map(damageOf).join(', '));
  if (areTablesAhead(manifest, next)) {
    return { kind: 'lost', reason: why ?? `${logs.at(-1)?.name} was cut` };
  }
  if (why === undefined) {
    const isEmpty = manifest.tablesSequence === 0 && logs.every((log) => log.first === undefined);
    return { kind: 'whole', isEmpty };
  }
  return { kind: 'early', reason: why, damaged, unusable: logs.slice(usableCount) };
}

/** What was synced is there, unless it is in tables by now. */
function missingSynced(
  { firstLogNumber }: ManifestView,
  logs: readonly LogSummary[],
  synced: SyncedLogs,
): string | undefined {
  for (const [name, sizeBytes] of synced) {
    if (Number.parseInt(name, 10) < firstLogNumber) continue;
    const log = logs.find((one) => one.name === name);
    if (log === undefined) return `${name} is missing`;
    if (log.goodBytes >= sizeBytes) continue;
    if (log.end === 'damaged') return damageOf(log);
    return `${name} ends at byte ${log.goodBytes} of ${sizeBytes}`;
  }
  return undefined;
}

/** An open database always has a log, and the manifest knows the first. */
function missingFirst(manifest: ManifestView, logs: readonly LogSummary[]): string | undefined {
  const first = logs[0];
  if (first === undefined) {
    return manifest.number === UNOPENED_MANIFEST ? undefined : 'its log is missing';
  }
  const { firstLogNumber, firstLogAfter, isFirstLogNamed } = manifest;
  if (isFirstLogNamed) {
    if (first.number === firstLogNumber) return undefined;
    return `${String(firstLogNumber).padStart(6, '0')}.log is missing`;
  }
  if (first.first === undefined || first.first <= firstLogAfter + 1) return undefined;
  return `a log before ${first.name} is missing`;
}

function follow(manifest: ManifestView, logs: readonly LogSummary[]): LogsEnd {
  let next = manifest.isFirstLogNamed ? undefined : manifest.firstLogAfter + 1;
  /** Place of the last log with writes. */
  let last = -1;
  for (const [i, log] of logs.entries()) {
    if (log.first === undefined) continue;
    const isNext = next === undefined ? i === 0 : log.first <= next;
    if (!isNext) return { usableCount: i, next, reason: breakBetween(logs, last, i) };
    last = i;
    next = log.next;
  }
  return { usableCount: logs.length, next, reason: undefined };
}

/** Why the writes of a log do not follow those of the last one before it that has any. */
function breakBetween(logs: readonly LogSummary[], last: number, place: number): string {
  const before = logs[last];
  const empty = logs[last + 1];
  if (before !== undefined && before.end !== 'clean') return damageOf(before);
  if (empty !== undefined && last + 1 < place) return `${empty.name} is empty`;
  return `a log between ${before?.name} and ${logs[place]?.name} is missing, or one of them was cut`;
}

/** Whether tables hold writes that the logs, as far as they can be followed, do not come to. */
function areTablesAhead(manifest: ManifestView, next: number | undefined): boolean {
  if (next !== undefined) return manifest.tablesSequence >= next;
  const columns = [...manifest.columns.values()];
  return columns.some((one) => one.hasTables && one.logNumber > manifest.firstLogNumber);
}

function damageOf({ name, goodBytes }: LogSummary): string {
  return `${name} is damaged at byte ${goodBytes}`;
}
