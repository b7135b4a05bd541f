// The JSON gateway: routes HTTP requests to gRPC calls.
//
//   POST /v3/kv/put {"key":...} -> route -> gate -> JSON to bytes -> call on the table of services
//        200 {"header":...}     <-------- bytes to JSON <--------------+

import { GrpcStatus } from '../../../lib/base/errors.ts';
import { JsonReader } from '../../../lib/proto/json/json-reader.ts';
import type { HttpRequest, HttpResponse } from '../types.ts';
import { CallGate } from './call-gate.ts';
import { type GatewayError, gatewayErrorResponse } from './errors.ts';
import type { GatewayContext } from './exchange.ts';
import { PREFIX_BYTES } from './message-prefix.ts';
import { buildRoutes, type GatewayRoute } from './routes.ts';
import { StreamExchange } from './stream-exchange.ts';
import type { GatewayOptions, GatewayPorts } from './types.ts';
import { UnaryExchange } from './unary-exchange.ts';

const NOT_FOUND: GatewayError = { status: GrpcStatus.notFound, message: 'Not Found' };
const NOT_POST: GatewayError = { status: GrpcStatus.unimplemented, message: 'Method Not Allowed' };
const TOO_MANY: GatewayError = {
  status: GrpcStatus.resourceExhausted,
  message: 'too many requests are waiting',
};

export class Gateway {
  readonly #context: GatewayContext;
  readonly #routes: ReadonlyMap<string, GatewayRoute> = buildRoutes();

  constructor(ports: GatewayPorts, { concurrentCallsMax, errorForm }: GatewayOptions) {
    this.#context = {
      ports,
      gate: new CallGate(concurrentCallsMax),
      errorForm,
      reader: new JsonReader(PREFIX_BYTES),
    };
  }

  /** Starts the calls that were queued before the member began serving. */
  serve(): void {
    this.#context.gate.serve();
  }

  /** Answers a request for /v3/... */
  handle(request: HttpRequest, respond: (response: HttpResponse) => void): void {
    const refusal = this.#maybeBegin(request, respond);
    if (refusal === undefined) return;
    respond(gatewayErrorResponse(refusal, this.#context.errorForm));
  }

  #maybeBegin(
    request: HttpRequest,
    respond: (response: HttpResponse) => void,
  ): GatewayError | undefined {
    const route = this.#routes.get(request.path);
    if (route === undefined) return NOT_FOUND;
    if (request.method !== 'POST') return NOT_POST;
    const Exchange = route.kind === 'unary' ? UnaryExchange : StreamExchange;
    const exchange = new Exchange(this.#context, route, request, respond);
    return this.#context.gate.enter(exchange) ? undefined : TOO_MANY;
  }
}
