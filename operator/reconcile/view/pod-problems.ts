// Diagnoses a Pod in Kubernetes' own terms, and distinguishes the problems that a new member would
// fix from those that it would repeat.

import { USED_VOLUME } from '../../../lib/base/used-volume.ts';
import { DEFAULTS, followsRelease } from '../../api/defaults.ts';
import { fingerprint } from '../../api/hash.ts';
import type { PersistentVolumeClaim, Pod } from '../../api/kube-objects.ts';
import {
  ANNOTATION_APPLIED_HASH,
  ANNOTATION_CONFIG_HASH,
  ANNOTATION_IMAGE,
} from '../../api/labels.ts';
import { parseTime } from '../../api/time.ts';
import { isOurRepository } from '../../api/versions.ts';
import { etcdArgs } from '../../specs/etcd-flags.ts';
import { hasOldAuthorities } from './authorities.ts';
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
 * True if the image or configuration is at fault, so that a new member would fail too. If another
 * member runs with both, the node is at fault and a replacement can help.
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
 * Loading a long log or a large database can exceed the unhealthy timeout, and must not cost a
 * member its volume. A container that exits soon after each start does not count as starting.
 *
 * A lost node is not always detected (lost-node.ts). A container therefore also stops counting once
 * it has responded, should have terminated, or has exceeded its startup probe's limit.
 */
export function isStarting({ nowMs }: ClusterView, { pod, object }: MemberView): boolean {
  const { startingSince, restartCount = 0 } = pod?.status?.container ?? {};
  const startMs = parseTime(startingSince);
  // If the node's clock is ahead, count from when the member was first seen unhealthy.
  const isAhead = startMs !== undefined && startMs > nowMs + CLOCK_SKEW_MS_MAX;
  const since = isAhead ? (parseTime(object.status?.unhealthySince) ?? nowMs) : startMs;
  if (pod === undefined || since === undefined || nowMs - since >= START_MS_MAX) return false;
  if (object.status?.answeredContainer === containerKey(pod)) return false;
  // deletionTimestamp is the end of the grace period.
  const endMs = parseTime(pod.metadata.deletionTimestamp);
  if (endMs !== undefined && nowMs > endMs) return false;
  return restartCount === 0 || nowMs - since >= STEADY_START_MS;
}

/** Identifies one start of a member without comparing the clocks of two machines. */
export function containerKey({ metadata, status }: Pod): string {
  return `${metadata.uid}/${status?.container?.restartCount ?? 0}`;
}

/** Why a member is not running, as Kubernetes reports it; empty if unknown. */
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
  const full = hasFullVolume(member) ? 'its volume is full' : undefined;
  const parts = [
    full,
    pod.status?.problem,
    unbuiltText(view, member),
    startText,
    isUnbound(member) ? claimText(claim) : undefined,
  ];
  return parts.filter((part) => part !== undefined).join('; ');
}

/** Such a version is not refused: the repository may hold an image that the user has built. */
function unbuiltText({ spec, context }: ClusterView, { pod }: MemberView): string | undefined {
  const { repository, tag, digest } = spec.image;
  const isPulling = /ImagePull|NeverPull/.test(pod?.status?.container?.waitingReason ?? '');
  const isByVersion = isOurRepository(repository) && (tag ?? digest) === undefined;
  return isPulling && isByVersion && !followsRelease(context.targetVersion)
    ? `this release of etcd-ts implements version ${DEFAULTS.version}, not ${context.targetVersion}`
    : undefined;
}

/** With the symptoms in brackets: "m2 (ErrImagePull: manifest unknown)". */
export function withSymptom(view: ClusterView, member: MemberView): string {
  const symptom = symptomOf(view, member);
  return symptom === '' ? member.name : `${member.name} (${symptom})`;
}

/** Many volumes bind only once their Pod is scheduled, so report only unschedulable Pods. */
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
  // A running container that is not ready may be about to be killed again.
  const failingMs = parseTime(object.status?.unhealthySince) ?? 0;
  const endedMs = parseTime(endedAt) ?? failingMs;
  return waitingReason !== undefined || failingMs - endedMs < RESTART_MS_MAX;
}

