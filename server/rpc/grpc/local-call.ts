// An in-process call, for the JSON gateway. It uses the same call objects, interceptors, deadlines,
// metrics and limits as a network call, with the caller in place of the HTTP/2 stream.
//
//   caller --send, end, cancel--> LocalCall --onData, onEnd, onAborted--> ServerCall --> handler
//   caller <--onMessage, onEnd--- LocalCall <------as a CallStream------- ServerCall <-----+

import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import { Hold, type Holder } from '../../../lib/base/memory-pool.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { noteBuffers } from '../../../lib/process/garbage.ts';
import { BORROWED_BODY_BYTES_MAX } from '../../http2/limits.ts';
import { ErrorCode, type HeaderField } from '../../http2/types.ts';
import type { CallClient, CallHost, CallStream, SessionServer } from './host.ts';
import { MESSAGE_PREFIX_BYTES } from './limits.ts';
import type { MethodEntry } from './request-head.ts';
import type { ServerCall } from './server-call.ts';
import type { GrpcPeer, LocalCaller } from './types.ts';

/** For in-process calls, messages of this size or more count until they are written out. */
const LOCAL_HELD_BYTES_MIN = 64 * 1024;

/** The memory of an in-process call's full socket, in Node.js and in the kernel. */
const LOCAL_SOCKET_BYTES = 256 * 1024;

/** For in-process streams, the unread request bytes allowed, like a receive window. */
const LOCAL_UNREAD_BYTES_MAX = 64 * 1024;

/** Tracks open calls, for shutdown and counting. */
export interface LocalCallKeeper {
  onLocalFinished(call: ServerCall): void;
}

/** An in-process call. The memory pools treat each as a separate connection. */
export class LocalCall implements CallStream, CallHost, Holder {
  readonly server: SessionServer;
  readonly peer: GrpcPeer;
  readonly client: CallClient = this;
  readonly smallRequests: CallClient = this;
  readonly nowMs: number;
  readonly isLocal = true;
  owner: Owner = undefined;
  closed = false;
  disconnected = false;
  /** Bytes of messages that the caller is still processing. */
  queuedBytes = 0;
  readonly #keeper: LocalCallKeeper;
  readonly #caller: LocalCaller;
  #call: ServerCall | undefined = undefined;
  #hold: Hold | undefined = undefined;
  #movedBytes = 0;
  #isBlocked = false;
  /** Bytes of requests that the handler has not read. */
  #unreadBytes = 0;
  #isWaitedFor = false;
  /** The size of the last message that was sent in parts. */
  #messageBytes = 0;

  constructor(server: SessionServer, keeper: LocalCallKeeper, peer: GrpcPeer, caller: LocalCaller) {
    this.server = server;
    this.#keeper = keeper;
    this.#caller = caller;
    this.peer = peer;
    this.nowMs = server.clock.monotonicMs();
  }

  // ---- the caller's side

  /** Attaches the server side of the call. For LocalCalls only. */
  start(call: ServerCall): void {
    this.#call = call;
  }

  /**
   * Sends a message with its gRPC prefix. The bytes may be reused afterwards. On false, wait for
   * `onReadable`.
   */
  send(framed: Uint8Array): boolean {
    this.#unreadBytes += framed.length;
    this.#call?.onData(framed, false);
    this.#isWaitedFor = this.#unreadBytes >= LOCAL_UNREAD_BYTES_MAX;
    return !this.#isWaitedFor;
  }

  /** There are no more messages. */
  end(): void {
    this.#call?.onEnd();
  }

  /** Cancels the call. The caller gets no further events. */
  cancel(): void {
    if (this.closed) return;
    this.closed = true;
    this.disconnected = true;
    this.#call?.onAborted(ErrorCode.cancel);
    this.taken();
  }

