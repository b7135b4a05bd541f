// Ensures that no Pod is deleted, and no member added, before the API server has accepted the new
// Pod in a dry run. A typo, a policy or a webhook thus stops the change before the first Pod, and a
// quota before the first Pod that does not fit, with the API server's own message.

import type { Pod } from '../../api/kube-objects.ts';
import { ANNOTATION_REFUSAL, ANNOTATION_REFUSED_VERSION } from '../../api/labels.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import type { Outcome } from '../../model/outcome.ts';
import { sealedCluster } from '../../specs/initial-cluster.ts';
import { buildPod } from '../../specs/pod.ts';
import { dueAtMs, podOutcome } from '../view/outcomes.ts';
import { hasOldPod } from '../view/pod-problems.ts';
import { exceededQuota, fitsInstead, quotaCounts } from '../view/pod-quota.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, isLeaving, type MemberView } from '../view/view.ts';

/** How long a dry run stays valid at most. */
const CHECK_VALID_MS = 600_000;
/** With such a webhook, the result is known only when the Pod is really created. */
const UNSUPPORTED = /does not support dry run/;

const VALIDATING = 'validating the new Pod with a dry run';

export type Verdict =
  | { readonly kind: 'accepted' }
  /** A dry run is due. Includes the last refusal, if any. */
  | { readonly kind: 'unknown'; readonly refusal?: string }
  | { readonly kind: 'refused'; readonly refusal: string };

/** The verdict on the replacement of `pod`, or on an additional Pod if `pod` is undefined. */
export function evaluateDryRun(view: ClusterView, pod: Pod | undefined): Verdict {
  const outcome = podOutcome(view.observed.outcomes, view.podVersion);
  if (outcome === undefined) return { kind: 'unknown' };
  const refusal = refusalFor(outcome, pod);
  if (refusal !== undefined) {
    return { kind: dueAtMs(outcome) > view.nowMs ? 'refused' : 'unknown', refusal };
  }
  const isOld = view.nowMs - outcome.atMs >= CHECK_VALID_MS;
  return { kind: isOld ? 'unknown' : 'accepted' };
}

/**
 * Undefined if the Pod is accepted; otherwise a step that starts the dry run or reports its
 * refusal.
 */
export function awaitDryRun(
  view: ClusterView,
  member: Pick<MemberView, 'place' | 'pod'>,
  reason: Step['reason'],
): Step | undefined {
  const verdict = evaluateDryRun(view, member.pod);
  if (verdict.kind === 'accepted') return undefined;
  const actions = verdict.kind === 'unknown' ? [checkPod(view, member)] : [];
  if (verdict.refusal === undefined) {
    return { actions, reason, message: VALIDATING };
  }
  return { actions, reason: 'PodRefused', message: verdict.refusal, isMoving: false };
}

/**
 * Like awaitDryRun, before an outdated Pod is deleted. A dry run can pass although the Pod is then
 * refused, as when one quota hides another. No further Pod is deleted on the same evidence.
 */
export function awaitSuccessor(
  view: ClusterView,
  member: MemberView,
  reason: Step['reason'],
): Step | undefined {
  const unchecked = awaitDryRun(view, member, reason) ?? repeatDryRun(view, member, reason);
  const message = standingRefusal(view);
  if (message === undefined || unchecked?.reason === 'PodRefused') return unchecked;
  const outcome = podOutcome(view.observed.outcomes, view.podVersion);
  const isDue = outcome === undefined || (outcome.refusal && dueAtMs(outcome) <= view.nowMs);
  const actions = isDue ? [checkPod(view, member)] : (unchecked?.actions ?? []);
  return { actions, reason: 'PodRefused', message, isMoving: false };
}

function repeatDryRun(
  view: ClusterView,
  member: MemberView,
  reason: Step['reason'],
): Step | undefined {
  if (!isDryRunOutdated(view)) return undefined;
  return { actions: [checkPod(view, member)], reason, message: VALIDATING };
}

/** True if a Pod was created or refused since the dry run passed: a quota may be full now. */
export function isDryRunOutdated({
  members,
  observed: { outcomes },
  podVersion,
}: ClusterView): boolean {
  const passed = podOutcome(outcomes, podVersion);
  if (passed === undefined || passed.refusal !== undefined) return false;
  return members.some(
    ({ name }) => (podOutcome(outcomes, podVersion, name)?.atMs ?? 0) > passed.atMs,
  );
}

/** The refusal that made a member fall back to the former spec, unless a dry run shows a change. */
function standingRefusal({ members, observed, podVersion }: ClusterView): string | undefined {
  const outcome = podOutcome(observed.outcomes, podVersion);
  const now = outcome?.refusal?.message;
  for (const { name, pod } of members) {
    const { [ANNOTATION_REFUSED_VERSION]: version, [ANNOTATION_REFUSAL]: before = '' } =
      pod?.metadata.annotations ?? {};
    if (version !== podVersion || pod?.metadata.deletionTimestamp !== undefined) continue;
    const quota = exceededQuota(before);
    const hasOtherCounts =
      now === undefined ||
      (exceededQuota(now) === quota && quotaCounts(now) !== quotaCounts(before));
    if (outcome !== undefined && quota !== undefined && hasOtherCounts) continue;
    return `${before}; ${name} runs with the former spec. To try again: kubectl delete pod ${name} -n ${pod?.metadata.namespace}`;
  }
  return undefined;
}

/** True if the dry run shows that the desired Pod is refused however many others are deleted. */
export function isPodInvalid({ observed, podVersion }: ClusterView): boolean {
  const { isFinal = false, message = '' } =
    podOutcome(observed.outcomes, podVersion)?.refusal ?? {};
  return isFinal && !UNSUPPORTED.test(message) && exceededQuota(message) === undefined;
}

export function checkPod(view: ClusterView, { place }: Pick<MemberView, 'place'>): Action {
  const initialCluster = sealedCluster(place);
  return {
    kind: 'checkPod',
    pod: buildPod(view.context, { place, role: 'none', initialCluster }),
    event: normal('PodUpdated', 'the API server would create the new Pod'),
    refusal: warning('PodRefused', 'the dry run of the new Pod was refused'),
  };
}

/** Why the dry run of the desired Pod was refused, if it was. */
export function refusedPod(view: ClusterView): string | undefined {
  const outcome = podOutcome(view.observed.outcomes, view.podVersion);
  if (outcome === undefined) return standingRefusal(view);
  const old = view.members.find((member) => hasOldPod(view, member));
  // A full quota or a failed request is no obstacle to a cluster that has all its Pods.
  const isComplete = old === undefined && view.counts.voters >= view.spec.replicas;
  const { message = '', isFinal = true } = outcome.refusal ?? {};
  if (isComplete && (!isFinal || exceededQuota(message) !== undefined)) return undefined;
  // Nothing repeats the dry run while no Pod is needed, so its refusal may be long out of date.
  if (isComplete && !view.members.some(mayNeedPod)) return undefined;
  return refusalFor(outcome, old?.pod) ?? standingRefusal(view);
}

function mayNeedPod(member: MemberView): boolean {
  return member.phase !== 'Dormant' && (!member.isPodReady || isLeaving(member));
}

function refusalFor({ refusal }: Outcome, pod: Pod | undefined): string | undefined {
  if (refusal === undefined || UNSUPPORTED.test(refusal.message)) return undefined;
  return pod !== undefined && fitsInstead(refusal.message, pod) ? undefined : refusal.message;
}
