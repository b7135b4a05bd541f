// Reads what a member that serves no calls says on its metrics port: how far it has replayed its
// log, and whether its disk is the reason. With users, a member with a stalled disk takes no login.
import type { SilentReport } from '../model/observed.ts';
import { metricValue, readMetrics } from './metrics-text.ts';

export async function readSilentReport(
  clientEndpoint: string,
  signal: AbortSignal,
): Promise<SilentReport> {
  const metrics = await readMetrics(clientEndpoint, signal);
  const appliedIndex = metricValue(metrics, 'etcd_server_proposals_applied_total');
  const has = (name: string): boolean => (metricValue(metrics, name) ?? 0) > 0;
  return {
    ...(appliedIndex === undefined ? {} : { appliedIndex }),
    ...(has('etcd_network_peer_lookups_failing') && { hasFailingLookups: true }),
    ...(has('etcd_disk_stalled_seconds') && { diskFault: 'stalled' }),
    ...(has('etcd_disk_damaged') && { diskFault: 'damaged' }),
  };
}
