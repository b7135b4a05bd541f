// Restoring a cluster in place. Each phase is written to the status before it is acted on.
//
//    Fetching   the members serve; a Pod fills and verifies the new volume (restore-fetch.ts)
//    Stopping   the cluster hibernates, as with spec.replicas 0 (hibernation.ts)
//    Clearing   all members are removed and their volumes released; the cluster ID is cleared
//    Starting   the cluster is bootstrapped from the new volume (restore.ts)
//    Returning  in place of Starting, after an abort: the old volumes are members again (adopt.ts)
//
// Before Clearing, a restore is canceled by dropping it from the status, and the members resume.
// restore-request.ts handles requests.

import type { EtcdCluster, ResolvedSpec } from '../../api/etcd-cluster.ts';
import { peerUrl } from '../../api/names.ts';
import { warning } from '../../model/action.ts';
import { archivedSoFar } from '../backups/archive.ts';
import type { Restoring } from '../backups/restore.ts';
import { awaitDryRun } from '../checks/pod-dry-run.ts';
import { scale } from '../members/scale.ts';
import { membersOfClaims } from '../objects/adopt.ts';
import { hasUsedVolume } from '../view/pod-problems.ts';
import { changePhase, type Step, withoutMarks } from '../view/step.ts';
import { type ClusterView, isJoining } from '../view/view.ts';
import { hibernate } from './hibernation.ts';
import { fetchState } from './restore-fetch.ts';
import { newRestore, noteRequest, takeOverRestore } from './restore-request.ts';
import { endRestore, enterRestore, firstPlace, restoreStep } from './restore-state.ts';
import { previousClaims, reclaimPrevious, stagedClaim } from './restore-volumes.ts';

/** Overrides replicas with 0 while the old members are being stopped and removed. */
export function hibernatedForRestore({ status }: EtcdCluster, spec: ResolvedSpec): ResolvedSpec {
  const phase = status?.restoring?.phase;
  return phase === 'Stopping' || phase === 'Clearing' ? { ...spec, replicas: 0 } : spec;
}

/** Undefined while the restore does not affect the members, which are then repaired as usual. */
export function advanceRestore(view: ClusterView): Step | undefined {
  const restoring = view.cluster.status?.restoring;
  if (restoring !== undefined && restoring.phase === undefined) {
    return takeOverRestore(view, restoring);
  }
  const noted = noteRequest(view);
  if (noted !== undefined || restoring === undefined) return noted;
  switch (restoring.phase) {
    case 'Fetching':
      return refetch(view, restoring) ?? finishFetch(view, restoring);
    case 'Stopping':
      return refetch(view, restoring) ?? stopMembers(view, restoring);
    case 'Clearing':
      return clearMembers(view, restoring);
    case 'Returning':
      return returnMembers(view, restoring);
    default:
      return undefined;
  }
}

/**
 * Runs after all repairs, including the replacement of a lost member. It keeps a cluster that is
 * about to be replaced from being rolled or upgraded.
 */
export function awaitRestore(view: ClusterView): Step | undefined {
  const restoring = view.cluster.status?.restoring;
  if (restoring === undefined) return undefined;
  if (restoring.phase !== 'Fetching') return restoreStep('stopping all members');
  return scale(view) ?? restoreStep(fetchState(view, restoring).message);
}

/** Starts over if spec.tls has changed, since the restored data contains the member's peer URL. */
function refetch(view: ClusterView, restoring: Restoring): Step | undefined {
  if (restoring.peerURL === peerUrl(firstPlace(view, restoring.member ?? ''))) return undefined;
  return newRestore(view, restoring);
}

function finishFetch(view: ClusterView, restoring: Restoring): Step | undefined {
  const state = fetchState(view, restoring);
  if (state.kind === 'failed') return endRestore(view, 'Failed', state.message);
  if (state.kind !== 'verified') return undefined;
  // Wait for the annotation to be removed: it would trigger another restore if the status were
  // lost.
  if (view.cluster.status?.restoreRequest?.pending === true) return undefined;
  const member = view.members.find(({ pod }) => pod !== undefined);
  const unchecked = member && awaitDryRun(view, member, 'Restoring');
  if (unchecked?.reason === 'PodRefused') {
    return endRestore(view, 'Failed', `no Pod could be created: ${unchecked.message}`);
  }
  const { volumeUID } = state;
  return (
    unchecked ??
    enterRestore({ ...restoring, ...archivedSoFar(view), phase: 'Stopping', volumeUID })
  );
}

