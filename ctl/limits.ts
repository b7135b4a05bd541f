// Limits and timeouts of etcdctl. Those of etcdutl are in utl/.

/** Time for the user to cancel a range deletion. etcd: since 3.6. */
export const RANGE_PAUSE_MS = 2_000;

/** How often make-mirror shows the number of copied keys. etcd: the same 30 s. */
export const MIRROR_COUNT_INTERVAL_MS = 30_000;

/**
 * Servers cut off clients that ping more often than every 5 s. etcd: grpc-go raises shorter times
 * to this one.
 */
export const KEEP_ALIVE_TIME_MIN_MS = 10_000;

/** Progress update intervals: frequent on a terminal and rare in a log. */
export const PROGRESS_LINE_MS = 250;
export const PROGRESS_LOG_MS = 10_000;

/** The duration of `check perf`. etcd: check.go, the same for every load. */
export const CHECK_SECONDS = 60;

/** `check` deletes its keys within this time, also after an interrupt. etcd: attemptCleanup. */
export const CHECK_CLEANUP_MS = 30_000;

/** Above these `check perf` fails a cluster. etcd: check.go. */
export const SLOWEST_SECONDS_MAX = 0.5;
export const DEVIATION_SECONDS_MAX = 0.1;

/** A member under the load of a check may take long to print its metrics. */
export const METRICS_ANSWER_MS = 10_000;

/** `member replace` retries a refused change for twice the 5 s that new connections need. */
export const REPLACE_TRIES = 10;
export const REPLACE_WAIT_MS = 1000;

/** A member that refuses clients does so at once. */
export const REFUSAL_PROBE_MS = 1000;

/** How much of a response `get` decodes and prints at a time. Its objects then die young. */
export const PRINTED_PART_BYTES: number = 64 * 1024;

/** A first row of `top` with less of the total is not the cause, and a note says so. */
export const LEADING_FRACTION = 0.25;

/** A member that uses less of a core is not loaded, and its timers explain much of that. */
export const LOADED_CORE_FRACTION = 0.1;

/** With its log and the store's threads, a flood of writes takes up to six times its `TIME`. */
export const UNEXPLAINED_TIME_FACTOR = 8;

/** A snapshot comes in parts of 32 KiB, and each write costs a trip to the thread pool. */
export const SNAPSHOT_WRITE_BYTES: number = 1024 * 1024;

/** A backup waits this long for its member to catch up, which a busy follower may need. */
export const CONFIRM_TIMEOUT_MS = 30_000;
