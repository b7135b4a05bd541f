// Reads a member's memory usage from its metrics. etcd: util.go endpointMemoryMetrics.

import type { TlsOptions } from '../../client/tls.ts';
import { getPage } from '../../lib/process/get-page.ts';
import { METRICS_ANSWER_MS } from '../limits.ts';

const RESIDENT = /^process_resident_memory_bytes (\S+)$/m;

/** Returns 0 if the metric is missing. Rejects if the member does not respond. */
export async function residentBytes(
  endpoint: string,
  tls: TlsOptions | undefined,
): Promise<number> {
  const address = endpoint.replace(/^[a-z]+:\/\//, '');
  const url = `${tls === undefined ? 'http' : 'https'}://${address}/metrics`;
  const { body } = await getPage(url, { signal: AbortSignal.timeout(METRICS_ANSWER_MS) }, tls);
  return Number(RESIDENT.exec(body.toString())?.[1] ?? 0);
}
