// Decodes the identity and gzip message encodings. Decompression is synchronous, because messages
// are at most a few MiB and must stay in order. Output is bounded against decompression bombs.

import { gunzipSync } from 'node:zlib';
import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { messageOf } from '../../../lib/base/message-of.ts';

/** Encodings a client may send, as announced in grpc-accept-encoding. */
export const ACCEPTED_ENCODINGS: string = 'identity,gzip';

export interface MessageRefusal {
  readonly status: GrpcStatusCode;
  readonly message: string;
}

/** Whether `openMessage` supports the encoding. */
export function isKnownEncoding(encoding: string): boolean {
  return encoding === '' || encoding === 'identity' || encoding === 'gzip';
}

/**
 * Decompresses a message with a nonzero flag byte, or returns a refusal with grpc-go's text
 * (rpc_util.go).
 */
export function openMessage(
  flag: number,
  encoding: string,
  message: Uint8Array,
  sizeBytesMax: number,
): Uint8Array | MessageRefusal {
  if (flag !== 1) {
    return refusal(GrpcStatus.internal, `grpc: received unexpected payload format ${flag}`);
  }
  if (encoding !== 'gzip') {
    return refusal(
      GrpcStatus.internal,
      'grpc: compressed flag set with identity or empty encoding',
    );
  }
  try {
    return gunzipSync(message, { maxOutputLength: Math.max(sizeBytesMax, 1) });
  } catch (error) {
    return refuseCompressed(error, sizeBytesMax);
  }
}

function refuseCompressed(error: unknown, sizeBytesMax: number): MessageRefusal {
  if (error instanceof RangeError) {
    // grpc-go reads one byte more than the limit and reports that count.
    const sizes = `(${sizeBytesMax + 1} vs. ${sizeBytesMax})`;
    return refusal(
      GrpcStatus.resourceExhausted,
      `grpc: received message after decompression larger than max ${sizes}`,
    );
  }
  const reason = messageOf(error);
  return refusal(GrpcStatus.internal, `grpc: failed to decompress the received message: ${reason}`);
}

function refusal(status: GrpcStatusCode, message: string): MessageRefusal {
  return { status, message };
}

/** Distinguishes the two results of `openMessage`. */
export function isRefusal(opened: Uint8Array | MessageRefusal): opened is MessageRefusal {
  return !(opened instanceof Uint8Array);
}
