// Plans a restore: the base to start from, the contiguous segments after it, and whether they reach
// the target. Pure; the caller reads the names and records.
import { ArchiveError } from './archive-error.ts';
import type { ChainListing, SegmentSpan } from './names.ts';
import type { Base, Head } from './records.ts';

/** The point to restore to. */
export type ReplayTarget =
  | { readonly kind: 'end' }
  /** Everything committed up to this time. */
  | { readonly kind: 'time'; readonly timeMs: number }
  /** Everything up to this revision. */
  | { readonly kind: 'revision'; readonly revision: number };

/** A decoded base and its location. */
export interface FoundBase {
  readonly chain: ChainListing;
  /** The name of its record. */
  readonly name: string;
  readonly base: Base;
}

/** Contiguous segments. */
export interface SegmentRun {
  readonly segments: readonly SegmentSpan[];
  /** Entries missing between the last segment and later ones. */
  readonly gap: { readonly from: number; readonly to: number } | undefined;
}

export function isBefore({ base }: FoundBase, target: ReplayTarget): boolean {
  if (target.kind === 'time') return base.timeMs <= target.timeMs;
  return target.kind === 'end' || base.digest.revision <= target.revision;
}

/** The last base that does not lie beyond the target. Throws ArchiveError. */
export function chooseBase(bases: readonly FoundBase[], target: ReplayTarget): FoundBase {
  const [first] = bases;
  if (first === undefined) throw new ArchiveError('the archive has no base to start from');
  const found = bases.findLast((each) => isBefore(each, target));
  if (found !== undefined) return found;
  const { timeMs, digest } = first.base;
  throw new ArchiveError(
    `the archive begins at ${timeText(timeMs)}, revision ${digest.revision}: ${targetText(target)} is before that`,
  );
}

/**
 * Returns the contiguous segments after entry `index`. Among overlapping segments it prefers the
 * latest start, then the shorter one, because repeated entries lack their true commit times.
 */
export function segmentsAfter(chain: ChainListing, index: number): SegmentRun {
  const segments = [...chain.segments].sort(
    (a, b) => a.firstIndex - b.firstIndex || b.last.index - a.last.index,
  );
  const run: SegmentSpan[] = [];
  let reached = index;
  let next = 0;
  /** A stack of segments that start at or before the next needed entry. */
  const begun: SegmentSpan[] = [];
  for (;;) {
    for (; (segments[next]?.firstIndex ?? Number.POSITIVE_INFINITY) <= reached + 1; next++) {
      begun.push(segments[next] as SegmentSpan);
    }
    while ((begun.at(-1)?.last.index ?? Number.POSITIVE_INFINITY) <= reached) begun.pop();
    const segment = begun.at(-1);
    if (segment === undefined) break;
    run.push(segment);
    reached = segment.last.index;
  }
  const later = segments[next];
  const gap = later === undefined ? undefined : { from: reached + 1, to: later.firstIndex - 1 };
  return { segments: run, gap };
}

/** The run from a base. Entries that the head claims but the chain lacks count as a gap. */
export function runFrom({ chain, base }: FoundBase, head: Head | undefined): ReachingRun {
  const { segments, gap } = segmentsAfter(chain, base.at.index);
  const reached = segments.at(-1)?.last.index ?? base.at.index;
  const claimed = head?.chain === chain.chain ? head.last.index : 0;
  const tail = reached < claimed ? { from: reached + 1, to: claimed } : undefined;
  return { segments, reached, gap: gap ?? tail };
}

export interface ReachingRun extends SegmentRun {
  /** Index of its last entry. */
  readonly reached: number;
}

/** Describes the end of a run. */
export interface RunEnd {
  readonly gap: SegmentRun['gap'];
  /** Up to when it is known to be complete. */
  readonly lastMs: number;
  /** The next base that a restore can begin at, if there is one. */
  readonly next: Base | undefined;
  /** The archive's head. */
  readonly head: Head | undefined;
}

/** Refuses a time that the archive does not reach without a gap. Throws ArchiveError. */
export function checkReaches(timeMs: number, chain: string, end: RunEnd): void {
  const { gap, lastMs, next, head } = end;
  if (timeMs <= lastMs) return;
  const possible = `can restore up to ${timeText(lastMs)}`;
  if (gap !== undefined) {
    const later = next === undefined ? '' : `, or from ${timeText(next.timeMs)} on`;
    throw new ArchiveError(
      `${gapText(gap)} are missing after ${timeText(lastMs)}; ${possible}${later}`,
    );
  }
  if (next !== undefined) {
    throw new ArchiveError(
      `the archive has nothing between ${timeText(lastMs)} and ${timeText(next.timeMs)}; ` +
        `${possible}, or from ${timeText(next.timeMs)} on`,
    );
  }
  const completeMs = head?.chain === chain ? Math.max(head.completeMs, lastMs) : lastMs;
  if (timeMs <= completeMs) return;
  throw new ArchiveError(
    `the archive ends at ${timeText(completeMs)}: ${timeText(timeMs)} is after that; leave out --to-time to restore all of it`,
  );
}

export function gapText({ from, to }: { readonly from: number; readonly to: number }): string {
  return `entries ${from} to ${to} of the raft log`;
}

export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}

function targetText(target: ReplayTarget): string {
  if (target.kind === 'time') return timeText(target.timeMs);
  return target.kind === 'revision' ? `revision ${target.revision}` : 'the end';
}
