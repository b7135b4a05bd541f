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

/** Time ranges that the condition Archived names: its message is read in one line. */
export const ARCHIVE_RANGES_NAMED_MAX = 4;

/**
 * From recording a member to its first response. Pulling an image and binding a volume take up to
 * ten minutes.
 */
export const JOIN_DEADLINE_MS = 600_000;
/** From the first response to promotion: enough for 8 GiB over a slow network. */
export const SYNC_DEADLINE_MS = 3_600_000;
/** After learners that failed, the next waits 1, 2, 4 ... minutes, at most half an hour. */
export const JOIN_BACKOFF_MS_MIN = 60_000;
export const JOIN_BACKOFF_MS_MAX = 1_800_000;

/** How far a caught-up member may lag behind the leader: etcd's own catch-up margin. */
export const CAUGHT_UP_ENTRIES = 5_000;

/**
 * Interval between expansion attempts. The operator cannot see when a storage class is corrected,
 * and until then every attempt is refused.
 */
export const GROWTH_RETRY_MS = 60_000;

/** A smaller volume has room for the database, its log and snapshots, and for growth. */
export const SHRINK_ROOM_FRACTION = 0.5;

/** How often the progress of a member that replays its log is checked and recorded. */
export const REPLAY_POLL_MS = 30_000;

/** The number of replacement times to retain; covers the largest maxPerHour. */
export const REPLACEMENTS_KEPT = 60;

/**
 * Published sizes and lags follow the real ones in steps, so that a busy cluster does not make a
 * busy API server.
 */
export const STEADY_FRACTION = 0.25;
export const LAG_STEP_ENTRIES = 1_000;

/** Attempts to find an unused name. A cluster uses about a dozen out of 14 million. */
export const NAME_ATTEMPTS = 32;

/** Exponential backoff for refused writes, since quotas and webhooks recover. */
export const REFUSED_WAIT_MS_MIN = 1_000;
export const REFUSED_WAIT_MS_MAX = 60_000;
/**
 * Refusals of a member's new Pod, about 15 s of them, before it gets a Pod of the former spec. A
 * ResourceQuota takes a moment to notice that the old Pod is gone.
 */
export const REFUSALS_BEFORE_FALLBACK = 5;
/** Repeats of a write without backoff, so that a manual mistake or two is corrected immediately. */
export const REPEATS_AT_ONCE = 2;
/**
 * Further repeats mean a conflicting controller or a failing Pod. Matches the kubelet's restart
 * backoff.
 */
export const REPEATED_WAIT_MS_MIN = 10_000;
export const REPEATED_WAIT_MS_MAX = 300_000;
/** A write that lasted this long is not contested, and its backoff is reset. */
export const HELD_AFTER_MS = 600_000;
/**
 * A Pod that lasted this long did not fail at once: the nodes of a cluster may be drained one after
 * the other.
 */
export const POD_HELD_AFTER_MS = 60_000;
/** How long a dry run stays valid at most. */
export const CHECK_VALID_MS = 600_000;

/** Below this share of the quota there is space for more writes, so the alarm is disarmed. */
export const FREE_ENOUGH_FRACTION = 0.8;
/** A defragmentation that frees less of the database is not worth the pause. */
export const RECLAIM_FRACTION_MIN = 0.05;
/** Each growth restarts all members: from 2Gi to 64Gi there are five. */
export const GROWTH_FACTOR = 2;
/** Time to expand volumes and restart members one by one. Taking longer indicates a fault. */
export const GROWTH_MS_MAX = 600_000;
/** Compaction frees records in the background after the call returns. */
export const COMPACTION_MS = 5_000;
/** Without a new revision, a compaction is repeated only in case it failed. */
export const COMPACT_AGAIN_MS = 300_000;
/**
 * A new revision means that keys were deleted. Still wait, since leases expire constantly and a
 * roll needs a chance to run.
 */
export const COMPACT_DELETED_MS = 30_000;
/** etcd copies a few hundred MiB in a second. */
export const DEFRAGMENT_MS_MAX = 600_000;
/** Under NOSPACE, the delay before retrying on a member that serves but has not shrunk. */
export const DEFRAGMENT_RETRY_MS = 60_000;

/** A cluster of one elects itself in seconds. */
export const ALONE_DEADLINE_MS = 60_000;

/** The time that a member's startup probe allows (specs/probes.ts). */
export const START_MS_MAX = 1_800_000;
/** A container that has run before and gets this far is not in a crash loop. */
export const STEADY_START_MS = 60_000;

/** Renew at this share of a certificate's lifetime. The rest covers weeks of operator downtime. */
export const RENEWED_AT_FRACTION: number = 2 / 3;

/**
 * Time for a Secret to reach a container that does not report its files. The kubelet syncs once a
 * minute, from a cache that may be another minute old.
 */
export const FILES_ARRIVE_MS = 150_000;

/** A watch reports changes of backup Pods. This poll is for deadlines and retries. */
export const BACKUP_POLL_MS = 5_000;
/** Before the second attempt; twice as long before each further one. */
export const BACKUP_RETRY_MS = 15_000;

