// Distinguishes a planned interruption from a lost quorum. One or two voters lose the quorum during
// a restart, and a hibernated cluster needs time to resume. Neither is an emergency unless it fails
// or takes too long.
import type { ConditionDraft } from '../../api/conditions.ts';
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import { formatTime, parseTime } from '../../api/time.ts';
import { isFailing } from '../view/pod-problems.ts';
import { quorumOf } from '../view/quorum.ts';
import type { Step } from '../view/step.ts';
import { type ClusterView, stayingVoters } from '../view/view.ts';

/** Time to replace a Pod, including an image pull. A longer stop counts as a lost quorum. */
const PLANNED_STOP_MS_MAX = 300_000;

type PlannedStop = Pick<EtcdClusterStatus, 'plannedStop'>;

export function plannedStopIn(view: ClusterView, step: Step): PlannedStop {
  const { cluster, counts, list, members, nowMs } = view;
  const voters = stayingVoters(view);
  const stopsVoter = step.actions.some(
    (action) =>
      action.kind === 'deletePod' && voters.some((it) => it.name === action.name && it.isHealthy),
  );
  const isWaking = step.reason === 'Waking' && step.actions.length > 0;
  if (isWaking || (stopsVoter && counts.healthy - 1 < quorumOf(counts.voters))) {
    return { plannedStop: { since: formatTime(nowMs) } };
  }
  const { plannedStop } = cluster.status ?? {};
  if (plannedStop === undefined) return {};
  const isOver = list !== undefined && voters.every((it) => it.isHealthy && it.isPodReady);
  const isLate = nowMs - (parseTime(plannedStop.since) ?? 0) >= PLANNED_STOP_MS_MAX;
  const hasFailed = members.some((it) => isFailing(it) || it.isVolumeLost || it.isNodeLost);
  return isOver || isLate || hasFailed ? {} : { plannedStop };
}

export function duringStop(
  drafts: readonly ConditionDraft[],
  { plannedStop }: PlannedStop,
): readonly ConditionDraft[] {
  if (plannedStop === undefined) return drafts;
  return drafts.map((draft) => {
    if (draft.reason !== 'QuorumLost') return draft;
    const status = draft.type === 'Progressing' ? 'True' : draft.status;
    const message = 'no quorum until the members have started again, as planned';
    return { ...draft, status, reason: 'Restarting', message };
  });
}
