// Fetches a member's metrics, which it serves without TLS.
import { getPage } from '../../lib/process/get-page.ts';
import { PORTS } from '../api/names.ts';

/** Rejects if the member does not respond. */
export async function readMetrics(clientUrl: string, signal: AbortSignal): Promise<string> {
  const { hostname } = new URL(clientUrl);
  const url = `http://${hostname}:${PORTS.metrics}/metrics`;
  const { status, body } = await getPage(url, { signal });
  if (status !== 200) throw new Error(`${url} answers ${status}`);
  return body.toString();
}

/** The value of a metric without labels; undefined if it is missing or not a number. */
export function metricValue(metrics: string, name: string): number | undefined {
  const value = Number(new RegExp(`^${name} (\\S+)$`, 'm').exec(metrics)?.[1]);
  return Number.isFinite(value) ? value : undefined;
}
