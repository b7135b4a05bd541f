// Reads the applied index of a member that is not serving yet. While etcd replays a long log it
// serves no calls, but its separate metrics port reports the index.
import { metricValue, readMetrics } from './metrics-text.ts';

/** Undefined if the member does not report it. */
export async function readAppliedIndex(
  clientEndpoint: string,
  signal: AbortSignal,
): Promise<number | undefined> {
  return metricValue(
    await readMetrics(clientEndpoint, signal),
    'etcd_server_proposals_applied_total',
  );
}
