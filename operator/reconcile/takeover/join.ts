// Adds our members to the source with the ordinary concerns, and guards each addition and
// promotion.

import { assert } from '../../../lib/base/assert.ts';
import { peerUrl } from '../../api/names.ts';
import { isAccepted, type Takeover } from '../../api/takeover.ts';
import { parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { awaitDryRun } from '../checks/pod-dry-run.ts';
import { addLearner } from '../members/learner.ts';
import { scale } from '../members/scale.ts';
import { deletePod, fence } from '../objects/pods.ts';
import { outcomeOf } from '../view/outcomes.ts';
import { hasOldPod } from '../view/pod-problems.ts';
import { quorumOf } from '../view/quorum.ts';
import { votersOf } from '../view/source.ts';
import { changePhase, type Step } from '../view/step.ts';
import { type ClusterView, type MemberView, stayingVoters } from '../view/view.ts';
import { ALARM_ADVICE } from './check.ts';
import { spareVotes } from './phases.ts';
import { referenceOf, UNVERIFIED_COPY } from './reference.ts';
import { blocked, working } from './steps.ts';

/** Lets the job that evicts members finish, so that it does not evict their successors too. */
const EVICTION_PAUSE_MS = 30_000;

/** Undefined when all members are there that the phase allows. */
export function joinSource(view: ClusterView, takeover: Takeover): Step | undefined {
  const mayVote = takeover.phase === 'HandingOver' || spareVotes(view) > 0;
  const isWhole = stayingVoters(view).length === view.spec.replicas;
  const step = restartLearner(view) ?? addLearner(view) ?? (isWhole ? undefined : scale(view));
  if (step === undefined) return undefined;
  const [action] = step.actions;
  // Giving up a member is always allowed.
  if (action?.kind === 'patchMember' || action?.kind === 'memberRemove') return step;
  const held = whyUnsafe(view) ?? awaitVoters(view);
  if (held !== undefined) return held;
  if (view.nowMs - (parseTime(takeover.lastEviction) ?? 0) < EVICTION_PAUSE_MS) {
    return working('members were evicted, and will be added again shortly');
  }
  // A stale record would add an evicted member again, or add one after an abort.
  const added = view.members.find(
    ({ place }) => action?.kind === 'memberAdd' && action.peerUrl === peerUrl(place),
  );
  if (added !== undefined) return { ...step, actions: [fence(view, added), ...step.actions] };
  const learner = view.members.find(
    ({ listed }) => action?.kind === 'memberPromote' && listed?.id === action.memberId,
  );
  if (learner === undefined || action === undefined) return withAdvice(view, step);
  if (mayVote) {
    const [source, voters] = [votersOf(view.source).length, view.counts.voters + 1];
    assert(
      takeover.phase === 'HandingOver' || source >= quorumOf(voters),
      `promoting ${learner.name} would leave the source ${source} of ${voters} votes`,
    );
    return verify(view, learner, action);
  }
  if (learner.object.status?.verified === true) return undefined;
  const event = normal('PhaseChanged', `${learner.name} stays a learner until the handover`);
  return verify(
    view,
    learner,
    changePhase(view, learner, { phase: learner.phase, verified: true }, event),
  );
}

/** A learner that needs a snapshot cannot answer, or be verified, until the source has sent it. */
function withAdvice({ members }: ClusterView, step: Step): Step {
  const silent = members.find(
    ({ listed, pod, answer }) => listed?.isLearner && pod?.status?.phase === 'Running' && !answer,
  );
  if (silent === undefined) return step;
  const advice = `if no data arrives, check that the source resolves and reaches ${peerUrl(silent.place)}`;
  return { ...step, message: `${step.message}; ${advice}` };
}

/** The actions share a chain, so `then` happens only if the verification has passed. */
function verify(view: ClusterView, learner: MemberView, then: Action): Step {
  const { name } = learner;
  const reference = referenceOf(view);
  if (!learner.isCaughtUp || reference === undefined)
    return working(`waiting for ${name} to catch up`);
  const isSkipped = reference.isBlocking && isAccepted(view.cluster, UNVERIFIED_COPY);
  const peers = votersOf(view.source).map(({ listed, name }) => ({ id: listed.id, name }));
  const action: Action = {
    kind: 'maintain',
    work: {
      kind: 'verify',
      learner: name,
      ...(!isSkipped && { source: reference.endpoint }),
      peers,
    },
    event: isSkipped
      ? warning('DataCompared', `did not compare the data of ${name}, as takeover.accept allows`)
      : normal('DataCompared', `compared the data of ${name} and ${reference.name}`),
    refusal: warning('TakeoverBlocked', `${name} stays a learner`),
  };
  const problem = outcomeOf(view.observed.outcomes, action)?.refusal?.message;
  return problem === undefined
    ? working(`verifying ${name}`, action, then)
    : blocked(`${name} stays a learner: ${problem}`, action, then);
}

/** Rolls wait for the end of the takeover, but a changed spec may be what a learner needs. */
function restartLearner(view: ClusterView): Step | undefined {
  const learner = view.members.find(
    (member) => member.listed?.isLearner && hasOldPod(view, member),
  );
  if (learner?.pod === undefined || learner.pod.metadata.deletionTimestamp !== undefined)
    return undefined;
  return (
    awaitDryRun(view, learner, 'TakingOver') ??
    working(`restarting ${learner.name}`, deletePod(learner.pod, 'spec has changed', normal))
  );
}

/** What stops both the join and the handover. */
export function whyUnsafe({ unknownMembers: [stranger], observed }: ClusterView): Step | undefined {
  if (stranger !== undefined) {
    return blocked(
      `the member at ${stranger.peerUrls.join(',')} came after the check: run etcdctl member remove ${stranger.id}, or add its endpoint, abort and start again`,
    );
  }
  if (observed.alarms === undefined) return working('waiting for the list of alarms');
  return observed.alarms.length > 0 ? blocked(ALARM_ADVICE) : undefined;
}

export function awaitVoters(view: ClusterView): Step | undefined {
  const silent = view.source.find(({ isHealthy }) => !isHealthy);
  if (silent !== undefined) {
    return blocked(
      `${silent.name} of the source does not answer: start it, or if it is permanently gone, run etcdctl member remove ${silent.listed.id}`,
    );
  }
  const { healthy, voters } = view.counts;
  return healthy < voters
    ? working(`waiting for all voters: ${healthy} of ${voters} are healthy`)
    : undefined;
}
