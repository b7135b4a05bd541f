// The types that gRPC services use: the service table and the call objects. A call is one object
// that notifies its handler through a listener, so neither side needs a closure or promise per
// call.

import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Hold } from '../../../lib/base/memory-pool.ts';
import type { Rights } from '../../auth/auth-store.ts';

/** The remote end of a connection. One object per connection. */
export interface GrpcPeer {
  /** ip:port, "@" for a unix socket. */
  readonly remoteAddress: string;
  readonly secure: boolean;
  /**
   * The common name of the verified client certificate, or "". Always "" for the JSON gateway,
   * whose callers are identified only by token.
   */
  readonly commonName: string;
  /** Set for calls of the JSON gateway (/v3/...), which reach the same handlers in the process. */
  readonly isGateway?: true;
  /** Also set for calls from the console. */
  readonly isConsole?: true;
}

/**
 * Writes one message. The two methods agree: `write` puts exactly `sizeBytes(value)` bytes at
 * `offset`.
 */
export interface MessageEncoder<T> {
  sizeBytes(value: T): number;
  /** Returns the offset after the last byte. */
  write(value: T, out: Uint8Array, offset: number): number;
  /**
   * Yields the encoded message in pieces, as `StreamedMessage.pieces` does, if it is too large to
   * encode at once. Otherwise returns undefined.
   */
  pieces?(value: T, sizeBytes: number): Iterator<Uint8Array, void> | undefined;
  /** Returns undefined unless the message is to be read from the store while it is sent. */
  stream?(value: T): StreamedMessage | undefined;
}

export interface StreamedMessage {
  /** An empty piece marks a place between two fields at which the sender may pause. */
  readonly pieces: Iterator<Uint8Array, void>;
  /** Memory that it holds until it is closed. */
  readonly heldBytes: number;
  /** Keeps the remaining pieces' records in the store. Undefined if the message is in memory. */
  readonly pin?: { readonly isLost: boolean; sentBytes: number };
  close(): void;
}

/** Why a call ended before its handler finished it. */
export type CancelReason = 'cancelled' | 'deadline' | 'disconnected' | 'stopping';

/** The user, or the address before login, that a call is charged to. */
export interface CallAccount {
  readonly owner: string;
  /** Empty for an address. */
  readonly user: string;
  onSent(sizeBytes: number, isLimited: boolean): void;
  onFinished(cost: number, status: GrpcStatusCode): void;
}

/** Follows one call for the audit log. */
export interface CallRecord {
  /** The caller, or the name that a login tries. */
  readonly user: string;
  /** The response of a unary call, decoded or as bytes. */
  onResponse(response: unknown): void;
  onEnd(status: GrpcStatusCode): void;
}

/** Sees the size of every message and the work for every call, while `etcdctl top` counts. */
export interface MessageTap {
  /** The message is valid only until this returns. */
  onReceived?(call: GrpcCall, sizeBytes: number, message: Uint8Array): void;
  onSent(call: GrpcCall, sizeBytes: number): void;
  onWork(call: GrpcCall, tookMs: number): void;
}

/** The members common to all kinds of call. */
export interface GrpcCall {
  /** "/etcdserverpb.KV/Put". */
  readonly path: string;
  readonly kind: GrpcMethod['kind'];
  readonly peer: GrpcPeer;
  /** On the clock's monotonic scale; Infinity without a grpc-timeout. */
  readonly deadlineMs: number;
  /** When the request head arrived, on the clock's monotonic scale. */
  readonly startedMs: number;
  /** True once nothing more can be sent: answered, failed, cancelled or timed out. */
  readonly finished: boolean;
  /** The time of the store's work and of password checks. A put or a read of one key has none. */
  readonly workMs: number;
  addWork(tookMs: number): void;
  /** Set before it is ended for its client to repeat it. */
  isRedirected?: boolean;
  /** The largest response that may be built in memory now. Infinity until the pool is half full. */
  readonly spareBytes: number;
  /**
   * True if a message of this size may be sent now. Otherwise calls `onRoom` once there is room,
   * which is then kept for the next message.
   */
  reserve(sizeBytes: number, onRoom: () => void): boolean;
  /** Creates the hold that the rows of this call's read are charged to. */
  openRows(): Hold;
  /** Undefined while authentication is off. */
  readonly account: CallAccount | undefined;
  /**
   * Charges the call to an account, which is notified of bytes sent and refunded `cost` at the end.
   */
  charge(account: CallAccount, cost: number): void;
  record: CallRecord | undefined;
  /** Set by the handler of a stream that needs a permission for as long as it lasts. */
  guarded: GuardedStream | undefined;
  /**
   * First value of a request metadata field, name in lower case. Binary fields (-bin) are base64
   * text here.
   */
  metadata(name: string): string | undefined;
  /**
   * Ends the call with a status other than OK, after everything sent before. Does nothing on a
   * finished call.
   */
  fail(status: GrpcStatusCode, message: string): void;
  /** Like `fail`, but from outside the handler, whose listener is notified with `stopping`. */
  stop(status: GrpcStatusCode, message: string): void;
}

