// Deletes a cluster: Pods, then volumes if the retention policy says so, then EtcdMembers, then the
// finalizer. Makes no calls to etcd, so that a cluster without a quorum can be deleted too.
// A deletion with --cascade=orphan removes only finalizers; earlier-cluster.ts adopts the rest.

import { LABEL_CLUSTER_UID } from '../../api/labels.ts';
import { CLUSTER_FINALIZER, MEMBER_FINALIZER, memberOfClaim } from '../../api/names.ts';
import { type Action, normal } from '../../model/action.ts';
import { deletePod } from '../objects/pods.ts';
import { isOfCluster } from '../view/identity.ts';
import { hasOwner } from '../view/ownership.ts';
import type { Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { removeFetchPods } from './restore-fetch.ts';
import { markForAdoption } from './restore-volumes.ts';

/** The API server's mark of a deletion that leaves the dependents. */
const ORPHAN_FINALIZER = 'orphan';

export function deleteCluster(view: ClusterView): Step | undefined {
  const { cluster } = view;
  if (cluster.metadata.deletionTimestamp === undefined) return undefined;
  if (cluster.metadata.finalizers?.includes(CLUSTER_FINALIZER) !== true) return step([], 'gone');
  const stage = isOrphaning(view)
    ? leaveMembers(view)
    : (stopPods(view) ?? deleteVolumes(view) ?? markVolumes(view) ?? releaseMembers(view));
  if (stage !== undefined) return stage;
  const event = normal('FinalizerRemoved', 'removed the finalizer of the operator');
  return step([{ kind: 'removeFinalizer', event }], 'letting go');
}

/**
 * True if the cluster was deleted with --cascade=orphan.
 *
 * The garbage collector removes its finalizer as soon as it has removed the owner references, often
 * before the operator has looked. EtcdMembers without an owner are then the only evidence.
 */
export function isOrphaning({ cluster, observed, context }: ClusterView): boolean {
  if (cluster.metadata.finalizers?.includes(ORPHAN_FINALIZER) === true) return true;
  const { members, strayMembers = [], claims } = observed;
  const names = claims
    .filter((claim) => isOfCluster(claim, context))
    .map(({ metadata }) => memberOfClaim(metadata));
  const all = [...members, ...strayMembers.filter(({ metadata }) => names.includes(metadata.name))];
  // Half of them decide: a single member may have been edited, or created after the deletion.
  const orphans = all.filter(({ metadata }) => !hasOwner(metadata));
  return orphans.length > 0 && 2 * orphans.length >= all.length;
}

/** Removes the EtcdMembers' finalizers, which would otherwise block the namespace's deletion. */
function leaveMembers({ observed: { members, strayMembers = [] } }: ClusterView): Step | undefined {
  const actions = [...members, ...strayMembers]
    .filter(({ metadata }) => metadata.finalizers?.includes(MEMBER_FINALIZER) === true)
    .map(({ metadata: { name, uid = '' } }): Action => {
      const event = normal('FinalizerRemoved', `${name} keeps running without its EtcdCluster`);
      return { kind: 'releaseMember', name, uid, isKept: true, event };
    });
  return actions.length > 0 ? step(actions, 'leaving the members running') : undefined;
}

/**
 * A Pod on a dead node can stay Terminating for a long time, so only volume deletion waits for it.
 */
function stopPods({ observed, spec }: ClusterView): Step | undefined {
  const running = observed.pods.filter((pod) => pod.metadata.deletionTimestamp === undefined);
  const actions = running.map((pod) => deletePod(pod, 'the cluster is deleted', normal));
  if (actions.length > 0) return step(actions, 'stopping Pods');
  const mustWait = spec.storage.whenDeleted === 'Delete' && observed.pods.length > 0;
  return mustWait ? step([], `waiting for ${observed.pods.length} Pods to terminate`) : undefined;
}

function deleteVolumes({ observed, spec, context }: ClusterView): Step | undefined {
  if (spec.storage.whenDeleted === 'Retain') return undefined;
  const actions: Action[] = observed.claims
    .filter(
      ({ metadata }) =>
        metadata.labels?.[LABEL_CLUSTER_UID] === context.uid &&
        memberOfClaim(metadata) !== undefined &&
        metadata.deletionTimestamp === undefined,
    )
    .map(({ metadata: { name, uid = '' } }) => ({
      kind: 'deleteClaim',
      name,
      uid,
      event: normal('VolumeDeleted', `deleted ${name}: retention.whenDeleted is Delete`),
    }));
  return actions.length > 0 ? step(actions, 'deleting volumes') : undefined;
}

function markVolumes(view: ClusterView): Step | undefined {
  const isKept = view.spec.storage.whenDeleted === 'Retain';
  const actions = [...removeFetchPods(view), ...(isKept ? markForAdoption(view) : [])];
  return actions.length > 0 ? step(actions, 'marking the volumes that are kept') : undefined;
}

function releaseMembers({ members }: ClusterView): Step | undefined {
  const actions: Action[] = members
    .filter(
      ({ object }) =>
        object.metadata.deletionTimestamp === undefined ||
        object.metadata.finalizers?.includes(MEMBER_FINALIZER) === true,
    )
    .map(({ name, object }) => ({
      kind: 'releaseMember',
      name,
      uid: object.metadata.uid ?? '',
      event: normal('MemberDeleted', `${name}: the cluster is deleted`),
    }));
  return actions.length > 0 ? step(actions, 'releasing members') : undefined;
}

function step(actions: readonly Action[], message: string): Step {
  return { actions, reason: 'Deleting', message };
}
