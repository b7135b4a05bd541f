// Builds the PodDisruptionBudget, which lets a drain evict a voter only while a quorum remains.
// minAvailable is based on the actual or the desired number of voters, whichever is larger, so that
// it does not drop while Pods are lost or members are being added.
import type { EvictionPolicy, PodDisruptionBudget } from '../api/kube-objects.ts';
import { clusterLabels, voterSelector } from '../api/labels.ts';
import { budgetName } from '../api/names.ts';
import { withAppliedHash } from './applied-hash.ts';
import { type ClusterContext, ownerOf } from './context.ts';

/**
 * `voterCount` comes from the live member list. `floor` replaces the quorum. Disk space is ignored:
 * a higher budget would block every drain, including that of the member that is short of space.
 */
export function buildBudget(
  context: ClusterContext,
  voterCount: number,
  floor?: number,
): PodDisruptionBudget {
  const { replicas, singleMemberEvictable } = context.spec;
  const members = Math.max(voterCount, replicas);
  const quorum = Math.floor(members / 2) + 1;
  return withAppliedHash({
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: {
      name: budgetName(context.name),
      namespace: context.namespace,
      labels: clusterLabels(context.name, 'budget'),
      ownerReferences: ownerOf(context),
    },
    spec: {
      // A single member would block every drain, so the user decides whether it may be evicted.
      minAvailable: floor ?? (members <= 1 && singleMemberEvictable ? 0 : quorum),
      selector: { matchLabels: voterSelector(context.name) },
      unhealthyPodEvictionPolicy: evictionPolicy(context),
    },
  });
}

/**
 * With a persistent volume, protecting a broken Pod would only block its node forever. Without one
 * the Pod holds the data, so members that are unready for lack of a quorum must not be evicted one
 * after another.
 */
function evictionPolicy({ spec: { storage } }: ClusterContext): EvictionPolicy {
  return storage.medium !== 'Disk' ? 'IfHealthyBudget' : 'AlwaysAllow';
}
