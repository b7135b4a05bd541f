// The gRPC side of one HTTP/2 connection. Creates a call for each request, enforces keepalive and
// tracks calls in flight. The socket layer manages the connection and forwards its requests.

import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import {
  ErrorCode,
  type HeaderField,
  type RequestHead,
  type ServerStream,
  type StreamEvents,
} from '../../http2/types.ts';
import { BidiServerCall } from './bidi-server-call.ts';
import type { CallClient, CallHost, SessionConnection, SessionServer } from './host.ts';
import { Keepalive } from './keepalive.ts';
import { ServerStreamServerCall, UnaryServerCall } from './one-message-call.ts';
import { type HeadRefusal, type JudgedHead, judgeHead, type MethodEntry } from './request-head.ts';
import { CONTENT_TYPE_FIELD, type ServerCall } from './server-call.ts';
import { encodeGrpcMessage } from './status-message.ts';
import type { GrpcPeer } from './types.ts';

/** Discards the events of a refused or finished request. */
const IGNORED: StreamEvents = {
  onData: () => undefined,
  onEnd: () => undefined,
  onAborted: () => undefined,
  onDrain: () => undefined,
};

export class GrpcSession implements CallHost {
  readonly peer: GrpcPeer;
  readonly server: SessionServer;
  readonly client: CallClient;
  readonly smallRequests: CallClient = { owner: undefined };
  nowMs: number;
  readonly #connection: SessionConnection;
  readonly #keepalive: Keepalive;
  /** Open streaming calls, which shutdown must end. */
  readonly streams: Set<ServerCall> = new Set();
  #unaryCount = 0;
  #lastHead: RequestHead | undefined = undefined;
  #lastJudged: JudgedHead | undefined = undefined;

  constructor(
    server: SessionServer,
    peer: GrpcPeer,
    connection: SessionConnection,
    client: CallClient,
  ) {
    this.peer = peer;
    this.client = client;
    this.nowMs = server.clock.monotonicMs();
    this.server = server;
    this.#connection = connection;
    this.#keepalive = new Keepalive(server.keepalive, this.nowMs);
  }

  get disconnected(): boolean {
    return this.#connection.closed;
  }

  /** gRPC calls not answered yet. */
  get callCount(): number {
    return this.#unaryCount + this.streams.size;
  }

  /** Called before received data is processed. */
  onReceived(): void {
    this.nowMs = this.server.clock.monotonicMs();
    this.#keepalive.onReceived(this.nowMs);
  }

  /** The connection is gone, and every call in flight was cancelled. */
  close(): void {
    this.server.onSessionClosed(this);
  }

  /** Ends the calls that would never end by themselves. */
  stopStreams(status: GrpcStatusCode, message: string): void {
    for (const call of [...this.streams]) call.stop(status, message);
  }

  /** Once a second. */
  tickKeepalive(nowMs: number): void {
    const action = this.#keepalive.tick(nowMs);
    if (action === 'ping') this.#connection.ping();
    else if (action === 'close')
      this.#connection.goAwayNow(ErrorCode.noError, 'keepalive ping not acked within timeout');
  }

  /** Starts a call, or refuses a request that is not valid gRPC. */
  onRequest(stream: ServerStream, head: RequestHead, endStream: boolean): StreamEvents {
    let judged = this.#lastJudged;
    if (judged === undefined || head !== this.#lastHead) {
      judged = judgeHead(head, this.server.tables);
      this.#lastHead = head;
      this.#lastJudged = judged;
    }
    if (judged.kind === 'refused') return this.#refuse(stream, judged.refusal);
    return this.#startCall(stream, head, judged, endStream);
  }

  onPing(): void {
    if (this.peer.secure && this.server.keepalive.exemptsTls === true) return;
    const connection = this.#connection;
    const { activeStreams, responseFrameCount } = connection;
    if (this.#keepalive.onPing(this.nowMs, activeStreams, responseFrameCount)) return;
    connection.goAwayNow(ErrorCode.enhanceYourCalm, 'too_many_pings');
  }

  onCallFinished(call: ServerCall, entry: MethodEntry, status: GrpcStatusCode): void {
    if (call.kind === 'unary') this.#unaryCount--;
    else this.streams.delete(call);
    this.server.onCallFinished(call.asCall(), entry, status);
  }

  #startCall(
    stream: ServerStream,
    head: RequestHead,
    start: Extract<JudgedHead, { kind: 'call' }>,
    endStream: boolean,
  ): StreamEvents {
    let call: ServerCall;
    if (start.entry.method.kind === 'unary') {
      call = new UnaryServerCall(this, stream, head, start);
      this.#unaryCount++;
    } else if (start.entry.method.kind === 'serverStream') {
      call = new ServerStreamServerCall(this, stream, head, start);
      this.streams.add(call);
    } else {
      const bidi = new BidiServerCall(this, stream, head, start);
      this.streams.add(bidi);
      bidi.start();
      call = bidi;
    }
    if (endStream) call.onEnd();
    return call;
  }

  #refuse(stream: ServerStream, refusal: HeadRefusal): StreamEvents {
    const fields: HeaderField[] = [
      [':status', refusal.httpStatus],
      CONTENT_TYPE_FIELD,
      ['grpc-status', String(refusal.status)],
      ['grpc-message', encodeGrpcMessage(refusal.message)],
    ];
    if (refusal.acceptEncoding !== '') {
      fields.push(['grpc-accept-encoding', refusal.acceptEncoding]);
    }
    stream.sendHeaders(fields, true);
    return IGNORED;
  }
}