/** A call with one request. */
export interface RequestCall extends GrpcCall {
  /**
   * The request's bytes, as a view of the socket's buffer that is valid only until `handle`
   * returns. Copy anything that must outlive it; decoders that copy key and value suffice.
   */
  message: Uint8Array;
  /** True once `write` has run the handler. The handler clears it if it needs no quorum. */
  isWrite: boolean;
  /** Keeps the request for `proceed`, and counts its memory. May end the call. */
  defer(): void;
  /** Runs the handler of a deferred call, unless the call has ended. */
  proceed(handle: (call: this) => void): void;
  /** Runs the handler of a write, now or when there is memory for it. */
  write(handle: (call: this) => void): void;
}

/**
 * A unary call. The handler ends it, now or later, with one of respond, respondBytes and fail. They
 * do nothing on a finished call, so a late response needs no check.
 */
export interface UnaryCall extends RequestCall {
  readonly kind: 'unary';
  /** Notified if the call is cancelled before its response. Set it during `handle` or later. */
  listener: CancelListener | undefined;
  /** Provides the details to log for a slow call. Set it during `handle`. */
  content: CallContent | undefined;
  /** Encodes `value` straight into the connection's output. Nothing is kept of it. */
  respond<T>(encoder: MessageEncoder<T>, value: T): void;
  /** Sends encoded bytes, which must not be modified afterwards. */
  respondBytes(bytes: Uint8Array): void;
}

/** The details logged for a slow call. */
export interface CallStats {
  readonly requestCount: number;
  readonly requestBytes: number;
  readonly responseCount: number;
  readonly responseBytes: number;
  /** Without values. */
  readonly requestContent: string;
}

/** etcd: v3rpc/interceptor.go logs these values for non-KV calls. */
export const UNKNOWN_STATS: CallStats = {
  requestCount: -1,
  requestBytes: -1,
  responseCount: -1,
  responseBytes: -1,
  requestContent: '',
};

/** When a request reached each stage, on the monotonic clock; 0 for a stage that it did not. */
export interface CallTimes {
  /** It was proposed, or its read index was requested. */
  readonly askedMs: number;
  /** The store began to write or read it. */
  readonly applyMs: number;
  /** The store was done. A small response is not timed separately. */
  readonly appliedMs: number;
  /** 0 for a read. */
  readonly entryIndex: number;
}

/** The `operation` and `detail` of etcd's trace line. */
export interface CallSubject {
  readonly operation: string;
  readonly detail: Readonly<Record<string, string | number | boolean>>;
}

export interface CallContent {
  readonly times: CallTimes;
  subject(): CallSubject;
  /** Runs before `respond` or `fail` returns. */
  stats?(): CallStats;
}

export interface CancelListener {
  onCancelled(call: GrpcCall, reason: CancelReason): void;
}

/** The sending half that both kinds of streams have. */
export interface SendingCall extends GrpcCall {
  /** Bytes queued for the peer and not yet taken by its window or the socket. */
  readonly queuedBytes: number;
  /** True while there is memory for more messages, even if `send` has returned false. */
  readonly takesBurst: boolean;
  /** Sets the connection's listener for turns that have no time to write to its socket. */
  reportPostponed(listener: (() => void) | undefined): void;
  /**
   * Queues a message. On false the caller should wait for onDrain, or else bound the queue itself.
   * A finished call drops the message and returns false.
   */
  send<T>(encoder: MessageEncoder<T>, value: T): boolean;
  /**
   * Like `send`, for encoded bytes that are never modified afterwards, so many watchers can share a
   * buffer.
   */
  sendBytes(bytes: Uint8Array): boolean;
  /** Ends the call with OK after all queued messages. */
  end(): void;
}

