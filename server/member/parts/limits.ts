// The limits of a member's life: how long it waits when it stops, asks or is removed, and when it
// keeps images.

/**
 * How long a stopping member waits for calls in flight. etcd waits the request timeout; its tests
 * expect about a second.
 */
export const CALLS_GRACE_MS = 5000;

/** How long a removed member still answers before it stops. etcd: server.go, one second. */
export const REMOVED_GRACE_MS = 1000;

/**
 * How long a removed leader waits, at that pace, until those who stay know that it is removed. A
 * partition may last longer, but its operator wants the process to end.
 */
export const REMOVED_LEADER_MS_MAX = 30_000;

/**
 * How long a stopping leader waits for another member to lead. etcd: TransferLeadership within the
 * request timeout.
 */
export const HAND_OVER_MS = 3000;

/**
 * One question to the leader about a lease or a learner; the caller repeats it within the request's
 * own time.
 */
export const LEADER_QUESTION_MS = 2000;

/** How often a member that waits for the leader's data looks whether it has that. */
export const RECOVERY_LOOK_MS = 1000;

/** Hashing a member's whole data takes seconds; etcd allows the request timeout. */
export const HASH_QUESTION_MS = 10_000;

/**
 * Records from which on an image of the index is kept: below it a start reads them all in a third
 * of a second.
 */
export const IMAGE_RECORDS_MIN = 100_000;

/**
 * An image is made anew when what came after it is more than this part of all records. Reading a
 * record at start takes about eight times as long as writing it into an image, so from there on the
 * image costs less than it saves.
 */
export const IMAGE_TAIL_PARTS = 8;

/** Keys of an image that are added to the index's hash table in one turn: about a millisecond. */
export const HASHED_KEYS_PER_TURN = 2000;

/** How often it is looked whether an image is due. */
export const IMAGE_LOOK_MS = 1000;

/**
 * Parts of the processor: an image takes one of so many while it is made, and one of so many over
 * all time. Pauses follow each slice, and the next image is begun later.
 */
export const IMAGE_BUSY_PARTS = 25;
export const IMAGE_REST_PARTS = 50;

/** With so few reads and writes between two looks, an image takes no pauses. */
export const IDLE_REQUESTS_MAX = 100;

/**
 * No image is made at the end of a stop that has taken so long: one of millions of keys takes
 * seconds, and many who stop a member kill it after ten. Without it the next start reads more, that
 * is all.
 */
export const IMAGE_AT_STOP_WITHIN_MS = 3000;

/** A stop gives up an image after this long, so that it ends within two seconds at any size. */
export const IMAGE_AT_STOP_MS_MAX = 1200;

/**
 * Two images are begun this far apart at least, however small they are: a sync of the store comes
 * with each.
 */
export const IMAGE_REST_MS_MIN = 10_000;

/**
 * Longest time that the log waits for a member that got a snapshot, and how often it is looked
 * whether that one takes entries again. etcd: releaseDelayAfterSnapshot.
 */
export const SNAPSHOT_CATCH_UP_MS = 30_000;
export const SNAPSHOT_LOOK_MS = 500;

/** etcd: HealthInterval. A connection younger than this says nothing about the peer's health. */
export const HEALTH_INTERVAL_MS = 5000;

/** How often a starting member looks whether its peers are there to elect, and how many times. */
export const ELECTION_LOOK_INTERVAL_MS = 50;
export const ELECTION_LOOKS_MAX = 100;

/**
 * One question of a new member to its peers. etcd asks with a short time-out too: the members of a
 * new cluster start together.
 */
export const FOUNDING_QUESTION_MS = 1000;

/** How often a leader that hands over looks whether it still leads. */
export const HAND_OVER_POLL_MS = 10;

/**
 * How often the leader looks at its learners: often enough for spans of seconds, rarely enough to
 * cost nothing.
 */
export const LEARNER_LOOK_INTERVAL_MS = 500;

/**
 * How long an answer to a peer waits until what is committed is applied, and how often it looks.
 * etcd: leasehttp waits for one second.
 */
export const APPLY_WAIT_MS = 1000;
export const APPLY_POLL_MS = 10;

/** What a gRPC message may exceed --max-request-bytes by. etcd: grpcOverheadBytes. */
export const GRPC_OVERHEAD_BYTES: number = 512 * 1024;

/** A member's files at most: the store, a copy of it and a snapshot; and seven segments of log. */
export const DISK_PER_QUOTA = 3;
export const LOG_DISK_BYTES: number = 7 * 64_000_000;

/** How often the leader looks for keys of the v2 API to expire; etcd's. */
export const V2_EXPIRY_INTERVAL_MS = 500;

/**
 * Passwords hashed at once, however many processors there are: the threads are those that also
 * write the log.
 */
export const PASSWORD_THREADS_MAX = 4;

/** Share of V8's heap that watchers may take: 6 million of them in the default 4 GiB. */
export const WATCH_HEAP_RATIO = 0.5;

/**
 * Peer URLs of one member, and the length of one: every change of the membership and every snapshot
 * handles them all. A host name has 253 characters at most, the path of a socket 108.
 */
export const PEER_URLS_MAX = 64;
export const PEER_URL_LENGTH_MAX = 1024;

/** Of /proc/cpuinfo: its first processor, for a machine may have hundreds. */
export const CPU_INFO_BYTES: number = 8 * 1024;

/** How often it is checked whether the log has overtaken a received snapshot. */
export const RECEIVED_LOOK_MS = 10_000;

/**
 * A member with at most so many records, about 10 MB of index, indexes a snapshot as it arrives. A
 * larger one would need memory for two indexes, so it reads the snapshot again afterwards.
 */
export const SMALL_INDEX_RECORDS_MAX = 100_000;

/** The part of a budget that users share. The rest is for root, or for the member itself. */
export const SHARED_PART: number = 7 / 8;

/** Connections beyond the shares, as a part of the open-file limit: 16 of 1,024. */
export const ROOT_CONNECTIONS_PART: number = 1 / 64;

/** Time on such a connection for a handshake, a login and root's first call. */
export const ROOT_LOGIN_MS = 5000;
