// Decides whether RocksDB compresses a generation's tables. Compression triples the processor time
// of a flush, also for values that do not compress, and the read of a small value would decompress
// a whole block. So it begins only once a sample shows that it pays. An empty file in the
// generation records that.
//
// It never ends by itself: RocksDB would expand the old tables, on a disk that was sized for them.

import { existsSync } from 'node:fs';
import path from 'node:path';
import { deflateRawSync } from 'node:zlib';
import { concatBytes } from '../../../../lib/base/bytes.ts';
import { writeScratchFile } from '../../../../lib/process/durable-files.ts';
import {
  COMPRESSED_FILE,
  COMPRESSED_STORE_BYTES_MIN,
  SAMPLE_PIECE_BYTES,
  SAMPLE_PIECES,
} from '../limits.ts';

/** Below this mean size of a record, decompressing its block is a large part of a read. */
const COMPRESSED_VALUE_BYTES_MIN = 1024;

/** Random data in Base64 or hex reaches 1.3 to 1.8, and Kubernetes objects 3 and more. */
const COMPRESSION_RATIO_MIN = 2;

export function isMarkedCompressed(directory: string): boolean {
  return existsSync(path.join(directory, COMPRESSED_FILE));
}

/** Not synced: if a crash loses the mark, the next sample sets it again. */
export function markCompressed(directory: string): Promise<void> {
  return writeScratchFile(path.join(directory, COMPRESSED_FILE), '');
}

/** Pieces of the values in a stretch of records, at even distances in bytes. */
export class ValueSample {
  readonly #stepBytes: number;
  readonly #pieces: Uint8Array[] = [];
  #sizeBytes = 0;
  #valueCount = 0;

  constructor(stretchBytes: number) {
    this.#stepBytes = stretchBytes / SAMPLE_PIECES;
  }

  /** Returns true once the stretch is complete. Keeps no reference to the value. */
  add(value: Uint8Array): boolean {
    this.#valueCount++;
    this.#sizeBytes += value.length;
    const count = this.#pieces.length;
    if (count < SAMPLE_PIECES && this.#sizeBytes >= (count + 1) * this.#stepBytes) {
      // A record begins with its key, which compresses even if its value is encrypted.
      const start = Math.max(0, (value.length - SAMPLE_PIECE_BYTES) >> 1);
      this.#pieces.push(new Uint8Array(value.subarray(start, start + SAMPLE_PIECE_BYTES)));
    }
    return this.#pieces.length === SAMPLE_PIECES;
  }

  /** Whether a store of this size, with values like these, should be compressed. */
  pays(storeBytes: number): boolean {
    if (storeBytes < COMPRESSED_STORE_BYTES_MIN) return false;
    if (this.#sizeBytes < COMPRESSED_VALUE_BYTES_MIN * this.#valueCount) return false;
    const bytes = concatBytes(this.#pieces);
    return bytes.length >= COMPRESSION_RATIO_MIN * deflateRawSync(bytes, { level: 1 }).length;
  }
}

/** The same for values that were picked from all over a store. */
export function paysFor(values: readonly Uint8Array[], storeBytes: number): boolean {
  const sample = new ValueSample(values.reduce((sum, { length }) => sum + length, 0));
  for (const value of values) sample.add(value);
  return sample.pays(storeBytes);
}
