// Owns the numbers of the archive, with the reason for each.

/**
 * A segment is finished at this size even before its time: a reader holds one in memory, and a
 * member that fell behind catches up in pieces of it.
 */
export const SEGMENT_BYTES_MAX: number = 8 * 1024 * 1024;

/**
 * Committed entries that a member keeps until they are archived: 40 s at 5,000 puts of 300 bytes a
 * second, ten minutes of a busy Kubernetes. Beyond that the oldest go, and a new chain begins.
 */
export const RECENT_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Entries from before its raft snapshot that a member reads at a start, in case that all members
 * were killed before those were archived: 10 s at 5,000 puts of 300 bytes a second.
 */
export const BEFORE_SNAPSHOT_BYTES: number = 16 * 1024 * 1024;

/**
 * A base is due when the log since the last one is as large as the database, but not before it has
 * this size: replaying so much takes seconds, less than a snapshot more is worth.
 */
export const BASE_LOG_BYTES_MIN: number = 64 * 1024 * 1024;

/** Oldest base while the cluster is written to: retention frees space by whole bases. */
export const BASE_AGE_MS_MAX: number = 24 * 60 * 60 * 1000;

/** Pause after a base that failed: each attempt costs a snapshot of the database. */
export const BASE_RETRY_MS = 60_000;

/** Pause after a verification without a verdict: each attempt fetches the whole base. */
export const VERIFY_RETRY_MS: number = 5 * 60 * 1000;

/** A verification that takes longer hangs, and holds up the next base: 8 GiB take minutes. */
export const VERIFY_MS_MAX: number = 60 * 60 * 1000;

/** Disk that a verification needs, in databases: the fetched file and the store made of it. */
export const VERIFY_ROOM_RATIO = 2;

/**
 * Memory that a verification is expected to need at least: Node, and the write buffers of RocksDB.
 * Beyond that it needs what the member does, which has the same index.
 */
export const VERIFY_MEMORY_BYTES_MIN: number = 256 * 1024 * 1024;

/**
 * The newest base and the log after it are verified again after this time: four times between two
 * bases of a quiet cluster, each at the price of one restore.
 */
export const VERIFY_INTERVAL_MS: number = 6 * 60 * 60 * 1000;

/** Names of damaged files that a head keeps: it is written every few seconds. */
export const DAMAGED_FILES_MAX = 32;

/** Crashes whose lost times a head remembers, 50 bytes each: ten a day for a week. */
export const UNDATED_RANGES_MAX = 70;

/** How often the archive is listed for gaps and expired files: retention is counted in days. */
export const RETENTION_CHECK_MS: number = 10 * 60 * 1000;

/**
 * Files that the leader lists of an archive from which nothing is deleted, and which so grows
 * without end: their names take some 200 MB. Two months of writes at the default interval.
 */
export const SURVEY_FILES_MAX = 1_000_000;
export const SURVEYED_FILE_BYTES = 200;

/** Time ranges that the metrics show, the newest ones: each is two series. */
export const RANGES_MAX = 16;

/** Old heads that a round deletes; after a time without permission to delete there are many. */
export const ROUND_REMOVALS_MAX = 4;

/** Heads of format 2 that are compared: each leader that returned unnoticed may have left one. */
export const OLD_HEADS_MAX = 64;

/** A clock that goes back by more was set, or differs between members: NTP corrects by less. */
export const CLOCK_STEP_MS_MAX = 2_000;

/** An archive that lags behind by more is worth a warning: three intervals of the default. */
export const LAG_WARNING_MS = 15_000;

/** A member that stops gives the last entries this long to reach the archive. */
export const STOP_MS_MAX = 3_000;

/** Entries that a replay applies between two looks at what is left to do. */
export const REPLAY_STEP_ENTRIES = 1_000;

/**
 * Records that a replay compacts or hashes in one step: nothing else waits for the event loop, so
 * only memory counts.
 */
export const REPLAY_STEP_RECORDS = 10_000;

/** A verification ends when less memory is left than two processes can take between two looks. */
export const VERIFY_SPARE_BYTES: number = 64 * 1024 * 1024;
export const VERIFY_MEMORY_LOOK_MS = 50;
