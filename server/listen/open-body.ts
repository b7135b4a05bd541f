// The body of a JSON stream over HTTP/2, which stays open while the client reads responses. Frames
// may end anywhere, so this finds the ends of the objects, and hands on only whole ones.

import { ByteQueue } from '../../lib/base/byte-queue.ts';
import { setImmediate } from '../../lib/process/real-timers.ts';
import type { HttpBodyParts, HttpPartListener } from '../http/types.ts';

/** The gateway's calls that take more than one request. */
export const OPEN_BODY_PATHS: RegExp = /^\/v3(?:beta)?\/(?:watch|lease\/keepalive)(?:\?|$)/;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPENING_BRACE = 0x7b;
const CLOSING_BRACE = 0x7d;
/** The highest of JSON's whitespace bytes. The handler refuses the other bytes below it. */
const SPACE = 0x20;

export class OpenBody implements HttpBodyParts {
  readonly #waiting: ByteQueue = new ByteQueue();
  readonly #onTaken: () => void;
  /** How many of the waiting bytes are whole objects. */
  #wholeBytes = 0;
  #depth = 0;
  #place: 'outside' | 'string' | 'escape' = 'outside';
  #isEnded = false;
  #isPlanned = false;
  #listener: HttpPartListener | undefined = undefined;

  /** `onTaken` is called when `sizeBytes` has fallen. */
  constructor(onTaken: () => void) {
    this.#onTaken = onTaken;
  }

  /** The bytes that the handler has not taken yet. */
  get sizeBytes(): number {
    return this.#waiting.sizeBytes;
  }

  push(bytes: Uint8Array): void {
    for (let i = 0; i < bytes.length; i++) {
      if (this.#endsObject(bytes[i] as number)) this.#wholeBytes = this.sizeBytes + i + 1;
    }
    this.#waiting.push(bytes);
    this.#plan();
  }

  /** An unfinished rest is handed on too, so that the handler can refuse it. */
  end(): void {
    this.#isEnded = true;
    this.#wholeBytes = this.sizeBytes;
    this.#plan();
  }

  /** Drops what is waiting, once the exchange is over. */
  clear(): void {
    this.#waiting.clear();
    this.#wholeBytes = 0;
  }

  next(listener: HttpPartListener): void {
    this.#listener = listener;
    this.#plan();
  }

  /** Whitespace between objects counts too: a byte that waited would look like a stalled upload. */
  #endsObject(byte: number): boolean {
    if (this.#place === 'escape') this.#place = 'string';
    else if (byte === QUOTE) this.#place = this.#place === 'string' ? 'outside' : 'string';
    else if (this.#place === 'string') this.#place = byte === BACKSLASH ? 'escape' : 'string';
    else if (byte === OPENING_BRACE) this.#depth++;
    else if (byte === CLOSING_BRACE) return --this.#depth <= 0;
    else return byte <= SPACE && this.#depth <= 0;
    return false;
  }

  /** One part in a turn, since the handler limits its work for each part. */
  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    setImmediate(() => {
      this.#isPlanned = false;
      if (this.#listener !== undefined) this.#handOn(this.#listener);
    });
  }

  #handOn(listener: HttpPartListener): void {
    if (this.#wholeBytes === 0) {
      if (this.#isEnded) listener.onEnd();
      return;
    }
    const part = this.#waiting.view().slice(0, this.#wholeBytes);
    this.#waiting.drop(part.length);
    this.#wholeBytes = 0;
    this.#listener = undefined;
    this.#onTaken();
    listener.onPart(part);
  }
}
