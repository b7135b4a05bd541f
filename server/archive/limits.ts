// Limits and intervals of the archive.

/**
 * A segment is finished early at this size. Readers hold a whole segment in memory, and a lagging
 * member catches up one segment at a time.
 */
export const SEGMENT_BYTES_MAX: number = 8 * 1024 * 1024;

/**
 * Buffer for committed entries awaiting archival: 40 s at 5,000 puts of 300 bytes a second, or ten
 * minutes of a busy Kubernetes. Evicted entries are read from the Raft log again.
 */
export const RECENT_BYTES_MAX: number = 64 * 1024 * 1024;

/** The memory that an evicted segment still takes, not counting its commit times. */
export const EVICTED_SEGMENT_BYTES = 600;

/** Entries that are read before the archive's last one, to find the command that identifies it. */
export const PRECEDING_ENTRIES = 1000;

/**
 * A base is due when the log since the last one reaches the database size, and at least this size.
 * Less log replays in seconds and does not justify a snapshot.
 */
export const BASE_LOG_BYTES_MIN: number = 64 * 1024 * 1024;

/** Maximum age of the newest base while there are writes. Retention frees space by whole bases. */
export const BASE_AGE_MS_MAX: number = 24 * 60 * 60 * 1000;

/** Pause after a base that failed: each attempt costs a snapshot of the database. */
export const BASE_RETRY_MS = 60_000;

/** Pause after a verification without a verdict: each attempt fetches the whole base. */
export const VERIFY_RETRY_MS: number = 5 * 60 * 1000;
/** The pause after the first such verification in a row, whose cause is often a short outage. */
export const VERIFY_FIRST_RETRY_MS = 30_000;

/** A verification that takes longer hangs, and holds up the next base: 8 GiB take minutes. */
export const VERIFY_MS_MAX: number = 60 * 60 * 1000;

/**
 * Disk space for a verification, as a multiple of the database: the download and the restored
 * store.
 */
export const VERIFY_ROOM_FACTOR = 2;

/**
 * The memory of a verification beside its key index, which is as large as the member's: Node, the
 * bucket's library, the store's buffers and three copies of a segment.
 */
export const VERIFY_MEMORY_BYTES_MIN: number = 96 * 1024 * 1024;

/** Its write buffer and its unused buffers, each half of what the smallest member has. */
export const VERIFY_FLUSH_BYTES: number = 4 * 1024 * 1024;
export const VERIFY_GARBAGE_BYTES: number = 8 * 1024 * 1024;

/**
 * The newest base and the log after it are verified again after this time: four times between two
 * bases of a quiet cluster, each at the price of one restore.
 */
export const VERIFY_INTERVAL_MS: number = 6 * 60 * 60 * 1000;

/** Names of damaged files that a head keeps: it is written every few seconds. */
export const DAMAGED_FILES_MAX = 32;

/** Crashes whose lost times a head remembers, 50 bytes each: ten a day for a week. */
export const UNDATED_RANGES_MAX = 70;

/** Ended chains that a head remembers, 70 bytes each. Each is an outage or a restore. */
export const CHAIN_ENDS_MAX = 32;

/** How often the archive is listed for gaps and expired files: retention is counted in days. */
export const RETENTION_CHECK_MS: number = 10 * 60 * 1000;

/**
 * Maximum files to list in an archive that is never pruned. That is a thousand requests for each
 * survey, and two months of writes at the default interval.
 */
export const SURVEY_FILES_MAX = 1_000_000;
/** The most memory that a listed file takes: an encrypted segment, in a folder. */
export const SURVEYED_FILE_BYTES = 40;

/** Segments that are folded together. Packing or unpacking them takes about a millisecond. */
export const SPAN_FILES_MAX = 512;

/** Names are packed this many at a time. More would live long enough to reach the old heap. */
export const SPAN_PIECE_FILES = 64;

/** Time ranges that the metrics show, the newest ones: each is two series. */
export const RANGES_MAX = 16;

/** Old heads that a round deletes; after a time without permission to delete there are many. */
export const ROUND_REMOVALS_MAX = 4;

/** Heads of format 2 that are compared: each leader that returned unnoticed may have left one. */
export const OLD_HEADS_MAX = 64;

/**
 * A larger backward step means that the clock was set or differs between members. NTP corrections
 * are smaller.
 */
export const CLOCK_STEP_MS_MAX = 2_000;

/** The lag that triggers a warning: three default intervals. */
export const LAG_WARNING_MS = 15_000;

/** A member that stops gives the last entries this long to reach the archive. */
export const STOP_MS_MAX = 3_000;

/**
 * How long a start waits for a look at the archive, which takes three small requests. A member that
 * would found an empty cluster waits longer, since no client depends on it yet.
 */
export const LOOK_MS_MAX = 2_000;
export const FIRST_LOOK_MS_MAX = 5_000;

/** A restore under the old ID waits for two intervals without a head, but systemd for only 90 s. */
export const SILENCE_MS_MAX = 30_000;

/** Entries that a replay applies per batch. */
export const REPLAY_STEP_ENTRIES = 1_000;

/**
 * Records that a replay compacts or hashes in one step: nothing else waits for the event loop, so
 * only memory counts.
 */
export const REPLAY_STEP_RECORDS = 10_000;

/**
 * A verification is aborted when free memory falls below the amount that both processes could
 * allocate between checks.
 */
export const VERIFY_SPARE_BYTES: number = 64 * 1024 * 1024;
export const VERIFY_MEMORY_POLL_MS = 20;

/** A small member's buffers cannot grow that fast, so it keeps at most this part of its limit. */
export const VERIFY_SPARE_FRACTION: number = 1 / 8;

/** Files whose headers are tried for the names of their recipients; the first may have expired. */
export const KEY_SET_FILES_MAX = 4;

/** The value cache of a replay, for comparisons of values that were just written. */
export const REPLAY_CACHE_BYTES: number = 4 * 1024 * 1024;

/** A compressed base looks at the free disk space after writing this much. */
export const PACKED_POLL_BYTES: number = 8 * 1024 * 1024;

/** Interval between free-space checks during a verification, which writes 20 MB meanwhile. */
export const ROOM_POLL_MS = 100;
