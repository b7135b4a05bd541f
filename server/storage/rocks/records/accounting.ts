// Tracks the reported sizes: `inUse` is the exact sum over live records, and `size` is the largest
// `inUse` since the last defragmentation.
//
// RocksDB's own sizes lag in both directions: a record appears in tables only after a flush, and
// disappears whenever a compaction reaches it. The quota, its alarm, dashboards and the rule
// "defragment when in use is far below size" all expect bbolt's behaviour: size grows with data,
// stays after deletes (freed pages are reused) and drops to the size in use on defragmentation. A
// high-water mark reproduces that.
//
//   put 10 MiB        inUse 10  size 10
//   compact 6 MiB     inUse  4  size 10
//   put 3 MiB         inUse  7  size 10      (later writes fill the gap)
//   defragment        inUse  7  size  7
//
// Both numbers are written with every batch that changes them, so they survive a restart exactly.

/**
 * Accounting: a record's overhead. bbolt has a 16-byte leaf element and fills pages to about 90 %,
 * which adds 16 or more for records of a few hundred bytes.
 */
export const RECORD_OVERHEAD_BYTES = 32;

/** Accounting: bbolt sizes come in pages of this many bytes. */
const PAGE_BYTES = 4096;

/** Accounting: the size etcd shows for an empty store (five pages). */
const SIZE_BYTES_MIN = 5 * PAGE_BYTES;

const VERSION = 1;
const STAT_BYTES = 17;
const TWO_32 = 0x1_0000_0000;

export class Accounting {
  #inUseBytes: number;
  #markBytes: number;
  readonly #encoded: Uint8Array;
  readonly #view: DataView;

  constructor(inUseBytes: number, markBytes: number) {
    this.#inUseBytes = inUseBytes;
    this.#markBytes = markBytes;
    this.#encoded = new Uint8Array(STAT_BYTES);
    this.#view = new DataView(this.#encoded.buffer);
  }

  /** Decodes a stored record; undefined if it is invalid. */
  static decode(bytes: Uint8Array): Accounting | undefined {
    if (bytes.length !== STAT_BYTES || bytes[0] !== VERSION) return undefined;
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const inUseBytes = view.getUint32(1) * TWO_32 + view.getUint32(5);
    const markBytes = view.getUint32(9) * TWO_32 + view.getUint32(13);
    return new Accounting(inUseBytes, markBytes);
  }

  addRecord(keyBytes: number, valueBytes: number): void {
    this.#inUseBytes += keyBytes + valueBytes + RECORD_OVERHEAD_BYTES;
  }

  removeRecord(keyBytes: number, valueBytes: number): void {
    this.#inUseBytes -= keyBytes + valueBytes + RECORD_OVERHEAD_BYTES;
  }

  removeRecords(count: number, keyAndValueBytes: number): void {
    this.#inUseBytes -= keyAndValueBytes + count * RECORD_OVERHEAD_BYTES;
  }

  /** Adopts the in-use size of a generation with the same records. */
  follow(inUseBytes: number): void {
    this.#inUseBytes = inUseBytes;
  }

  /** Lowers the size to the size in use, but not below `leastBytes`. */
  shrink(leastBytes: number = 0): void {
    this.#markBytes = Math.max(this.#inUseBytes, Math.min(this.#markBytes, leastBytes));
  }

  /** The record to store with the batch; moves the mark. Valid until the next call. */
  settle(): Uint8Array {
    if (this.#inUseBytes > this.#markBytes) this.#markBytes = this.#inUseBytes;
    const view = this.#view;
    view.setUint8(0, VERSION);
    view.setUint32(1, Math.floor(this.#inUseBytes / TWO_32));
    view.setUint32(5, this.#inUseBytes >>> 0);
    view.setUint32(9, Math.floor(this.#markBytes / TWO_32));
    view.setUint32(13, this.#markBytes >>> 0);
    return this.#encoded;
  }

  /** Bytes of live records. */
  get inUseBytes(): number {
    return this.#inUseBytes;
  }

  /** The high-water mark since the last defragmentation, in whole pages. */
  get sizeBytes(): number {
    const bytes = Math.max(this.#inUseBytes, this.#markBytes);
    const rounded = Math.ceil(bytes / PAGE_BYTES) * PAGE_BYTES;
    return Math.max(rounded, SIZE_BYTES_MIN);
  }
}
