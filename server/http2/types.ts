// The interfaces between the HTTP/2 engine, the socket layer and gRPC. The engine is synchronous
// and does no I/O: it consumes bytes and produces events and bytes.

import type { Client, MemoryPool } from '../../lib/base/memory-pool.ts';

/** Decoded request headers. Immutable, because requests with identical blocks share one object. */
export interface RequestHead {
  readonly method: string;
  readonly path: string;
  readonly scheme: string;
  /** The :authority field, or the host field when there is none, or ''. */
  readonly authority: string;
  /** Regular header fields in the order sent, names in lower case. */
  readonly fields: readonly HeaderField[];
}

/** Field names and values hold one character per octet (Latin-1), as they travel. */
export type HeaderField = readonly [name: string, value: string];

/** RFC 9113 section 7. */
export const ErrorCode = {
  noError: 0x0,
  protocolError: 0x1,
  internalError: 0x2,
  flowControlError: 0x3,
  settingsTimeout: 0x4,
  streamClosed: 0x5,
  frameSizeError: 0x6,
  refusedStream: 0x7,
  cancel: 0x8,
  compressionError: 0x9,
  connectError: 0xa,
  enhanceYourCalm: 0xb,
  inadequateSecurity: 0xc,
  http11Required: 0xd,
} as const;

/** Events for a stream's owner, called synchronously from `receive`. */
export interface StreamEvents {
  /**
   * Body bytes. `bytes` is a view of the socket's buffer: copy what must outlive the call. The
   * stream window is given back when the owner calls `stream.consumed`.
   */
  onData(bytes: Uint8Array, endStream: boolean): void;
  /** The peer half-closed without data in the last frame, or sent trailers. */
  onEnd(): void;
  /**
   * The stream is gone before both sides finished: RST_STREAM from the peer or the end of the
   * connection.
   */
  onAborted(errorCode: number): void;
  /** Queued output of this stream has drained below the low mark after `send*` returned false. */
  onDrain(): void;
}

/** One request in flight, the owner's side. Every method does nothing once the stream is closed. */
export interface ServerStream {
  readonly id: number;
  /**
   * True once both sides finished or the stream was reset: nothing is sent and no event comes any
   * more.
   */
  readonly closed: boolean;
  /** Bytes of body accepted but held back by flow control. */
  readonly queuedBytes: number;
  /** Gives `sizeBytes` of receive window back to the peer, on the stream and the connection. */
  consumed(sizeBytes: number): void;
  /**
   * A message of `sizeBytes` has arrived in part. Returns true if the rest needs `growWindow`, and
   * until then consumed bytes open only the connection's window.
   */
  beginMessage(sizeBytes: number): boolean;
  /** Reports that the message of `beginMessage` is handled or no longer needed. */
  endMessage(): void;
  /** Lets the peer send `sizeBytes` in all without waiting. */
  growWindow(sizeBytes: number): void;
  /**
   * Response headers; once, before any data, apart from a status 100 ahead of them. The encoding of
   * `constantFields`, here and below, is remembered.
   */
  sendHeaders(fields: readonly HeaderField[], endStream: boolean): void;
  /** Queues body bytes, kept unchanged by the caller; false asks the caller to wait for onDrain. */
  sendData(bytes: Uint8Array, endStream: boolean): boolean;
  /**
   * Like sendData for `prefix` followed by `bytes`, as one run of body (one DATA frame where it
   * fits). `prefix` is copied before the call returns, so the caller may reuse it; `bytes` is kept
   * unchanged by the caller.
   */
  sendPrefixed(prefix: Uint8Array, bytes: Uint8Array, endStream: boolean): boolean;
  /**
   * Like sendData for the next parts of a message that is produced while it is sent. They share
   * frames, and are not dropped for lack of memory. Returns false if any of them has to wait.
   */
  sendParts(parts: readonly Uint8Array[]): boolean;
  /** Ends the response with trailers, after all queued data. */
  sendTrailers(fields: readonly HeaderField[]): void;
  /**
   * A whole response at once: headers, `prefix` followed by `bytes` as body, trailers. The fast
   * path of unary calls; the same as sendHeaders, sendPrefixed and sendTrailers where flow control
   * does not allow more. A body of up to BORROWED_BODY_BYTES_MAX is not kept after the call.
   */
  sendUnary(
    headers: readonly HeaderField[],
    prefix: Uint8Array,
    bytes: Uint8Array,
    trailers: readonly HeaderField[],
  ): void;
  reset(errorCode: number): void;
}

/** Events for the connection's owner. */
export interface ConnectionEvents {
  /**
   * A new request. The returned object receives the stream's events. `endStream` means that no body
   * follows.
   */
  onRequest(stream: ServerStream, head: RequestHead, endStream: boolean): StreamEvents;
  /**
   * Output is pending. The socket layer should call `takeOutput` in this turn until it returns
   * undefined or the socket is full. Fires once until output is taken, and again if some remains.
   */
  onOutput(): void;
  /** The connection is over: after takeOutput is written, the socket is to be closed. */
  onClose(errorCode: number, reason: string): void;
  /**
   * A PING of the peer arrived (and was answered): the place to count keepalive pings against a
   * clock.
   */
  onPing?(): void;
  /** The peer acknowledged `ping()`. */
  onPingAck?(): void;
  /** A stream was reset with `sizeBytes` unsent because it held too much memory for too long. */
  onDropped?(streamId: number, reason: string, sizeBytes: number): void;
}

/** Per-connection options. The defaults are in limits.ts. */
export interface ConnectionOptions {
  /** Streams the peer may have open at once; above, REFUSED_STREAM. */
  readonly concurrentStreamsMax?: number;
  /** Receive window of each stream in bytes. */
  readonly streamWindowBytes?: number;
  /** Receive window of the connection in bytes. */
  readonly connectionWindowBytes?: number;
  /** Largest header list accepted, counted as RFC 9113 section 6.5.2 does. */
  readonly headerListBytesMax?: number;
  /** Body bytes that may be queued on this connection before further responses are dropped. */
  readonly queuedBytesMax?: number;
  /** For NumberMap: keeps clients from choosing stream ids that are slow to look up. */
  readonly spread?: number;
  /** The pool and the client that queued responses are charged to. */
  readonly responses?: { readonly pool: MemoryPool; readonly client: Client };
}
