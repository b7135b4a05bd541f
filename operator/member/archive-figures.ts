// Reads the state of the log archive from the leader's metrics. See server/archive/metrics.ts for
// their meaning.
import { ARCHIVE_RANGES_MAX } from '../api/limits.ts';
import type { ArchiveFigures } from '../model/observed.ts';
import { metricValue } from './metrics-text.ts';

/** Undefined if the member writes no archive. */
export function parseArchiveFigures(metrics: string): ArchiveFigures | undefined {
  const figure = (name: string): number | undefined => metricValue(metrics, `etcd_archive_${name}`);
  const lagSeconds = figure('lag_seconds');
  if (lagSeconds === undefined) return undefined;
  const checkedMs = (figure('verified_log_timestamp_seconds') ?? 0) * 1000;
  const isEndMissing = figure('end_unrestorable') === 1;
  const ranges = rangesIn(figure);
  const keys = keysIn(metrics);
  return {
    ...(checkedMs === 0 ? {} : { checkedMs }),
    ...(ranges.length > 0 || isEndMissing ? { ranges, isEndMissing } : {}),
    ...(figure('access_denied') === 1 && { isDenied: true }),
    ...(figure('encrypted') === 1 && { isEncrypted: true }),
    ...(figure('key_missing') === 1 && { isKeyMissing: true }),
    ...(keys.length > 0 && { keys }),
    lagMs: lagSeconds * 1000,
    baseMs: (figure('base_timestamp_seconds') ?? 0) * 1000,
    verifiedMs: (figure('verified_base_timestamp_seconds') ?? 0) * 1000,
    isVerifyFailing: figure('verification_failing') === 1,
  };
}

function keysIn(metrics: string): NonNullable<ArchiveFigures['keys']> {
  const series =
    /^etcd_archive_key_needed_until_timestamp_seconds\{recipients="([-\w ]+)"\} ([\d.e+]+)$/gm;
  return [...metrics.matchAll(series)]
    .map(([, names = '', seconds]) => ({
      recipients: names === 'none' ? [] : names.split(' '),
      untilMs: Number(seconds) * 1000,
    }))
    .sort((a, b) => (a.untilMs || Number.MAX_VALUE) - (b.untilMs || Number.MAX_VALUE));
}

/** Range 0 is the newest. */
function rangesIn(
  figure: (name: string) => number | undefined,
): NonNullable<ArchiveFigures['ranges']> {
  const ranges: { fromMs: number; untilMs: number }[] = [];
  while (ranges.length < ARCHIVE_RANGES_MAX) {
    const [from, until] = ['from', 'until'].map((end) =>
      figure(`restorable_${end}_timestamp_seconds\\{range="${ranges.length}"\\}`),
    );
    if (from === undefined || until === undefined) break;
    ranges.unshift({ fromMs: Math.round(from * 1000), untilMs: Math.round(until * 1000) });
  }
  return ranges;
}
