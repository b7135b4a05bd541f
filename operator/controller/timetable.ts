// Evaluates a schedule's cron expression in its time zone, giving the last and the next due time.
// The library handles daylight saving time, so the planner needs no calendar.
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
  // A time written by a clock that was ahead would suspend the schedule until then.
  const isAhead = (parseTime(status?.lastScheduleTime) ?? 0) > nowMs + CLOCK_SKEW_MS_MAX;
  const deadlineMs = parseDuration(spec.startingDeadline ?? '30m') ?? 0;
  try {
    const timezone = spec.timeZone ?? 'UTC';
    const cron = new Cron(spec.schedule, { timezone, paused: true, mode: '5-part' });
    // Both searches exclude the given second, which may itself be due.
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
