// The lifecycle shared by all gateway requests: queuing, header validation, the call, and
// termination by either side.
//
//   waiting --turn--> begun --answer, error, or the client is gone--> over
//      +------the client is gone------------------------------------->+

import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import { clearTimeout, setTimeout } from '../../../lib/process/real-timers.ts';
import { JsonError } from '../../../lib/proto/json/json-error.ts';
import type { JsonReader } from '../../../lib/proto/json/json-reader.ts';
import type { LocalCaller } from '../../rpc/grpc/types.ts';
import type { HttpRequest, HttpResponse } from '../types.ts';
import type { CallGate, WaitingCall } from './call-gate.ts';
import { metadataOf, peerOf, timeoutMsOf } from './call-request.ts';
import { type ErrorForm, JSON_HEADERS } from './errors.ts';
import type { GatewayRoute } from './routes.ts';
import type { GatewayCall, GatewayPorts } from './types.ts';

/** The longest timer. Node.js fires a longer one at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

/** A shorter timeout has already expired when the call starts. */
const TIMEOUT_MS_MIN = 1;

/** etcd's gateway passes on the headers of its own gRPC connection; this one is always there. */
export const RESPONSE_HEADERS: Readonly<Record<string, string>> = {
  ...JSON_HEADERS,
  'grpc-metadata-content-type': 'application/grpc',
};

/** State shared by all gateway requests. */
export interface GatewayContext {
  readonly ports: GatewayPorts;
  readonly gate: CallGate;
  readonly errorForm: ErrorForm;
  /** Can be shared, because each message is delivered before the next is parsed. */
  readonly reader: JsonReader;
}

export abstract class GatewayExchange implements WaitingCall, LocalCaller {
  readonly owner: Owner;
  protected readonly context: GatewayContext;
  protected readonly route: GatewayRoute;
  protected readonly request: HttpRequest;
  protected readonly respond: (response: HttpResponse) => void;
  /** A handler may answer before this is set. */
  protected call: GatewayCall | undefined = undefined;
  #isOver = false;
  /** The arrival time and the deadline timer, set only while the call is queued. */
  #queued: { readonly sinceMs: number; readonly timer: NodeJS.Timeout } | undefined = undefined;

  constructor(
    context: GatewayContext,
    route: GatewayRoute,
    request: HttpRequest,
    respond: (response: HttpResponse) => void,
  ) {
    this.owner = context.ports.ownerOf?.(request);
    this.context = context;
    this.route = route;
    this.request = request;
    this.respond = respond;
    if (request.exchange !== undefined) request.exchange.onGone = () => this.cancel();
  }

  /** Sends the messages in the body, or the single `message`, to the call. */
  protected abstract sendRequests(call: GatewayCall, message: Uint8Array): void;
  abstract onMessage(bytes: Uint8Array): boolean;
  abstract onPart(bytes: Uint8Array, sizeBytes: number): boolean;
  abstract onReadable(): void;
  abstract onStalled(): void;
  protected abstract fail(status: GrpcStatusCode, message: string): void;
  protected abstract succeed(): void;

  /** Starts the deadline timer, since time in the queue counts against the call's timeout. */
  onQueued(): void {
    const timeoutMs = timeoutMsOf(this.request.headers);
    if (!(timeoutMs <= TIMER_MS_MAX)) return;
    const expire = (): void => {
      this.#isOver = this.context.gate.forget(this);
      if (this.#isOver) this.fail(GrpcStatus.deadlineExceeded, 'context deadline exceeded');
    };
    this.#queued = { sinceMs: performance.now(), timer: setTimeout(expire, timeoutMs).unref() };
  }

  begin(): void {
    const { headers } = this.request;
    clearTimeout(this.#queued?.timer);
    const waitedMs = this.#queued === undefined ? 0 : performance.now() - this.#queued.sinceMs;
    const timeoutMs = timeoutMsOf(headers) - waitedMs;
    if (Number.isNaN(timeoutMs)) {
      this.onEnd(GrpcStatus.invalidArgument, `invalid grpc-timeout: ${headers['grpc-timeout']}`);
      return;
    }
    const message = this.#readMessage();
    if (message === undefined) return;
    if (timeoutMs < TIMEOUT_MS_MIN) {
      this.onEnd(GrpcStatus.deadlineExceeded, 'context deadline exceeded');
      return;
    }
    const { path } = this.route;
    const peer = peerOf(this.request);
    const asked = { path, peer, metadata: metadataOf(headers), timeoutMs };
    const call = this.context.ports.open(asked, this);
    if (call === undefined) return;
    this.call = call;
    this.sendRequests(call, message);
  }

  onEnd(status: GrpcStatusCode, message: string): void {
    this.#leave();
    if (status === GrpcStatus.ok) this.succeed();
    else this.fail(status, message);
  }

  /** Called when the client disconnects. */
  cancel(): void {
    clearTimeout(this.#queued?.timer);
    if (this.#isOver || this.context.gate.forget(this)) return;
    this.#leave();
    this.call?.cancel();
  }

  /** Parses the single request, leaving its prefix blank. Returns undefined after rejecting it. */
  #readMessage(): Uint8Array | undefined {
    if (this.route.kind === 'bidi') return this.request.body;
    try {
      return this.context.reader.read(this.route.request, this.request.body);
    } catch (error) {
      if (!(error instanceof JsonError)) throw error;
      this.onEnd(GrpcStatus.invalidArgument, error.message);
      return undefined;
    }
  }

  #leave(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.context.gate.leave(this);
  }
}
