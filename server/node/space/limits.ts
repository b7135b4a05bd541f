// The thresholds of plan-space.ts. A level is the free space of a disk in multiples of its reserve.

/** The level below which a member frees space, early enough to finish before it refuses writes. */
export const DISK_TIGHT_LEVEL = 1.5;

/** The level at which a shortage ends. The margin keeps the next writes from starting another. */
export const DISK_CLEARED_LEVEL = 1.25;

/** The level below which a member steps back. It leaves enough space to remove deleted records. */
export const DISK_OUT_LEVEL = 0.5;

/** The level after catching up at which it returns. The margin keeps it from flapping. */
export const DISK_REJOIN_LEVEL: number = 5 / 8;

/** The least level of a member that is about to free space, or that rejoins early. */
export const DISK_LAST_LEVEL: number = 1 / 8;

/** The resolution of a backlog summary. A smaller backlog fits any disk. */
export const BACKLOG_BYTES_MIN = 4096;

/** NOSPACE clears below this share of the quota, so that the next few writes do not raise it. */
export const QUOTA_CLEARED_FRACTION = 0.95;

/** The least gain, as a fraction of the reserve, that justifies ending a transfer or a rewrite. */
export const WORTHWHILE_RESERVE_FRACTION: number = 1 / 8;

/** The least gain that justifies a rewrite which ends a shortage. */
export const SHORT_GARBAGE_FRACTION: number = 1 / 64;

/** The gain, as a fraction of the free space, at which a rewrite starts while it still fits. */
export const GAINED_FREE_FRACTION: number = 1 / 2;

/** The most log that is kept for an archive or a peer: twenty minutes of 500 Pods a second. */
export const KEPT_LOG_BYTES_MAX: number = 8 * 1024 * 1024 * 1024;

/** The fraction of the quota for kept log beside a full store, so that a member can still join. */
export const KEPT_LOG_QUOTA_FRACTION: number = 1 / 8;

/** The smallest write that a reclaim delays. The renewals of leader elections are smaller. */
export const PACED_BYTES_MIN = 1024;

/** The longest delay of a write, which is well within the timeouts of clients. */
export const PACED_WAIT_MS = 1000;
export const PACED_POLL_MS = 50;
