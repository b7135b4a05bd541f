// Reads the record format of RocksDB's logs and manifests. It stops at the first invalid record,
// whereas RocksDB silently skips some kinds of corruption.
//
//   blocks of 32 KiB, each: crc-32c (4 bytes) | length (2) | type (1) | payload ...       little endian
//   type: 1 a whole record, 2 first part, 3 middle part, 4 last part; fewer than 7 bytes in the end of a block are unused
//
// RocksDB: db/log_format.h, db/log_reader.cc.

import { crc32c } from '../../../../lib/base/crc32c.ts';
import type { DiskFile } from '../../file-system.ts';
import { NODE_FILE_SYSTEM } from '../../node-file-system.ts';

/**
 * Read size for validating RocksDB's logs and manifest at startup; a multiple of the 32 KiB block.
 */
const BOOK_READ_BYTES = 1024 * 1024;

const BLOCK_BYTES = 32 * 1024;
const HEADER_BYTES = 7;
/** The smallest unit that a disk writes. */
const SECTOR_BYTES_MIN = 512;
const FULL = 1;
const FIRST = 2;
const MIDDLE = 3;
const LAST = 4;
/** Types of recycled logs, which we never write. RocksDB reads such a header again for ever. */
const RECYCLED_TYPES: ReadonlySet<number> = new Set([5, 6, 7, 8, 11]);
const CRC_DELTA = 0xa282ead8;

/**
 * The data after the last valid record:
 *   clean    nothing
 *   torn     the beginning of a record, or zeros: left by a crash during a write
 *   damaged  bytes that no crash of the process explains
 */
export type RecordLogEnd = 'clean' | 'torn' | 'damaged';

export class RecordLog {
  readonly sizeBytes: number;
  /** Where the last good record ends. */
  goodBytes: number;
  /** Why `next` stopped; 'clean' until then. */
  end: RecordLogEnd;
  readonly #file: DiskFile;
  readonly #buffer: Buffer;
  /** Offset in the file of the buffer's first byte. */
  #bufferStart: number;
  #bufferBytes: number;
  #position: number;
  #kept: Buffer;
  #keptBytes: number;
  readonly #keptBytesMax: number;

  /**
   * Only the first `keptBytesMax` bytes of each record are returned. `buffer` can serve one log at
   * a time.
   */
  constructor(file: string, keptBytesMax: number, buffer: Buffer = newReadBuffer()) {
    this.#file = NODE_FILE_SYSTEM.open(file, 'read');
    this.sizeBytes = this.#file.sizeBytes();
    this.goodBytes = 0;
    this.end = 'clean';
    this.#buffer = buffer;
    this.#bufferStart = 0;
    this.#bufferBytes = 0;
    this.#position = 0;
    this.#kept = Buffer.allocUnsafe(Math.min(keptBytesMax, BLOCK_BYTES));
    this.#keptBytes = 0;
    this.#keptBytesMax = keptBytesMax;
  }

  /**
   * The start of the next record, valid until the next call; undefined after the last valid one.
   */
  next(): Buffer | undefined {
    this.#keptBytes = 0;
    for (let isBegun = false; ; isBegun = true) {
      const type = this.#nextPart();
      if (type === undefined) {
        if (isBegun && this.end === 'clean') this.end = 'torn';
        return undefined;
      }
      if ((type === FULL || type === FIRST) === isBegun) {
        this.end = 'damaged';
        return undefined;
      }
      if (type === FIRST || type === MIDDLE) continue;
      this.goodBytes = this.#position;
      return this.#kept.subarray(0, this.#keptBytes);
    }
  }

  /** Seeks to the record at `offset`. Must precede the first `next`. */
  skipTo(offset: number): void {
    this.#position = offset;
  }

  /** Whether a sector after the last good record holds only zeros. */
  hasEmptySector(): boolean {
    const sector = Buffer.allocUnsafe(SECTOR_BYTES_MIN);
    for (let at = this.goodBytes; at < this.sizeBytes;) {
      const part = sector.subarray(at % SECTOR_BYTES_MIN);
      const count = this.#file.read(part, at);
      if (part.subarray(0, count).every((byte) => byte === 0)) return true;
      at += part.length;
    }
    return false;
  }

  [Symbol.dispose](): void {
    this.#file.close();
  }

