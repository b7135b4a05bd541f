// A pure check that RocksDB's logs contain every unflushed write. It must run before opening:
// RocksDB silently ignores a missing, empty or truncated log between two others, and deletes all
// logs after replay.
//
// Every write has a sequence number, and each log continues where the previous one ended:
//
//   12.log 800..899    13.log 900..949    15.log 950..      whole, when tables hold all before 12.log
//   12.log 800..899                       15.log 950..      13.log is missing

import type { SyncedLogs } from '../generations/synced-logs.ts';
import type { Manifest } from './manifest.ts';
import type { RecordLogEnd } from './record-log.ts';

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

/** The manifest fields that the check uses. */
export type ManifestView = Pick<
  Manifest,
  'number' | 'columns' | 'tablesSequence' | 'firstLogNumber' | 'isFirstLogNamed' | 'firstLogAfter'
>;

export type LogsVerdict =
  /** All completed writes are present. `isEmpty` means that there never were any. */
  | { readonly kind: 'whole'; readonly isEmpty: boolean }
  /**
   * The logs end early, but after the synced offset, so the Raft log has the rest. Before opening,
   * `unusable` logs must be removed and `damaged` ones truncated after their last valid record.
   */
  | {
      readonly kind: 'early';
      readonly reason: string;
      readonly damaged: readonly Pick<LogSummary, 'name' | 'goodBytes'>[];
      readonly unusable: readonly Pick<LogSummary, 'name'>[];
    }
  /** Writes are irrecoverably lost. */
  | { readonly kind: 'lost'; readonly reason: string };

/** How far the logs can be followed. */
interface LogsEnd {
  /** The number of usable logs at the start of the list. */
  readonly usableCount: number;
  /**
   * The sequence number of the first write that is not there; undefined where that is not known.
   */
  readonly next: number | undefined;
  /** Why the remaining logs are unusable. */
  readonly reason: string | undefined;
}

/** The number of the manifest of a database that was never open. */
const UNOPENED_MANIFEST = 1;

/** `logs` must ascend and exclude those that the manifest marks as obsolete. */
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

/** Synced data must be present unless it has been flushed to tables. */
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
  /** Position of the last log with writes. */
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

/** Explains the gap between a log and the previous non-empty one. */
function breakBetween(logs: readonly LogSummary[], last: number, place: number): string {
  const before = logs[last];
  const empty = logs[last + 1];
  if (before !== undefined && before.end !== 'clean') return damageOf(before);
  if (empty !== undefined && last + 1 < place) return `${empty.name} is empty`;
  return `a log between ${before?.name} and ${logs[place]?.name} is missing, or one of them was cut`;
}

/** Whether the tables contain writes beyond the usable logs. */
function areTablesAhead(manifest: ManifestView, next: number | undefined): boolean {
  if (next !== undefined) return manifest.tablesSequence >= next;
  const columns = [...manifest.columns.values()];
  return columns.some((one) => one.hasTables && one.logNumber > manifest.firstLogNumber);
}

function damageOf({ name, goodBytes }: LogSummary): string {
  return `${name} is damaged at byte ${goodBytes}`;
}
