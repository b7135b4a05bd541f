// Verifies an archive by restoring it into a store that is thrown away: one base and the log up to
// the head for the leader, and also every older base and its log for `etcdutl archive verify`.

import { isAgeError } from '../../lib/age/age-error.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { ArchiveError, BaseError, SegmentError } from './archive-error.ts';
import { type FoundBase, gapText, runFrom } from './find-replay.ts';
import { readChains } from './listing.ts';
import { chainPath, listChains } from './names.ts';
import { readBases } from './read-archive.ts';
import { readHead } from './read-head.ts';
import type { Digest, Head } from './records.ts';
import { type ReplaySource, replayRun } from './replay-run.ts';

/**
 * damaged: the base cannot be restored. broken: the log after it cannot; `segment` is empty where
 * entries are missing. unknown: the bucket, the disk or the process has failed. locked: a key
 * is missing or wrong.
 */
export type Verdict =
  | { readonly kind: 'verified' }
  | { readonly kind: 'damaged' | 'unknown' | 'locked'; readonly reason: string }
  | { readonly kind: 'broken'; readonly reason: string; readonly segment: string };

/** For a verification that could not run. */
export function noVerdict(error: unknown): Verdict {
  return { kind: isAgeError(error, 'key') ? 'locked' : 'unknown', reason: messageOf(error) };
}

/** `name` is that of the base's record. Rejects where there is no verdict. */
export async function verifyFromBase(
  source: ReplaySource<unknown>,
  name: string,
): Promise<Verdict> {
  const { bucket } = source;
  const [{ cluster = '', chain = '' } = {}] = listChains([name]);
  const { head } = await readHead(bucket, cluster);
  const listed = await readChains(bucket, chainPath(cluster, chain));
  const narrowed = listed.map((each) => ({
    ...each,
    bases: each.bases.filter((base) => base.name === name),
  }));
  const { bases, damages } = await readBases(bucket, narrowed);
  const [found] = bases;
  if (found !== undefined) return (await verifyRun(source, { found, head })).verdict;
  return { kind: 'damaged', reason: damages[0]?.message ?? `${name} is missing` };
}

export interface RunVerdict {
  readonly verdict: Verdict;
  /** The final store's digest, if verification succeeded. */
  readonly digest?: Digest;
}

/** From `found` to the `next` base of its chain, which must then be equal; or to the end. */
export async function verifyRun(
  source: ReplaySource<unknown>,
  order: { found: FoundBase; head: Head | undefined; next?: FoundBase | undefined },
): Promise<RunVerdict> {
  const { found, head, next } = order;
  const run = runFrom(found, head);
  const indexMax = next?.base.at.index ?? Number.MAX_SAFE_INTEGER;
  try {
    return await source.withBase(found, async (replay) => {
      const { damage } = await replayRun(source, replay, { found, run, head, indexMax });
      if (damage !== undefined) throw damage;
      if (replay.appliedIndex === indexMax && next !== undefined) replay.checkBase(next.base);
      else if (run.gap !== undefined) throw new ArchiveError(`${gapText(run.gap)} are missing`);
      return { verdict: { kind: 'verified' }, digest: replay.digest() };
    });
  } catch (error) {
    if (!(error instanceof ArchiveError)) throw error;
    if (error instanceof BaseError) return { verdict: { kind: 'damaged', reason: error.message } };
    const segment = error instanceof SegmentError ? error.segment : '';
    return { verdict: { kind: 'broken', reason: error.message, segment } };
  }
}
