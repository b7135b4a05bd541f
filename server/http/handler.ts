// Routes HTTP requests, with one handler for the client port and a smaller one for metrics URLs.
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { AccessControl } from './access.ts';
import { debugVarsResponse } from './debug-vars.ts';
import { respondCompressed } from './gzip.ts';
import { HealthRoute } from './health.ts';
import { type HealthChecks, liveChecks, readyChecks } from './health-checks.ts';
import { MetricsRoute } from './metrics-route.ts';
import type { HttpOptions, HttpPorts } from './ports.ts';
import { Profiles } from './profiles.ts';
import {
  jsonResponse,
  METHOD_NOT_ALLOWED,
  NOT_FOUND,
  type Respond,
  textResponse,
} from './responses.ts';
import type { HttpHandler, HttpRequest, HttpResponse } from './types.ts';
import { withCleanPath } from './url-path.ts';

/** The routes that both handlers serve. */
interface HealthRoutes {
  readonly health: HealthRoute;
  readonly live: HealthChecks;
  readonly ready: HealthChecks;
  readonly metrics: MetricsRoute;
  /** Whether the caller may see the series that name users and prefixes. */
  readonly seesNames: (request: HttpRequest) => boolean;
}

/** The handler of the client port, or of --listen-client-http-urls. */
export function createHttpHandler(ports: HttpPorts, options: HttpOptions): HttpHandler {
  const access = new AccessControl(ports, options);
  const routes = healthRoutes(ports, (request) => !ports.isAuthEnabled() || ports.isRoot(request));
  const profiles = new Profiles();
  return (asked, respond) => {
    const refusal = access.refuse(asked, withoutBeta(asked.path));
    if (refusal !== undefined) {
      respond(refusal);
      return;
    }
    const cors = access.corsHeaders(asked);
    const answer = cors === undefined ? respond : withHeaders(respond, cors);
    if (asked.method === 'OPTIONS') {
      answer({ status: 200, headers: {}, body: '' });
      return;
    }
    const request = withCleanPath(asked);
    if ('status' in request) {
      answer(request);
      return;
    }
    const path = withoutBeta(request.path);
    if (path.startsWith('/v3/')) {
      answerApi(ports.gateway, path === request.path ? request : { ...request, path }, answer);
    } else if (path.startsWith('/v2/')) {
      answerApi(ports.v2, request, answer);
    } else if (path.startsWith('/debug/pprof')) {
      if (options.enablePprof) profiles.handle(request, answer);
      else answer(NOT_FOUND);
    } else if (!handleHealth(routes, request, answer)) {
      answer(otherResponse(ports, request));
    }
  };
}

/** The handler for --listen-metrics-urls: only metrics and health, without access control. */
export function createMetricsHandler(ports: HttpPorts): HttpHandler {
  const routes = healthRoutes(ports, () => true);
  return (asked, respond) => {
    const request = withCleanPath(asked);
    if ('status' in request) respond(request);
    else if (!handleHealth(routes, request, respond)) respond(NOT_FOUND);
  };
}

/** Clients of etcd 3.3 call the gateway by an older name. */
function withoutBeta(path: string): string {
  return path.startsWith('/v3beta/') ? `/v3/${path.slice('/v3beta/'.length)}` : path;
}

function healthRoutes(ports: HttpPorts, seesNames: HealthRoutes['seesNames']): HealthRoutes {
  return {
    health: new HealthRoute(ports),
    live: liveChecks(ports),
    ready: readyChecks(ports),
    metrics: new MetricsRoute(ports),
    seesNames,
  };
}

function handleHealth(routes: HealthRoutes, request: HttpRequest, respond: Respond): boolean {
  switch (request.path) {
    case '/health':
      routes.health.handle(request, respond);
      return true;
    case '/metrics':
      respondCompressed(request, routes.metrics.response(routes.seesNames(request)), respond);
      return true;
    default:
      return routes.live.handle(request, respond) || routes.ready.handle(request, respond);
  }
}

function otherResponse(ports: HttpPorts, request: HttpRequest): HttpResponse {
  const { path, method } = request;
  if (path === '/debug/requests' && ports.recentCalls !== undefined) {
    return textResponse(ports.recentCalls());
  }
  if (path !== '/version' && path !== '/debug/vars') return NOT_FOUND;
  if (method !== 'GET') return METHOD_NOT_ALLOWED;
  if (path === '/debug/vars') return debugVarsResponse(ports);
  const { clusterVersion, storageVersion } = ports.status();
  return jsonResponse(200, {
    etcdserver: SERVER_VERSION,
    etcdcluster: clusterVersion ?? 'not_decided',
    storage: storageVersion ?? 'unknown',
  });
}

/** Responds with 404 if the API is disabled. */
function answerApi(api: HttpHandler | undefined, request: HttpRequest, respond: Respond): void {
  if (api === undefined) respond(NOT_FOUND);
  else api(request, respond);
}

type Headers = HttpResponse['headers'];

/** There are few header combinations. Merging each once lets its serialized form be cached. */
const merged: WeakMap<Headers, WeakMap<Headers, Headers>> = new WeakMap();

function withHeaders(respond: Respond, more: Headers): Respond {
  const byHeaders = merged.get(more) ?? merged.getOrInsert(more, new WeakMap());
  return ({ status, headers, body }) => {
    const both = byHeaders.get(headers) ?? byHeaders.getOrInsert(headers, { ...headers, ...more });
    respond({ status, headers: both, body });
  };
}
