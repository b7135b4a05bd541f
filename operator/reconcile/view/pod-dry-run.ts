// Ensures that no Pod is deleted, and no member added, before the API server has accepted the new
// Pod in a dry run. One dry run covers all members, and its result is cached. A typo, a policy or a
// webhook thus stops the change before the first Pod, with the API server's own message.

import type { Pod } from '../../api/kube-objects.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import type { Outcome } from '../../model/outcome.ts';
import { sealedCluster } from '../../specs/initial-cluster.ts';
import { buildPod } from '../../specs/pod.ts';
import { CHECK_VALID_MS } from './limits.ts';
import { dueAtMs, podOutcome } from './outcomes.ts';
import { hasOldPod } from './pod-problems.ts';
import { fitsInstead } from './pod-quota.ts';
import type { Step } from './step.ts';
import type { ClusterView, MemberView } from './view.ts';

/** With such a webhook, the result is known only when the Pod is really created. */
const UNSUPPORTED = /does not support dry run/;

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
    return { actions, reason, message: 'validating the new Pod with a dry run' };
  }
  return { actions, reason: 'PodRefused', message: verdict.refusal, isMoving: false };
}

export function checkPod(view: ClusterView, { place }: Pick<MemberView, 'place'>): Action {
  const initialCluster = sealedCluster(place);
  return {
    kind: 'checkPod',
    pod: buildPod(view.context, { place, role: 'none', initialCluster }),
    event: normal('PodUpdated', 'the API server would create the new Pod'),
    refusal: warning('PodRefused', 'no Pod is changed to the new specification'),
  };
}

/** Why the dry run of the desired Pod was refused, if it was. */
export function refusedPod(view: ClusterView): string | undefined {
  const outcome = podOutcome(view.observed.outcomes, view.podVersion);
  if (outcome === undefined) return undefined;
  const old = view.members.find((member) => hasOldPod(view, member));
  return refusalFor(outcome, old?.pod);
}

function refusalFor({ refusal }: Outcome, pod: Pod | undefined): string | undefined {
  if (refusal === undefined || UNSUPPORTED.test(refusal.message)) return undefined;
  return pod !== undefined && fitsInstead(refusal.message, pod) ? undefined : refusal.message;
}
