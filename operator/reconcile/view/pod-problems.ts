// Diagnoses a Pod in Kubernetes' own terms, and distinguishes the problems that a new member would
// fix from those that it would repeat.

import { USED_VOLUME } from '../../../lib/base/used-volume.ts';
import type { PersistentVolumeClaim, Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_CONFIG_HASH, ANNOTATION_IMAGE } from '../../api/labels.ts';
import { parseTime } from '../../api/time.ts';
import { hasOldAuthorities } from '../tls/ca-rotation.ts';
import { CLOCK_SKEW_MS_MAX, RESTART_MS_MAX, START_MS_MAX, STEADY_START_MS } from './limits.ts';
import { podOutcome } from './outcomes.ts';
import type { ClusterView, MemberView } from './view.ts';

const IMAGE_TROUBLES: ReadonlySet<string> = new Set([
  'ImagePullBackOff',
  'ErrImagePull',
  'InvalidImageName',
  'ErrImageNeverPull',
  'CreateContainerConfigError',
  'CreateContainerError',
]);

/**
 * The image or the configuration is at fault: any other member would fail in the same way. Not when
 * another one runs just that: then it is the node, and a member elsewhere is the cure.
 */
export function hasImageProblem({ members }: ClusterView, { name, pod }: MemberView): boolean {
  if (!IMAGE_TROUBLES.has(pod?.status?.container?.waitingReason ?? '')) return false;
  return !members.some(
    (other) => other.name !== name && other.isPodReady && isBuiltAs(other.pod, pod),
  );
}

function isBuiltAs(one: Pod | undefined, other: Pod | undefined): boolean {
  return [ANNOTATION_CONFIG_HASH, ANNOTATION_IMAGE].every(
    (key) => one?.metadata.annotations?.[key] === other?.metadata.annotations?.[key],
  );
}

/**
 * Reading a long log or a big database at a start takes longer than a member may be unhealthy, and
 * costs nobody a good volume. A container that ends soon after each start is not starting.
 *
 * A lost node is not always known to be (lost-node.ts). So a container is not starting either when
 * it has answered, when it should have ended, or when it outlasts what its startup probe allows.
 */
export function isStarting({ nowMs }: ClusterView, { pod, object }: MemberView): boolean {
  const { startingSince, restartCount = 0 } = pod?.status?.container ?? {};
  const startMs = parseTime(startingSince);
  // The node's clock may be ahead: a start is not later than the moment it was first missed.
  const isAhead = startMs !== undefined && startMs > nowMs + CLOCK_SKEW_MS_MAX;
  const since = isAhead ? (parseTime(object.status?.unhealthySince) ?? nowMs) : startMs;
  if (pod === undefined || since === undefined || nowMs - since >= START_MS_MAX) return false;
  if (object.status?.answeredContainer === containerKey(pod)) return false;
  // The time of a deletion is the end of its grace period.
  const endMs = parseTime(pod.metadata.deletionTimestamp);
  if (endMs !== undefined && nowMs > endMs) return false;
  return restartCount === 0 || nowMs - since >= STEADY_START_MS;
}

/** Tells one start of a member from every other, without comparing the clocks of two machines. */
export function containerKey({ metadata, status }: Pod): string {
  return `${metadata.uid}/${status?.container?.restartCount ?? 0}`;
}

/** What keeps a member from running, as Kubernetes tells it; empty when nothing is known. */
export function symptomOf(view: ClusterView, member: MemberView): string {
  const { observed, podVersion } = view;
  const { pod, claim, name } = member;
  const recorded = member.object.status?.volumeUID;
  if (member.isVolumeLost && claim !== undefined) {
    return `${claim.metadata.name} has UID ${claim.metadata.uid}, the volume with its data had ${recorded}`;
  }
  const refusal = podOutcome(observed.outcomes, podVersion, name)?.refusal?.message;
  if (pod === undefined) return refusal === undefined ? '' : `its Pod is refused: ${refusal}`;
  if (member.isForeign && !member.isBooted) {
    return `${USED_VOLUME}, of cluster ${member.answer?.clusterId}`;
  }
  if (member.isPodReady) return '';
  const status = observed.statuses.get(name);
  const isReplaying = status?.kind === 'failed' && status.appliedIndex !== undefined;
  const starting = isStarting(view, member) ? 'is starting' : undefined;
  const startText = isReplaying ? 'is replaying its log' : starting;
  const parts = [pod.status?.problem, startText, isUnbound(member) ? claimText(claim) : undefined];
  return parts.filter((part) => part !== undefined).join('; ');
}