  /** Consumes one record fragment and returns its type, or undefined at the end (see `end`). */
  #nextPart(): number | undefined {
    const blockLeft = BLOCK_BYTES - (this.#position % BLOCK_BYTES);
    if (blockLeft < HEADER_BYTES) this.#position += blockLeft;
    const blockEnd = (Math.floor(this.#position / BLOCK_BYTES) + 1) * BLOCK_BYTES;
    const left = Math.min(blockEnd, this.sizeBytes) - this.#position;
    if (left <= 0) return undefined;
    if (left < HEADER_BYTES) return this.#fail('torn');
    this.#fill();
    const at = this.#position - this.#bufferStart;
    const buffer = this.#buffer;
    const length = buffer.readUInt16LE(at + 4);
    const type = buffer[at + 6] ?? 0;
    const from = at + HEADER_BYTES;
    if (type === 0) return this.#fail(this.#isZeroFrom(this.#position) ? 'torn' : 'damaged');
    if (RECYCLED_TYPES.has(type)) return this.#fail('damaged');
    if (HEADER_BYTES + length > left) {
      return this.#fail(blockEnd >= this.sizeBytes ? 'torn' : 'damaged');
    }
    const crc = crc32c(0, buffer, at + 6, from + length);
    if (type > LAST || unmasked(buffer.readUInt32LE(at)) !== crc) return this.#fail('damaged');
    this.#keep(buffer, from, length);
    this.#position += HEADER_BYTES + length;
    return type;
  }

  #fail(end: RecordLogEnd): undefined {
    this.end = end;
  }

  /** Loads the block at the current position. */
  #fill(): void {
    if (this.#position < this.#bufferStart + this.#bufferBytes) return;
    this.#bufferStart = Math.floor(this.#position / BLOCK_BYTES) * BLOCK_BYTES;
    this.#bufferBytes = this.#file.read(this.#buffer, this.#bufferStart);
  }

  #keep(buffer: Buffer, from: number, length: number): void {
    const count = Math.min(length, this.#keptBytesMax - this.#keptBytes);
    if (count === 0) return;
    const neededBytes = this.#keptBytes + count;
    if (neededBytes > this.#kept.length) {
      const grown = Buffer.allocUnsafe(2 * neededBytes);
      this.#kept.copy(grown, 0, 0, this.#keptBytes);
      this.#kept = grown;
    }
    buffer.copy(this.#kept, this.#keptBytes, from, from + count);
    this.#keptBytes = neededBytes;
  }

  #isZeroFrom(position: number): boolean {
    const piece = Buffer.allocUnsafe(BLOCK_BYTES);
    for (let at = position; at < this.sizeBytes; at += piece.length) {
      const count = this.#file.read(piece, at);
      for (let i = 0; i < count; i++) if (piece[i] !== 0) return false;
    }
    return true;
  }
}

/** The bytes that append a short record to a log of `sizeBytes`. */
export function framed(record: Uint8Array, sizeBytes: number): Buffer {
  const frame = (type: number, payload: Uint8Array): Buffer => {
    const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES), payload]);
    bytes.writeUInt16LE(payload.length, 4);
    bytes[6] = type;
    const crc = crc32c(0, bytes, 6, bytes.length);
    bytes.writeUInt32LE((((crc >>> 15) | (crc << 17)) + CRC_DELTA) >>> 0);
    return bytes;
  };
  const blockLeft = BLOCK_BYTES - (sizeBytes % BLOCK_BYTES);
  const room = blockLeft - HEADER_BYTES;
  if (room < 0) return Buffer.concat([Buffer.alloc(blockLeft), frame(FULL, record)]);
  if (room >= record.length) return frame(FULL, record);
  return Buffer.concat([
    frame(FIRST, record.subarray(0, room)),
    frame(LAST, record.subarray(room)),
  ]);
}

/** A read buffer. Sharing it between logs saves the system from zeroing new memory. */
export function newReadBuffer(): Buffer {
  return Buffer.allocUnsafe(BOOK_READ_BYTES);
}

/** RocksDB stores checksums rotated, with a constant added. */
function unmasked(stored: number): number {
  const rotated = (stored - CRC_DELTA) >>> 0;
  return ((rotated >>> 17) | (rotated << 15)) >>> 0;
}
