// Fetches a member's metrics for scrapers that can only reach the proxy. etcd:
// server/proxy/grpcproxy/metrics.go HandleMetrics.

import { isSecure, parseEndpoint } from '../../../client/endpoint.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import { getPage } from '../../../lib/process/get-page.ts';

/** Below the ten seconds that Prometheus waits for a target. */
const MEMBER_METRICS_MS = 5_000;

/** Returns the body of the member's /metrics. Rejects if there is no response. */
export async function fetchMemberMetrics(
  endpointText: string,
  tls: TlsOptions | undefined,
): Promise<Uint8Array> {
  const endpoint = parseEndpoint(endpointText);
  const { place } = endpoint;
  if (typeof place === 'string') throw new Error(place);
  const scheme = isSecure(endpoint, tls !== undefined) ? 'https' : 'http';
  const url = `${scheme}://localhost/metrics`;
  const where =
    'path' in place ? { socketPath: place.path } : { hostname: place.host, port: place.port };
  const signal = AbortSignal.timeout(MEMBER_METRICS_MS);
  return (await getPage(url, { ...where, agent: false, signal }, tls)).body;
}
