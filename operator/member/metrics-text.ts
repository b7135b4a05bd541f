// Fetches a member's metrics, which it serves without TLS. Uses node:http, so that names resolve as
// for all other calls.
import { get } from 'node:http';
import { PORTS } from '../api/names.ts';
import { METRICS_BYTES_MAX } from './limits.ts';

/** Rejects if the member does not respond. */
export function readMetrics(clientUrl: string, signal: AbortSignal): Promise<string> {
  const { hostname } = new URL(clientUrl);
  const url = `http://${hostname}:${PORTS.metrics}/metrics`;
  return new Promise((resolve, reject) => {
    const request = get(url, { signal }, (response) => {
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => {
        text += part;
        if (text.length > METRICS_BYTES_MAX) request.destroy(new Error('the metrics are too long'));
      });
      response.on('end', () => {
        if (response.statusCode === 200) resolve(text);
        else reject(new Error(`${url} answers ${response.statusCode}`));
      });
      response.on('error', reject);
    });
    request.on('error', reject);
  });
}

/** The value of a metric without labels; undefined if it is missing or not a number. */
export function metricValue(metrics: string, name: string): number | undefined {
  const value = Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(metrics)?.[1]);
  return Number.isFinite(value) ? value : undefined;
}
