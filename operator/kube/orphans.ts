// Finds and adopts objects that an earlier cluster of the same name left, or that a backup tool
// restored without their owner. The planner decides when (earlier-cluster.ts). An object is touched
// only if it has no owner and carries the operator's labels for this cluster.

import { API_VERSION, type EtcdCluster } from '../api/etcd-cluster.ts';
import type { Pod } from '../api/kube-objects.ts';
import { LABEL_CLUSTER_UID, LABEL_MEMBER, LABEL_RELEASED } from '../api/labels.ts';
import type { KubeAct } from '../model/action.ts';
import type { ObservedObjects } from '../model/observed.ts';
import { listAt, recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { unlessMissing } from './kube-error.ts';
import { isOrphanOf } from './name-holder.ts';
import type { ObjectStore } from './object-store.ts';
import type { ObjectWriter } from './object-writer.ts';
import { RESOURCES } from './resource.ts';
import { ownerUidOf } from './secret-reader.ts';

const PLACES = {
  Pod: { apiVersion: 'v1', plural: 'pods' },
  Secret: { apiVersion: 'v1', plural: 'secrets' },
  Certificate: { apiVersion: 'cert-manager.io/v1', plural: 'certificates' },
} as const;

export async function adoptOrDelete(
  { api, caches }: ObjectStore,
  { metadata: owner }: EtcdCluster,
  act: KubeAct & { readonly kind: 'adoptObject' | 'deleteSecret' },
  signal: AbortSignal,
): Promise<void> {
  const objectKind = act.kind === 'adoptObject' ? act.objectKind : 'Secret';
  const place = { ...PLACES[objectKind], namespace: owner.namespace ?? 'default', name: act.name };
  // The garbage collector may have deleted an object that is still cached.
  const found = recordAt(await api.get(place, signal).catch(unlessMissing));
  if (!isOrphanOf(found, owner.name) && ownerUidOf(found) !== owner.uid) return;
  const seen = recordAt(found, 'metadata');
  if (act.kind === 'deleteSecret') {
    await api.delete(place, String(seen['uid']), signal);
    return;
  }
  const { claims = [] } = act;
  const reference = {
    apiVersion: API_VERSION,
    kind: 'EtcdCluster',
    name: owner.name,
    uid: owner.uid,
    controller: true,
    blockOwnerDeletion: true,
  };
  const before = listAt(seen, 'ownerReferences');
  const keepers = claims.map((it) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', ...it }));
  const added = [reference, ...keepers].filter(
    ({ uid }) => !before.some((it) => it['uid'] === uid),
  );
  const metadata = {
    resourceVersion: seen['resourceVersion'],
    ownerReferences: [...before, ...added],
    ...(objectKind === 'Pod' ? { labels: { [LABEL_CLUSTER_UID]: owner.uid } } : {}),
  };
  const answer = await api.patch(place, { metadata }, signal);
  if (objectKind === 'Pod') caches.Pod.put(RESOURCES.Pod.decode(answer));
}

/**
 * Rereads the cluster and its EtcdMembers if a deletion may be in progress.
 *
 * Each cache follows a deletion with --cascade=orphan at its own pace. With a stale EtcdCluster the
 * operator would own its Pods again, and with stale EtcdMembers it would take the deletion for an
 * ordinary one. Either would stop the members, so both are read live when in doubt.
 */
export async function withLiveDeletion(
  writer: ObjectWriter,
  seen: ObservedObjects,
): Promise<ObservedObjects> {
  const { cluster, members, strayPods = [], headlessService, clientService } = seen;
  if (cluster.metadata.deletionTimestamp !== undefined) {
    const live = members.map(({ metadata }) => writer.find('EtcdMember', metadata));
    return { ...seen, members: (await Promise.all(live)).flatMap((member) => member ?? []) };
  }
  const ownsAll = strayPods.length === 0 && headlessService && clientService;
  if (ownsAll || cluster.status?.clusterID === undefined) return seen;
  const { metadata } = (await writer.find('EtcdCluster', cluster.metadata)) ?? cluster;
  if (metadata.deletionTimestamp === undefined || metadata.uid !== cluster.metadata.uid)
    return seen;
  return await withLiveDeletion(writer, { ...seen, cluster: { ...cluster, metadata } });
}

/** True for a member Pod without an owner, or owned by another cluster of this name. */
export function isStrayPod({ metadata: cluster }: EtcdCluster, { metadata }: Pod): boolean {
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  const isElsewhere =
    owner === undefined || (owner.kind === 'EtcdCluster' && owner.uid !== cluster.uid);
  return isElsewhere && metadata.labels?.[LABEL_MEMBER] === metadata.name;
}

/**
 * Pods without our labels that use a volume of an earlier cluster. The namespace is listed only
 * when a cluster is about to start beside such volumes.
 */
export async function findVolumeUsers(
  api: KubeApi,
  { cluster, claims, members, pods, strayPods = [] }: ObservedObjects,
  signal: AbortSignal,
): Promise<readonly Pod[]> {
  const isNew = cluster.status?.clusterID === undefined;
  if (!isNew || members.length + pods.length + strayPods.length > 0) return [];
  const kept = claims
    .map(({ metadata }) => metadata)
    .filter(({ labels }) => labels?.[LABEL_RELEASED] === undefined)
    .filter(({ labels }) => labels?.[LABEL_CLUSTER_UID] !== cluster.metadata.uid)
    .filter(({ labels }) => labels?.[LABEL_MEMBER] !== undefined)
    .map(({ name }) => name);
  if (kept.length === 0) return [];
  const { items } = await api.list(
    RESOURCES.Pod,
    { namespace: cluster.metadata.namespace },
    signal,
  );
  return items.filter(
    ({ spec, status }) =>
      status?.phase !== 'Succeeded' &&
      status?.phase !== 'Failed' &&
      listAt(recordAt(spec), 'volumes').some((volume) =>
        kept.includes(textAt(recordAt(volume, 'persistentVolumeClaim'), 'claimName') ?? ''),
      ),
  );
}
