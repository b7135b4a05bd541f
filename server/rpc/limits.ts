// Owns the numbers of the services, each with its reason. Those of the gRPC protocol are in
// grpc/limits.ts.

/**
 * A client that takes nothing of its snapshot for so long is given up: its file is one of a few,
 * and others wait. Backups that are piped into a slow store stand still for seconds, a load
 * balancer's dead connection for ever.
 */
export const SNAPSHOT_STALL_MS: number = 3 * 60 * 1000;

/**
 * A single value up to this size is answered at once, however much waits for clients: less than a
 * read costs by itself.
 */
export const SMALL_ANSWER_BYTES: number = 64 * 1024;

/** Bytes of a large answer that are written in one go: the largest frame that is sent. */
export const ANSWER_PIECE_BYTES: number = 64 * 1024;

/**
 * Answers with more rows, at up to 0.5 us each, or more bytes, at up to 1 ms a megabyte of new
 * memory, are written in pieces.
 */
export const ANSWER_ROWS_AT_ONCE = 10_000;
export const ANSWER_BYTES_AT_ONCE: number = 4 * 1024 * 1024;

/** Events of a large watch response that are written in one go, at up to 0.5 us each. */
export const EVENTS_PER_PIECE = 2000;

/**
 * Operations and comparisons of a transaction with all that are nested in it, where --max-txn-ops
 * does not allow more: etcd bounds them level by level, and so lets a hundred thousand through,
 * which take seconds to check alone.
 */
export const TXN_OPS_IN_ALL_MAX = 10_000;

/** etcd: client/v3/concurrency/session.go. Of a lease that a lock or candidate did not bring. */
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

/** A store that a snapshot takes the place of is asked again after this. */
export const STORE_RETRY_MS = 50;

/**
 * Client versions counted one by one; more than these are counted together, since the label comes
 * from clients.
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

/**
 * Times that a password is checked because users changed meanwhile; each takes a tenth of a second.
 */
export const LOGIN_TRIES_MAX = 10;

/** A watch response up to this size is kept for the next watcher; a larger one pins too much. */
export const SHARED_EVENTS_BYTES_MAX: number = 256 * 1024;

/**
 * Answers to requests that a full watch stream still gets; further requests are not read until its
 * client reads. etcd: v3rpc/watch.go ctrlStreamBufLen.
 */
export const WATCH_ANSWERS_UNREAD_MAX = 128;

/** Leases of a long list that are written in one go, at up to 1 us each. */
export const LEASES_PER_PIECE = 2000;

/** A longer client version is no version, and does not become a label. */
export const VERSION_LENGTH_MAX = 64;
