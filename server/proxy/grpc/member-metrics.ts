// Fetches a member's metrics for scrapers that can only reach the proxy. etcd:
// server/proxy/grpcproxy/metrics.go HandleMetrics.

import { request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { buffer } from 'node:stream/consumers';
import { isSecure, parseEndpoint } from '../../../client/endpoint.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import { dialOptions } from '../../../lib/process/tls-options.ts';
import { MEMBER_METRICS_MS } from '../limits.ts';

/** Returns the body of the member's /metrics. Rejects if there is no response. */
export async function fetchMemberMetrics(
  endpointText: string,
  tls: TlsOptions | undefined,
): Promise<Uint8Array> {
  const endpoint = parseEndpoint(endpointText);
  const { place } = endpoint;
  if (typeof place === 'string') throw new Error(place);
  const where = 'path' in place ? { socketPath: place.path } : place;
  const options = { ...where, path: '/metrics', signal: AbortSignal.timeout(MEMBER_METRICS_MS) };
  return await new Promise((resolve, reject) => {
    const request = isSecure(endpoint, tls !== undefined)
      ? requestHttps({ ...options, ...dialOptions(tls), agent: false })
      : requestHttp({ ...options, agent: false });
    request.on('error', reject);
    request.on('response', (response) => {
      buffer(response).then(resolve, reject);
    });
    request.end();
  });
}
