// Works out which times an archive can restore, from names and records and one segment per range.
// A restore of a time and the reported ranges use the same stretches, so that they agree.
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { SegmentError } from './archive-error.ts';
import { type FoundBase, type ReachingRun, runFrom } from './find-replay.ts';
import { filesOf } from './listing.ts';
import { lastTimeMs } from './log-reader.ts';
import type { Head, TimeRange } from './records.ts';

export type { TimeRange };

/** A part of a chain without a gap. */
export interface Stretch extends TimeRange {
  readonly chain: string;
  /** Ascending; the run begins at the first. */
  readonly bases: readonly FoundBase[];
  readonly run: ReachingRun;
  /** It has everything that the head claims. */
  readonly reachesHead: boolean;
}

/** In the order of `bases`, which is that of readBases. */
export async function findStretches(
  bucket: Bucket,
  bases: readonly FoundBase[],
  head: Head | undefined,
): Promise<Stretch[]> {
  const stretches: Stretch[] = [];
  for (let rest = bases; rest[0] !== undefined;) {
    const [first] = rest;
    const run = runFrom(first, head);
    const own = rest.filter(
      ({ chain, base }) => chain === first.chain && base.at.index <= run.reached,
    );
    rest = rest.slice(own.length);
    const { chain } = first.chain;
    const reachesHead = head?.chain === chain && run.reached >= head.last.index;
    const timesMs = own.map(({ base }) => base.timeMs);
    const lastMs = await endOfRun(bucket, run);
    const end = head?.ends?.findLast((each) => each.chain === chain && each.index <= run.reached);
    // The head has the newest reading of a clock; bases may be from before it was set back.
    const untilMs = reachesHead
      ? Math.max(head.completeMs, run.reached > head.last.index ? lastMs : 0, timesMs.at(-1) ?? 0)
      : Math.max(lastMs, end?.completeMs ?? 0, ...timesMs);
    stretches.push({ chain, bases: own, run, reachesHead, fromMs: Math.min(...timesMs), untilMs });
  }
  return stretches;
}

/** When the last entry that can be read was committed; 0 without one. */
async function endOfRun(bucket: Bucket, { segments }: ReachingRun): Promise<number> {
  for (const span of segments.toReversed()) {
    for (const name of [...filesOf([span])].reverse()) {
      try {
        return await lastTimeMs(bucket, name);
      } catch (error) {
        if (!(error instanceof SegmentError)) throw error;
      }
    }
  }
  return 0;
}

/** Returns sorted, disjoint ranges. From its first base on, only the live chain is restored. */
export function timeRanges(
  stretches: readonly Stretch[],
  live: string | undefined,
  undated: readonly TimeRange[] = [],
): TimeRange[] {
  const own = stretches.filter(({ chain }) => chain === live);
  const beginMs = Math.min(...own.map(({ fromMs }) => fromMs));
  const earlier = stretches
    .filter(({ chain, fromMs }) => chain !== live && fromMs < beginMs)
    .map(({ fromMs, untilMs }) => ({ fromMs, untilMs: Math.min(untilMs, beginMs) }));
  // A base ahead of the head is not a gap, because the next round writes the log up to it.
  const endAt = own.findIndex(({ reachesHead }) => reachesHead);
  const all = [...earlier, ...(endAt < 0 ? own : own.slice(0, endAt + 1))];
  const ranges: TimeRange[] = [];
  for (const { fromMs, untilMs } of all.sort((a, b) => a.fromMs - b.fromMs)) {
    const last = ranges.at(-1);
    if (last === undefined || fromMs > last.untilMs) ranges.push({ fromMs, untilMs });
    else ranges[ranges.length - 1] = { ...last, untilMs: Math.max(last.untilMs, untilMs) };
  }
  return undated.reduce((rest, hole) => rest.flatMap((range) => around(range, hole)), ranges);
}

function around(range: TimeRange, hole: TimeRange): TimeRange[] {
  const before = { ...range, untilMs: Math.min(range.untilMs, hole.fromMs) };
  const after = { ...range, fromMs: Math.max(range.fromMs, hole.untilMs) };
  return [before, after].filter(({ fromMs, untilMs }) => fromMs <= untilMs);
}
