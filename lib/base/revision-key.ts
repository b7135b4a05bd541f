// Encodes and decodes the keys of the "key" bucket: main revision (8 bytes, big endian), '_', sub
// revision (8 bytes, big endian), and a trailing 't' for a deletion. Byte order is revision order.
// etcd: server/storage/mvcc/revision.go.

/** The key in the bucket "meta" of the index of the last applied entry. */
export const CONSISTENT_INDEX = 'consistent_index';

export const REVISION_KEY_BYTES = 17;
export const TOMBSTONE_KEY_BYTES = 18;

const SEPARATOR = 0x5f;
const TOMBSTONE_MARK = 0x74;
const BLOCK_MARK = 0x62;
const TWO_32 = 0x1_0000_0000;

export interface Revision {
  readonly main: number;
  readonly sub: number;
}

/** True when revision a sorts before revision b. */
export function isBefore(aMain: number, aSub: number, bMain: number, bSub: number): boolean {
  return aMain < bMain || (aMain === bMain && aSub < bSub);
}

/** Returns the offset after the key. */
export function writeRevisionKey(
  view: DataView,
  at: number,
  main: number,
  sub: number,
  tombstone: boolean,
): number {
  view.setUint32(at, Math.floor(main / TWO_32));
  view.setUint32(at + 4, main >>> 0);
  view.setUint8(at + 8, SEPARATOR);
  view.setUint32(at + 9, Math.floor(sub / TWO_32));
  view.setUint32(at + 13, sub >>> 0);
  if (!tombstone) return at + REVISION_KEY_BYTES;
  view.setUint8(at + REVISION_KEY_BYTES, TOMBSTONE_MARK);
  return at + TOMBSTONE_KEY_BYTES;
}

/** A reusable buffer for encoding keys. */
export class RevisionKeyScratch {
  readonly #plain: Uint8Array;
  readonly #tombstone: Uint8Array;
  readonly #view: DataView;

  constructor() {
    this.#tombstone = new Uint8Array(TOMBSTONE_KEY_BYTES);
    this.#plain = this.#tombstone.subarray(0, REVISION_KEY_BYTES);
    this.#view = new DataView(this.#tombstone.buffer);
  }

  /** The key; valid until the next call. */
  encode(main: number, sub: number, tombstone: boolean): Uint8Array {
    writeRevisionKey(this.#view, 0, main, sub, tombstone);
    return tombstone ? this.#tombstone : this.#plain;
  }

  /** The key of the block that ends with this revision; valid until the next call. */
  encodeBlock(main: number, sub: number): Uint8Array {
    this.#view.setUint8(writeRevisionKey(this.#view, 0, main, sub, false), BLOCK_MARK);
    return this.#tombstone;
  }
}

export function hasRevisionForm(bytes: Uint8Array): boolean {
  return bytes.length >= REVISION_KEY_BYTES && bytes[8] === SEPARATOR;
}

/** True for a byte string with the layout above and revisions a number can hold. */
export function isRevisionKey(key: Uint8Array): boolean {
  if (key[8] !== SEPARATOR) return false;
  if (key.length !== REVISION_KEY_BYTES) {
    if (key.length !== TOMBSTONE_KEY_BYTES || key[17] !== TOMBSTONE_MARK) return false;
  }
  return Number.isSafeInteger(mainOf(key)) && Number.isSafeInteger(subOf(key));
}

export function isBlockKey(key: Uint8Array): boolean {
  return key.length === TOMBSTONE_KEY_BYTES && key[REVISION_KEY_BYTES] === BLOCK_MARK;
}

export function mainOf(key: Uint8Array, at: number = 0): number {
  return uint32At(key, at) * TWO_32 + uint32At(key, at + 4);
}

export function subOf(key: Uint8Array, at: number = 0): number {
  return uint32At(key, at + 9) * TWO_32 + uint32At(key, at + 13);
}

export function isTombstoneKey(key: Uint8Array): boolean {
  return key.length === TOMBSTONE_KEY_BYTES;
}

export function uint32At(bytes: Uint8Array, offset: number): number {
  const high = ((bytes[offset] as number) << 8) | (bytes[offset + 1] as number);
  const low = ((bytes[offset + 2] as number) << 8) | (bytes[offset + 3] as number);
  return high * 0x1_0000 + low;
}

/** The size of a revision's key, which has one more byte for a tombstone. */
export function keyBytesOf(tombstone: boolean): number {
  return tombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES;
}
