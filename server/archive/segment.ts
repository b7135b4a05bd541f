// Encodes and decodes a segment of the archived log: consecutive committed entries, their commit
// times and the preceding position. Framing, checksums and entry encoding are the WAL's
// (server/storage/wal), with these additional record types:
//
//   about    JSON: the format, the entry before the first one, how its member grants leases
//   time     milliseconds since 1970, for the entries after it
//   digest   JSON: HashKV that its member had after a compaction

import { crc32c } from '../../lib/base/crc32c.ts';
import { readBoolean } from '../../lib/base/json.ts';
import { decodeEntry } from '../../lib/proto/gen/raft.ts';
import { DecodeError, Reader } from '../../lib/proto/reader.ts';
import { sizeUint64, writeUint64 } from '../../lib/proto/writer.ts';
import type { Entry } from '../raft/types.ts';
import { RecordEncoder, RecordType } from '../storage/wal/record-encoder.ts';
import { RecordReader, type RecordSource } from '../storage/wal/record-reader.ts';
import { WalError } from '../storage/wal/wal-error.ts';
import { ArchiveError } from './archive-error.ts';
import type { LogPosition, SegmentName } from './names.ts';
import {
  ARCHIVE_FORMAT,
  type Digest,
  decode,
  digestOf,
  type EntryMark,
  encode,
  integerOf,
  positionOf,
} from './records.ts';

const ArchiveRecord = { about: 16, time: 17, digest: 18 } as const;

/** Settings of the writing member that affect how entries are applied. */
export interface LeaseSettings {
  /** Shorter TTLs were raised to this value. */
  readonly minTtlSeconds: number;
  /** Checkpoints are kept whatever the version of the cluster. */
  readonly keepsCheckpoints: boolean;
}

/** A finished segment. */
export interface Segment {
  /** The entry before the first one; term 0 when it is not known. */
  readonly after: LogPosition;
  readonly last: EntryMark;
  /** When the last entry was committed. */
  readonly lastMs: number;
  /** Pairs of an entry's index and the commit time of the entries from that index on. */
  readonly times: Float64Array;
  readonly bytes: Uint8Array;
}

/** Encodes consecutive entries. */
export class SegmentWriter {
  readonly #encoder: RecordEncoder = new RecordEncoder(0);
  readonly #after: LogPosition;
  readonly #times: number[] = [];
  #timeMs = 0;

  constructor(after: LogPosition, leases: LeaseSettings) {
    this.#after = after;
    this.#encoder.addData(
      ArchiveRecord.about,
      encode({ format: ARCHIVE_FORMAT, ...after, ...leases }),
    );
  }

  get sizeBytes(): number {
    return this.#encoder.length;
  }

  add(entry: Entry, timeMs: number): void {
    if (timeMs !== this.#timeMs || this.#times.length === 0) this.#addTime(entry.index, timeMs);
    this.#encoder.addEntry(entry);
  }

  addDigest(digest: Digest): void {
    this.#encoder.addData(ArchiveRecord.digest, encode({ ...digest }));
  }

  /** `last`: the entry that was added last. */
  finish(last: Entry): Segment {
    // A copy: the encoder's buffer has room for more.
    const bytes = new Uint8Array(this.#encoder.bytes.subarray(0, this.#encoder.length));
    const mark = { index: last.index, term: last.term, crc: crc32c(0, last.data) };
    return {
      after: this.#after,
      last: mark,
      lastMs: this.#timeMs,
      times: Float64Array.from(this.#times),
      bytes,
    };
  }

  #addTime(index: number, timeMs: number): void {
    this.#times.push(index, timeMs);
    this.#timeMs = timeMs;
    const data = new Uint8Array(sizeUint64(timeMs));
    writeUint64(timeMs, data, 0);
    this.#encoder.addData(ArchiveRecord.time, data);
  }
}

/** A segment that was read. */
export interface SegmentContents {
  readonly after: LogPosition;
  readonly leases: LeaseSettings;
  readonly entries: readonly Entry[];
  /** The commit time of each entry. */
  readonly timesMs: readonly number[];
  readonly digests: readonly Digest[];
  readonly sizeBytes: number;
}

/** Decodes a segment. Throws ArchiveError if it is damaged or does not match its name. */
export function readSegment(bytes: Uint8Array, name: SegmentName): SegmentContents {
  try {
    const contents = readRecords(inMemory(bytes, name.name));
    checkEntries(contents, name);
    return contents;
  } catch (cause) {
    if (!(cause instanceof WalError || cause instanceof DecodeError)) throw cause;
    throw new ArchiveError(`${name.name} is damaged: ${cause.message}`, { cause });
  }
}

function inMemory(bytes: Uint8Array, path: string): RecordSource {
  return {
    path,
    sizeBytes: () => bytes.length,
    read: (into, position) => {
      const part = bytes.subarray(position, position + into.length);
      into.set(part);
      return part.length;
    },
  };
}

function readRecords(file: RecordSource): SegmentContents {
  const reader = new RecordReader(file, { crc: 0, isLast: false, checked: true });
  const entries: Entry[] = [];
  const timesMs: number[] = [];
  const digests: Digest[] = [];
  let about: Pick<SegmentContents, 'after' | 'leases'> | undefined;
  let timeMs = 0;
  while (reader.next() === 'record') {
    const { bytes, dataStart, dataEnd } = reader;
    if (reader.type === RecordType.entry) {
      const entry = decodeEntry(bytes, dataStart, dataEnd);
      // The reader's block is used again.
      entries.push({ ...entry, data: entry.data.slice() });
      timesMs.push(timeMs);
    } else if (reader.type === ArchiveRecord.time) {
      timeMs = new Reader(bytes, dataStart, dataEnd).uint64();
    } else if (reader.type === ArchiveRecord.digest) {
      digests.push(decode(bytes.slice(dataStart, dataEnd), file.path, digestOf));
    } else if (reader.type === ArchiveRecord.about) {
      about = decode(bytes.slice(dataStart, dataEnd), file.path, (fields) => ({
        after: positionOf(fields),
        leases: {
          minTtlSeconds: integerOf(fields, 'minTtlSeconds'),
          keepsCheckpoints: readBoolean(fields['keepsCheckpoints'], 'keepsCheckpoints'),
        },
      }));
    } else throw new DecodeError(`record of type ${reader.type}`);
  }
  if (about === undefined) throw new DecodeError('it has no metadata');
  if (reader.offset !== file.sizeBytes()) {
    throw new DecodeError(`no record follows offset ${reader.offset}`);
  }
  return { ...about, entries, timesMs, digests, sizeBytes: reader.offset };
}

/** A segment truncated between records looks intact, so its end is checked against its name. */
function checkEntries(
  { after, entries }: SegmentContents,
  { firstIndex, last }: SegmentName,
): void {
  let { index, term } = after;
  for (const entry of entries) {
    if (entry.index !== index + 1 || entry.term < term) {
      throw new DecodeError(`entry ${entry.index} of term ${entry.term} after entry ${index}`);
    }
    ({ index, term } = entry);
  }
  if (after.index + 1 === firstIndex && index === last.index && term === last.term) return;
  throw new DecodeError(`it holds entries ${after.index + 1} to ${index}`);
}
