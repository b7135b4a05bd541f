// Names rotated log files and decides which to delete or compress. It uses lumberjack's names, so
// that files left by Go etcd are managed too. Pure.
import type { LogRotation } from '../../lib/base/logger.ts';

const COMPRESSED = '.gz';
const DAY_MS = 86_400_000;

/** A backup of "etcd.log" is named "etcd-", a timestamp, and ".log". */
interface NameParts {
  readonly prefix: string;
  readonly extension: string;
}

function partsOf(fileName: string): NameParts {
  const dot = fileName.lastIndexOf('.');
  const end = dot < 0 ? fileName.length : dot;
  return { prefix: `${fileName.slice(0, end)}-`, extension: fileName.slice(end) };
}

/** The name that a log file gets when it is rotated. */
export function backupName(fileName: string, timeMs: number, localTime: boolean): string {
  const { prefix, extension } = partsOf(fileName);
  const offsetMs = localTime ? new Date(timeMs).getTimezoneOffset() * 60_000 : 0;
  const stamp = new Date(timeMs - offsetMs).toISOString().slice(0, -1).replaceAll(':', '-');
  return `${prefix}${stamp}${extension}`;
}

export interface BackupPlan {
  readonly remove: readonly string[];
  readonly compress: readonly string[];
}

/** Plans the deletion and compression of the log's backups. Other files are ignored. */
export function planBackups(
  fileName: string,
  beside: readonly string[],
  rotation: LogRotation,
  nowMs: number,
): BackupPlan {
  const { backupsMax, backupDaysMax, compress } = rotation;
  const parts = partsOf(fileName);
  const backups = beside
    .map((name) => ({ name, timeMs: timeOf(name, parts) }))
    .filter(({ timeMs }) => !Number.isNaN(timeMs))
    .sort((one, other) => other.timeMs - one.timeMs);
  // A backup and its compressed copy count as one.
  const times = [...new Set(backups.map(({ timeMs }) => timeMs))];
  const oldestKept = backupsMax === 0 ? undefined : times[backupsMax - 1];
  const isKept = ({ timeMs }: { readonly timeMs: number }): boolean =>
    (oldestKept === undefined || timeMs >= oldestKept) &&
    (backupDaysMax === 0 || timeMs >= nowMs - backupDaysMax * DAY_MS);
  return {
    remove: backups.filter((backup) => !isKept(backup)).map(({ name }) => name),
    compress: backups
      .filter((backup) => compress && isKept(backup) && !backup.name.endsWith(COMPRESSED))
      .map(({ name }) => name),
  };
}

export function compressedName(name: string): string {
  return `${name}${COMPRESSED}`;
}

/** Returns NaN if the name is not a backup of this log. */
function timeOf(name: string, { prefix, extension }: NameParts): number {
  const plain = name.endsWith(`${extension}${COMPRESSED}`)
    ? name.slice(0, -COMPRESSED.length)
    : name;
  if (!plain.startsWith(prefix) || !plain.endsWith(extension)) return Number.NaN;
  const stamp = plain.slice(prefix.length, plain.length - extension.length);
  const [, day, hour, minute, second] =
    /^(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-(\d\d\.\d{3})$/.exec(stamp) ?? [];
  return day === undefined ? Number.NaN : Date.parse(`${day}T${hour}:${minute}:${second}Z`);
}
