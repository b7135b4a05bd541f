// Builds the report of `etcdutl archive`: the restorable times and any problems. Without
// verification it uses only names and records; with it, damaged files count as missing.

import { type FoundBase, gapText, runFrom } from './find-replay.ts';
import { withoutSegments } from './listing.ts';
import { type ChainListing, snapshotName } from './names.ts';
import { findNeededKeys, type NeededKey } from './needed-keys.ts';
import { type ArchiveContents, liveChain, readArchive, readBases } from './read-archive.ts';
import type { Digest } from './records.ts';
import type { ReplaySource } from './replay-run.ts';
import { findStretches, type TimeRange, timeRanges } from './time-ranges.ts';
import { verifyRun } from './verify-archive.ts';

/** Which bases are restored, each with the log after it. */
export type Depth = 'none' | 'newest' | 'all';

export interface Inspection {
  /** The head's format; undefined without a head. */
  readonly format: number | undefined;
  readonly ranges: readonly TimeRange[];
  readonly keys: readonly NeededKey[];
  readonly verifiedCount: number;
  /** The digest of the archive's end, if that was restored. */
  readonly digest: Digest | undefined;
  readonly problems: readonly string[];
}

/** Throws ArchiveFormatError, and ArchiveError for an archive of several clusters. */
export async function inspectArchive(
  source: ReplaySource<unknown>,
  depth: Depth,
): Promise<Inspection> {
  const { bucket } = source;
  const contents = await readArchive(bucket);
  const { head } = contents;
  const live = liveChain(contents);
  const { bases, damages } = await readBases(bucket, contents.chains);
  const newest = bases.findLast(({ chain }) => chain.chain === live);
  const problems = new Set([
    ...damages.map(({ message }) => message),
    ...endProblems(contents, newest),
  ]);
  const damaged = new Set<string>();
  let [verifiedCount, digest]: [number, Digest | undefined] = [0, undefined];
  for (const [i, found] of bases.entries()) {
    const snapshot = snapshotName(found.name);
    if ((await bucket.find(snapshot)) === undefined) {
      problems.add(`${snapshot} is missing`);
      damaged.add(found.name);
    } else if (depth === 'all' || (depth === 'newest' && found === newest)) {
      const next = bases[i + 1]?.chain === found.chain ? bases[i + 1] : undefined;
      const { verdict, digest: reached } = await verifyRun(source, { found, head, next });
      if (found === newest) digest = reached;
      if (verdict.kind === 'verified') verifiedCount++;
      else problems.add(verdict.reason);
      if (verdict.kind === 'damaged') damaged.add(found.name);
      if (verdict.kind === 'broken') damaged.add(verdict.segment);
    }
  }
  const stretches = await findStretches(bucket, without(bases, damaged), head);
  const ranges = timeRanges(stretches, live, head?.undated);
  const keys = await findNeededKeys(bucket, stretches);
  return { format: head?.format, ranges, keys, verifiedCount, digest, problems: [...problems] };
}

function endProblems(
  { head, damage, chains }: ArchiveContents,
  newest: FoundBase | undefined,
): readonly string[] {
  if (newest !== undefined) {
    const { gap } = runFrom(newest, head);
    return gap === undefined ? [] : [`${gapText(gap)} are missing`];
  }
  if (damage !== undefined) return [damage.message];
  if (head !== undefined) return [`the newest chain, ${head.chain}, has no base`];
  return [
    chains.length > 1 ? 'the archive has several chains and no head' : 'the archive has no base',
  ];
}

function without(bases: readonly FoundBase[], names: ReadonlySet<string>): FoundBase[] {
  const chains = new Map<ChainListing, ChainListing>();
  return bases
    .filter(({ name }) => !names.has(name))
    .map((found) => {
      const chain = chains.getOrInsertComputed(found.chain, (name) => withoutSegments(name, names));
      return { ...found, chain };
    });
}
