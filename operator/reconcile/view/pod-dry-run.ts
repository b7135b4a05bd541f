// Ensures that no Pod is deleted, and no member added, before the API server has accepted the new
// Pod in a dry run. The Pod that the specification describes now is created in a dry run, once for
// all members, and its answer is remembered: a typo, a policy or a webhook stops the change before
// the first Pod, in the API server's own words.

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

/** A webhook that says so cannot be asked: the answer is known when the Pod is created. */
const UNSUPPORTED = /does not support dry run/;

export type Verdict =
  | { readonly kind: 'accepted' }
  /** To be asked now; with the last refusal, if there was one. */
  | { readonly kind: 'unknown'; readonly refusal?: string }
  | { readonly kind: 'refused'; readonly refusal: string };

/** Of the Pod that would follow `pod`, or be one more when that is undefined. */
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

/** Undefined when the Pod may come; else the step that asks, or says why not. */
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

/** Why the Pod that the specification describes cannot come, as far as that was asked. */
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
