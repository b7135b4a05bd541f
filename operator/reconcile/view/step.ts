// A concern returns undefined, so that the next concern runs, or a step, which ends the search. A
// step without actions is a wait, and reports its reason.
import type { EtcdClusterStatus } from '../../api/etcd-cluster.ts';
import type { EtcdMemberStatus } from '../../api/etcd-member.ts';
import type { ConditionReason } from '../../api/reasons.ts';
import { formatTime } from '../../api/time.ts';
import { type Action, type EventText, normal } from '../../model/action.ts';
import type { Blocker } from './blocker.ts';
import type { ClusterView, MemberView } from './view.ts';

/** Status fields that only the planner's own actions change. */
export type Latches = Pick<
  EtcdClusterStatus,
  | 'clusterID'
  | 'clusterToken'
  | 'recentReplacements'
  | 'joinFailures'
  | 'lastJoinFailure'
  | 'seedsLost'
  | 'restored'
  | 'restoring'
  | 'restoreRequest'
  | 'lastRestore'
  | 'growthSize'
  | 'lastGrowth'
  | 'recovery'
  | 'space'
  | 'volumeSize'
  | 'grown'
  | 'leadership'
>;

export interface Step {
  readonly actions: readonly Action[];
  readonly reason: ConditionReason;
  readonly message: string;
  /**
   * False if the step cannot progress by itself. Progressing is then False, with the same reason.
   */
  readonly isMoving?: boolean;
  /** Set if the step waits because a member must not be stopped. */
  readonly blocker?: Blocker;
  readonly latches?: Latches;
  /** The URL schemes that members use from now on; see encryption.ts. */
  readonly encryption?: Pick<EtcdClusterStatus, 'encrypted' | 'opened'>;
}

export type Concern = (view: ClusterView) => Step | undefined;

/** The write that moves a member on to another phase, with its event. */
export function changePhase(
  view: ClusterView,
  member: MemberView,
  change: EtcdMemberStatus,
  event?: EventText,
): Action & { readonly kind: 'patchMember' } {
  const { name, uid = '', resourceVersion = '' } = member.object.metadata;
  const isSame = change.phase === member.object.status?.phase;
  const phaseSince = isSame ? member.object.status?.phaseSince : formatTime(view.nowMs);
  return {
    kind: 'patchMember',
    name,
    uid,
    resourceVersion,
    status: {
      ...member.object.status,
      ...(phaseSince === undefined ? {} : { phaseSince }),
      ...change,
    },
    event: event ?? normal('PhaseChanged', `${name}: ${member.phase} -> ${change.phase}`),
  };
}

/** Clears the member's unhealthy timer and its reason for leaving. */
export function withoutMarks(member: MemberView): MemberView {
  const {
    leaveReason: _,
    unhealthySince: __,
    appliedIndex: ___,
    timerPausedAt: ____,
    ...kept
  } = member.object.status ?? {};
  const status: EtcdMemberStatus = kept;
  return { ...member, object: { ...member.object, status } };
}
