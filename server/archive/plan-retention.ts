// Selects expired files: in each chain, everything before the newest base that is past retention,
// and whole inactive chains once they are past it. The retention period and the end always remain
// restorable. Pure.
import { filesOf } from './listing.ts';
import { type ChainListing, type LogPosition, type SegmentSpan, snapshotName } from './names.ts';

/** The name of a base's file, or segments. */
export type Expired = string | SegmentSpan;

export interface ChainRoles {
  /** The chain of the head. */
  readonly live: string;
  /** Up to when each chain can be restored. */
  readonly endsMs?: ReadonlyMap<string, number>;
}

/**
 * Returns the files to delete, ordered so that the archive stays consistent after each deletion.
 * `timesMs` lists the trusted bases. Without `roles`, every chain that could be the head's is
 * treated as live.
 */
export function expiredFiles(
  chains: readonly ChainListing[],
  timesMs: ReadonlyMap<string, number>,
  oldestMs: number,
  roles?: ChainRoles,
): readonly Expired[] {
  const isOld = ({ name }: { readonly name: string }): boolean =>
    (timesMs.get(name) ?? Number.POSITIVE_INFINITY) <= oldestMs;
  const live = roles ? chains.filter(({ chain }) => chain === roles.live) : maybeLive(chains);
  const isReplaced = live.length > 0 && live.every(({ bases }) => bases.some(isOld));
  return chains.flatMap((chain) => {
    const hasEnded = (roles?.endsMs?.get(chain.chain) ?? Number.POSITIVE_INFINITY) <= oldestMs;
    const hasYoungBase = chain.bases.some((base) => timesMs.has(base.name) && !isOld(base));
    if (!live.includes(chain) && !hasYoungBase && (isReplaced || hasEnded)) {
      return [...filesUpTo(chain, Number.POSITIVE_INFINITY), ...orphansBefore(chain)];
    }
    // Up to the first young base: after a clock was set back, an old one may follow it.
    const known = chain.bases.filter(({ name }) => timesMs.has(name));
    const youngAt = known.findIndex((base) => !isOld(base));
    const kept = (youngAt < 0 ? known : known.slice(0, youngAt)).at(-1);
    return [
      ...filesUpTo(chain, kept?.at.index ?? 0),
      // A later one may still be waiting for its record.
      ...orphansBefore(chain, known.at(-1)?.at.index ?? 0),
    ];
  });
}

/** Unfolds one span at a time: a shorter retention can make a month expire at once. */
export function* expiredNames(expired: readonly Expired[]): Generator<string> {
  for (const each of expired) {
    if (typeof each === 'string') yield each;
    else for (const { name } of filesOf([each])) yield name;
  }
}

/** The candidates for the live chain: the last by name, and the furthest in the log. */
function maybeLive(chains: readonly ChainListing[]): readonly ChainListing[] {
  const furthest = chains.toSorted((a, b) => compare(endOf(a), endOf(b))).at(-1);
  return chains.filter((chain) => chain === furthest || chain === chains.at(-1));
}

function endOf({ bases, segments }: ChainListing): LogPosition {
  const positions = [...bases.map(({ at }) => at), ...segments.map(({ last }) => last)];
  return positions.reduce((a, b) => (compare(a, b) < 0 ? b : a), { index: 0, term: 0 });
}

function compare(a: LogPosition, b: LogPosition): number {
  return a.term - b.term || a.index - b.index;
}

/** Bases before `index`, and segments that end there at the latest. */
function filesUpTo({ bases, segments }: ChainListing, index: number): Expired[] {
  const old = bases.filter(({ at }) => at.index < index);
  return [
    // Without its record a base does not count.
    ...old.flatMap(({ name }) => [name, snapshotName(name)]),
    ...segments.filter(({ last }) => last.index <= index),
  ];
}

function orphansBefore(
  { orphans = [] }: ChainListing,
  index: number = Number.POSITIVE_INFINITY,
): string[] {
  return orphans.filter(({ at }) => at.index < index).map(({ name }) => name);
}
