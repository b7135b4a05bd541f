// Reads a member's memory usage from its metrics. etcd: util.go endpointMemoryMetrics.

import { request as requestPlain } from 'node:http';
import { request as requestTls } from 'node:https';
import { text } from 'node:stream/consumers';
import type { TlsOptions } from '../../client/tls.ts';
import { dialOptions } from '../../lib/process/tls-options.ts';
import { METRICS_ANSWER_MS } from '../limits.ts';

const RESIDENT = /^process_resident_memory_bytes (\S+)$/m;

/** Returns 0 if the metric is missing. Rejects if the member does not respond. */
export async function residentBytes(
  endpoint: string,
  tls: TlsOptions | undefined,
): Promise<number> {
  const address = endpoint.replace(/^[a-z]+:\/\//, '');
  const answer = await fetchText(`${address}/metrics`, tls);
  return Number(RESIDENT.exec(answer)?.[1] ?? 0);
}

function fetchText(address: string, tls: TlsOptions | undefined): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { timeout: METRICS_ANSWER_MS };
    const call =
      tls === undefined
        ? requestPlain(`http://${address}`, options)
        : requestTls(`https://${address}`, { ...options, ...dialOptions(tls) });
    call.on('response', (response) => text(response).then(resolve, reject));
    call.on('timeout', () => call.destroy(new Error('no answer')));
    call.on('error', reject);
    call.end();
  });
}
