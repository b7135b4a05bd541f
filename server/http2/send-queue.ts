// The body of one response that waits for a window or for the socket, and the memory that it holds.

import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import type { Hold, Holder } from '../../lib/base/memory-pool.ts';
import { copyBytes } from './frames.ts';
import type { OutputBuffer } from './output-buffer.ts';
import type { Stream } from './stream.ts';
import type { HeaderField } from './types.ts';

/**
 * Payload pieces from this size on are handed out as they are; below, copying is cheaper than two
 * more writes. It is a whole frame of Go's client, and more than most Pods.
 */
const ZERO_COPY_BYTES_MIN = 16_384;

/** The queue's interface to its connection. */
export interface QueueHost {
  /** Body bytes that all streams have taken from their queues. */
  readonly dequeuedBytes: number;
  windowOf(stream: Stream): number;
  openHold(holder: Holder): Hold;
  onStalled(stream: Stream): void;
}

export class SendQueue implements Holder {
  /** Bytes that are not framed yet. */
  sizeBytes = 0;
  /** The trailers to send after the last byte of the body. */
  trailers: readonly HeaderField[] | undefined = undefined;
  wantsDrain = false;
  /** The queue's memory. A part counts in full until its last byte is framed. */
  readonly hold: Hold;
  readonly parts: Uint8Array[] = [];
  readonly #host: QueueHost;
  readonly #stream: Stream;
  /** The position of the first byte that is not framed yet. */
  #index = 0;
  #offset = 0;
  #movedBytes = 0;
  #seenBytes: number;

  constructor(host: QueueHost, stream: Stream) {
    this.#host = host;
    this.#stream = stream;
    this.#seenBytes = host.dequeuedBytes;
    this.hold = host.openHold(this);
  }

  push(parts: readonly Uint8Array[]): void {
    for (let i = 0; i < parts.length; i++) {
      const part = parts[i] as Uint8Array;
      if (part.length > 0) this.parts.push(part);
      this.sizeBytes += part.length;
    }
    this.hold.resize(this.sizeBytes + this.#offset);
  }

  /** Moves bytes into the output: short parts by copying, long ones as they are. */
  moveTo(output: OutputBuffer, sizeBytes: number): void {
    const { parts } = this;
    for (let rest = sizeBytes; rest > 0;) {
      const bytes = parts[this.#index] as Uint8Array;
      const from = this.#offset;
      const count = Math.min(bytes.length - from, rest);
      const part = count === bytes.length ? bytes : bytes.subarray(from, from + count);
      if (count >= ZERO_COPY_BYTES_MIN) {
        output.append(part);
      } else {
        output.reserve(count);
        output.at = copyBytes(output.slab, output.at, part, count);
      }
      rest -= count;
      this.#offset = from + count;
      if (this.#offset === bytes.length) {
        // Drop the part now, since the pool no longer counts its memory.
        parts[this.#index++] = EMPTY_BYTES;
        this.#offset = 0;
      }
    }
    this.sizeBytes -= sizeBytes;
    this.#movedBytes += sizeBytes;
    this.hold.resize(this.sizeBytes + this.#offset);
    // Compacting when half of the list is consumed takes amortized constant time.
    if (2 * this.#index < parts.length) return;
    parts.splice(0, this.#index);
    this.#index = 0;
  }

  /**
   * The bytes sent since the last call. A stream with an open window only waits for its turn, so it
   * is credited with the progress of its whole connection.
   */
  takeMovedBytes(): number {
    const { dequeuedBytes } = this.#host;
    const hasWindow = this.#host.windowOf(this.#stream) > 0;
    const movedBytes = hasWindow ? dequeuedBytes - this.#seenBytes : this.#movedBytes;
    this.#seenBytes = dequeuedBytes;
    this.#movedBytes = 0;
    return movedBytes;
  }

  onEvict(): void {
    this.#host.onStalled(this.#stream);
  }
}
