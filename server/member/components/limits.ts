// A member's limits and intervals: shutdown, peer requests, index checkpoints and budgets.

/**
 * Timeout of a new member's request to its peers. It is short, as in etcd, because the members of a
 * new cluster start together.
 */
export const FOUNDING_QUESTION_MS = 1000;

/** Polling interval during a leadership transfer. */
export const HAND_OVER_POLL_MS = 10;

/** The amount by which a gRPC message may exceed --max-request-bytes. etcd: grpcOverheadBytes. */
export const GRPC_OVERHEAD_BYTES: number = 512 * 1024;

/**
 * Maximum concurrent password hashes on any machine, because the same thread pool writes the log.
 */
export const PASSWORD_THREADS_MAX = 4;

/** Share of V8's heap that watchers may take: 6 million of them in the default 4 GiB. */
export const WATCH_HEAP_FRACTION = 0.5;

/** The part of a budget that users share. The rest is for root, or for the member itself. */
export const SHARED_FRACTION: number = 7 / 8;

/** Interval between free-space checks under writes, which fill at most 50 MB meanwhile. */
export const SPACE_POLL_MS = 200;

/** Interval between memory checks. Writes grow the indexes by a few megabytes at most meanwhile. */
export const MEMORY_POLL_MS = 2000;
/** Reading the cgroup's limit opens a dozen files, which an idle member should do rarely. */
export const POLLS_PER_LIMIT_CHECK = 5;
