// Buffers committed entries until they are archived. Every member does this, so that a new leader
// can continue where the last one stopped. Entries are held as encoded segments in bounded memory,
// and beyond that in the Raft log on the disk. Once that has lost them too, the chain ends.

import { assert, at } from '../../lib/base/assert.ts';
import { crc32c } from '../../lib/base/crc32c.ts';
import type { Entry } from '../raft/types.ts';
import { isCommand, isMarked, isWrite, publicCrc } from './entry-mark.ts';
import {
  type Crcs,
  encodeAgain,
  type KeptSegment,
  keptBytesOf,
  type StoredLog,
  undamaged,
} from './kept-segment.ts';
import { CLOCK_STEP_MS_MAX } from './limits.ts';
import type { LogPosition } from './names.ts';
import type { Digest, EntryMark } from './records.ts';
import { redact } from './redact.ts';
import { type LeaseSettings, readSegment, SegmentWriter } from './segment.ts';

/**
 * A segment is finished early at this size. Readers hold a whole segment in memory, and a lagging
 * member catches up one segment at a time.
 */
const SEGMENT_BYTES_MAX = 8 * 1024 * 1024;

/**
 * Buffer for committed entries awaiting archival: 40 s at 5,000 puts of 300 bytes a second, or ten
 * minutes of a busy Kubernetes. Evicted entries are read from the Raft log again.
 */
const RECENT_BYTES_MAX = 64 * 1024 * 1024;

/** Entries that are read before the archive's last one, to find the command that identifies it. */
const PRECEDING_ENTRIES = 1000;

export interface RecentLogLimits {
  readonly segmentBytesMax: number;
  readonly totalBytesMax: number;
}

const LIMITS: RecentLogLimits = {
  segmentBytesMax: SEGMENT_BYTES_MAX,
  totalBytesMax: RECENT_BYTES_MAX,
};

export function recentLogLimits(totalBytesMax: number): RecentLogLimits {
  return { totalBytesMax, segmentBytesMax: (SEGMENT_BYTES_MAX * totalBytesMax) / RECENT_BYTES_MAX };
}

export class RecentLog {
  /** Called when a segment has filled before its time. */
  onFullSegment: (() => void) | undefined = undefined;
  readonly #leases: LeaseSettings;
  readonly #limits: RecentLogLimits;
  readonly #stored: StoredLog | undefined;
  /** The index just before the entries buffered at startup. `loadEarlier` clears it. */
  #startIndex: number | undefined;
  #neededIndex = 0;
  /** Finished, ascending without gaps. The last one stays until there is another. */
  #segments: KeptSegment[] = [];
  #segmentBytes = 0;
  /** The part of the buffer's size that evicted segments take. */
  #evictedBytes = 0;
  #open: SegmentWriter | undefined = undefined;
  #last: Entry | undefined = undefined;
  #lastIndex: number;
  /** 0 when it is not known. */
  #lastTerm: number;
  #lastMs = 0;
  #hasClockStepped = false;
  /** The newest command in the open segment. */
  #command: Entry | undefined = undefined;
  /** The checksums of the last command before the open segment. */
  #commandCrcs: Crcs = [0, 0];

  /** `after`: the last entry that will not be added. */
  constructor(
    after: LogPosition,
    leases: LeaseSettings,
    limits: RecentLogLimits = LIMITS,
    stored?: StoredLog,
  ) {
    this.#stored = stored;
    this.#startIndex = after.index;
    this.#leases = leases;
    this.#limits = limits;
    this.#lastIndex = after.index;
    this.#lastTerm = after.term;
  }

  /** Bytes that are kept for the archive. */
  get sizeBytes(): number {
    return this.#segmentBytes + (this.#open?.sizeBytes ?? 0);
  }

  get segmentBytesMax(): number {
    return this.#limits.segmentBytesMax;
  }

  /** The first index that the Raft log should keep for the archive. */
  get neededIndex(): number {
    return this.#neededIndex;
  }

