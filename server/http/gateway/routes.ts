// Maps HTTP paths to gRPC methods, as declared in the .proto files.

import { METHODS } from '../../../lib/proto/gen/json-table.ts';
import { type JsonMessage, jsonMessage } from '../../../lib/proto/json/descriptor.ts';

export interface GatewayRoute {
  /** "/etcdserverpb.KV/Put". */
  readonly path: string;
  readonly kind: 'unary' | 'serverStream' | 'bidi';
  readonly request: JsonMessage;
  readonly response: JsonMessage;
}

/** By path, "/v3/kv/put". */
export function buildRoutes(): ReadonlyMap<string, GatewayRoute> {
  const routes = new Map<string, GatewayRoute>();
  for (const { path, kind, request, response, routes: paths } of METHODS) {
    const route = { path, kind, request: jsonMessage(request), response: jsonMessage(response) };
    for (const served of paths) routes.set(served, route);
  }
  return routes;
}
