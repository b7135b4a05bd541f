// Tells which Pods belong to the cluster, including those that it has yet to adopt.

import type { Pod } from '../../api/kube-objects.ts';
import type { ObjectMeta } from '../../api/meta.ts';
import type { ObservedObjects } from '../../model/observed.ts';

/** The Pods whose settings the cluster continues: its own, and those that it is about to adopt. */
export function continuedPods({ cluster, pods, strayPods = [] }: ObservedObjects): readonly Pod[] {
  if (cluster.status?.clusterID !== undefined) return pods;
  return [...pods, ...strayPods.filter((pod) => isStaying(pod) && !hasOwner(pod.metadata))];
}

export function isStaying({ metadata }: { readonly metadata: ObjectMeta }): boolean {
  return metadata.deletionTimestamp === undefined;
}

export function hasOwner({ ownerReferences = [] }: ObjectMeta): boolean {
  return ownerReferences.some(({ controller }) => controller === true);
}
