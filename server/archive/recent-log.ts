// Owns the committed entries that a member keeps until they are in the archive. Every member does,
// so that whoever leads next goes on where the last one ended. They are kept as the segments that
// would be written, in bounded memory: when the archive falls too far behind, the oldest go, and
// its chain ends there.
import { crc32c } from '../base/crc32c.ts';
import type { Entry } from '../raft/types.ts';
import { RECENT_BYTES_MAX, SEGMENT_BYTES_MAX } from './limits.ts';
import type { LogPosition } from './names.ts';
import type { Digest, EntryMark } from './records.ts';
import { type LeaseSettings, readSegment, type Segment, SegmentWriter } from './segment.ts';

/** For tests; see limits.ts. */
export interface RecentLogLimits {
  readonly segmentBytesMax: number;
  readonly totalBytesMax: number;
}

const LIMITS: RecentLogLimits = {
  segmentBytesMax: SEGMENT_BYTES_MAX,
  totalBytesMax: RECENT_BYTES_MAX,
};

export class RecentLog {
  readonly #leases: LeaseSettings;
  readonly #limits: RecentLogLimits;
  /** Finished, ascending without gaps. The last one stays until there is another. */
  #segments: Segment[] = [];
  #segmentBytes = 0;
  #open: SegmentWriter | undefined = undefined;
  #last: Entry | undefined = undefined;
  #lastIndex: number;
  /** 0 when it is not known. */
  #lastTerm: number;
  #lastMs = 0;

  /** `after`: the last entry that will not be added. */
  constructor(after: LogPosition, leases: LeaseSettings, limits: RecentLogLimits = LIMITS) {
    this.#leases = leases;
    this.#limits = limits;
    this.#lastIndex = after.index;
    this.#lastTerm = after.term;
  }

  /** Bytes that are kept for the archive. */
  get sizeBytes(): number {
    return this.#segmentBytes + (this.#open?.sizeBytes ?? 0);
  }

  /**
   * Takes entries that were committed at `timeMs`, in their order. After a snapshot of the leader
   * they begin later than the last ones ended: what was before is of no use then. The first ones
   * may also begin earlier than the constructor was told.
   */
  add(entries: readonly Entry[], timeMs: number): void {
    // The clock for people may go back; the log does not.
    if (timeMs > this.#lastMs) this.#lastMs = timeMs;
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i] as Entry;
      if (entry.index !== this.#lastIndex + 1) this.#beginBefore(entry);
      this.#open ??= this.#openSegment();
      this.#open.add(entry, this.#lastMs);
      this.#last = entry;
      this.#lastIndex = entry.index;
      this.#lastTerm = entry.term;
      if (this.#open.sizeBytes >= this.#limits.segmentBytesMax) this.finishSegment([]);
    }
  }

  /** Makes a segment of what came since the last one. */
  finishSegment(digests: readonly Digest[]): void {
    if (this.#open === undefined || this.#last === undefined) return;
    for (const digest of digests) this.#open.addDigest(digest);
    const segment = this.#open.finish(this.#last);
    this.#open = undefined;
    this.#segments.push(segment);
    this.#segmentBytes += segment.bytes.length;
    while (this.#segmentBytes > this.#limits.totalBytesMax) this.#dropFirst();
  }

  /** The last entry of the last finished segment. */
  get lastFinished(): EntryMark | undefined {
    return this.#segments.at(-1)?.last;
  }

  /**
   * Whether this very entry is here, and so everything after it. Reads a whole segment, so it is
   * asked once by a new leader.
   */
  has({ index, term, crc }: EntryMark): boolean {
    const segment = this.#segments.find(({ last }) => last.index >= index);
    if (segment === undefined || segment.after.index >= index) return false;
    const { after, last, bytes } = segment;
    const name = { name: 'recent log', firstIndex: after.index + 1, last };
    const entry = readSegment(bytes, name).entries[index - after.index - 1];
    return entry?.term === term && crc32c(0, entry.data) === crc;
  }

  /** The finished segments that have something after `index`. */
  segmentsAfter(index: number): readonly Segment[] {
    return this.#segments.filter(({ last }) => last.index > index);
  }

  /** Everything up to `index` is in the archive. That entry itself stays, for `has`. */
  release(index: number): void {
    while (this.#segments.length > 1 && (this.#segments[0] as Segment).last.index < index) {
      this.#dropFirst();
    }
  }

  #beginBefore({ index }: Entry): void {
    this.#segments = [];
    this.#segmentBytes = 0;
    this.#open = undefined;
    this.#lastIndex = index - 1;
    this.#lastTerm = 0;
  }

  #openSegment(): SegmentWriter {
    return new SegmentWriter({ index: this.#lastIndex, term: this.#lastTerm }, this.#leases);
  }

  #dropFirst(): void {
    this.#segmentBytes -= this.#segments.shift()?.bytes.length ?? 0;
  }
}
