// A member's limits and intervals: shutdown, peer requests, index checkpoints and budgets.

/**
 * How long a stopping member waits for calls in flight. etcd waits the request timeout; its tests
 * expect about a second.
 */
export const CALLS_GRACE_MS = 5000;

/** How long a removed follower serves unless a peer rejects it. etcd: server.go, one second. */
export const REMOVED_GRACE_MS = 1000;

/** How often a removed member checks whether it may stop. */
export const REMOVED_POLL_MS = 50;

/**
 * How long a removed leader waits for the remaining members to learn of its removal. A partition
 * may last longer, but the operator wants the process to exit.
 */
export const REMOVED_LEADER_MS_MAX = 30_000;

/**
 * How long a stopping leader waits for another member to lead. etcd: TransferLeadership within the
 * request timeout.
 */
export const HAND_OVER_MS = 3000;

/**
 * Timeout of one lease or learner request to the leader. The caller retries within its own
 * deadline.
 */
export const LEADER_QUESTION_MS = 2000;

/** How often a diverged member checks whether it has received the leader's data. */
export const RECOVERY_POLL_MS = 1000;

/** Hashing a member's whole data takes seconds; etcd allows the request timeout. */
export const HASH_QUESTION_MS = 10_000;

/** Minimum records for an index checkpoint. A start reads fewer in a third of a second. */
export const CHECKPOINT_RECORDS_MIN = 100_000;

/**
 * A new index checkpoint is due when more than 1/N of all records follow the last one. Reading a
 * record at start takes about eight times as long as checkpointing it, so this is the break-even
 * point.
 */
export const CHECKPOINT_RECORDS_FACTOR = 8;

/** Keys from an index checkpoint that are hashed per turn: about a millisecond. */
export const HASHED_KEYS_PER_TURN = 2000;

/** How often to check whether an index checkpoint is due. */
export const CHECKPOINT_POLL_MS = 1000;

/**
 * Index checkpoints use 1/CHECKPOINT_BUSY_FACTOR of a core while running, by pausing after each
 * slice, and 1/CHECKPOINT_PAUSE_FACTOR overall, by delaying the next one.
 */
export const CHECKPOINT_BUSY_FACTOR = 25;
export const CHECKPOINT_PAUSE_FACTOR = 50;

/** With at most this many requests between checks, an index checkpoint runs without pauses. */
export const IDLE_REQUESTS_MAX = 100;

/**
 * A shutdown that has already taken this long skips the index checkpoint. Millions of keys take
 * seconds, and many supervisors kill a process after ten. Skipping only slows the next start.
 */
export const CHECKPOINT_AT_STOP_WITHIN_MS = 3000;

/**
 * Shutdown abandons an index checkpoint after this long, to finish within two seconds at any size.
 */
export const CHECKPOINT_AT_STOP_MS_MAX = 1200;

/** Minimum interval between index checkpoints, because each one syncs the store. */
export const CHECKPOINT_PAUSE_MS_MIN = 10_000;

/**
 * How long the log is retained for a member that was sent a snapshot, and how often to check
 * whether it accepts entries again. etcd: releaseDelayAfterSnapshot.
 */
export const SNAPSHOT_CATCH_UP_MS = 30_000;
export const SNAPSHOT_POLL_MS = 500;

/** That time grows with the store, which the member verifies or indexes first: 50 MB a second. */
export const SNAPSHOT_READ_BYTES_PER_MS = 50_000;

/** etcd: HealthInterval. A connection younger than this says nothing about the peer's health. */
export const HEALTH_INTERVAL_MS = 5000;

/** How often, and how many times, a starting member checks whether its peers are connected. */
export const ELECTION_POLL_INTERVAL_MS = 50;
export const ELECTION_POLLS_MAX = 100;

/**
 * Timeout of a new member's request to its peers. It is short, as in etcd, because the members of a
 * new cluster start together.
 */
export const FOUNDING_QUESTION_MS = 1000;

