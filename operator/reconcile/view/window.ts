// Whether spec.maintenance.window is open. Times are compared on the wall clock of its time zone,
// so a window keeps its hours when clocks are put forward or back.
import type { EtcdClusterSpec } from '../../api/etcd-cluster.ts';
import { ANNOTATION_IGNORE_WINDOW } from '../../api/labels.ts';
import { WEEKDAYS } from '../../api/maintenance-schema.ts';
import type { ClusterView } from './view.ts';

type Window = NonNullable<NonNullable<EtcdClusterSpec['maintenance']>['window']>;

/** Undefined when members may be rolled now. */
export function whyWindowClosed({ cluster, nowMs }: ClusterView): string | undefined {
  const { spec, metadata } = cluster;
  const window = spec.maintenance?.window;
  if (window === undefined) return undefined;
  if (metadata.annotations?.[ANNOTATION_IGNORE_WINDOW] === String(metadata.generation)) {
    return undefined;
  }
  const { days = [], from, until, timeZone = 'UTC' } = window;
  const now = wallClock(nowMs, timeZone);
  if (now === undefined) return `maintenance.window never opens: ${timeZone} is not a time zone`;
  if (isOpen(window, now)) return undefined;
  const when = days.length === 0 ? 'daily' : days.join(', ');
  return `waiting for the maintenance window (${when}, ${from} to ${until} ${timeZone})`;
}

interface WallClock {
  /** Index in WEEKDAYS. */
  readonly day: number;
  /** "22:05": such texts compare as the times do. */
  readonly time: string;
}

function isOpen({ days = [], from, until }: Window, { day, time }: WallClock): boolean {
  const opensOn = (index: number): boolean =>
    days.length === 0 || days.some((name) => name === WEEKDAYS.at(index));
  if (from < until) return opensOn(day) && time >= from && time < until;
  return (opensOn(day) && time >= from) || (opensOn(day - 1) && time < until);
}

function wallClock(nowMs: number, timeZone: string): WallClock | undefined {
  try {
    const parts = new Intl.DateTimeFormat('en-US', {
      timeZone,
      weekday: 'short',
      hour: '2-digit',
      minute: '2-digit',
      hourCycle: 'h23',
    }).formatToParts(nowMs);
    const part = (type: string): string => parts.find((each) => each.type === type)?.value ?? '';
    const day = WEEKDAYS.map(String).indexOf(part('weekday'));
    return { day, time: `${part('hour')}:${part('minute')}` };
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}
