// Resets stored times in the future, written by a clock that was ahead, to the current time. They
// would otherwise delay repairs until that date. At worst, a wait starts over.
import { formatTime, parseTime } from '../../api/time.ts';
import type { Outcomes } from '../../model/outcome.ts';
import { CLOCK_SKEW_MS_MAX } from './limits.ts';

/** Status fields from which a wait is measured. Excludes expiry times and times used as IDs. */
const STARTS: ReadonlySet<string> = new Set([
  'since',
  'phaseSince',
  'unhealthySince',
  'timerPausedAt',
  'fullSince',
  'compacted',
  'defragmentedAt',
  'lastGrowth',
  'lastMove',
  'lastEviction',
  'returned',
  'lastJoinFailure',
  'recentReplacements',
  'reportedAt',
  'time',
  'lastTransitionTime',
]);

export function withoutFutureTimes<Status extends object>(status: Status, nowMs: number): Status {
  const clamp = (value: unknown, key: string): unknown => {
    if (typeof value === 'string' && STARTS.has(key)) {
      return (parseTime(value) ?? 0) > nowMs + CLOCK_SKEW_MS_MAX ? formatTime(nowMs) : value;
    }
    if (Array.isArray(value)) return value.map((item) => clamp(item, key));
    if (typeof value !== 'object' || value === null || key === 'lastValidSpec') return value;
    return Object.fromEntries(Object.entries(value).map(([name, at]) => [name, clamp(at, name)]));
  };
  return { ...status, ...Object(clamp(status, '')) };
}

/** Back-offs that began in the future are over. */
export function withoutFutureOutcomes(outcomes: Outcomes, nowMs: number): Outcomes {
  return new Map([...outcomes].filter(([, { atMs }]) => atMs <= nowMs + CLOCK_SKEW_MS_MAX));
}
