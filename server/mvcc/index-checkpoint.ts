// Defines the index checkpoint format and creates a checkpoint while the store is in use. Startup
// loads it and then reads only newer records. It is derived data: without a usable checkpoint, all
// records are read.
//
//   head   'H' | format version, start revision of the checkpoint                       numbers are varints
//   rows   'R' | keys ascending: bytes shared with the key before, bytes of its own, those bytes, 2 * records + 1 if there
//                is a lease | per record: main, sub, version (0 for a tombstone), main - create unless a tombstone | lease
//   end    'E' | revision at which it was ended, checksum of the first record of that revision
//
// Writes continue during the scan, so each key is saved as the scan finds it, at `begun` or later.
// Example, begun at 100:
//   the walk passes "a" (50), then "a" is put at 101, then the walk takes "b" (60, 102) and ends at 103
//   checkpoint: a 50, b 60 102      startup: checkpoint, then the records from 101 on: a 101 is new, b 102 is known, a key put at 103 is new
// A compaction at or below `begun` removes only records that the checkpoint has seen, and these are
// dropped after loading. A later compaction may remove tombstones that it lacks, which would
// resurrect keys, so the checkpoint becomes invalid. A matching record at the end revision shows
// that the checkpoint belongs to this store and that no power loss has rolled the store back.

import type { Backend } from '../../lib/base/backend.ts';
import { EMPTY_BYTES, equalBytes } from '../../lib/base/bytes.ts';
import { crc32c } from '../../lib/base/crc32c.ts';
import type { KeyIndex } from './key-index.ts';
import { writeVarint } from './key-value.ts';
import { INDEX_CHECKPOINT_VERSION } from './limits.ts';

/** Size at which a checkpoint piece ends. A slice of short keys fills a third of it. */
const CHECKPOINT_PIECE_BYTES = 128 << 10;

export const HEAD_PIECE = 0x48;
export const ROWS_PIECE = 0x52;
export const END_PIECE = 0x45;

/** Two lengths and a count before a row's records, and a lease after them. */
const CHECKPOINT_ROW_HEAD_BYTES = 5 + 5 + 5 + 8;

/** Four numbers of eight bytes at most. */
const CHECKPOINT_RECORD_BYTES = 32;

/** Main, sub, create and version. */
const RECORD_NUMBERS = 4;

/** The lease of a key, 0n for none. */
export type LeaseOf = (key: Uint8Array) => bigint;

/** The store interface that a checkpoint reads from. */
export interface CheckpointHost {
  readonly backend: Backend;
  readonly index: KeyIndex;
  readonly revision: number;
  /** The revision of the newest change in the index, of a paused transaction as well. */
  readonly headRevision: number;
  readonly compactRevision: number;
  /** Changes when the store is replaced. */
  readonly epoch: number;
}

type Phase = 'head' | 'rows' | 'end' | 'done' | 'void';

/** Creates an index checkpoint, one piece per slice. The store may be written between pieces. */
export class CheckpointJob {
  /** The checkpoint's start revision. Newer changes must be read from the records. */
  readonly revision: number;
  readonly #host: CheckpointHost;
  readonly #epoch: number;
  readonly #leaseOf: LeaseOf;
  readonly #sliceRecords: number;
  readonly #records: number[] = [];
  #phase: Phase = 'head';
  #bytes: Uint8Array = new Uint8Array(2 * CHECKPOINT_PIECE_BYTES);
  #at = 0;
  /** The previous key in the piece. */
  #key: Uint8Array = EMPTY_BYTES;
  /** The key at which the scan resumes. */
  #next: Uint8Array = EMPTY_BYTES;
  /**
   * A key with very many records is written in parts: the last record written of `next`, 0 for
   * none.
   */
  #nextAfter = 0;

  constructor(host: CheckpointHost, leaseOf: LeaseOf, sliceRecords: number) {
    this.revision = host.revision;
    this.#host = host;
    this.#epoch = host.epoch;
    this.#leaseOf = leaseOf;
    this.#sliceRecords = sliceRecords;
  }

  /** True when all pieces were made. */
  get isComplete(): boolean {
    return this.#phase === 'done';
  }