  /** The last entry that was added. */
  get lastPosition(): LogPosition {
    return { index: this.#lastIndex, term: this.#lastTerm };
  }

  /**
   * Appends entries committed at `timeMs`. A gap, as after a snapshot from the leader, discards the
   * buffer.
   */
  add(entries: readonly Entry[], timeMs: number): void {
    this.#setTime(timeMs);
    for (let i = 0; i < entries.length; i++) {
      const entry = redact(entries[i] as Entry);
      if (entry.index !== this.#lastIndex + 1) this.#beginBefore(entry);
      this.#open ??= this.#openSegment();
      this.#open.add(entry, this.#lastMs);
      this.#last = entry;
      if (isCommand(entry)) this.#command = entry;
      this.#lastIndex = entry.index;
      this.#lastTerm = entry.term;
      if (this.#open.sizeBytes >= this.#limits.segmentBytesMax) {
        this.finishSegment([]);
        this.onFullSegment?.();
      }
    }
  }

  /** Whether the clock was set back since the last call. */
  takeClockStep(nowMs: number): boolean {
    this.#setTime(nowMs);
    const hasStepped = this.#hasClockStepped;
    this.#hasClockStepped = false;
    return hasStepped;
  }

  /** Finishes the open segment. */
  finishSegment(digests: readonly Digest[]): void {
    if (this.#open === undefined || this.#last === undefined) return;
    for (const digest of digests) this.#open.addDigest(digest);
    const segment = this.#open.finish(this.#last);
    this.#open = undefined;
    const commandCrcsBefore = this.#commandCrcs;
    if (this.#command !== undefined) this.#commandCrcs = crcsOf(this.#command);
    this.#command = undefined;
    const last = { ...segment.last, commandCrc: this.#commandCrcs[0] };
    const publicLast = { ...last, crc: publicCrc(this.#last), commandCrc: this.#commandCrcs[1] };
    const endIndex = this.lastFinished?.index ?? segment.after.index;
    assert(segment.after.index === endIndex, `a gap in the recent log after entry ${endIndex}`);
    this.#segments.push({ ...segment, last, publicLast, commandCrcsBefore, digests });
    this.#segmentBytes += segment.bytes.length;
    this.#trim();
  }

  /**
   * Loads the entries from `index` up to the first one buffered at startup from the Raft log. Their
   * commit times are lost, so they get `timeMs`.
   */
  async loadEarlier(index: number, timeMs: number): Promise<void> {
    const [first] = this.#segments;
    if (this.#stored === undefined || first === undefined) return;
    if (first.after.index !== this.#startIndex || index > first.after.index) return;
    const { segmentBytesMax } = this.#limits;
    const limits = { segmentBytesMax, totalBytesMax: 2 * segmentBytesMax };
    const earlier = new RecentLog({ index: 0, term: 0 }, this.#leases, limits, this.#stored);
    const fromIndex = Math.max(1, index - PRECEDING_ENTRIES);
    for await (const entries of undamaged(this.#stored.read(fromIndex, first.after))) {
      earlier.add(entries, timeMs);
    }
    earlier.finishSegment([]);
    this.#startIndex = undefined;
    if (earlier.lastFinished?.index !== first.after.index || this.#segments[0] !== first) return;
    this.#segments.unshift(...earlier.#segments);
    this.#segmentBytes += earlier.#segmentBytes;
    this.#evictedBytes += earlier.#evictedBytes;
    this.#trim();
  }

  /**
   * Returns a segment's bytes. If the Raft log has lost them, drops the segment and all earlier
   * ones, and returns undefined.
   */
  async bytesOf(segment: KeptSegment): Promise<Uint8Array | undefined> {
    const stored = this.#stored;
    const bytes = segment.bytes ?? (stored && (await encodeAgain(segment, this.#leases, stored)));
    while (bytes === undefined && this.#segments.includes(segment)) this.#dropFirst();
    return bytes;
  }

  /** The last entry of the last finished segment. */
  get lastFinished(): EntryMark | undefined {
    return this.#segments.at(-1)?.last;
  }

  /** The same for an encrypted archive. */
  get lastFinishedPublic(): EntryMark | undefined {
    return this.#segments.at(-1)?.publicLast;
  }

  /**
   * Whether this exact entry, and so all later ones, is buffered. Decodes a whole segment, so a new
   * leader calls it once. An entry without a command is identified by the preceding command; if
   * that is unknown, it matches unless `needsProof`.
   */
  async has(mark: EntryMark, needsProof: boolean = false): Promise<boolean> {
    const segment = this.#segments.find(({ last }) => last.index >= mark.index);
    if (segment === undefined || segment.after.index >= mark.index) return false;
    const entries = (await this.#entriesOf(segment)).slice(0, mark.index - segment.after.index);
    if (!isMarked(entries.at(-1), mark)) return false;
    const command = entries.findLast(isCommand);
    if (command?.index === mark.index) return true;
    const own = command === undefined ? segment.commandCrcsBefore : crcsOf(command);
    const recorded = mark.commandCrc ?? 0;
    return own[0] === 0 || recorded === 0 ? !needsProof : own.includes(recorded);
  }

  /** Whether there is a write of a term before `term` after one index and up to another. */
  async hasWrite(afterIndex: number, lastIndex: number, term: number): Promise<boolean> {
    const isMeant = (entry: Entry): boolean =>
      entry.index > afterIndex && entry.index <= lastIndex && entry.term < term && isWrite(entry);
    for (const segment of this.segmentsAfter(afterIndex)) {
      if (segment.after.index >= lastIndex) break;
      if ((await this.#entriesOf(segment)).some(isMeant)) return true;
    }
    return false;
  }

  /** The finished segments that have something after `index`. */
  segmentsAfter(index: number): readonly KeptSegment[] {
    return this.#segments.filter(({ last }) => last.index > index);
  }

  /** Everything up to `index` is in the archive. That entry itself stays, for `has`. */
  release(index: number): void {
    this.#neededIndex = Math.max(this.#neededIndex, Math.min(index, this.#startIndex ?? 0));
    while (this.#segments.length > 1 && at(this.#segments, 0).last.index < index) this.#dropFirst();
  }

  /**
   * A small step back is smoothed over. A large one is followed: after a clock that was a year
   * ahead, entries would otherwise be missing from every restore of a time for a year.
   */
  #setTime(timeMs: number): void {
    const isStep = timeMs < this.#lastMs - CLOCK_STEP_MS_MAX;
    if (isStep) this.#hasClockStepped = true;
    if (isStep || timeMs > this.#lastMs) this.#lastMs = timeMs;
  }

  #beginBefore({ index }: Entry): void {
    this.#command = undefined;
    this.#commandCrcs = [0, 0];
    this.#segments = [];
    this.#segmentBytes = 0;
    this.#evictedBytes = 0;
    this.#neededIndex = index;
    this.#open = undefined;
    this.#lastIndex = index - 1;
    this.#lastTerm = 0;
  }

  #openSegment(): SegmentWriter {
    return new SegmentWriter({ index: this.#lastIndex, term: this.#lastTerm }, this.#leases);
  }

  async #entriesOf(segment: KeptSegment): Promise<readonly Entry[]> {
    const { after, last } = segment;
    const bytes = await this.bytesOf(segment);
    const name = { name: 'recent log', firstIndex: after.index + 1, last };
    return bytes === undefined ? [] : readSegment(bytes, name).entries;
  }

  #trim(): void {
    const { totalBytesMax } = this.#limits;
    while (this.#segmentBytes > totalBytesMax) {
      const segment = this.#segments.find(({ bytes }) => bytes !== undefined);
      const mayStay = this.#stored !== undefined && 2 * this.#evictedBytes <= totalBytesMax;
      if (segment === undefined || !mayStay) this.#dropFirst();
      else {
        this.#segmentBytes -= keptBytesOf(segment);
        segment.bytes = undefined;
        this.#segmentBytes += keptBytesOf(segment);
        this.#evictedBytes += keptBytesOf(segment);
      }
    }
  }

  #dropFirst(): void {
    const first = at(this.#segments, 0);
    this.#segments.shift();
    this.#segmentBytes -= keptBytesOf(first);
    if (first.bytes === undefined) this.#evictedBytes -= keptBytesOf(first);
    this.#neededIndex = Math.max(this.#neededIndex, first.last.index + 1);
    assert(this.#segments.length > 0 || this.#segmentBytes === 0, 'an empty recent log has bytes');
  }
}

function crcsOf(command: Entry): Crcs {
  return [crc32c(0, command.data), publicCrc(command)];
}
