// Limits and timeouts of the proxies.

/**
 * A member that does not accept a connection in this time is skipped. etcd: the gateway uses the
 * system timeout, which blocks the client for two minutes.
 */
export const DIAL_TIMEOUT_MS = 5_000;

/** etcd: grpcproxy retries registration and discovery once a second. */
export const REGISTER_RETRY_MS = 1_000;

/** etcd: the same size as grpcproxy/cache. */
export const CACHE_ENTRIES_MAX = 2048;

/** Responses can be large, and a proxy shares its machine with applications. */
export const CACHE_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Maximum age of a cached response, and thus the delay before writes that bypass the proxy are
 * visible. Long enough to serve many readers, but shorter than an election, during which a member
 * lags as much.
 */
export const CACHE_AGE_MS_MAX = 1_000;

/**
 * Bytes queued for a watch client. Above this it leaves its shared watches, and resumes from the
 * same revision once the queue has drained.
 */
export const WATCH_QUEUE_BYTES_MAX: number = 16 * 1024 * 1024;

/** The same limit as on a member. */
export const WATCHERS_PER_STREAM_MAX: number = 1 << 20;

/** etcd: the read and watch timeouts of grpcproxy/health.go. */
export const HEALTH_GET_MS = 1_000;
export const HEALTH_WATCH_MS = 3_000;

/** Below the ten seconds that Prometheus waits for a target. */
export const MEMBER_METRICS_MS = 5_000;

/** Grace period for in-flight calls at shutdown, the same as on a member. */
export const CALLS_GRACE_MS = 5_000;

/** How long a crashed proxy blocks writes to its keys. etcd: client/v3/concurrency. */
export const LEASING_TTL_SECONDS = 60;

/** Maximum leased keys. With the response size limit, they use at most 64 MiB. */
export const LEASED_KEYS_MAX = 2048;
export const LEASED_ANSWER_BYTES_MAX: number = 32 * 1024;

/** etcd: client/v3/leasing/cache.go revokeBackoff. */
export const LEASING_PAUSE_MS = 2_000;
export const LEASING_PAUSE_KEYS_MAX = 4096;

/**
 * Maximum concurrent multi-key reads. Large lists of a few megabytes each use a few hundred
 * megabytes in total. Small reads wait only milliseconds.
 */
export const RANGES_AT_ONCE_MAX = 64;

/**
 * Reads that check the permission of watchers and start together. Enough to keep the proxy busy,
 * and few enough that it handles answers in between.
 */
export const PERMISSION_READS_MAX = 64;

/**
 * After this time such a read goes on without counting, so that a user who waits out a rate limit
 * does not hold up the others. It is about what the proxy needs to send a full round of reads.
 */
export const PERMISSION_TURN_MS = 5;

/** Watches of one range that a watcher tries to join. Current ones merge, so few are usual. */
export const WATCH_CANDIDATES_MAX = 8;

/** A member without a leader refuses a stream at once, so one that keeps it this long has one. */
export const LEADER_KEPT_MS = 500;

/** The pause before the next member is asked for a leader. */
export const LEADER_PROBE_MS = 200;

/** Three default election timeouts, after which a member too ends streams that require a leader. */
export const LEADER_LOST_MS = 3_000;

/** The events of a fragment, unless there is only one. Below the default size of any message. */
export const WATCH_FRAGMENT_BYTES: number = 1024 * 1024;