  /**
   * The next piece, valid until the next call; undefined at the end or if the checkpoint was
   * invalidated.
   */
  next(): Uint8Array | undefined {
    this.#at = 0;
    if (this.#phase === 'done' || this.#isVoid()) return undefined;
    if (this.#phase === 'head') this.#writeHead();
    else if (this.#phase === 'rows') this.#writeRows();
    else this.#writeEnd();
    return this.#isVoid() ? undefined : this.#bytes.subarray(0, this.#at);
  }

  #isVoid(): boolean {
    const { epoch, compactRevision } = this.#host;
    if (epoch !== this.#epoch || compactRevision > this.revision) this.#phase = 'void';
    return this.#phase === 'void';
  }

  #writeHead(): void {
    this.#begin(HEAD_PIECE);
    this.#number(INDEX_CHECKPOINT_VERSION);
    this.#number(this.revision);
    this.#phase = 'rows';
  }

  #writeRows(): void {
    const { index } = this.#host;
    this.#begin(ROWS_PIECE);
    let budget = this.#sliceRecords;
    let more = index.walk(this.#next, undefined);
    while (more && budget > 0 && this.#at < CHECKPOINT_PIECE_BYTES) {
      const count = this.#writeRow(index, index.walkId());
      if (this.#nextAfter > 0 || this.#phase === 'void') return;
      budget -= count;
      more = index.walkNext();
    }
    if (more) this.#next = index.keyCopy(index.walkId());
    else this.#phase = this.#nextAfter > 0 ? 'void' : 'end';
  }

  /** Writes a row's records, up to the slice limit, and returns their number. */
  #writeRow(index: KeyIndex, id: number): number {
    const key = index.keyView(id);
    const records = this.#records;
    const after = this.#nextAfter;
    const isAll = index.recordsFrom(id, after, this.#sliceRecords + 1, records);
    // This part must continue the previous one, but a compaction may have dropped records or the
    // key itself.
    if (after > 0 && !(records[0] === after && equalBytes(key, this.#next))) this.#phase = 'void';
    const lease = isAll && index.isLive(id) ? this.#leaseOf(key) : 0n;
    const first = after > 0 ? RECORD_NUMBERS : 0;
    const count = (records.length - first) / RECORD_NUMBERS;
    this.#reserve(key.length + CHECKPOINT_ROW_HEAD_BYTES + count * CHECKPOINT_RECORD_BYTES);
    this.#writeKey(key);
    this.#number(2 * count + (lease === 0n ? 0 : 1));
    for (let i = first; i < records.length; i += RECORD_NUMBERS) this.#writeRecord(records, i);
    if (lease !== 0n) {
      new DataView(this.#bytes.buffer).setBigInt64(this.#at, lease, true);
      this.#at += 8;
    }
    this.#nextAfter = isAll ? 0 : (records[records.length - RECORD_NUMBERS] as number);
    if (!isAll) this.#next = key.slice();
    return count;
  }

  #writeKey(key: Uint8Array): void {
    const before = this.#key;
    const most = Math.min(before.length, key.length);
    let shared = 0;
    while (shared < most && before[shared] === key[shared]) shared++;
    this.#number(shared);
    this.#number(key.length - shared);
    const bytes = this.#bytes;
    let at = this.#at;
    for (let i = shared; i < key.length; i++) bytes[at++] = key[i] as number;
    this.#at = at;
    // A view of the index, which does not change before the next slice.
    this.#key = key;
  }

  #writeRecord(records: readonly number[], i: number): void {
    const main = records[i] as number;
    const version = records[i + 3] as number;
    this.#number(main);
    this.#number(records[i + 1] as number);
    this.#number(version);
    if (version !== 0) this.#number(main - (records[i + 2] as number));
  }

  #writeEnd(): void {
    const { backend, headRevision: revision } = this.#host;
    const checksum = recordChecksum(backend, revision);
    // There is no record if the store was never written or took its revision from a compaction
    // mark.
    this.#phase = checksum === undefined ? 'void' : 'done';
    this.#begin(END_PIECE);
    this.#number(revision);
    this.#number(checksum ?? 0);
  }

  #begin(kind: number): void {
    this.#key = EMPTY_BYTES;
    this.#bytes[0] = kind;
    this.#at = 1;
  }

  #number(value: number): void {
    this.#at = writeVarint(this.#bytes, this.#at, value);
  }

  #reserve(sizeBytes: number): void {
    if (this.#at + sizeBytes <= this.#bytes.length) return;
    const larger = new Uint8Array(2 * (this.#at + sizeBytes));
    larger.set(this.#bytes.subarray(0, this.#at));
    this.#bytes = larger;
  }
}

/**
 * A checksum that distinguishes stores with different histories at `revision`; undefined if there
 * is no record.
 */
export function recordChecksum(backend: Backend, revision: number): number | undefined {
  const [record] = backend.scanRevisions(revision, 0, revision, 1);
  return record && crc32c(record.sub, record.value, 0, record.value.length);
}