function stopMembers(view: ClusterView, restoring: Restoring): Step | undefined {
  const { metadata } = stagedClaim(view, restoring) ?? {};
  if (metadata?.uid !== restoring.volumeUID || metadata?.deletionTimestamp !== undefined) {
    return endRestore(view, 'Failed', 'the volume with the restored data was deleted');
  }
  const sleep = hibernate(view);
  if (sleep?.isMoving === false) return endRestore(view, 'Failed', sleep.message);
  if (sleep !== undefined && sleep.actions.length > 0) return { ...sleep, reason: 'Restoring' };
  if (view.observed.pods.length > 0) {
    // If hibernation has no step, a learner has to be removed first (learner.ts).
    return sleep === undefined && view.list !== undefined ? undefined : awaitPods(view);
  }
  const voters = view.members.filter(
    (member) => !isJoining(member) && member.object.status?.removed !== true,
  );
  const previous = {
    ...(view.clusterId === undefined ? {} : { clusterID: view.clusterId }),
    members: voters.map(({ name }) => name),
    encrypted: view.context.encrypted,
  };
  return enterRestore({ ...restoring, phase: 'Clearing', previous });
}

function awaitPods({ observed }: ClusterView): Step {
  const pods = [...observed.pods, ...(observed.restorePods ?? [])];
  const names = pods.map(({ metadata }) => metadata.name).join(', ');
  return restoreStep(
    `waiting for the Pods ${names} to end; if a node is permanently gone, delete its Node`,
  );
}

/** Removes the old members, or the first member of an aborted or superseded restore. */
function clearMembers(view: ClusterView, restoring: Restoring): Step {
  const { members, observed, clusterId } = view;
  const known = members.filter(({ object }) => object.status?.removed !== true);
  const actions = known.map((member) => {
    // Such a first member has never had clients, so its volume is not worth keeping.
    const isUnborn = clusterId === undefined && member.object.spec.seed;
    const leaveReason = isUnborn && !hasUsedVolume(member) ? 'JoinFailed' : 'Removed';
    const change = { phase: 'Leaving', leaveReason, removed: true } as const;
    const text = `removed ${member.name}: the cluster is being restored from a backup`;
    return changePhase(view, withoutMarks(member), change, warning('MemberRemoved', text));
  });
  if (actions.length > 0) return { ...restoreStep('removing all members'), actions };
  if (observed.pods.length > 0) return awaitPods(view);
  if (!isGivenUp(view)) {
    return restoreStep(`releasing the volumes of ${members.length} members`);
  }
  if (restoring.aborted !== true) {
    // Two processes must not write to the new volume.
    const isMounted = (observed.restorePods ?? []).length > 0;
    return isMounted ? awaitPods(view) : enterRestore({ ...restoring, phase: 'Starting' });
  }
  const { clusterID, encrypted = view.context.encrypted } = restoring.previous ?? {};
  const step = enterRestore({ ...restoring, phase: 'Returning' });
  const latches = { ...step.latches, ...(clusterID === undefined ? {} : { clusterID }) };
  return { ...step, latches, encryption: { encrypted } };
}

/** Ends only when the members are recorded: without any, a cluster would be bootstrapped empty. */
function returnMembers(view: ClusterView, restoring: Restoring): Step {
  const actions = reclaimPrevious(view);
  const claims = previousClaims(view, restoring);
  if (claims.length === 0) {
    const message = 'the old volumes are gone; request another restore';
    return { actions: [], reason: 'RestoreFailed', message, isMoving: false };
  }
  const recorded = new Set(view.members.map(({ claim }) => claim));
  if (actions.length > 0 || claims.some((claim) => !recorded.has(claim))) {
    return { ...restoreStep('returning to the old volumes'), actions };
  }
  return endRestore(view, 'Aborted', 'the old members start again on their volumes');
}

/** True once no member of the old cluster could start again, so that its ID can be cleared. */
export function isGivenUp(view: ClusterView): boolean {
  if (view.cluster.status?.restoring?.phase !== 'Clearing') return false;
  const isNobodyLeft = view.members.length === 0 && view.observed.pods.length === 0;
  return isNobodyLeft && membersOfClaims(view).length === 0;
}
