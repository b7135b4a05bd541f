// The client's limits and delays, each with its reason.

/** A member that accepts no connection within this time is treated as unreachable. */
export const DIAL_TIMEOUT_MS = 5_000;

/** Longer than the server takes to give up on a request: 5 s and two election timeouts. */
export const REQUEST_TIMEOUT_MS = 10_000;

/** etcd: clientv3's default. A server accepts 1.5 MiB plus overhead. */
export const SEND_BYTES_MAX: number = 2 * 1024 * 1024;

/** etcd: clientv3's default, math.MaxInt32, so that any range response fits. */
export const RECEIVE_BYTES_MAX: number = 2 ** 31 - 1;

/** etcd: clientv3's default. With the waits below a read outlives an election and a restart. */
export const RETRY_COUNT_MAX = 100;

/** Wait between two rounds over all members; doubled each round. An election takes about 1 s. */
export const RETRY_WAIT_MS = 25;

/** etcd: clientv3's default. Clients that failed together should not all retry together. */
export const RETRY_JITTER_FRACTION = 0.1;

/** Short enough to find a restarted member soon, and long enough not to flood one that is down. */
export const RETRY_WAIT_MAX_MS = 1_000;

/** Released locks that a session remembers, in case a restore brings them back: about 1 MB. */
export const RELEASED_KEYS_MAX = 10_000;

/**
 * Detects a member that vanished silently, which would otherwise stall a watch forever. Servers
 * refuse pings more frequent than every 5 s.
 */
export const KEEP_ALIVE_TIME_MS = 10_000;
export const KEEP_ALIVE_TIMEOUT_MS = 5_000;

/** How long a member that failed a call is skipped while others are connected. */
export const SUSPECT_MS = 1_000;

/**
 * Longer than a handshake takes on a busy machine; shorter than the calls that wait for the reason.
 */
export const PROBE_TIMEOUT_MS = 3_000;

/** How often an unreachable member is probed for the cause. */
export const PROBE_INTERVAL_MS = 1_000;

/**
 * A channel that is still not connected is compared with a fresh connection this often: several of
 * the transport's own waits, and far below the two minutes for which a kernel repeats a SYN.
 */
export const STUCK_CHECK_MS = 3_000;

/** The number of endpoints whose failures one error message lists, to keep it readable. */
export const DIAL_FAILURES_SHOWN_MAX = 3;

/** The reconnect backoff of grpc-js. At most a second, so that a restarted member is found soon. */
export const RECONNECT_WAIT_MS = 100;
export const RECONNECT_WAIT_MAX_MS = 1_000;

/**
 * What a watcher holds for a slow consumer before it suspends its watch: two of the largest batches
 * that a member sends while it catches up.
 */
export const WATCH_QUEUE_BYTES_MAX: number = 8 * 1024 * 1024;

/** Roughly the heap that a decoded event or batch takes beside its keys and values. */
export const WATCH_OBJECT_BYTES = 512;

/** etcd lets watches catch up every 100 ms, and drops progress requests until they have. */
export const PROGRESS_RETRY_MS = 100;

/** Streams kept open with an expired token. Few, because proxies limit a connection's streams. */
export const RETIRED_WATCH_STREAMS_MAX = 2;

/** A fragmented batch with more events than this indicates a faulty server. */
export const FRAGMENT_EVENTS_MAX = 1_000_000;

/** A lease is renewed when a third of its remaining time has passed: renewals may be lost. */
export const KEEP_ALIVES_PER_TTL = 3;

/** The shortest interval between unanswered renewals, even when the lease is about to expire. */
export const KEEP_ALIVE_PAUSE_MS_MIN = 200;

/** etcd: clientv3/concurrency. */
export const SESSION_TTL_SECONDS = 60;

/** Wait before a broken stream of keep-alives is opened again. etcd: clientv3's retryConnWait. */
export const KEEP_ALIVE_RECONNECT_MS = 500;

/** The longest delay of a Node timer. */
export const TIMER_MS_MAX: number = 2 ** 31 - 1;

/**
 * The TTL that is assumed until a lease's first renewal succeeds. etcd: clientv3 assumes it too.
 */
export const UNKNOWN_TTL_SECONDS = 5;

/**
 * The fraction of its TTL after which a lease counts as lost. Clocks drift and timers fire late,
 * and the owner must learn of the loss before the server gives its lock to another.
 */
export const LEASE_TRUSTED_FRACTION = 0.95;

/** Keys in one page of a list, as in kube-apiserver: about half a megabyte at typical sizes. */
export const LIST_PAGE_KEYS = 500;

/** etcd: the priority queue of clientv3's recipes has 16 bits. */
export const QUEUE_PRIORITY_MAX = 65_535;

/** A call counts as stalled after half a second: far above a commit, below an election timeout. */
export const STALL_CHECK_MS = 100;
export const STALL_CHECKS = 5;

/** With the half second above, a member that answers nothing is left within two seconds. */
export const STALL_PROBE_TIMEOUT_MS = 1_000;

/** How long a call that leaderless members refuse waits for the other endpoints to connect. */
export const LEADER_SEARCH_MS = 1_000;

/** A member ends a stream of renewals in one round trip. After this time it is canceled. */
export const KEEP_ALIVE_END_MS = 1000;

/** grpc-js prepares a call for three microtasks. A cancellation is repeated for one more. */
export const CANCEL_MICROTASKS = 4;

/**
 * Open calls at which streams move on to a further connection. A member allows 10,000 on each, and
 * the rest is left for short calls.
 */
export const CHANNEL_CALLS_MAX = 5_000;
