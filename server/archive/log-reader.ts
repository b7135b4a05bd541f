// Reads consecutive segments as one log. Skips overlaps and refuses segments from another history.

import { isAgeError } from '../../lib/age/age-error.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { ArchiveError, SegmentError } from './archive-error.ts';
import { isFailure, readBytes } from './bucket-bytes.ts';
import { filesOfRun } from './listing.ts';
import { type LogPosition, type SegmentName, type SegmentSpan, segmentEndOf } from './names.ts';
import { readSegment, type SegmentContents } from './segment.ts';

/** Yields the entries of each segment that were not read yet. Throws SegmentError. */
export async function* readLog(
  bucket: Bucket,
  segments: readonly SegmentSpan[],
  after: LogPosition,
): AsyncGenerator<SegmentContents & { readonly name: string }> {
  let reached = after;
  for (const name of filesOfRun(segments, after.index)) {
    const contents = await fetchSegment(bucket, name);
    const count = countRead(contents, name, reached);
    reached = name.last;
    yield {
      ...contents,
      name: name.name,
      entries: contents.entries.slice(count),
      timesMs: contents.timesMs.slice(count),
    };
  }
}

/** When the last entry of a segment was committed. Needs no key. */
export async function lastTimeMs(bucket: Bucket, name: SegmentName): Promise<number> {
  return segmentEndOf(name.name)?.timeMs ?? (await fetchSegment(bucket, name)).timesMs.at(-1) ?? 0;
}

/** Throws SegmentError. */
export async function fetchSegment(bucket: Bucket, name: SegmentName): Promise<SegmentContents> {
  try {
    return readSegment(await readBytes(bucket, name.name), name);
  } catch (cause) {
    if (cause instanceof ArchiveError || isAgeError(cause, 'damaged'))
      throw new SegmentError(name.name, cause.message, { cause });
    if (!isFailure(cause, 'missing')) throw cause;
    throw new SegmentError(name.name, `${name.name} is missing`, { cause });
  }
}

/** How many entries of a segment are read already: equal terms mean equal entries up to there. */
function countRead(
  { after, entries }: SegmentContents,
  { name }: SegmentName,
  reached: LogPosition,
): number {
  const count = reached.index - after.index;
  const term = count === 0 ? after.term : entries[count - 1]?.term;
  // A member that had just got a snapshot of its leader did not know the term.
  if (term === reached.term || (count === 0 && term === 0)) return count;
  throw new SegmentError(
    name,
    `${name} does not continue the log: entry ${reached.index} has term ${reached.term}, and term ${term} there`,
  );
}
