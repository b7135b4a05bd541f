// Queries the first member of a restored cluster for its progress, and then for its key hash, until
// the cluster has started.
import type { MemberEndpoint, ObservedObjects } from '../model/observed.ts';
import { restoredBy } from '../reconcile/backups/report.ts';
import type { RoundPorts } from './execution.ts';
import { RESTORED_HASH_DEADLINE_MS, STATUS_DEADLINE_MS } from './limits.ts';

export async function observeRestored(
  { member, clock }: RoundPorts,
  objects: ObservedObjects,
  first: MemberEndpoint | undefined,
  stopping: AbortSignal,
): Promise<Pick<ObservedObjects, 'restoring'>> {
  const { restoring, pods, cluster } = objects;
  const isBorn = cluster.status?.clusterID !== undefined;
  const [restored] = isBorn ? [] : pods.flatMap((pod) => restoredBy(pod) ?? []);
  const asked = isBorn ? fetcherOf(objects) : first;
  if (restoring === undefined || asked === undefined) return {};
  if (restored === undefined) {
    const soon = AbortSignal.any([stopping, clock.deadline(STATUS_DEADLINE_MS)]);
    const progress = await member.restoreProgress(asked, soon).catch(() => undefined);
    return progress === undefined ? {} : { restoring: { ...restoring, progress } };
  }
  const signal = AbortSignal.any([stopping, clock.deadline(RESTORED_HASH_DEADLINE_MS)]);
  const hash = await member.hashKv(asked, restored.revision, signal).catch((error: unknown) => {
    const isCompacted = error instanceof Error && Reflect.get(error, 'code') === 'compacted';
    // If the member does not respond yet, the next round retries.
    return isCompacted ? ('compacted' as const) : undefined;
  });
  return hash === undefined ? {} : { restoring: { ...restoring, hash } };
}

/** The Pod that fetches for a restore in place has no name in DNS. */
function fetcherOf({ restorePods = [] }: ObservedObjects): MemberEndpoint | undefined {
  const pod = restorePods.find(
    ({ metadata, status }) =>
      status?.phase === 'Running' && metadata.deletionTimestamp === undefined,
  );
  const ip = pod?.status?.podIP;
  if (pod === undefined || ip === undefined) return undefined;
  return { name: pod.metadata.name, url: `http://${ip.includes(':') ? `[${ip}]` : ip}` };
}
