// The concern that takes over a running cluster (docs/adr/0020-takeover.md). Until that is done it
// always returns a step, so every concern that it does not call itself waits.

import type { EtcdCluster, ResolvedSpec } from '../../api/etcd-cluster.ts';
import { ANNOTATION_ROTATE_CA } from '../../api/labels.ts';
import {
  isPastReturn,
  isTakingOver,
  type Takeover,
  takeoverOf,
  takeoverSpecOf,
} from '../../api/takeover.ts';
import { isChangingEncryption } from '../../api/tls.ts';
import type { Action } from '../../model/action.ts';
import { recoverQuorum } from '../lifecycle/recovery.ts';
import { noteRequest } from '../lifecycle/restore-request.ts';
import { replaceCorrupt } from '../members/corrupt.ts';
import { recreateBrokenPod, replaceUnhealthy } from '../members/replacement.ts';
import { keepServices } from '../objects/kept-services.ts';
import { awaitCertificates } from '../tls/certificates.ts';
import { hasOldPod } from '../view/pod-problems.ts';
import { votersOf } from '../view/source.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, stayingVoters } from '../view/view.ts';
import { compareAccess } from './access.ts';
import { checkSource } from './check.ts';
import { removeCheckPod } from './check-pod.ts';
import { handOver } from './hand-over.ts';
import { awaitVoters, joinSource, whyUnsafe } from './join.ts';
import { hasLeft, nextTakeover } from './phases.ts';
import { awaitUser, blocked, pluginCommand, working } from './steps.ts';
import { abortTakeover, finishLeaving, restoreMajority } from './withdraw.ts';

export function takeOver(view: ClusterView): Step | undefined {
  const stored = takeoverOf(view.cluster);
  if (stored === undefined || stored.phase === 'Done') return undefined;
  const step = recoverQuorum(view) ?? noteRequest(view) ?? stepOf(view, stored);
  return { ...step, message: [step.message, ...postponed(view, stored)].join('; ') };
}

function stepOf(view: ClusterView, stored: Takeover): Step {
  const next = nextTakeover(view, stored);
  const { phase } = next;
  if (phase !== stored.phase) return working(`entering the phase ${phase}`);
  if (phase === 'Checking') return check(view);
  if (phase === 'Aborted') {
    const message =
      'no member of this cluster is in the source: delete the EtcdCluster, or set the stage to Check';
    return { actions: [], reason: 'TakeoverAborted', message, isMoving: false };
  }
  const repair = recreateBrokenPod(view);
  if (repair !== undefined) return repair;
  if (view.list === undefined) return noList(view);
  if (phase === 'Aborting') return abortTakeover(view);
  const step =
    finishLeaving(view) ??
    (phase === 'HandingOver' ? undefined : restoreMajority(view)) ??
    replaceCorrupt(view) ??
    awaitCertificates(view) ??
    replaceUnhealthy(view) ??
    joinSource(view, next);
  if (step !== undefined) return step;
  if (phase === 'HandingOver') {
    const isWanted = takeoverSpecOf(view.cluster).stage === 'HandOver' || isPastReturn(next);
    return isWanted
      ? handOver(view, next)
      : awaitUser(
          `the handover was withdrawn. Next: ${pluginCommand(view, 'hand-over')}, or abort`,
        );
  }
  const votes = `the source has ${votersOf(view.source).length} of ${view.counts.voters} votes`;
  return (
    whyUnsafe(view) ??
    awaitVoters(view) ??
    awaitAccess(view) ??
    awaitUser(`${votes}. Next: ${pluginCommand(view, 'hand-over')}`)
  );
}

/** Reports why the phase stays Joined although the handover was asked for. */
function awaitAccess(view: ClusterView): Step | undefined {
  if (takeoverSpecOf(view.cluster).stage !== 'HandOver') return undefined;
  const { differences, pending } = compareAccess(view);
  if (differences.length === 0) return pending === undefined ? undefined : working(pending);
  return blocked(
    `${differences.join('; ')}. Voters get a corrected spec only if you abort and join again`,
  );
}

function check(view: ClusterView): Step {
  const { obstacles, actions, pending } = checkSource(view);
  if (obstacles.length > 0)
    return blocked(obstacles.map(({ message }) => message).join('; '), ...actions);
  if (pending !== undefined) return working(`the check waits for ${pending}`, ...actions);
  return awaitUser(`the check found no obstacle. Next: ${pluginCommand(view, 'join')}`);
}

function noList({ cluster, listProblem }: ClusterView): Step {
  const message = `the member list cannot be read (${listProblem}): start the source's members that are down`;
  if (cluster.metadata.deletionTimestamp === undefined) return blocked(message);
  return blocked(
    `${message}. If the source is permanently gone, remove the finalizers of the EtcdCluster and its EtcdMembers`,
  );
}

/** What the user has asked for and does not get yet. */
function postponed(view: ClusterView, takeover: Takeover): readonly string[] {
  const { cluster } = view;
  const asked = {
    hibernation: cluster.spec.replicas === 0,
    'the CA rotation': cluster.metadata.annotations?.[ANNOTATION_ROTATE_CA] !== undefined,
    'the change of TLS': isChangingEncryption(cluster),
    'the roll': stayingVoters(view).some((member) => hasOldPod(view, member)),
  };
  const isLate = takeoverSpecOf(cluster).stage === 'Abort' && isPastReturn(takeover);
  return [
    ...Object.entries(asked).flatMap(([what, isAsked]) =>
      isAsked ? `${what} waits until the takeover is done` : [],
    ),
    ...(isLate ? ['it is too late to abort, since the source has lost a member'] : []),
  ];
}

/** Our members may hold the votes that the source needs, so they do not hibernate. */
export function awakeForTakeover(cluster: EtcdCluster, spec: ResolvedSpec): ResolvedSpec {
  if (spec.replicas > 0 || !isTakingOver(cluster)) return spec;
  return { ...spec, replicas: cluster.status?.takeover?.replicas ?? 0 };
}

/** A deletion starts with an abort. */
export function holdsDeletion(view: ClusterView): boolean {
  const { phase = 'Done' } = takeoverOf(view.cluster) ?? {};
  if (phase === 'Done' || phase === 'Checking') return false;
  return phase !== 'Aborted' || !hasLeft(view);
}

export function reconcileTakeoverObjects(view: ClusterView): readonly Action[] {
  const { phase = 'Checking' } = takeoverOf(view.cluster) ?? {};
  if (phase === 'Checking') return [];
  return [...removeCheckPod(view), ...(phase === 'Done' ? keepServices(view) : [])];
}
