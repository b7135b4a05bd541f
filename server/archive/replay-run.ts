// Applies a run of segments to a restored base. Verifies the recorded HashKV of each compaction,
// and the entry that the head names.
import type { Bucket } from '../../lib/bucket/bucket.ts';
import type { Entry } from '../raft/types.ts';
import { ArchiveError, SegmentError } from './archive-error.ts';
import { isMarked } from './entry-mark.ts';
import type { FoundBase, SegmentRun } from './find-replay.ts';
import { readLog } from './log-reader.ts';
import type { Digest, Head } from './records.ts';
import type { Replay } from './replay.ts';
import type { RestoreListener } from './restore-base.ts';

/** An archive, and a function that restores its bases into stores. */
export interface ReplaySource<Store> {
  readonly bucket: Bucket;
  readonly listener?: RestoreListener;
  /** The store is gone when `use` has ended. Throws BaseError. */
  withBase<Result>(
    found: Pick<FoundBase, 'name' | 'base'>,
    use: (replay: Replay, backend: Store) => Promise<Result>,
  ): Promise<Result>;
}

/** The replay ends at the first of these limits, or with the run. */
export interface RunOrder {
  readonly found: FoundBase;
  readonly run: SegmentRun;
  readonly head: Head | undefined;
  readonly revisionMax?: number;
  readonly indexMax?: number;
  readonly endMs?: number;
}

export interface RunOutcome {
  /** When the last entry that was applied had been committed; without one, the base's time. */
  readonly timeMs: number;
  /** The error of the segment that stopped the replay. The state before it is valid. */
  readonly damage?: SegmentError;
}

/** Throws SegmentError if the replayed state differs from the member's. */
export async function replayRun(
  { bucket, listener }: Pick<ReplaySource<unknown>, 'bucket' | 'listener'>,
  replay: Replay,
  order: RunOrder,
): Promise<RunOutcome> {
  const { found, run, head } = order;
  const { revisionMax = Number.MAX_SAFE_INTEGER, indexMax = Number.MAX_SAFE_INTEGER } = order;
  const { endMs = Number.POSITIVE_INFINITY } = order;
  const log = readLog(bucket, run.segments, found.base.at);
  let { timeMs } = found.base;
  listener?.onPhase('replaying the log', 0);
  while (replay.revision < revisionMax && replay.appliedIndex < indexMax) {
    const next = await log.next().catch((error: unknown) => {
      if (error instanceof SegmentError) return error;
      throw error;
    });
    if (next instanceof SegmentError) return { timeMs, damage: next };
    if (next.done === true) break;
    const { name, entries, timesMs, leases, digests, sizeBytes } = next.value;
    if (head?.chain === found.chain.chain) checkHead(head, entries, name);
    const end = entries.findIndex(({ index }, i) => index > indexMax || (timesMs[i] ?? 0) > endMs);
    const count = replay.apply(end < 0 ? entries : entries.slice(0, end), leases, revisionMax);
    timeMs = timesMs[count - 1] ?? timeMs;
    if (count < entries.length) break;
    checkDigests(replay, digests, name);
    listener?.onBytes(sizeBytes);
  }
  return { timeMs };
}

function checkHead({ last }: Head, entries: readonly Entry[], segment: string): void {
  const entry = entries[last.index - (entries[0]?.index ?? 0)];
  if (entry === undefined || isMarked(entry, last)) return;
  throw new SegmentError(
    segment,
    `${segment} is of another history: its entry ${last.index} is not the one that the head names`,
  );
}

function checkDigests(replay: Replay, digests: readonly Digest[], segment: string): void {
  try {
    for (const digest of digests) replay.check(digest);
  } catch (cause) {
    if (!(cause instanceof ArchiveError)) throw cause;
    throw new SegmentError(segment, `after ${segment}, ${cause.message}`, { cause });
  }
}
