// Selects the backups that a schedule keeps: the latest, and the last one of each hour, day, week
// and month up to a count, as restic and Borg do. Periods without a backup do not count, so that a
// cluster that was down for a year keeps its backups. Periods are in UTC: with local time, a clock
// change would keep two backups of one day and delete one too many of the next.
import type { EtcdBackupScheduleSpec } from '../../api/gen/etcd-backup.ts';
import { formatTime } from '../../api/time.ts';

export type Retention = NonNullable<EtcdBackupScheduleSpec['retention']>;

const HOUR_MS = 60 * 60 * 1000;
const DAY_MS = 24 * HOUR_MS;
/** 1970 began on a Thursday, weeks begin on Mondays. */
const THURSDAY = 3;

const PERIODS: Readonly<Record<Exclude<keyof Retention, 'latest'>, (timeMs: number) => string>> = {
  hourly: (timeMs) => String(Math.floor(timeMs / HOUR_MS)),
  daily: (timeMs) => String(Math.floor(timeMs / DAY_MS)),
  weekly: (timeMs) => String(Math.floor((Math.floor(timeMs / DAY_MS) + THURSDAY) / 7)),
  monthly: (timeMs) => formatTime(timeMs).slice(0, 'YYYY-MM'.length),
};

/** The times to keep. Always includes the latest; an empty rule keeps all. */
export function keptTimes(timesMs: readonly number[], rule: Retention): ReadonlySet<number> {
  const newestFirst = [...new Set(timesMs)].sort((a, b) => b - a);
  if (Object.values(rule).every((count) => count === 0)) return new Set(newestFirst);
  const kept = new Set(newestFirst.slice(0, Math.max(1, rule.latest ?? 0)));
  for (const [name, periodOf] of Object.entries(PERIODS)) {
    const count = new Map(Object.entries(rule)).get(name) ?? 0;
    const periods = new Set<string>();
    for (const timeMs of newestFirst) {
      if (periods.size >= count) break;
      const period = periodOf(timeMs);
      if (!periods.has(period)) kept.add(timeMs);
      periods.add(period);
    }
  }
  return kept;
}
