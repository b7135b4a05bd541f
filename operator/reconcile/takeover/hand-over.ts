// The handover, once all our members vote: switches the Services, moves the leader, and removes the
// source's members one at a time.

import { LABEL_ROLE } from '../../api/labels.ts';
import { type Takeover, takeoverSpecOf } from '../../api/takeover.ts';
import { parseTime } from '../../api/time.ts';
import { normal } from '../../model/action.ts';
import { successorsOf } from '../members/successors.ts';
import { isSwitchSpreading, serviceProblems, switchServices } from '../objects/kept-services.ts';
import { canRemoveVoter } from '../view/quorum.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, type MemberView, namesOf, stayingVoters } from '../view/view.ts';
import { whyUnsafe } from './join.ts';
import { awaitUser, blocked, pluginCommand, transfer, working } from './steps.ts';

/** A member of the source that has just added itself is silent because it is starting. */
const RETURNED_START_MS = 60_000;

export function handOver(view: ClusterView, takeover: Takeover): Step {
  const ours = stayingVoters(view);
  const away = ours.filter((member) => !isServing(member));
  if (away.length > 0 || ours.length < Math.max(view.spec.replicas, 1)) {
    return working(`waiting for ${namesOf(away) || 'the new members'} to serve`);
  }
  const unsafe = whyUnsafe(view);
  if (unsafe !== undefined) return unsafe;
  // The field may have been edited since the check.
  const problems = serviceProblems(
    view,
    view.source.map(({ listed }) => listed),
  );
  if (problems.length > 0) return blocked(problems.join('; '));
  const switches = switchServices(view);
  if (switches.length > 0 || isSwitchSpreading(view))
    return working('switching the Services', ...switches);
  if (view.leader !== undefined) return removeNext(view, takeover);
  const leader = view.source.find(({ isLeader, isHealthy }) => isLeader && isHealthy);
  const [transferee] = successorsOf(view);
  return leader === undefined || transferee === undefined
    ? working('waiting for a leader that answers')
    : transfer(leader, transferee);
}

function isServing({ isHealthy, isPodReady, isCaughtUp, pod }: MemberView): boolean {
  return isHealthy && isPodReady && isCaughtUp && pod?.metadata.labels?.[LABEL_ROLE] === 'voter';
}

function removeNext(view: ClusterView, { source: records = [] }: Takeover): Step {
  const { source, counts, cluster, nowMs } = view;
  // Silent members go first, and then the highest ordinal, as when a StatefulSet shrinks.
  const [member] = [...source].sort(
    (a, b) => Number(a.isHealthy) - Number(b.isHealthy) || (a.name < b.name ? 1 : -1),
  );
  if (member === undefined || source.some(({ record, listed }) => record?.id !== listed.id)) {
    return working("recording the source's members");
  }
  const { name, listed, isHealthy, record } = member;
  const mustStop =
    takeoverSpecOf(cluster).removeWhenStopped === true || records.some(({ returned }) => returned);
  // Of two voters neither can stop, and the last member has no sibling through which to return.
  if (isHealthy && mustStop && counts.voters > 2) {
    return awaitUser(
      `stop ${name} and no other member; for a StatefulSet: ${pluginCommand(view, 'hand-over')} --scale-down=NAME`,
    );
  }
  if (!isHealthy && nowMs - (parseTime(record?.returned) ?? 0) < RETURNED_START_MS) {
    return working(`${name} has added itself again, and may be starting`);
  }
  if (!listed.isLearner && !canRemoveVoter(counts, isHealthy)) {
    return blocked(`removing ${name} would risk the quorum: start the members that are down`);
  }
  const event = normal('MemberRemoved', `removed ${name} (${listed.id}) of the source`);
  return working(`removing ${name}, ${source.length} of ${records.length} left`, {
    kind: 'memberRemove',
    memberId: listed.id,
    event,
  });
}
