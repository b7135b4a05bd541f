// The waits and bounds of the planner, each with its reason.

/** A change was made: look again as soon as its effect can be seen. */
export const REQUEUE_AFTER_ACT_MS = 1_000;
/** Waiting for a Pod, an election, a learner. */
export const REQUEUE_WAITING_MS = 3_000;
/**
 * etcd's membership has no watch; the status must not be older than 30 s, and one missed look must
 * not make it so.
 */
export const REQUEUE_STEADY_MS = 10_000;

/**
 * How far the archive of the log may be behind, beside its interval: S3 is slow or away for so long
 * now and then, and members catch up.
 */
export const ARCHIVE_LAG_MS_MAX = 60_000;

/** Time ranges that the condition Archived names: its message is read in one line. */
export const ARCHIVE_RANGES_NAMED_MAX = 4;

/**
 * From being recorded to the first answer: pulling an image and binding a volume take minutes, not
 * more than ten.
 */
export const JOIN_DEADLINE_MS = 600_000;
/** From the first answer to the vote: 8 GiB over a slow network. */
export const SYNC_DEADLINE_MS = 3_600_000;
/** After learners that failed, the next waits 1, 2, 4 ... minutes, at most half an hour. */
export const JOIN_BACKOFF_MS_MIN = 60_000;
export const JOIN_BACKOFF_MS_MAX = 1_800_000;

/**
 * Entries behind the leader with which a member still counts as caught up: etcd's own catch-up
 * margin.
 */
export const CAUGHT_UP_ENTRIES = 5_000;

/**
 * Between two tries to grow volumes: the operator cannot see that a storage class was corrected,
 * and each try is a request that is refused.
 */
export const GROWTH_RETRY_MS = 60_000;

/** A smaller volume has room for the database, its log and snapshots, and for growth. */
export const SHRINK_ROOM_RATIO = 0.5;

/** A member that replays its log is looked at, and written about, this often. */
export const REPLAY_LOOK_MS = 30_000;

/** Times of replacements that are kept: more than maxPerHour can be. */
export const REPLACEMENTS_KEPT = 60;

/**
 * Published sizes and lags follow the real ones in steps, so that a busy cluster does not make a
 * busy API server.
 */
export const STEADY_RATIO = 0.25;
export const DB_SIZE_STEP_BYTES = 16_777_216;
export const LAG_STEP_ENTRIES = 1_000;

/** Attempts at a name that is not taken; a cluster has a dozen names of 14 million. */
export const NAME_ATTEMPTS = 32;

/**
 * A refused write is tried again after this time, doubled each time: quotas and webhooks come back.
 */
export const REFUSED_WAIT_MS_MIN = 1_000;
export const REFUSED_WAIT_MS_MAX = 60_000;
/** Writes of the same that are done at once: a person's slip is put right, and so is the next. */
export const REPEATS_AT_ONCE = 2;
/**
 * Then it is a fight with another program, or a Pod that cannot live: kubelet's own patience with
 * containers.
 */
export const REPEATED_WAIT_MS_MIN = 10_000;
export const REPEATED_WAIT_MS_MAX = 300_000;
/** What held for so long is not fought over: the next time is the first again. */
export const HELD_AFTER_MS = 600_000;
/**
 * A Pod that lasted this long did not fail at once: the nodes of a cluster may be drained one after
 * the other.
 */
export const POD_HELD_AFTER_MS = 60_000;
/**
 * How long a dry run of a Pod speaks for the next one: a roll of nine members, each of which takes
 * a minute.
 */
export const CHECK_VALID_MS = 600_000;

/** etcd's quota where none is set. etcd: server/storage/quota.go DefaultQuotaBytes. */
export const QUOTA_BYTES_DEFAULT: number = 2 * 1024 ** 3;
/** With less of the quota in use than this, writes may go on for a while: the alarm is disarmed. */
export const FREE_ENOUGH_RATIO = 0.8;
/** A defragmentation that frees less of the database is not worth the pause. */
export const RECLAIM_RATIO_MIN = 0.05;
/** Each growth restarts all members: from 2Gi to 64Gi there are five. */
export const GROWTH_FACTOR = 2;
/** For volumes to grow, and members to be restarted one at a time; after it something is wrong. */
export const GROWTH_MS_MAX = 600_000;
/** Compaction frees records in the background, after it was answered. */
export const COMPACTION_MS = 5_000;
/** Without a new revision, a compaction is repeated only in case it failed. */
export const COMPACT_AGAIN_MS = 300_000;
/** With one, keys were deleted. Not at once: leases expire all the time, and a roll needs turns. */
export const COMPACT_DELETED_MS = 30_000;
/** etcd copies a few hundred MiB in a second. */
export const DEFRAGMENT_MS_MAX = 600_000;
/** While writes are refused, a member that serves and has not shrunk is asked again this soon. */
export const DEFRAGMENT_RETRY_MS = 60_000;

/** A cluster of one elects itself in seconds. */
export const ALONE_DEADLINE_MS = 60_000;

/** What the startup probe of a member allows (specs/probes.ts). */
export const START_MS_MAX = 1_800_000;
/** A container that has run before and gets this far is not in a crash loop. */
export const STEADY_START_MS = 60_000;

/** Of a certificate's life: what is left is enough for an operator that was away for weeks. */
export const RENEWED_AT_RATIO: number = 2 / 3;

/**
 * From a Secret to the files of a container that does not tell what it has read: kubelet looks once
 * a minute, at what it may have known for another.
 */
export const FILES_ARRIVE_MS = 150_000;

/** A Pod that saves a backup is told of by its watch; this is for what no event tells: time. */
export const BACKUP_LOOK_MS = 5_000;
/** Before the second attempt; twice as long before each further one. */
export const BACKUP_RETRY_MS = 15_000;

/** Progress of a restore is written no more often: it changes at every look. */
export const RESTORE_PROGRESS_MS = 5_000;

/** Twice the kubelet's longest back-off: a container in a crash loop has ended again by then. */
export const RESTART_MS_MAX = 600_000;
/** After the grace period a live kubelet needs seconds to unmount volumes and remove the Pod. */
export const TERMINATION_SLACK_MS = 30_000;
/** For the Pod that fetches a backup to start: as long as a new member may take. */
export const RESTORE_START_MS_MAX: number = JOIN_DEADLINE_MS;
/** Refusals of that Pod or its volume, about a minute of them: a backup may hold the quota. */
export const RESTORE_REFUSALS_MAX = 7;
/** A moment to restore may be this far ahead of the operator's clock: clocks differ. */
export const RESTORE_AHEAD_MS_MAX = 60_000;
/** For the leader to write a round of its archive, after the interval. */
export const ARCHIVE_WRITE_MS = 5_000;

/** Clocks of two operators, and of one that is being corrected, may differ by so much. */
export const CLOCK_SKEW_MS_MAX = 5_000;

/** A wait is reported after this time, so that with the next round it is within a minute. */
export const WAIT_REPORT_MS = 45_000;
/** Events expire after an hour: a wait that lasts is reported again before that. */
export const WAIT_REMINDER_MS = 1_800_000;

/** A Pod ends and the next one starts, with an image to pull: any longer is a lost quorum. */
export const PLANNED_STOP_MS_MAX = 300_000;

/** A kubelet looks at its volumes once a minute: after two looks it will not resize online. */
export const ONLINE_RESIZE_MS = 150_000;
