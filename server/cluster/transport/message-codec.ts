// The framing of the message stream and of a snapshot's header: an 8-byte length, then a Raft
// message. Also defines the link heartbeat, which has no sender or recipient and keeps an idle
// stream alive. etcd: rafthttp/msg_codec.go.

import { at } from '../../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import {
  decodeMessage,
  MessageType,
  sizeMessage,
  writeMessage,
} from '../../../lib/proto/gen/raft.ts';
import { DecodeError, Reader } from '../../../lib/proto/reader.ts';
import type { MemberId, Message } from '../../raft/types.ts';
import type { ChunkQueue } from './chunk-queue.ts';
import type { FrameOutput, FrameSize } from './frame-output.ts';
import { MESSAGE_FIELDS_MAX, STREAM_MESSAGE_BYTES_MAX } from './limits.ts';
import { ProtocolError } from './protocol-error.ts';

const LENGTH_BYTES = 8;

/** The null member id. */
export const NO_MEMBER: MemberId = 0n;

/** Sent when there is nothing to send. */
export const LINK_HEARTBEAT: Message = {
  type: MessageType.heartbeat,
  to: NO_MEMBER,
  from: NO_MEMBER,
  term: 0,
  logTerm: 0,
  index: 0,
  entries: [],
  commit: 0,
  snapshot: undefined,
  reject: false,
  rejectHint: 0,
  context: EMPTY_BYTES,
};

/** Raft never sends messages without addresses. */
export function isLinkHeartbeat(message: Message): boolean {
  return (
    message.type === MessageType.heartbeat && message.from === NO_MEMBER && message.to === NO_MEMBER
  );
}

/** Writes a big-endian 64-bit number and returns the new offset. */
export function writeUint64Be(value: number, out: Uint8Array, offset: number): number {
  const hi = Math.floor(value / 4294967296);
  out[offset] = hi >>> 24;
  out[offset + 1] = hi >>> 16;
  out[offset + 2] = hi >>> 8;
  out[offset + 3] = hi;
  out[offset + 4] = value >>> 24;
  out[offset + 5] = value >>> 16;
  out[offset + 6] = value >>> 8;
  out[offset + 7] = value;
  return offset + 8;
}

/**
 * Writes messages of one stream: first `plan` for all messages of a batch, then `write` for each of
 * them, in the same order. The state of the stream moves with `plan`.
 */
export interface StreamEncoder {
  /** Adds the encoded size of `message` to `size`. */
  plan(message: Message, size: FrameSize): void;
  write(message: Message, out: FrameOutput): void;
}

/** Reads messages of one stream. */
export interface StreamDecoder {
  /**
   * The next message, or undefined when it is not complete. Throws ProtocolError or DecodeError.
   */
  next(): Message | undefined;
}

/** Encodes the message stream, whose frames are self-contained. */
export class MessageEncoder implements StreamEncoder {
  /** Sizes of the messages planned and not written yet. */
  readonly #planned: number[] = [];
  #written = 0;

  plan(message: Message, size: FrameSize): void {
    const sizeBytes = sizeMessage(message);
    this.#planned.push(sizeBytes);
    size.copiedBytes += LENGTH_BYTES + sizeBytes;
  }

  write(message: Message, out: FrameOutput): void {
    const sizeBytes = at(this.#planned, this.#written++);
    if (this.#written === this.#planned.length) {
      this.#planned.length = 0;
      this.#written = 0;
    }
    const start = writeUint64Be(sizeBytes, out.bytes, out.offset);
    out.offset = writeMessage(message, out.bytes, start);
  }
}

/** One frame as bytes. */
export function encodeFrame(message: Message): Uint8Array {
  const sizeBytes = sizeMessage(message);
  const out = new Uint8Array(LENGTH_BYTES + sizeBytes);
  writeMessage(message, out, writeUint64Be(sizeBytes, out, 0));
  return out;
}

/**
 * A message from another member. Its entries are counted first: two bytes of an empty one would
 * become a hundred in memory. Throws DecodeError.
 */
export function decodePeerMessage(body: Uint8Array): Message {
  if (body.length > 2 * MESSAGE_FIELDS_MAX) {
    const reader = new Reader(body, 0, body.length);
    for (let count = 0; reader.pos < body.length; count++) {
      if (count === MESSAGE_FIELDS_MAX) throw new DecodeError('Message: too many entries');
      reader.skip(reader.tag());
    }
  }
  return decodeMessage(body);
}

export class MessageDecoder implements StreamDecoder {
  readonly #bytes: ChunkQueue;
  readonly #sizeBytesMax: number;
  /** Size of the message whose length was read, or -1. */
  #expected = -1;

  constructor(bytes: ChunkQueue, sizeBytesMax: number = STREAM_MESSAGE_BYTES_MAX) {
    this.#bytes = bytes;
    this.#sizeBytesMax = sizeBytesMax;
  }

  next(): Message | undefined {
    if (this.#expected < 0) {
      if (this.#bytes.sizeBytes < LENGTH_BYTES) return undefined;
      const expected = this.#bytes.uint64();
      if (expected > this.#sizeBytesMax) {
        // etcd: rafthttp/msg_codec.go ErrExceedSizeLimit.
        throw new ProtocolError('rafthttp: error limit exceeded');
      }
      this.#expected = expected;
    }
    if (this.#bytes.sizeBytes < this.#expected) return undefined;
    const body = this.#bytes.take(this.#expected);
    this.#expected = -1;
    return decodePeerMessage(body);
  }
}
