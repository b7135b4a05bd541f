// Sanitizes the observed state for planning: a status with all that Pods and volumes record, no
// times in the future, and no members from another cluster.

import { defaultQuota, ETCD_DEFAULT_QUOTA } from '../api/default-quota.ts';
import type { EtcdCluster, EtcdClusterStatus } from '../api/etcd-cluster.ts';
import type { Pod } from '../api/kube-objects.ts';
import { claimName } from '../api/names.ts';
import { parseQuantity, quantityOf } from '../api/quantity.ts';
import { formatTime } from '../api/time.ts';
import type { Observed } from '../model/observed.ts';
import { withoutRestoredMembers } from './lifecycle/earlier-cluster.ts';
import { withRunningAuth, withRunningSchemes } from './lifecycle/running-schemes.ts';
import { withoutFutureOutcomes, withoutFutureTimes } from './view/future-times.ts';
import { continuedPods } from './view/ownership.ts';
import { withSourceList } from './view/source.ts';

export function prepare(stored: Observed, nowMs: number): Observed {
  const seen = withRunningAuth(stored);
  const status = withGrownSizes(withQuotaOfPods(seen.cluster, seen), seen, nowMs);
  const timely = status === undefined ? {} : { status: withoutFutureTimes(status, nowMs) };
  const observed = withoutRestoredMembers({
    ...withSourceList(seen),
    cluster: { ...seen.cluster, ...timely },
    outcomes: withoutFutureOutcomes(seen.outcomes, nowMs),
  });
  return withRunningSchemes(observed, nowMs);
}

/** A cluster whose status was lost looks new, but has data. It keeps the quota that it has. */
function withQuotaOfPods(
  cluster: EtcdCluster,
  { pods, members, claims, strayPods = [], strayMembers = [] }: Observed,
): EtcdClusterStatus | undefined {
  const { status } = cluster;
  const started = members.filter((member) => member.status?.booted || member.spec.adopted);
  const hasRun = [pods, started, claims, strayPods, strayMembers].some(({ length }) => length > 0);
  if (!hasRun || status?.defaultQuota !== undefined || defaultQuota(cluster) === undefined)
    return status;
  const bytes = quotaBytesOf([...pods, ...strayPods]);
  return { ...status, defaultQuota: bytes === 0 ? ETCD_DEFAULT_QUOTA : quantityOf(bytes) };
}

/** Recovers the sizes of storage.autoGrow from adopted Pods and volumes after a lost status. */
function withGrownSizes(
  status: EtcdClusterStatus | undefined,
  seen: Observed,
  nowMs: number,
): EtcdClusterStatus | undefined {
  const adopted = continuedPods(seen).filter((pod) => !seen.pods.includes(pod));
  const isGrowing = seen.cluster.spec.storage?.autoGrow !== undefined;
  if (!isGrowing || adopted.length === 0 || status?.grown !== undefined) return status;
  const sizes = seen.claims
    .filter((claim) => adopted.some((pod) => claimName(pod.metadata.name) === claim.metadata.name))
    .map(({ spec }) => parseQuantity(spec.resources.requests.storage) ?? 0);
  const size = quantityOf(sizes.length === 0 ? 0 : Math.min(...sizes));
  const quotaBackendBytes = quantityOf(quotaBytesOf(adopted));
  return { ...status, grown: { size, quotaBackendBytes, since: formatTime(nowMs) } };
}

/** The largest quota of these Pods; 0 if none has the flag. */
function quotaBytesOf(pods: readonly Pod[]): number {
  const args = pods.flatMap(({ spec }) => spec.containers[0]?.args ?? []);
  return Math.max(
    0,
    ...args.map((arg) => Number(/^--quota-backend-bytes=(\d+)/.exec(arg)?.[1] ?? 0)),
  );
}
