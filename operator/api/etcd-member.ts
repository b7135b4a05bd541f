// The type of EtcdMember (etcd-ts.io/v1alpha1): the durable record of one member, created only by
// the operator. Its name is the member's identity and is never reused.
//
//    Pending --> Joining --> Syncing --> Voter <--> Dormant
//       |           |           |          |
//       +-----------+-----------+----------+--> Leaving --> (gone)
//
// A phase is written before its action, so that a restarted operator can continue after a crash.
import type { API_VERSION } from './etcd-cluster.ts';
import type { ObjectMeta } from './meta.ts';

export const MEMBER_PHASES = [
  'Pending',
  'Joining',
  'Syncing',
  'Voter',
  'Leaving',
  'Replacing',
  'Dormant',
] as const;

/**
 * Pending: recorded, not in the member list, nothing runs. Joining: being added as a learner.
 * Syncing: runs as a learner. Voter: votes. Leaving: to be removed, is not needed any more.
 * Replacing: the same, but another will take its place. Dormant: kept with its volume, does not run
 * (spec.replicas is 0).
 */
export type MemberPhase = (typeof MEMBER_PHASES)[number];

/** Whether a member in this phase is to be removed. */
export function isLeavingPhase(phase: MemberPhase | undefined): boolean {
  return phase === 'Leaving' || phase === 'Replacing';
}

/** Why a member leaves, which determines whether its volume is kept. */
export const LEAVE_REASONS = ['ScaleIn', 'Unhealthy', 'Corrupt', 'JoinFailed', 'Removed'] as const;
export type LeaveReason = (typeof LEAVE_REASONS)[number];

/** The desired state of a member. */
export interface EtcdMemberSpec {
  readonly clusterName: string;
  /**
   * The first member of a new cluster, which alone may be started with initial-cluster-state=new.
   */
  readonly seed: boolean;
  /** Recreated for an existing member whose object was deleted while its volume remained. */
  readonly adopted?: boolean;
}

/** The state of a member as the operator last observed it. */
export interface EtcdMemberStatus {
  readonly phase?: MemberPhase;
  /** Hexadecimal, as etcdctl prints it. Set once the member list shows it. */
  readonly memberID?: string;
  /**
   * The UID of the data volume, or of the Pod for medium Memory. Another UID means a lost volume.
   */
  readonly volumeUID?: string;
  /** The image that it restarts with while an upgrade waits for its backup. */
  readonly image?: string;
  /** True after the first status response. From then on the volume holds data. */
  readonly booted?: boolean;
  /** It has passed the checks of a takeover, and may wait as a learner without a deadline. */
  readonly verified?: boolean;
  /** The last container that answered before it was reported as started: "Pod UID/restarts". */
  readonly answeredContainer?: string;
  readonly phaseSince?: string;
  /** The start of the timer of its replacement. Each pause of that timer moves it forward. */
  readonly unhealthySince?: string;
  readonly timerPausedAt?: string;
  /** The node on which it last answered. A Pod that waits for that node does not name it. */
  readonly nodeName?: string;
  /** Configuration hash and image of the Pod with which it became unhealthy. */
  readonly failingWith?: string;
  /** Its applied index at that time, if reported. Progress in replaying resets the timer. */
  readonly appliedIndex?: number;
  readonly leaveReason?: LeaveReason;
  /** The removal is confirmed by the member list. The ID is never reused. */
  readonly removed?: boolean;
  /** The start time of the recovery in which it was forced into a single-member cluster. */
  readonly forcedFor?: string;
}

/** The operator's record of one member of a cluster. */
export interface EtcdMember {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: 'EtcdMember';
  readonly metadata: ObjectMeta;
  readonly spec: EtcdMemberSpec;
  readonly status?: EtcdMemberStatus;
}
