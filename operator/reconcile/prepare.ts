// Sanitizes the observed state for planning: a valid spec, no times in the future, and no members
// from another cluster.

import { defaultQuota, ETCD_DEFAULT_QUOTA } from '../api/default-quota.ts';
import type { EtcdCluster, EtcdClusterStatus } from '../api/etcd-cluster.ts';
import { quantityOf } from '../api/quantity.ts';
import { withValidSpec } from '../api/valid-spec.ts';
import type { Observed } from '../model/observed.ts';
import { withoutRestoredMembers } from './lifecycle/earlier-cluster.ts';
import { withoutFutureOutcomes, withoutFutureTimes } from './view/future-times.ts';
import { withSourceList } from './view/source.ts';

export function prepare(seen: Observed, nowMs: number): Observed {
  const valid = seen.invalidSpec === undefined ? withValidSpec(seen.cluster) : seen;
  const status = withQuotaOfPods(valid.cluster, seen);
  const timely = status === undefined ? {} : { status: withoutFutureTimes(status, nowMs) };
  return withoutRestoredMembers({
    ...withSourceList(seen),
    ...valid,
    cluster: { ...valid.cluster, ...timely },
    outcomes: withoutFutureOutcomes(seen.outcomes, nowMs),
  });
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
  const args = [...pods, ...strayPods].flatMap(({ spec }) => spec.containers[0]?.args ?? []);
  const bytes = /--quota-backend-bytes=(\d+)/.exec(args.join(' '))?.[1];
  return {
    ...status,
    defaultQuota: bytes === undefined ? ETCD_DEFAULT_QUOTA : quantityOf(Number(bytes)),
  };
}
