// Measures how full members are, and defragments them in turn: followers first, the leader after a
// leadership transfer. etcd answers nobody while it defragments; a member of ours goes on, and is
// done at once.
import type { EtcdClusterStatus, ResolvedSpec } from '../../api/etcd-cluster.ts';
import { formatBytes, parseQuantity } from '../../api/quantity.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { normal } from '../../model/action.ts';
import { moveLeader } from '../members/removal.ts';
import { DEFRAGMENT_MS_MAX, QUOTA_BYTES_DEFAULT } from '../view/limits.ts';
import type { Latches, Step } from '../view/step.ts';
import type { ClusterView, MemberView } from '../view/view.ts';

export type SpaceStatus = NonNullable<EtcdClusterStatus['space']>;

export interface Usage {
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly quotaBytes: number;
}

/** Undefined while the member does not answer. */
export function usageOf({ spec }: ClusterView, { answer }: MemberView): Usage | undefined {
  if (answer === undefined) return undefined;
  const quotaBytes = answer.dbQuotaBytes ?? quotaWanted(spec);
  return { sizeBytes: answer.dbSizeBytes, inUseBytes: answer.dbInUseBytes, quotaBytes };
}

/** What members are started with; those of before a roll have another one. */
export function quotaWanted({ options }: ResolvedSpec): number {
  const asked = parseQuantity(options.quotaBackendBytes ?? '0') ?? 0;
  return asked > 0 ? asked : QUOTA_BYTES_DEFAULT;
}

/** What the status says from now on, unless a step says more. */
export function keptSpace({ cluster, observed, list }: ClusterView): Latches {
  const before = cluster.status?.space;
  if (before === undefined) return {};
  const isKnown = list !== undefined && observed.alarms !== undefined;
  const isFull = !isKnown || observed.alarms.some(({ type }) => type === 'NOSPACE');
  const { fullSince: _, compacted: __, ...rest } = before;
  const space: SpaceStatus = isFull ? before : rest;
  return Object.keys(space).length === 0 ? {} : { space };
}

/** One at a time. Undefined when no member has enough to free. */
export function defragmentNext(
  view: ClusterView,
  reason: ConditionReason,
  isWorthIt: (usage: Usage) => boolean,
): Step | undefined {
  const space = view.cluster.status?.space ?? {};
  const due = view.members.filter((member) => {
    const usage = usageOf(view, member);
    return member.listed !== undefined && usage !== undefined && isWorthIt(usage);
  });
  const last = view.members.find(({ name }) => name === space.defragmenting);
  const isRecent = view.nowMs - (parseTime(space.defragmentedAt) ?? 0) < DEFRAGMENT_MS_MAX;
  if (last !== undefined && isRecent && (due.includes(last) || !last.isPodReady)) {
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
    latches: { space: { ...space, defragmenting: next.name, defragmentedAt } },
  };
}