/** Minimum interval between writes of restore progress, which changes in every round. */
export const RESTORE_PROGRESS_MS = 5_000;

/** Twice the kubelet's longest back-off: a container in a crash loop has ended again by then. */
export const RESTART_MS_MAX = 600_000;
/** After the grace period a live kubelet needs seconds to unmount volumes and remove the Pod. */
export const TERMINATION_SLACK_MS = 30_000;
/** For the Pod that fetches a backup to start: as long as a new member may take. */
export const RESTORE_START_MS_MAX: number = JOIN_DEADLINE_MS;
/** Refusals of that Pod or its volume, about a minute of them: a backup may hold the quota. */
export const RESTORE_REFUSALS_MAX = 7;
/** How far a restore time may be ahead of the operator's clock, to allow for clock skew. */
export const RESTORE_AHEAD_MS_MAX = 60_000;
/** Time for the leader to write to the archive after its interval has elapsed. */
export const ARCHIVE_WRITE_MS = 5_000;

/** Tolerated clock skew between two operators, or across a clock correction. */
export const CLOCK_SKEW_MS_MAX = 5_000;

/** A wait is reported after this time, so that with the next round it is within a minute. */
export const WAIT_REPORT_MS = 45_000;
/** Events expire after an hour: a wait that lasts is reported again before that. */
export const WAIT_REMINDER_MS = 1_800_000;

/** Time to replace a Pod, including an image pull. A longer stop counts as a lost quorum. */
export const PLANNED_STOP_MS_MAX = 300_000;

/** A kubelet checks its volumes once a minute. After two checks, it will not resize online. */
export const ONLINE_RESIZE_MS = 150_000;

/** A repair can be over between two rounds, so it stays in the condition for a while. */
export const REPAIR_SHOWN_MS: number = 60 * 60_000;

/**
 * The wait between moves to a preferred zone starts here and doubles, since each extends all
 * leases.
 */
export const LEADER_BACKOFF_MS_MIN: number = 60_000;
/** A zone whose link keeps failing then costs one election an hour. */
export const LEADER_BACKOFF_MS_MAX: number = 60 * 60_000;

/**
 * A failed check of a takeover's source runs again after this time, since the source may change.
 */
export const CHECK_AGAIN_MS = 45_000;
/**
 * Time for kube-proxy on every node to follow a switched Service, before clients must reconnect.
 */
export const SERVICE_SWITCH_MS = 5_000;
/** Lets the job that evicts members finish, so that it does not evict their successors too. */
export const EVICTION_PAUSE_MS = 30_000;
/** An eviction is repaired within minutes, but its cause remains, so it stays in the condition. */
export const EVICTION_SHOWN_MS = 3_600_000;
/** A member of the source that has just added itself is silent because it is starting. */
export const RETURNED_START_MS = 60_000;
/** A joining member holds the received database, its converted copy, and the log. */
export const JOIN_ROOM_FACTOR = 3;

/** How fast Go etcd hashes its database on a busy machine: 422 MB took 16 s. */
export const HASH_BYTES_PER_SECOND: number = 25 * 1024 ** 2;
/** A pause of writes up to this is like a change of leader, and is below etcd's shortest lease. */
export const HASH_PAUSE_MS_MAX = 1_000;

/**
 * In multiples of replacement.unhealthyAfter, the wait for a closed node that is down, or while it
 * is unknown whether another is free. Half an hour covers a reboot with a firmware update.
 */
export const CLOSED_NODE_WAIT_FACTOR = 6;
/** The wait for an uncordoned node that is down while no other is free. It covers a slow reboot. */
export const LAST_NODE_WAIT_FACTOR = 3;

/** Time until a condition that cannot be refreshed turns Unknown. It covers two late responses. */
export const CONDITION_AGE_MS_MAX = 30_000;

/** Time for members on adopted volumes to start, before the status mentions deleting their data. */
export const ADOPTED_START_MS = 120_000;

/** Clients that a condition names as holding up a CA rotation. More would not be read. */
export const CLIENTS_NAMED_MAX = 5;

/**
 * How long clients of an old CA can hold up its rotation. Certificates of 90 days are renewed with
 * 30 left, so theirs are still valid then.
 */
export const OLD_CLIENTS_WAIT_MS_MAX: number = 28 * 86_400_000;

/** That wait also ends this long before the old CA or the members' old certificate expires. */
export const OLD_CLIENTS_MARGIN_MS = 3_600_000;

/** An issuer whose CA is due for renewal is asked this often, since it may charge for each time. */
export const ISSUER_ASKED_MS = 86_400_000;

/** The same on the CA's last day and after it, and while an EtcdUser waits for the new CA. */
export const ISSUER_URGED_MS = 3_600_000;

/** kubectl and Helm delete the objects of one manifest within this time of each other. */
export const DELETED_TOGETHER_MS = 3_000;

/** A member without its claim and its Pod cannot recover, unless a tool restores the claim now. */
export const GONE_WAIT_MS = 30_000;
