// Splits a request body into length-prefixed messages, regardless of frame boundaries. A message
// within one frame is returned as a view. Others are collected in a buffer that grows with the
// bytes received, not with the announced length.
//
//   body:  | flag 1 | length 4, big-endian | message | flag | length | message ...

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { noteBuffers } from '../../../lib/process/garbage.ts';
import { MESSAGE_PREFIX_BYTES } from './limits.ts';

/**
 * First buffer for a message that spans frames. It doubles as bytes really arrive, so a peer that
 * only announces large messages on many streams costs this much each.
 */
const ASSEMBLY_START_BYTES = 2 * 1024;

/** The result of `next`. */
export type ReadStep = 'message' | 'incomplete' | 'tooLarge';

export class MessageReader {
  readonly #sizeBytesMax: number;
  /**
   * The last complete message; a view of the input or of the gathering buffer, which is not used
   * again.
   */
  message: Uint8Array = EMPTY_BYTES;
  /** Flag byte of that message: 1 when it is compressed. */
  flag = 0;
  /** Announced length of the message begun last. */
  lengthBytes = 0;
  /** Where in the input `next` stopped. */
  offset = 0;
  #prefixFilled = 0;
  #gathered: Uint8Array = EMPTY_BYTES;
  #gatheredBytes = 0;
  #inBody = false;

  constructor(sizeBytesMax: number) {
    this.#sizeBytesMax = sizeBytesMax;
  }

  /** True between messages: the body may end here. */
  get atBoundary(): boolean {
    return !this.#inBody && this.#prefixFilled === 0;
  }

  /** True when `lengthBytes` is that of a message that is incomplete. */
  get isInBody(): boolean {
    return this.#inBody;
  }

  /** Memory of the message that is incomplete. A large buffer takes none until it is written. */
  get heldBytes(): number {
    return Math.max(this.#gatheredBytes, Math.min(this.#gathered.length, ASSEMBLY_START_BYTES));
  }

  /** Reads from `bytes[from]` until one message is complete or the input ends. */
  next(bytes: Uint8Array, from: number): ReadStep {
    let at = from;
    if (!this.#inBody) {
      at = this.#readPrefix(bytes, at);
      if (this.#prefixFilled < MESSAGE_PREFIX_BYTES) {
        this.offset = at;
        return 'incomplete';
      }
      if (this.lengthBytes > this.#sizeBytesMax) return 'tooLarge';
      if (bytes.length - at >= this.lengthBytes) {
        this.#prefixFilled = 0;
        this.offset = at + this.lengthBytes;
        this.message = bytes.subarray(at, this.offset);
        return 'message';
      }
      this.#inBody = true;
    }
    return this.#gather(bytes, at);
  }

  #readPrefix(bytes: Uint8Array, from: number): number {
    let at = from;
    while (this.#prefixFilled < MESSAGE_PREFIX_BYTES && at < bytes.length) {
      const byte = bytes[at++] as number;
      if (this.#prefixFilled === 0) {
        this.flag = byte;
        this.lengthBytes = 0;
      } else {
        this.lengthBytes = this.lengthBytes * 256 + byte;
      }
      this.#prefixFilled++;
    }
    return at;
  }

  #gather(bytes: Uint8Array, from: number): ReadStep {
    const missing = this.lengthBytes - this.#gatheredBytes;
    const take = Math.min(missing, bytes.length - from);
    const filled = this.#gatheredBytes + take;
    if (filled > this.#gathered.length) this.#grow(filled);
    this.#gathered.set(bytes.subarray(from, from + take), this.#gatheredBytes);
    this.#gatheredBytes = filled;
    this.offset = from + take;
    if (take < missing) return 'incomplete';
    this.message = this.#gathered.subarray(0, filled);
    this.#gathered = EMPTY_BYTES;
    this.#gatheredBytes = 0;
    this.#inBody = false;
    this.#prefixFilled = 0;
    return 'message';
  }

  #grow(neededBytes: number): void {
    const doubled = Math.max(ASSEMBLY_START_BYTES, this.#gathered.length * 2, neededBytes);
    noteBuffers(doubled);
    const larger = new Uint8Array(Math.min(doubled, this.lengthBytes));
    larger.set(this.#gathered.subarray(0, this.#gatheredBytes));
    this.#gathered = larger;
  }
}
