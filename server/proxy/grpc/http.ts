// Serves metrics and health for both the proxy and the cluster. etcd:
// server/proxy/grpcproxy/health.go, metrics.go.
import type { EtcdClient } from '../../../client/client.ts';
import { type CallFailure, toCallFailure } from '../../../client/client-error.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import { respondCompressed } from '../../http/gzip.ts';
import { Profiles } from '../../http/profiles.ts';
import {
  errorResponse,
  METHOD_NOT_ALLOWED,
  NOT_FOUND,
  textResponse,
} from '../../http/responses.ts';
import type { HttpHandler, HttpResponse } from '../../http/types.ts';
import { fetchMemberMetrics } from './member-metrics.ts';

/** etcd: the read and watch timeouts of grpcproxy/health.go. */
const HEALTH_GET_MS = 1_000;
const HEALTH_WATCH_MS = 3_000;

export interface ProxyHttpDeps {
  readonly client: EtcdClient;
  /** For connections to members. */
  readonly tls: TlsOptions | undefined;
  readonly registry: MetricRegistry;
  readonly collectMetrics: () => string;
  readonly enablePprof: boolean;
  readonly logger: Logger;
}

export function createProxyHttp(deps: ProxyHttpDeps): HttpHandler {
  const profiles = new Profiles();
  return (request, respond) => {
    const { path, method } = request;
    if (deps.enablePprof && path.startsWith('/debug/pprof')) {
      profiles.handle(request, respond);
      return;
    }
    const answer = ANSWERS[path];
    if (answer === undefined) respond(NOT_FOUND);
    else if (method !== 'GET') respond(METHOD_NOT_ALLOWED);
    else void answer(deps).then((response) => respondCompressed(request, response, respond));
  };
}

/** None of them rejects. */
const ANSWERS: Readonly<Record<string, (deps: ProxyHttpDeps) => Promise<HttpResponse>>> = {
  '/metrics': memberMetrics,
  '/health': async (deps) => healthResponse(deps.logger, await readFailure(deps.client)),
  '/proxy/metrics': ({ registry, collectMetrics }) => {
    const beside = collectMetrics();
    return Promise.resolve(metricsResponse(registry.print() + beside));
  },
  '/proxy/health': async (deps) => {
    const reason = (await readFailure(deps.client)) ?? (await watchFailure(deps.client));
    return healthResponse(deps.logger, reason);
  },
};

async function memberMetrics({ client, tls, logger }: ProxyHttpDeps): Promise<HttpResponse> {
  const { endpoints } = client;
  const endpoint = endpoints[Math.floor(Math.random() * endpoints.length)] ?? '';
  try {
    return metricsResponse(await fetchMemberMetrics(endpoint, tls));
  } catch (error) {
    logger.warn('failed to fetch the metrics of a member', { endpoint, error });
    return errorResponse(500, 'Internal server error');
  }
}

function metricsResponse(body: string | Uint8Array): HttpResponse {
  return { status: 200, headers: { 'content-type': 'text/plain; version=0.0.4' }, body };
}

function healthResponse(logger: Logger, reason: string | undefined): HttpResponse {
  if (reason === undefined) return textResponse('{"health":"true","reason":""}');
  const output = JSON.stringify({ health: 'false', reason });
  logger.warn('/health error', { output, 'status-code': 503 });
  return errorResponse(503, output);
}

/** Reads a key and returns the reason if that fails. */
async function readFailure(client: EtcdClient): Promise<string | undefined> {
  try {
    await client.kv.get('a', { timeoutMs: HEALTH_GET_MS });
  } catch (error) {
    const failure = toCallFailure(error);
    if (!isRefusal(failure)) return `GET ERROR:${failure.message}`;
  }
  return undefined;
}

async function watchFailure(client: EtcdClient): Promise<string | undefined> {
  const signal = AbortSignal.timeout(HEALTH_WATCH_MS);
  const watcher = client.watches.open('a', { signal });
  try {
    await watcher.whenCreated();
  } catch {
    // A rejected watch still shows that the cluster is responding.
    if (signal.aborted) return 'WATCH TIMEOUT';
  } finally {
    await watcher.cancel();
  }
  return undefined;
}

/** The proxy has no credentials, but an auth error shows that the cluster is responding. */
function isRefusal(failure: CallFailure): boolean {
  return isEtcdError(failure) && ['permissionDenied', 'userEmpty'].includes(failure.code);
}
