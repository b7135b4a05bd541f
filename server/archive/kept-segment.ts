// A segment that waits to be archived. When memory runs short, its bytes are evicted and later
// encoded again from the Raft log on disk, which lacks only the commit times and digests.

import { assert, at } from '../../lib/base/assert.ts';
import { crc32c } from '../../lib/base/crc32c.ts';
import type { Entry } from '../raft/types.ts';
import { WalError } from '../storage/wal/wal-error.ts';
import type { LogPosition } from './names.ts';
import type { Digest, EntryMark } from './records.ts';
import { redact } from './redact.ts';
import { type LeaseSettings, type Segment, SegmentWriter } from './segment.ts';

/** The memory that an evicted segment still takes, not counting its commit times. */
const EVICTED_SEGMENT_BYTES = 600;

/** The marks of a command without and with encryption, or zeros if it is unknown. */
export type Crcs = readonly [ofData: number, ofRequest: number];

export interface KeptSegment extends Omit<Segment, 'bytes'> {
  /** The encoded segment, or undefined after its eviction. */
  bytes: Uint8Array | undefined;
  readonly digests: readonly Digest[];
  /** `last` for an encrypted archive. */
  readonly publicLast: EntryMark;
  /** The checksums of the last command before the segment. */
  readonly commandCrcsBefore: Crcs;
}

/** The Raft log on the disk; see CommittedReader. */
export interface StoredLog {
  read(fromIndex: number, last: LogPosition): AsyncIterable<readonly Entry[]>;
}

/** The memory that a segment takes. */
export function keptBytesOf({ bytes, times }: KeptSegment): number {
  return bytes?.length ?? EVICTED_SEGMENT_BYTES + times.byteLength;
}

/**
 * Encodes an evicted segment from the Raft log. Returns undefined if the log has lost some of its
 * entries, and throws if the log is temporarily unreadable.
 */
export async function encodeAgain(
  { after, last, times, digests }: KeptSegment,
  leases: LeaseSettings,
  log: StoredLog,
): Promise<Uint8Array | undefined> {
  const writer = new SegmentWriter(after, leases);
  let newest: Entry | undefined;
  let time = 0;
  for await (const entries of undamaged(log.read(after.index + 1, last))) {
    for (const entry of entries) {
      if (entry.index !== (newest?.index ?? after.index) + 1) return undefined;
      if (times[time + 2] === entry.index) time += 2;
      newest = redact(entry);
      writer.add(newest, at(times, time + 1));
    }
  }
  if (newest?.index !== last.index) return undefined;
  assert(crc32c(0, newest.data) === last.crc, `entry ${last.index} has changed in the Raft log`);
  for (const digest of digests) writer.addDigest(digest);
  return writer.finish(newest).bytes;
}

/** Yields batches up to the first damaged record. The scrubber reports the damage. */
export async function* undamaged<T>(batches: AsyncIterable<T>): AsyncGenerator<T> {
  try {
    yield* batches;
  } catch (error) {
    if (!(error instanceof WalError)) throw error;
  }
}
