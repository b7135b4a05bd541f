// Tells whether a cluster is taking over another one, the source, and names what that needs.

import type { EtcdCluster, EtcdClusterSpec, EtcdClusterStatus } from './etcd-cluster.ts';
import { callerSecretOf } from './tls.ts';

export type TakeoverSpec = NonNullable<NonNullable<EtcdClusterSpec['bootstrap']>['takeover']>;
export type Takeover = NonNullable<EtcdClusterStatus['takeover']>;
export type SourceRecord = NonNullable<Takeover['source']>[number];
export type TakeoverObstacle = NonNullable<Takeover['obstacles']>[number];

/** The stored state, which a new cluster does not have yet. */
export function takeoverOf({ spec, status }: EtcdCluster): Takeover | undefined {
  const isNew = spec.bootstrap?.takeover !== undefined && status?.clusterID === undefined;
  return status?.takeover ?? (isNew ? { phase: 'Checking' } : undefined);
}

/** Also true after an abort: such a cluster must never start on its own. */
export function isTakingOver(cluster: EtcdCluster): boolean {
  return (takeoverOf(cluster)?.phase ?? 'Done') !== 'Done';
}

export function takeoverSpecOf({ spec }: EtcdCluster): TakeoverSpec {
  return spec.bootstrap?.takeover ?? { endpoints: [] };
}

/** The Secret with the password of the source's root. */
export function sourceRootOf({ spec }: EtcdCluster): string | undefined {
  const takeover = spec.bootstrap?.takeover;
  return takeover && (takeover.rootSecretRef ?? spec.auth?.rootSecretRef)?.name;
}

/** Prefers the user's Secret to our copy, which a cascading deletion removes before the abort. */
export function sourceTlsOf(cluster: EtcdCluster): string | undefined {
  const { endpoints, tlsSecretRef } = takeoverSpecOf(cluster);
  if (!isTakingOver(cluster) || !endpoints.some((url) => url.startsWith('https:')))
    return undefined;
  return (tlsSecretRef ?? cluster.spec.tls?.client?.secretRef)?.name ?? callerSecretOf(cluster);
}

/** True once the handover has cost the source a member, which an abort could not undo. */
export function isPastReturn({ phase, source = [] }: Takeover): boolean {
  return (
    phase === 'HandingOver' &&
    source.some(({ state, returned }) => state === 'Removed' || returned !== undefined)
  );
}

export function checkPodName(cluster: string): string {
  return `${cluster}-takeover`;
}

export function isAccepted(cluster: EtcdCluster, name: string): boolean {
  return takeoverSpecOf(cluster).accept?.includes(name) === true;
}
