// Owns reading the cron expression of a schedule, with its time zone: what was due last, and what
// comes next. The library knows clocks that are put forward and back; the planner knows neither
// clocks nor calendars.
import { Cron } from 'croner';
import { messageOf } from '../../lib/base/message-of.ts';
import type { EtcdBackupSchedule } from '../api/etcd-backup.ts';
import { parseDuration, parseTime } from '../api/time.ts';
import type { Timetable } from '../model/backups.ts';
import { CLOCK_SKEW_MS_MAX } from '../reconcile/view/limits.ts';

export function readTimetable(
  { metadata, spec, status }: EtcdBackupSchedule,
  nowMs: number,
): Timetable {
  const sinceMs = parseTime(status?.lastScheduleTime ?? metadata.creationTimestamp) ?? nowMs;
  // Written by a clock that was ahead, it would suspend the schedule until that time.
  const isAhead = (parseTime(status?.lastScheduleTime) ?? 0) > nowMs + CLOCK_SKEW_MS_MAX;
  const deadlineMs = parseDuration(spec.startingDeadline ?? '30m') ?? 0;
  try {
    const timezone = spec.timeZone ?? 'UTC';
    const cron = new Cron(spec.schedule, { timezone, paused: true, mode: '5-part' });
    // Both look beyond the given second: this very one may be due.
    const [last] = cron.previousRuns(1, new Date(nowMs + 1000));
    const lastMs = last?.getTime() ?? 0;
    const nextMs = cron.nextRun(new Date(nowMs))?.getTime();
    const isDue = (lastMs > sinceMs || isAhead) && lastMs <= nowMs;
    const isMissed = isDue && nowMs - lastMs > deadlineMs;
    return {
      kind: 'read',
      isMissed,
      ...(isDue && !isMissed ? { dueMs: lastMs } : {}),
      ...(nextMs === undefined ? {} : { nextMs }),
    };
  } catch (error) {
    return { kind: 'unreadable', problem: messageOf(error) };
  }
}