/** Kubernetes shows the last exit for as long as the Pod exists, so it counts only while down. */
export function hasFullVolume({ pod, isPodReady, answer, object }: MemberView): boolean {
  const { wasDiskFull, endedAt, waitingReason } = pod?.status?.container ?? {};
  if (isPodReady || wasDiskFull !== true || answer !== undefined) return false;
  const failingMs = parseTime(object.status?.unhealthySince) ?? 0;
  return waitingReason !== undefined || failingMs - (parseTime(endedAt) ?? 0) < RESTART_MS_MAX;
}

/** True if the member runs with another quota than its next Pod would have. */
export function hasOldQuota({ context }: ClusterView, { pod, place }: MemberView): boolean {
  const quotaIn = (args: readonly string[]): string | undefined =>
    args.find((arg) => arg.startsWith('--quota-backend-bytes='));
  const running = pod?.spec.containers.find(({ name }) => name === 'etcd');
  const args = Array.isArray(running?.args) ? running.args.map(String) : [];
  return quotaIn(args) !== quotaIn(etcdArgs(context, place));
}

/** True if the member reports a nearly full disk. It may have raised NOSPACE or stepped back. */
export function hasShortDisk({ answer }: MemberView): boolean {
  return answer?.isDiskNearlyFull === true;
}

/** True if the container is not running, so that deleting the Pod is harmless. */
export function isWaiting({ pod }: MemberView): boolean {
  return pod?.status?.phase === 'Pending' || pod?.status?.container?.waitingReason !== undefined;
}

/** The container cannot be started, or keeps crashing. */
export function isFailing({ pod }: MemberView): boolean {
  const reason = pod?.status?.container?.waitingReason ?? '';
  return reason === 'CrashLoopBackOff' || IMAGE_TROUBLES.has(reason);
}

/**
 * True if a new member's volume already has data, according to its init container or its response.
 */
export function hasUsedVolume({ pod, isBooted, isForeign }: MemberView): boolean {
  return !isBooted && (isForeign || pod?.status?.problem?.includes(USED_VOLUME) === true);
}

/** True if the claim was deleted. Kubernetes retains it for as long as its Pod exists. */
export function isVolumeGoing({ claim }: MemberView): boolean {
  return claim?.metadata.deletionTimestamp !== undefined;
}

/** True if the Pod was built from an outdated spec. */
export function hasOldPod(view: ClusterView, member: MemberView): boolean {
  return hasOldConfig(view, member) || hasOldImage(view, member);
}

/** spec.backupPods is not in a member's fingerprint, but may be what a failing restore needs. */
export function hasOldRestore({ spec }: ClusterView, { pod }: MemberView): boolean {
  const built = pod?.metadata.annotations?.[ANNOTATION_APPLIED_HASH];
  const isFailing = pod?.status?.phase === 'Pending' && pod.status.problem !== undefined;
  return isFailing && built !== undefined && built !== fingerprint(spec.backupPods ?? {});
}

export function hasOldConfig(view: ClusterView, member: MemberView): boolean {
  const { pod } = member;
  if (pod === undefined) return false;
  const isOld = pod.metadata.annotations?.[ANNOTATION_CONFIG_HASH] !== view.wantedConfig;
  return isOld || hasOldAuthorities(view, member);
}

/**
 * Compares the requested image rather than the actual one. Webhooks rewrite images, which would
 * cause endless rolls.
 */
export function hasOldImage({ wantedImage }: ClusterView, { pod }: MemberView): boolean {
  if (pod === undefined) return false;
  return pod.metadata.annotations?.[ANNOTATION_IMAGE] !== wantedImage;
}

/** True if writes may come to depend on the member's restart, so that no taint holds it back. */
export function restartsDespiteTaint(view: ClusterView, member: MemberView): boolean {
  return hasOldQuota(view, member) || hasShortDisk(member);
}