/** Polling interval during a leadership transfer. */
export const HAND_OVER_POLL_MS = 10;

/**
 * How often the leader checks its learners. It is cheap, and precise enough for durations in
 * seconds.
 */
export const LEARNER_POLL_INTERVAL_MS = 500;

/** The amount by which a gRPC message may exceed --max-request-bytes. etcd: grpcOverheadBytes. */
export const GRPC_OVERHEAD_BYTES: number = 512 * 1024;

/** Worst-case disk use: the store, a copy of it and a snapshot, plus seven WAL segments. */
export const DISK_PER_QUOTA = 3;
export const LOG_DISK_BYTES: number = 7 * 64_000_000;

/** How often the leader checks for expired v2 keys, as in etcd. */
export const V2_EXPIRY_INTERVAL_MS = 500;

/**
 * Maximum concurrent password hashes on any machine, because the same thread pool writes the log.
 */
export const PASSWORD_THREADS_MAX = 4;

/** Share of V8's heap that watchers may take: 6 million of them in the default 4 GiB. */
export const WATCH_HEAP_FRACTION = 0.5;

/**
 * Limits on the number and length of a member's peer URLs, which every membership change and
 * snapshot processes. A host name has at most 253 characters and a socket path 108.
 */
export const PEER_URLS_MAX = 64;
export const PEER_URL_LENGTH_MAX = 1024;

/** How often to check whether the log has overtaken a received snapshot. */
export const RECEIVED_POLL_MS = 10_000;

/**
 * A member with at most this many records, about 10 MB of index, indexes a snapshot as it arrives.
 * A larger one would need memory for two indexes, so it rereads the snapshot afterwards.
 */
export const SMALL_INDEX_RECORDS_MAX = 100_000;

/** The part of a budget that users share. The rest is for root, or for the member itself. */
export const SHARED_FRACTION: number = 7 / 8;

/** Connections beyond the shares, as a part of the open-file limit: 16 of 1,024. */
export const ROOT_CONNECTIONS_FRACTION: number = 1 / 64;

/** Time on such a connection for a handshake, a login and root's first call. */
export const ROOT_LOGIN_MS = 5000;

/** Interval between free-space checks under writes, which fill at most 50 MB meanwhile. */
export const SPACE_POLL_MS = 200;

/** A shorter interval, and the level below which it applies. A reserve may be only 64 MB. */
export const HURRIED_SPACE_POLL_MS = 25;
export const HURRIED_SPACE_LEVEL = 2.5;

/** Interval between free-space checks without writes, when only other programs fill the disk. */
export const IDLE_SPACE_POLL_MS = 1000;

/** The wait before a failed attempt to free space is repeated, since each one loads the disk. */
export const SPACE_RETRY_MS = 5000;

/** How often an unwell member asks a peer for its status, and how long an answer stays valid. */
export const SURVEY_POLL_MS = 200;
export const SURVEY_KEPT_MS = 500;

/** The heartbeats by which a successor may lag and still catch up before a transfer times out. */
export const CURRENT_HEARTBEATS = 5;

/** A stopping leader waits this long for its peers' status: a TLS handshake between regions. */
export const HAND_OVER_SURVEY_MS = 300;

/** Interval between memory checks. Writes grow the indexes by a few megabytes at most meanwhile. */
export const MEMORY_POLL_MS = 2000;
/** Reading the cgroup's limit opens a dozen files, which an idle member should do rarely. */
export const POLLS_PER_LIMIT_CHECK = 5;

/** Shorter stalls are slow syncs, which their histogram shows. They must not add up to an alert. */
export const COUNTED_STALL_MS_MIN = 5000;

/** More often than Prometheus usually scrapes. */
export const FREE_SPACE_POLL_MS = 5000;

/** 3,000 gRPC connections without TLS add 66 MB to the resident memory. */
export const CONNECTION_BYTES = 22_000;

/** A machine that is kept out of a restored cluster is asked too often to log each answer. */
export const KEPT_OUT_REPORT_MS = 30_000;
