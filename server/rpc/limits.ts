// Limits of the services. Those of the gRPC protocol are in grpc/limits.ts.

/**
 * A snapshot download without progress for this long is aborted, because only a few can run and
 * others may be waiting. A slow backup target stalls for seconds; a load balancer's dead connection
 * stalls forever.
 */
export const SNAPSHOT_STALL_MS: number = 3 * 60 * 1000;

/** The size of one piece of a large response, equal to the largest frame sent. */
export const RESPONSE_PIECE_BYTES: number = 64 * 1024;

/** A row of this size is a piece of its own, because copying it costs more than one more piece. */
export const ROW_PIECE_BYTES_MIN = 2048;

/** The tags and lengths of such rows that are remembered, at about 200 bytes each. */
export const ROW_HEADS_MAX = 1024;

/**
 * Responses with more rows (up to 0.5 us each) or bytes (up to 1 ms per newly allocated megabyte)
 * are encoded in pieces.
 */
export const RESPONSE_ROWS_AT_ONCE = 10_000;
export const RESPONSE_BYTES_AT_ONCE: number = 4 * 1024 * 1024;

/** Events per piece of a large watch response, at up to 0.5 us each. */
export const EVENTS_PER_PIECE = 2000;

/**
 * Total operations and comparisons in a transaction, including nested ones, unless three times
 * --max-txn-ops is higher. etcd's per-level limit admits a hundred thousand, which take seconds
 * just to validate.
 */
export const TXN_OPS_IN_ALL_MAX = 10_000;

/**
 * The TTL of the lease granted for a lock or campaign without one. etcd:
 * client/v3/concurrency/session.go.
 */
export const SESSION_TTL_SECONDS = 60;

/**
 * Calls that wait for a lock, for a leadership, or watch a leader: each holds a watcher, some 2 KB
 * in all.
 */
export const QUEUED_CALLS_MAX = 100_000;

/**
 * Calls of one kind that /debug/requests remembers: 45 methods with 9 kinds of 10, of 100 bytes
 * each.
 */
export const RECENT_CALLS_KEPT = 10;

/** Delay before retrying a read while a snapshot replaces the store. */
export const STORE_RETRY_MS = 50;

/**
 * Distinct client versions in the metrics. Further ones share a label, since clients control it.
 */
export const COUNTED_VERSIONS_MAX = 32;

/**
 * etcd: maxNoLeaderCnt. Election timeouts without a leader before streams that want one are ended.
 */
export const LEADERLESS_CHECKS_MAX = 3;

/**
 * Keep-alives of one stream that wait for the leader or for a revocation; more are not read
 * meanwhile.
 */
export const KEEP_ALIVES_WAITING_MAX = 256;

/**
 * Keys in one part of a streamed range: more would hold the event loop. A part of tiny keys is then
 * smaller than it might be.
 */
export const CHUNK_KEYS_MAX = 5000;

/** Bytes of a snapshot in one message. etcd: snapshotSendBufferSize. */
export const SNAPSHOT_PIECE_BYTES: number = 32 * 1024;

/**
 * Bytes of a snapshot that are read at once. A read takes a turn of the event loop, 3 ms on a busy
 * member: read piece by piece, a snapshot left at 12 MB/s.
 */
export const SNAPSHOT_READ_BYTES: number = 8 * SNAPSHOT_PIECE_BYTES;

/** Maximum password checks per login when users keep changing. Each takes 0.1 s. */
export const LOGIN_TRIES_MAX = 10;

/** A watch response up to this size is kept for the next watcher; a larger one pins too much. */
export const SHARED_EVENTS_BYTES_MAX: number = 256 * 1024;

/**
 * Control responses queued on a full watch stream before it stops reading requests. etcd:
 * v3rpc/watch.go ctrlStreamBufLen.
 */
export const WATCH_RESPONSES_UNREAD_MAX = 128;

/** Leases per piece of a long list, at up to 1 us each. */
export const LEASES_PER_PIECE = 2000;

/** A longer client version is not used as a label. */
export const VERSION_LENGTH_MAX = 64;

/**
 * The fraction of a call's remaining timeout after which it is redirected. clientv3 gives up after
 * 100 attempts, which then last for 99 % of the timeout if it has only one endpoint.
 */
export const REDIRECT_DEADLINE_FRACTION = 0.05;

/** clientv3 waits this long before it repeats a call. With less time left, the call has failed. */
export const REDIRECT_BACKOFF_MS = 25;

/**
 * The least age at which a renewal's stream, or a login without a deadline, is redirected.
 * `KeepAliveOnce` repeats both without a pause.
 */
export const REDIRECT_REPEATED_MS = 300;

/** The time that a redirected call may need for its way back, beside its stays on other members. */
export const RETURN_TRAVEL_MS = 200;

/** The most calls that are redirected in one turn: a few milliseconds of work. */
export const REDIRECTS_PER_TICK = 2000;

/** etcd: v3_server.go traceThreshold. */
export const TRACE_MS_MIN = 100;

/** One trace in this time for each phase: a slow member must not also flood its log. */
export const TRACE_INTERVAL_MS = 1000;

/** Less work than this delays nobody, so twice as much is no reason for another trace. */
export const TRACED_WORK_MS_MIN = 5;

/** A key in a trace is cut to this; it is more than Kubernetes' usual ones. */
export const TRACED_KEY_BYTES_MAX = 256;

/**
 * The part of a password check that counts as its call's work. Writes count only part of their cost
 * too, and an occasional login must not outrank a flood of them.
 */
export const PASSWORD_WORK_FRACTION: number = 1 / 4;

/**
 * A watch stream that was full for this long has a client that had stopped. Writes do not wait
 * while it catches up. An API server has stopped trusting its cache by then.
 */
export const WATCH_STOPPED_MS = 3_000;

/** A restore raises the auth revision by this much for each second since the previous one. */
export const AUTH_REVISION_GAP_MAX = 100_000;
