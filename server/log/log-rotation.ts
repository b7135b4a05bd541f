// Owns which files a rotated log leaves behind: their names, and which of them go or are
// compressed. Names are those of lumberjack, so that files of an etcd before this one count too.
// Pure.
import type { LogRotation } from '../../lib/base/logger.ts';

const COMPRESSED = '.gz';
const DAY_MS = 86_400_000;

/** What a name says: "etcd.log" is "etcd-", a time stamp and ".log" when it is old. */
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

/** What is to be done with the files beside the log; others than its own are left alone. */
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
  // A file and its compressed form, while that is being made, are one.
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

/** NaN for what is no old log file. */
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
