// What a backup tool does to a cluster: its objects return without UID, status and owner, and its
// Pods start on the restored volumes.
import type { ObjectMeta } from '../../operator/api/meta.ts';
import type { Action } from '../../operator/model/action.ts';
import type { Owners } from './secrets.ts';
import { OWN_SECRET } from './users.ts';
import type { World } from './world.ts';

/** Everything is lost, and the EtcdCluster returns with these kinds of objects. */
export function restoreObjects(world: World, kinds: readonly string[]): void {
  const { api, etcd, nowMs } = world;
  const { cluster, pods, members, claims } = api.snapshot();
  if (cluster === undefined) return;
  const bare = <T extends { readonly metadata: ObjectMeta; readonly status?: unknown }>(
    object: T,
  ): T => {
    const { status: _, ...rest } = object;
    const { ownerReferences: __, ...metadata } = object.metadata;
    return { ...rest, metadata } as T;
  };
  etcd.processes.clear();
  for (const objects of [api.pods, api.members, api.claims, api.services]) objects.clear();
  api.budget = undefined;
  for (const claim of kinds.includes('claims') ? claims : []) {
    api.create(api.claims, bare(claim), nowMs);
    const data = etcd.volumes.get(claim.metadata.uid ?? '');
    const uid = api.claims.get(claim.metadata.name)?.metadata.uid ?? '';
    if (data !== undefined) etcd.volumes.set(uid, data);
  }
  for (const { metadata } of claims) etcd.volumes.delete(metadata.uid ?? '');
  for (const pod of kinds.includes('pods') ? pods : []) api.create(api.pods, bare(pod), nowMs);
  for (const member of kinds.includes('members') ? members : []) {
    api.create(api.members, bare(member), nowMs);
  }
  const nobody = { owner: undefined, claimUids: [] };
  for (const [name, secret] of api.secrets) api.secrets.set(name, { ...secret, ...nobody });
  world.users.owners &&= nobody;
  api.createCluster(cluster.spec, nowMs);
}

/** As operator/kube does it. */
export function adoptObject(
  { api, users }: World,
  { objectKind, name, claims = [] }: Action & { readonly kind: 'adoptObject' },
): undefined {
  const { uid = '' } = api.cluster?.metadata ?? {};
  const [secret, pod] = [api.secrets.get(name), api.pods.get(name)];
  const adopted = ({ owner = uid, claimUids }: Owners): Owners => {
    const added = claims.map((claim) => claim.uid).filter((each) => !claimUids?.includes(each));
    return { owner, claimUids: added.length === 0 ? claimUids : [...(claimUids ?? []), ...added] };
  };
  if (objectKind === 'Secret' && secret) api.secrets.set(name, { ...secret, ...adopted(secret) });
  if (name === OWN_SECRET) users.owners = adopted(users.owners ?? { owner: uid });
  if (objectKind !== 'Pod' || pod === undefined) return;
  const owner = { apiVersion: 'etcd-ts.io/v1alpha1', kind: 'EtcdCluster', name: 'main', uid };
  const metadata = {
    ...pod.metadata,
    labels: { ...pod.metadata.labels, 'etcd-ts.io/cluster-uid': uid },
    ownerReferences: [{ ...owner, controller: true }],
  };
  api.update(api.pods, { ...pod, metadata });
}
