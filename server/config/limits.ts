// Configuration limits. etcd's own limits come from server/embed/config.go.

/**
 * Longest election timeout; above it a cluster without a leader is down for too long. etcd:
 * maxElectionMs.
 */
export const ELECTION_TIMEOUT_MS_MAX = 50_000;

/**
 * Smallest ratio of election timeout to heartbeat interval: a follower must be able to miss some
 * heartbeats.
 */
export const ELECTION_HEARTBEATS_MIN = 5;

/** Quota used for 0. etcd: server/storage/quota.go DefaultQuotaBytes. */
export const QUOTA_BYTES_DEFAULT: number = 2 * 1024 ** 3;

/** A higher request limit is accepted with a warning. etcd: recommendedMaxRequestBytes. */
export const REQUEST_BYTES_RECOMMENDED_MAX: number = 10 * 1024 ** 2;

/** bcrypt's own limits; a cost outside of them is replaced. */
export const BCRYPT_COST_MIN = 4;
export const BCRYPT_COST_MAX = 31;
export const BCRYPT_COST_DEFAULT = 10;

/** Smallest timeouts of connections between members. etcd: rafthttp.DefaultConnReadTimeout. */
export const RAFT_TIMEOUT_MS_MIN = 5000;

/** The values used when a flag is 0. */
export const BACKEND_BATCH_INTERVAL_MS_DEFAULT = 100;
export const SNAPSHOT_COUNT_DEFAULT = 10_000;
export const SNAPSHOT_CATCHUP_ENTRIES_DEFAULT = 5000;
export const COMPACTION_BATCH_LIMIT_DEFAULT = 1000;
export const COMPACTION_SLEEP_INTERVAL_MS_DEFAULT = 10;
export const WATCH_PROGRESS_NOTIFY_INTERVAL_MS_DEFAULT = 600_000;
export const WARNING_UNARY_REQUEST_DURATION_MS_DEFAULT = 300;

/** Shorter intervals create too many tiny files. Longer ones lose more than a backup would. */
export const ARCHIVE_INTERVAL_MS_MIN = 100;
export const ARCHIVE_INTERVAL_MS_MAX = 3_600_000;

/** A configuration file is a page or two; a larger one is the wrong file. */
export const CONFIG_FILE_BYTES_MAX: number = 1024 ** 2;

/** Maximum entries in a store batch. Matches COMMIT_ENTRIES_MAX in server/node. */
export const BACKEND_BATCH_LIMIT_MAX = 64;

/** Size at which a log file is rotated. etcd: lumberjack's default. */
export const LOG_FILE_MEGABYTES_DEFAULT = 100;

/** A shorter --disk-stall-timeout or --scrub-interval is most likely a mistake in the unit. */
export const DISK_DURATION_MS_MIN = 1000;

/** A number in a file that gives a duration below 1 ms was probably meant in another unit. */
export const UNITLESS_NS_LOW = 1e6;

/** A size below one page was probably meant in megabytes or gigabytes. */
export const SIZE_BYTES_LOW = 4096;

/** A shorter retention leaves no time to notice a loss, and may be "m" written for months. */
export const ARCHIVE_RETENTION_MS_LOW = 3_600_000;
