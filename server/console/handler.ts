// The HTTP handler of --listen-console-urls. It serves the page, its API, and the calls of the JSON
// gateway that the page uses.

import { utf8Text } from '../../lib/base/bytes.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, type EtcdErrorCode, GrpcStatus, isEtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { Identity } from '../auth/types.ts';
import { errorResponse, jsonResponse, NOT_FOUND } from '../http/responses.ts';
import type { HttpHandler, HttpRequest, HttpResponse } from '../http/types.ts';
import type { Tenant } from '../rpc/tenants/tenant.ts';
import type { SignInState } from './api.ts';
import { FieldError } from './fields.ts';
import { isFromPage, isKnownHost, MODE_HEADER, SECURITY_HEADERS } from './guard.ts';
import { REQUEST_BYTES_MAX } from './limits.ts';
import { readPageFiles } from './page-files.ts';
import type { Route, Routes } from './routes.ts';
import { asViewer, type Viewer } from './viewer.ts';

export interface ConsoleDeps {
  readonly routes: Routes;
  readonly gateway: HttpHandler;
  readonly metrics: HttpHandler;
  readonly auth: AuthStore;
  /** Throws invalidAuthToken. */
  readonly identityOf: (token: string | undefined) => Identity | undefined;
  readonly endToken: (token: string) => void;
  /** Whose limits a request counts against; undefined while authentication is off. */
  readonly tenantOf: (user: string) => Tenant | undefined;
  readonly clock: Clock;
  readonly signInState: () => SignInState;
  readonly hostWhitelist: readonly string[];
  readonly logger: Logger;
}

const GATEWAY_READS = ['/v3/auth/authenticate', '/v3/kv/range', '/v3/watch'];
const GATEWAY_WRITES = [
  '/v3/kv/txn',
  '/v3/lease/grant',
  '/v3/lease/revoke',
  '/v3/tenants/limits',
  '/v3/tenants/quota',
  ...['add', 'delete', 'changepw', 'grant', 'revoke'].map((verb) => `/v3/auth/user/${verb}`),
  ...['add', 'delete', 'grant', 'revoke'].map((verb) => `/v3/auth/role/${verb}`),
];

const STATUSES: Partial<Record<EtcdErrorCode, number>> = {
  userEmpty: 401,
  invalidAuthToken: 401,
  authOldRevision: 401,
  permissionDenied: 403,
  tooManyRequests: 429,
  limitExceeded: 429,
};

const UNKNOWN_HOST = errorResponse(
  421,
  'unknown host name: use localhost, an IP address or HTTPS, or add the name to --host-whitelist',
);
const FOREIGN = jsonResponse(403, { message: 'the request does not come from the console' });
const READ_ONLY = jsonResponse(403, { message: 'the console is read-only' });

export function createConsoleHandler(deps: ConsoleDeps): HttpHandler {
  const files = readPageFiles();
  const api = createApiHandler(deps);
  return (request, send) => {
    const respond = (response: HttpResponse): void =>
      send({ ...response, headers: { ...response.headers, ...SECURITY_HEADERS } });
    const { method, path, headers } = request;
    if (!isKnownHost(request, deps.hostWhitelist)) respond(UNKNOWN_HOST);
    else if (method === 'GET' || method === 'HEAD') respond(files.get(path) ?? NOT_FOUND);
    else if (!isFromPage(request)) respond(FOREIGN);
    else if (path === '/api/sign-in') respond(jsonResponse(200, deps.signInState()));
    else if (path === '/api/sign-out') respond(signOut(deps, request));
    else if (GATEWAY_READS.includes(path)) deps.gateway(request, respond);
    else if (!GATEWAY_WRITES.includes(path)) api(request, respond);
    else if (headers[MODE_HEADER] === 'write') deps.gateway(request, respond);
    else respond(READ_ONLY);
  };
}

/** Needs no quorum, and is not subject to the user's limits. */
function signOut({ endToken }: ConsoleDeps, { headers }: HttpRequest): HttpResponse {
  endToken(headers['authorization'] ?? '');
  return jsonResponse(200, {});
}

function createApiHandler(deps: ConsoleDeps): HttpHandler {
  const routes = new Map<string, Route<unknown>>(
    Object.entries(deps.routes).map(([name, route]) => [`/api/${name}`, route]),
  );
  const answer = async (request: HttpRequest, viewer: Viewer): Promise<HttpResponse> => {
    if (request.path === '/metrics') return new Promise((done) => deps.metrics(request, done));
    const route = routes.get(request.path);
    if (route === undefined) return NOT_FOUND;
    return jsonResponse(200, await route(viewer, parse(request.body)));
  };
  const charged = async (request: HttpRequest, viewer: Viewer): Promise<HttpResponse> => {
    const tenant = deps.tenantOf(viewer.user);
    const detail = tenant?.receive(request.body.length, deps.clock.monotonicMs());
    if (detail !== undefined) {
      tenant?.onFinished(0, GrpcStatus.resourceExhausted);
      throw new EtcdError('limitExceeded', { detail });
    }
    const response = await answer(request, viewer);
    const { body } = response;
    if (typeof body === 'string' || body instanceof Uint8Array) tenant?.onSent(body.length, true);
    return response;
  };
  const attempt = async (request: HttpRequest): Promise<HttpResponse> => {
    const gone = new AbortController();
    if (request.exchange !== undefined) request.exchange.onGone = () => gone.abort();
    try {
      const identity = deps.identityOf(request.headers['authorization']);
      return await asViewer(deps.auth, identity, gone.signal, (viewer) => charged(request, viewer));
    } catch (error) {
      if (error instanceof FieldError) return jsonResponse(400, { message: error.message });
      if (isEtcdError(error))
        return jsonResponse(STATUSES[error.code] ?? 400, { message: error.message });
      if (!gone.signal.aborted) deps.logger.error('console request failed', { error });
      return jsonResponse(500, { message: 'internal error; see the log of the member' });
    }
  };
  return (request, respond) => void attempt(request).then(respond);
}

function parse(body: Uint8Array): unknown {
  if (body.length > REQUEST_BYTES_MAX) throw new FieldError('the request is too large');
  try {
    return JSON.parse(utf8Text(body));
  } catch (cause) {
    throw new FieldError('the request is not JSON', { cause });
  }
}