  /** The caller is done with all messages it was given. */
  taken(): void {
    this.queuedBytes = 0;
    this.#hold?.resize(0);
    if (!this.#isBlocked) return;
    this.#isBlocked = false;
    this.#call?.onDrain();
  }

  moved(sizeBytes: number): void {
    this.#movedBytes += sizeBytes;
  }

  // ---- Holder

  takeMovedBytes(): number {
    const movedBytes = this.#movedBytes;
    this.#movedBytes = 0;
    return movedBytes;
  }

  onEvict(): void {
    this.server.logger.warn('dropped a response', {
      'remote-addr': this.peer.remoteAddress,
      reason: 'the client stopped reading',
      'unsent-bytes': this.queuedBytes,
    });
    this.#caller.onStalled();
    this.taken();
  }

  // ---- CallStream

  consumed(sizeBytes: number): void {
    this.#unreadBytes -= sizeBytes;
    if (!this.#isWaitedFor || this.#unreadBytes >= LOCAL_UNREAD_BYTES_MAX) return;
    this.#isWaitedFor = false;
    this.#caller.onReadable();
  }

  beginMessage(): boolean {
    return false;
  }

  endMessage(): void {
    // A local request arrives whole.
  }

  growWindow(): void {
    // It has no window.
  }

  sendHeaders(fields: readonly HeaderField[], endStream: boolean): void {
    if (endStream) this.sendTrailers(fields);
  }

  sendParts(parts: readonly Uint8Array[]): boolean {
    if (this.closed || parts.length === 0) return true;
    const bytes = Buffer.concat(parts);
    noteBuffers(bytes.length);
    this.#count(bytes.length);
    return this.#caller.onPart(bytes, this.#messageBytes) || this.#block();
  }

  sendPrefixed(prefix: Uint8Array, bytes: Uint8Array): boolean {
    if (this.closed) return false;
    const sizeBytes = lengthOf(prefix);
    if (bytes.length === sizeBytes) return this.#tell(bytes);
    this.#messageBytes = sizeBytes;
    return true;
  }

  sendTrailers(fields: readonly HeaderField[]): void {
    let status: number = GrpcStatus.unknown;
    let message = '';
    for (const [name, value] of fields) {
      if (name === 'grpc-status') status = Number(value);
      else if (name === 'grpc-message') message = decodeURIComponent(value);
    }
    this.#finish(status as GrpcStatusCode, message);
  }

  sendUnary(_headers: readonly HeaderField[], _prefix: Uint8Array, bytes: Uint8Array): void {
    if (this.closed) return;
    this.#tell(bytes.length > BORROWED_BODY_BYTES_MAX ? bytes : copyToSlab(bytes));
    this.#finish(GrpcStatus.ok, '');
  }

  // ---- CallHost

  onCallFinished(call: ServerCall, entry: MethodEntry, status: GrpcStatusCode): void {
    this.#keeper.onLocalFinished(call);
    this.server.onCallFinished(call.asCall(), entry, status);
    // Release the call, which references the response's rows while the caller may be slow to send.
    // A response in parts still needs its call, to receive drains and the cancellation.
    if (call.kind === 'unary' && this.#messageBytes === 0) this.#call = undefined;
  }

  #tell(bytes: Uint8Array): boolean {
    if (bytes.length >= LOCAL_HELD_BYTES_MIN) this.#count(bytes.length);
    return this.#caller.onMessage(bytes) || this.#block();
  }

  #block(): false {
    this.#isBlocked = true;
    if (!this.closed) this.#count(0);
    return false;
  }

  #count(moreBytes: number): void {
    this.queuedBytes += moreBytes;
    this.#hold ??= new Hold(this.server.memory.responses, this, this);
    this.#hold.resize(this.queuedBytes + (this.#isBlocked ? LOCAL_SOCKET_BYTES : 0));
  }

  #finish(status: GrpcStatusCode, message: string): void {
    if (this.closed) return;
    this.closed = true;
    this.#caller.onEnd(status, message);
  }
}

function lengthOf(prefix: Uint8Array): number {
  const view = new DataView(prefix.buffer, prefix.byteOffset, MESSAGE_PREFIX_BYTES);
  return view.getUint32(1);
}
