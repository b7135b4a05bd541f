// The thresholds of plan-space.ts. A level is the free space of a disk in multiples of its reserve.

/** Dropping and reclaiming begin here, so that they are done before any write is refused. */
export const DISK_TIGHT_LEVEL = 1.5;

/** A member has room again from here on, so that the next few writes do not end that. */
export const DISK_CLEARED_LEVEL = 1.25;

/** What is left here is enough to remove deleted records. */
export const DISK_OUT_LEVEL = 0.5;

/** A member does not rejoin if catching up would leave less than this. */
export const DISK_LAST_LEVEL: number = 1 / 8;

/** The first row of a member's table of its log: less than this is no concern for any disk. */
export const BACKLOG_BYTES_MIN = 4096;

/** NOSPACE clears below this share of the quota, so that the next few writes do not raise it. */
export const QUOTA_CLEARED_SHARE = 0.95;

/** Less than this part of the reserve is not worth ending a transfer or rewriting tables. */
export const WORTHWHILE_RESERVE_PART: number = 1 / 8;

/** The same for deleted records whose removal ends a shortage. */
export const SHORT_GARBAGE_PART: number = 1 / 64;

/** A removal that adds this much to the free space is due, since it may soon not fit any more. */
export const GAINED_FREE_FRACTION: number = 1 / 2;

/** Log that is kept for an archive or a peer: twenty minutes of 500 Pods a second at most. */
export const KEPT_LOG_BYTES_MAX: number = 8 * 1024 * 1024 * 1024;

/** This much of the quota may be kept even beside a full store, so that a member can still join. */
export const KEPT_LOG_QUOTA_FRACTION: number = 1 / 8;

/** Smaller writes, such as the renewals of leader elections, never wait for a removal. */
export const PACED_BYTES_MIN = 1024;

/** A write waits this long at most, which is well within the timeouts of clients. */
export const PACED_WAIT_MS = 1000;
export const PACED_LOOK_MS = 50;