/** With the symptoms in brackets: "m2 (ErrImagePull: manifest unknown)". */
export function withSymptom(view: ClusterView, member: MemberView): string {
  const symptom = symptomOf(view, member);
  return symptom === '' ? member.name : `${member.name} (${symptom})`;
}

/**
 * Many volumes are bound only when their Pod has a node: until that fails there is nothing to tell.
 */
function isUnbound({ claim, pod }: MemberView): boolean {
  const isWaited = pod?.status?.unschedulable === true;
  return isWaited && claim !== undefined && claim.status?.phase !== 'Bound';
}

function claimText(claim: PersistentVolumeClaim | undefined): string {
  const { metadata, spec } = claim ?? {};
  return spec?.storageClassName === undefined
    ? `${metadata?.name} has no StorageClass and there is no default: set storage.storageClassName`
    : `${metadata?.name} is not bound, its StorageClass is ${spec.storageClassName}`;
}

/**
 * Killed for its memory limit: the data is good, and a new member would need the same memory.
 * Kubernetes shows the last termination for as long as the Pod exists, so it explains nothing once
 * the container is ready again, or when it was long before the member began to fail.
 */
export function isOutOfMemory({ pod, isPodReady, object }: MemberView): boolean {
  const { lastTerminationReason, ready, endedAt, waitingReason } = pod?.status?.container ?? {};
  if (isPodReady || lastTerminationReason !== 'OOMKilled' || ready === true) return false;
  // One that runs and is not ready may be on its way to the next kill.
  const failingMs = parseTime(object.status?.unhealthySince) ?? 0;
  const endedMs = parseTime(endedAt) ?? failingMs;
  return waitingReason !== undefined || failingMs - endedMs < RESTART_MS_MAX;
}

/** The container does not run at all, so that deleting the Pod takes nothing from anybody. */
export function isWaiting({ pod }: MemberView): boolean {
  return pod?.status?.phase === 'Pending' || pod?.status?.container?.waitingReason !== undefined;
}

/** The container cannot be started, or keeps crashing. */
export function isFailing({ pod }: MemberView): boolean {
  const reason = pod?.status?.container?.waitingReason ?? '';
  return reason === 'CrashLoopBackOff' || IMAGE_TROUBLES.has(reason);
}

/** A new member got a volume with data: its init container said so, or it answers from it. */
export function hasUsedVolume({ pod, isBooted, isForeign }: MemberView): boolean {
  return !isBooted && (isForeign || pod?.status?.problem?.includes(USED_VOLUME) === true);
}

/** Somebody deleted the volume: Kubernetes keeps it for as long as its Pod is there. */
export function isVolumeGoing({ claim }: MemberView): boolean {
  return claim?.metadata.deletionTimestamp !== undefined;
}

/** Built from an older specification than there is now. */
export function hasOldPod(view: ClusterView, member: MemberView): boolean {
  return hasOldConfig(view, member) || hasOldImage(view, member);
}

export function hasOldConfig(view: ClusterView, member: MemberView): boolean {
  const { pod } = member;
  if (pod === undefined) return false;
  const isOld = pod.metadata.annotations?.[ANNOTATION_CONFIG_HASH] !== view.wantedConfig;
  return isOld || hasOldAuthorities(view, member);
}

/**
 * By what the Pod was asked for, not by what it has: webhooks rewrite images, and would be fought
 * for ever.
 */
export function hasOldImage({ wantedImage }: ClusterView, { pod }: MemberView): boolean {
  if (pod === undefined) return false;
  return pod.metadata.annotations?.[ANNOTATION_IMAGE] !== wantedImage;
}
