// The model of the three kinds of deletion.
import type { ObjectMeta } from '../../operator/api/meta.ts';
import { formatTime } from '../../operator/api/time.ts';
import { removeFinalizer } from './executor.ts';
import type { Owners } from './secrets.ts';
import { OWN_SECRET } from './users.ts';
import type { World } from './world.ts';

const FINALIZERS = { background: [], foreground: ['foregroundDeletion'], orphan: ['orphan'] };

export type Cascade = keyof typeof FINALIZERS;
export const CASCADES = Object.keys(FINALIZERS) as readonly Cascade[];

/** As kubectl delete etcdcluster --cascade. */
export function deleteCluster({ api, nowMs }: World, cascade: Cascade): void {
  const { metadata } = api.cluster;
  const finalizers = [...(metadata.finalizers ?? []), ...FINALIZERS[cascade]];
  const deletionTimestamp = formatTime(nowMs);
  api.cluster = api.touch({
    ...api.cluster,
    metadata: { ...metadata, finalizers, deletionTimestamp },
  });
}

/** One pass of the garbage collector. */
export function collectGarbage(world: World): void {
  const { api } = world;
  const { finalizers = [] } = api.cluster?.metadata ?? {};
  if (finalizers.includes('orphan')) {
    orphanAll(world);
    removeFinalizer(world, 'orphan');
  } else if (api.cluster === undefined || finalizers.includes('foregroundDeletion')) {
    deleteOwned(world);
    const isBlocked = [...api.pods.values(), ...api.members.values()].some(isOwned);
    if (!isBlocked) removeFinalizer(world, 'foregroundDeletion');
  }
}

function orphanAll({ api, users }: World): void {
  const orphaned = ({ metadata: { ownerReferences: _, ...metadata }, ...rest }) => ({
    ...rest,
    metadata,
  });
  for (const objects of [api.pods, api.members, api.services]) {
    for (const object of objects.values()) api.update(objects, orphaned(object));
  }
  api.budget &&= orphaned(api.budget);
  for (const [name, secret] of api.secrets) api.secrets.set(name, { ...secret, owner: undefined });
  users.owners &&= { ...users.owners, owner: undefined };
}

function deleteOwned(world: World): void {
  const { api } = world;
  for (const pod of [...api.pods.values()].filter(isOwned)) world.deletePod(pod);
  for (const member of [...api.members.values()].filter(isOwned)) {
    const metadata = { deletionTimestamp: formatTime(world.nowMs), ...member.metadata };
    if (metadata.finalizers?.length) api.update(api.members, { ...member, metadata });
    else api.members.delete(metadata.name);
  }
  for (const [name, service] of api.services) if (isOwned(service)) api.services.delete(name);
  deleteSecrets(world);
  if (api.budget !== undefined && isOwned(api.budget)) api.budget = undefined;
}

/** A Secret loses the deleted cluster as its owner, and stays while a claim co-owns it. */
function deleteSecrets({ api, users }: World): void {
  const claims = [...api.claims.values()].map(({ metadata }) => metadata.uid);
  const isGarbage = ({ owner, claimUids = [] }: Owners): boolean =>
    (owner !== undefined || claimUids.length > 0) && !claimUids.some((uid) => claims.includes(uid));
  for (const [name, secret] of api.secrets) {
    if (isGarbage(secret)) api.secrets.delete(name);
    else api.secrets.set(name, { ...secret, owner: undefined });
  }
  if (users.owners && isGarbage(users.owners)) users.secrets.delete(OWN_SECRET);
  users.owners &&= { ...users.owners, owner: undefined };
}

export function isOwned({ metadata }: { readonly metadata: ObjectMeta }): boolean {
  return (metadata.ownerReferences?.length ?? 0) > 0;
}
