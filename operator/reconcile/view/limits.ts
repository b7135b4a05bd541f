// The waits and bounds of the planner, each with its reason.

/** After an action, reconcile again as soon as its effect is observable. */
export const REQUEUE_AFTER_ACT_MS = 1_000;
/** Waiting for a Pod, an election, a learner. */
export const REQUEUE_WAITING_MS = 3_000;
/**
 * etcd's membership has no watch. The status must be at most 30 s old, even after a missed poll.
 */
export const REQUEUE_STEADY_MS = 10_000;

/**
 * Allowed archive lag in addition to its interval. S3 is occasionally slow or unavailable for this
 * long, and members catch up.
 */
export const ARCHIVE_LAG_MS_MAX = 60_000;

/**
 * From recording a member to its first response. Pulling an image and binding a volume take up to
 * ten minutes.
 */
export const JOIN_DEADLINE_MS = 600_000;
/** From the first response to promotion: enough for 8 GiB over a slow network. */
export const SYNC_DEADLINE_MS = 3_600_000;

/**
 * Interval between expansion attempts. The operator cannot see when a storage class is corrected,
 * and until then every attempt is refused.
 */
export const GROWTH_RETRY_MS = 60_000;

/** A smaller volume has room for the database, its log and snapshots, and for growth. */
export const SHRINK_ROOM_FRACTION = 0.5;

/**
 * Published sizes and lags follow the real ones in steps, so that a busy cluster does not make a
 * busy API server.
 */
export const STEADY_FRACTION = 0.25;
export const LAG_STEP_ENTRIES = 1_000;

/** Below this share of the quota there is space for more writes, so the alarm is disarmed. */
export const FREE_ENOUGH_FRACTION = 0.8;
/** Each growth restarts all members: from 2Gi to 64Gi there are five. */
export const GROWTH_FACTOR = 2;

/** The time that a member's startup probe allows (specs/probes.ts). */
export const START_MS_MAX = 1_800_000;
/** A container that has run before and gets this far is not in a crash loop. */
export const STEADY_START_MS = 60_000;

/** Renew at this share of a certificate's lifetime. The rest covers weeks of operator downtime. */
export const RENEWED_AT_FRACTION: number = 2 / 3;

/** A watch reports changes of backup Pods. This poll is for deadlines and retries. */
export const BACKUP_POLL_MS = 5_000;

/** Twice the kubelet's longest back-off: a container in a crash loop has ended again by then. */
export const RESTART_MS_MAX = 600_000;
/** After the grace period a live kubelet needs seconds to unmount volumes and remove the Pod. */
export const TERMINATION_SLACK_MS = 30_000;
/** For the Pod that fetches a backup to start: as long as a new member may take. */
export const RESTORE_START_MS_MAX: number = JOIN_DEADLINE_MS;
/** Refusals of that Pod or its volume, about a minute of them: a backup may hold the quota. */
export const RESTORE_REFUSALS_MAX = 7;
/** Time for the leader to write to the archive after its interval has elapsed. */
export const ARCHIVE_WRITE_MS = 5_000;

/** Tolerated clock skew between two operators, or across a clock correction. */
export const CLOCK_SKEW_MS_MAX = 5_000;

/** A wait is reported after this time, so that with the next round it is within a minute. */
export const WAIT_REPORT_MS = 45_000;
/** Events expire after an hour: a wait that lasts is reported again before that. */
export const WAIT_REMINDER_MS = 1_800_000;

/** A joining member holds the received database, its converted copy, and the log. */
export const JOIN_ROOM_FACTOR = 3;

/** Time until a condition that cannot be refreshed turns Unknown. It covers two late responses. */
export const CONDITION_AGE_MS_MAX = 30_000;

/** Time for members on adopted volumes to start, before the status mentions deleting their data. */
export const ADOPTED_START_MS = 120_000;

/** kubectl and Helm delete the objects of one manifest within this time of each other. */
export const DELETED_TOGETHER_MS = 3_000;
