// Takes our members out of the source: all after an abort, or one when the source has shrunk.

import { normal } from '../../model/action.ts';
import { removeOrphanLearner } from '../members/learner.ts';
import { continueRemoval } from '../members/removal.ts';
import { switchServicesBack } from '../objects/kept-services.ts';
import { hasUsedVolume } from '../view/pod-problems.ts';
import { votersOf } from '../view/source.ts';
import { changePhase, type Step } from '../view/step.ts';
import {
  type ClusterView,
  isLeaving,
  type MemberView,
  namesOf,
  stayingVoters,
} from '../view/view.ts';
import { whyUnsafe } from './join.ts';
import { spareVotes } from './phases.ts';
import { blocked, transfer, working } from './steps.ts';

export function abortTakeover(view: ClusterView): Step {
  const switches = switchServicesBack(view);
  if (switches.length > 0) return working('switching the Services back', ...switches);
  return (
    finishLeaving(view) ??
    dismissOne(view, view.members, 'the takeover is aborted') ??
    removeOrphanLearner(view) ??
    working("waiting for the new members' Pods and volumes to be deleted")
  );
}

export function restoreMajority(view: ClusterView): Step | undefined {
  return spareVotes(view) < 0
    ? dismissOne(view, stayingVoters(view), 'the source has to keep its majority')
    : undefined;
}

/** Our last voter has no transferee among our members, so leadership goes back to the source. */
export function finishLeaving(view: ClusterView): Step | undefined {
  const transferee = votersOf(view.source).find(({ isHealthy }) => isHealthy);
  if (view.leader?.isHealthy && isLeaving(view.leader) && transferee !== undefined)
    return transfer(view.leader, transferee);
  return continueRemoval(view);
}

function dismissOne(
  view: ClusterView,
  among: readonly MemberView[],
  why: string,
): Step | undefined {
  const rank = ({ listed, isHealthy, isLeader }: MemberView): number =>
    listed?.isLearner === false ? 1 + Number(isHealthy) + Number(isLeader) : 0;
  const [member] = among.filter((each) => !isLeaving(each)).sort((a, b) => rank(a) - rank(b));
  const stuck = view.members.filter((each) => isLeaving(each) && each.listed !== undefined);
  // Removing a failed member may be what makes the other removal safe.
  if (stuck.length > 0 && member?.isHealthy !== false) {
    // Without an endpoint, a stranger counts as down.
    if (view.unknownMembers.length > 0) return whyUnsafe(view);
    return blocked(
      `removing ${namesOf(stuck)} would risk the quorum: start the members that are down`,
    );
  }
  if (member === undefined) return undefined;
  // The volume is only a copy of the source's data, unless it held other data before.
  const leaveReason = hasUsedVolume(member) ? 'Removed' : 'JoinFailed';
  const message = `removing ${member.name}: ${why}`;
  return working(
    message,
    changePhase(view, member, { phase: 'Leaving', leaveReason }, normal('PhaseChanged', message)),
  );
}
