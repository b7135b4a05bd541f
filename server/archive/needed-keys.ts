// Works out which keys the restorable times need, from the names of files and one header for each
// set of recipients. A file is needed until the next base of its chain.
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { isFailure } from './bucket-bytes.ts';
import { keySetFor, keySetOf, snapshotName } from './names.ts';
import type { Stretch } from './time-ranges.ts';

/** Files whose headers are tried for the names of their recipients; the first may have expired. */
const KEY_SET_FILES_MAX = 4;

export interface NeededKey {
  /** The identity of any one of them is enough. Empty for files that are not encrypted. */
  readonly recipients: readonly string[];
  /** Later times do not need it. Infinity if the end of the archive does. */
  readonly untilMs: number;
}

/** Ordered by `untilMs`. Empty if nothing is encrypted. */
export async function findNeededKeys(
  bucket: Bucket,
  stretches: readonly Stretch[],
): Promise<readonly NeededKey[]> {
  const sets = new Map<string | undefined, { untilMs: number; readonly files: string[] }>();
  for (const [name, untilMs] of neededFiles(stretches)) {
    const keySet = keySetOf(name);
    const set = sets.getOrInsert(keySet, { untilMs, files: [] });
    set.untilMs = Math.max(set.untilMs, untilMs);
    if (set.files.length < KEY_SET_FILES_MAX) set.files.push(name);
  }
  if (sets.size === 1 && sets.has(undefined)) return [];
  const needed: NeededKey[] = [];
  for (const [keySet, { untilMs, files }] of sets) {
    const recipients = keySet === undefined ? [] : await recipientsOf(bucket, keySet, files);
    needed.push({ recipients, untilMs });
  }
  return needed.sort((a, b) => a.untilMs - b.untilMs || 0);
}

function* neededFiles(
  stretches: readonly Stretch[],
): Generator<readonly [name: string, untilMs: number]> {
  for (const [i, { bases, run, reachesHead, untilMs }] of stretches.entries()) {
    // A base that is ahead of the head begins another stretch, though there is no gap.
    const ahead = stretches.slice(i + 1).find((each) => each.reachesHead);
    const endMs = reachesHead ? (ahead?.fromMs ?? Infinity) : untilMs;
    for (const [j, { name }] of bases.entries())
      yield [snapshotName(name), bases[j + 1]?.base.timeMs ?? endMs];
    const startIndex = bases[0]?.base.at.index ?? 0;
    let next = 0;
    // Not only those of the run: a restore from a later base may choose others that overlap.
    for (const { name, last } of bases[0]?.chain.segments ?? []) {
      if (last.index <= startIndex || last.index > run.reached) continue;
      // The first base that includes it. Ends ascend, except where segments overlap.
      while ((bases[next - 1]?.base.at.index ?? -1) >= last.index) next--;
      while ((bases[next]?.base.at.index ?? Infinity) < last.index) next++;
      yield [name, bases[next]?.base.timeMs ?? endMs];
    }
  }
}

async function recipientsOf(
  bucket: Bucket,
  keySet: string,
  files: readonly string[],
): Promise<readonly string[]> {
  for (const name of files) {
    const named = await bucket.recipientsOf?.(name).catch((error: unknown) => {
      if (!isFailure(error, 'missing')) throw error;
    });
    if (named && keySetFor(named) === keySet) return named;
  }
  return [`unknown-${keySet}`];
}
