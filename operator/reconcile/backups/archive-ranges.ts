// The times that an archive can restore, as the status and the condition Archived show them. The
// range that grows with every write has no end there, so that the status is not rewritten for it.
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { formatTime } from '../../api/time.ts';
import type { ArchiveFigures } from '../../model/observed.ts';

/** Time ranges that the condition Archived names: its message is read in one line. */
const ARCHIVE_RANGES_NAMED_MAX = 4;

export type Ranges = NonNullable<NonNullable<EtcdClusterStatus['archive']>['restorable']>;

interface Reading {
  readonly figures: ArchiveFigures | undefined;
  readonly isBehind: boolean;
  readonly nowMs: number;
}

/** Keeps the previous ranges if the leader has not listed the archive yet, or cannot list it. */
export function rangesOf(before: Ranges | undefined, reading: Reading): Ranges | undefined {
  const { figures, isBehind, nowMs } = reading;
  if (figures?.ranges === undefined) {
    if (figures === undefined || !isBehind) return before;
    return before?.map(({ from, until = formatTime(nowMs - figures.lagMs) }) => ({ from, until }));
  }
  const growing = isBehind || figures.isEndMissing === true ? undefined : figures.ranges.at(-1);
  return figures.ranges.flatMap((range) => {
    // Rounded inwards: a restore accepts both ends as they are shown.
    const fromMs = Math.ceil(range.fromMs / 1000) * 1000;
    const from = formatTime(fromMs);
    if (range === growing) return [{ from }];
    return fromMs > range.untilMs ? [] : [{ from, until: formatTime(range.untilMs) }];
  });
}

export function rangesText(ranges: Ranges): string {
  if (ranges.length === 0) return 'no time can be restored';
  const named = ranges
    .slice(-ARCHIVE_RANGES_NAMED_MAX)
    .map(({ from, until = 'the latest write' }) => `${from} to ${until}`);
  const more = ranges.length > named.length ? ' (earlier ranges are in status.archive)' : '';
  return `restorable: ${named.join(', then a gap, ')}${more}`;
}
