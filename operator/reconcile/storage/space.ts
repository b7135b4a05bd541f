// Measures how full members are, and defragments them in turn: followers first, the leader after a
// leadership transfer. etcd serves no requests while it defragments, whereas an etcd-ts member
// keeps serving.

import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { formatBytes } from '../../api/quantity.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { normal } from '../../model/action.ts';
import { moveLeader } from '../members/successors.ts';
import { hasOldConfig, isWaiting } from '../view/pod-problems.ts';
import type { Latches, Step } from '../view/step.ts';
import { type Usage, usageOf } from '../view/usage.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

/** etcd copies a few hundred MiB in a second. */
const DEFRAGMENT_MS_MAX = 600_000;
/** Under NOSPACE, the delay before retrying on a member that serves but has not shrunk. */
const DEFRAGMENT_RETRY_MS = 60_000;

export type SpaceStatus = NonNullable<EtcdClusterStatus['space']>;

/** Carries status.space forward, unless a step overrides it. */
export function keptSpace(view: ClusterView): Latches {
  const space = spaceOf(view);
  return Object.keys(space).length === 0 ? {} : { space };
}

/** status.space without the latches whose cause has ended. */
export function spaceOf(view: ClusterView): SpaceStatus {
  const { cluster, observed, list } = view;
  const before = cluster.status?.space ?? {};
  const { defragmenting: _, defragmentingBytes: __, ...idle } = before;
  const space = defragmentingMember(view) === undefined ? idle : before;
  const isKnown = list !== undefined && observed.alarms !== undefined;
  const isFull = !isKnown || observed.alarms.some(({ type }) => type === 'NOSPACE');
  const { fullSince: ___, ...rest } = withoutCompaction(space);
  return isFull ? space : rest;
}

export function withoutCompaction(space: SpaceStatus): SpaceStatus {
  const { compacted: _, compactedRevision: __, ...rest } = space;
  return rest;
}

/**
 * The member being defragmented, until it is ready with a smaller database or its process exits.
 */
function defragmentingMember({ cluster, members, nowMs }: ClusterView): MemberView | undefined {
  const { defragmenting, defragmentingBytes = 0, defragmentedAt } = cluster.status?.space ?? {};
  const member = members.find(({ name }) => name === defragmenting);
  const sinceMs = parseTime(defragmentedAt) ?? 0;
  if (member?.pod === undefined || nowMs - sinceMs >= DEFRAGMENT_MS_MAX) return undefined;
  const isNewPod = (parseTime(member.pod.metadata.creationTimestamp) ?? 0) > sinceMs;
  if (isNewPod || member.isNodeLost || isWaiting(member)) return undefined;
  const isSmaller = member.answer !== undefined && member.answer.dbSizeBytes < defragmentingBytes;
  return isSmaller && member.isPodReady ? undefined : member;
}

/** One at a time. Undefined when no member has enough to free. */
export function defragmentNext(
  view: ClusterView,
  reason: ConditionReason,
  isWorthIt: (usage: Usage) => boolean,
): Step | undefined {
  const space = spaceOf(view);
  const due = view.members.filter((member) => {
    const usage = usageOf(view, member);
    return member.listed !== undefined && usage !== undefined && isWorthIt(usage);
  });
  const last = defragmentingMember(view);
  const retryMs = reason === 'FreeingSpace' ? DEFRAGMENT_RETRY_MS : DEFRAGMENT_MS_MAX;
  const isRecent = view.nowMs - (parseTime(space.defragmentedAt) ?? 0) < retryMs;
  const isServing = last?.isPodReady === true && last.answer !== undefined;
  if (last !== undefined && (!isServing || (isRecent && due.includes(last)))) {
    // The changed spec may have a larger quota.
    if (isServing && view.members.some((member) => hasOldConfig(view, member))) return undefined;
    return { actions: [], reason, message: `waiting for ${last.name}, which is defragmented` };
  }
  const next = due.find((member) => !member.isLeader) ?? due[0];
  if (next?.listed === undefined) return undefined;
  const handOver = next.isLeader ? moveLeader(view, next, reason) : undefined;
  if (handOver !== undefined) return handOver;
  const { sizeBytes = 0, inUseBytes = 0 } = usageOf(view, next) ?? {};
  const sizes = `${formatBytes(inUseBytes)} of ${formatBytes(sizeBytes)} in use`;
  const event = normal('Defragmented', `defragmented ${next.name}: ${sizes}`);
  const defragmentedAt = formatTime(view.nowMs);
  return {
    actions: [{ kind: 'maintain', work: { kind: 'defragment', memberId: next.listed.id }, event }],
    reason,
    message: `defragmenting ${next.name}`,
    latches: {
      space: { ...space, defragmenting: next.name, defragmentingBytes: sizeBytes, defragmentedAt },
    },
  };
}