/** One request, many responses. */
export interface ServerStreamCall extends SendingCall, RequestCall {
  readonly kind: 'serverStream';
  listener: ServerStreamListener | undefined;
}

export interface ServerStreamListener extends CancelListener {
  /** The queue has drained after a send returned false. */
  onDrain(call: SendingCall): void;
}

export interface WaitingStream {
  onTurn(): void;
}

/** Controls when the streams that share it may deliver messages. */
export interface MessageGate {
  readonly isOpen: boolean;
  /** To be called while it is closed. */
  wait(stream: WaitingStream): void;
}

/** A bidirectional stream. */
export interface BidiCall extends SendingCall {
  readonly kind: 'bidi';
  gate?: MessageGate | undefined;
  /** Set by the Watch service. */
  watches?: { readonly watcherCount: number } | undefined;
  /**
   * No onMessage and no onHalfClose until `resume`; what arrives meanwhile stays within the
   * stream's receive window, so the peer is slowed down and memory is bounded.
   */
  pause(): void;
  resume(): void;
}

/** Owned by the handler of one bidi call. `onMessage` bytes are valid only until it returns. */
export interface BidiListener extends ServerStreamListener {
  onMessage(call: BidiCall, message: Uint8Array): void;
  /** The peer will send no more; the handler may go on sending and ends the call itself. */
  onHalfClosed(call: BidiCall): void;
}

export type AnyCall = UnaryCall | ServerStreamCall | BidiCall;

export interface UnaryMethod {
  readonly kind: 'unary';
  handle(call: UnaryCall): void;
}

export interface ServerStreamMethod {
  readonly kind: 'serverStream';
  handle(call: ServerStreamCall): void;
}

export interface BidiMethod {
  readonly kind: 'bidi';
  /** Called once, before any message. The returned listener receives all events of the call. */
  open(call: BidiCall): BidiListener;
}

export type GrpcMethod = UnaryMethod | ServerStreamMethod | BidiMethod;

/**
 * Methods by path ("/etcdserverpb.KV/Put"). Handlers must not throw; if one does, the call ends
 * with Unknown.
 */
export type ServiceTable = Readonly<Record<string, GrpcMethod>>;

/** The request for an in-process call. */
export interface LocalRequest {
  /** "/etcdserverpb.KV/Put". */
  readonly path: string;
  readonly peer: GrpcPeer;
  readonly metadata: readonly (readonly [name: string, value: string])[];
  /** Infinity for none. */
  readonly timeoutMs: number;
}

/** Receives the responses of an in-process call. */
export interface LocalCaller {
  /**
   * Receives a message whose bytes remain valid. Return false to pause the handler until `taken` is
   * called.
   */
  onMessage(bytes: Uint8Array): boolean;
  /** Like `onMessage`, for the next whole fields of a streamed message of `sizeBytes`. */
  onPart(bytes: Uint8Array, sizeBytes: number): boolean;
  /** The end, after all messages or in the middle of a streamed one. Not called after `cancel`. */
  onEnd(status: GrpcStatusCode, message: string): void;
  /** The handler has caught up after `send` returned false. */
  onReadable(): void;
  /** The client has stopped reading a message whose memory others need. End it, and `cancel`. */
  onStalled(): void;
}

/**
 * Runs before every handler: after the message arrives for unary and server-streaming calls, and
 * before the first message for bidi. Returns false if it failed the call.
 */
export type Interceptor = (call: AnyCall) => boolean;

/** Runs after every call: request duration metrics, slow request warnings. */
export type FinishObserver = (call: AnyCall, status: GrpcStatusCode) => void;

/** How a stream answers a change of its user's permissions. The root role is never asked about. */
export interface GuardedStream {
  isPermitted(rights: Rights): boolean;
  /** Ends the parts that are not permitted. If none would be left, it only returns false. */
  keepPermitted?(rights: Rights): boolean;
  /** Tells the client where to resume, before the stream is ended. */
  prepareResumption?(): void;
}
