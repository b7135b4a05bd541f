// Limits of the consensus core, each with its reason.

/**
 * Ticks without a leader before a member campaigns; with 100 ms ticks this is etcd's 1 s election
 * timeout.
 */
export const DEFAULT_ELECTION_TICKS = 10;

/** Ticks between heartbeats. etcd: one tick is one heartbeat interval. */
export const DEFAULT_HEARTBEAT_TICKS = 1;

/**
 * Entries in one append message. etcd: maxSizePerMsg; small enough that a lost message is cheap to
 * send again.
 */
export const DEFAULT_MAX_SIZE_PER_MESSAGE_BYTES: number = 1024 * 1024;

/**
 * In-flight append messages per member. etcd: maxInflightMsgs; with 1 MiB each this fills any link.
 */
export const DEFAULT_MAX_INFLIGHT_MESSAGES = 512;

/**
 * Append messages per member in one Ready. etcd fills the whole window at once, but here that
 * blocks all requests, and a learner may be 700 000 entries behind after its snapshot.
 */
export const APPENDS_PER_READY_MAX = 8;

/**
 * In-flight bytes per member. Bounds the send queue of a member that is connected but unresponsive.
 */
export const DEFAULT_MAX_INFLIGHT_BYTES: number = 256 * 1024 * 1024;

/**
 * Uncommitted bytes a leader accepts. Keeps a leader that has lost its quorum from exhausting
 * memory.
 */
export const DEFAULT_MAX_UNCOMMITTED_BYTES: number = 1024 * 1024 * 1024;

/**
 * Entries handed out for applying in one Ready: keeps one turn of the node short after a restart
 * with a long log.
 */
export const MAX_COMMITTED_PER_READY = 8192;

/**
 * Encoded size of an entry excluding its data: three tagged varints and the data length, rounded
 * up.
 */
export const ENTRY_OVERHEAD_BYTES = 24;

/** Memory per entry excluding its data: the object, its byte view and its slot in the log. */
export const ENTRY_MEMORY_BYTES = 200;

/**
 * Bytes of forwarded proposals held for the next leader: at most a second's worth on a gigabit
 * link.
 */
export const HELD_PROPOSAL_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Reads awaiting confirmation. Further requests are dropped, and the caller retries after 500 ms.
 */
export const MAX_PENDING_READS: number = 16 * 1024;

/**
 * Members in one configuration. etcd has no limit; far above any cluster that would still commit.
 */
export const MAX_MEMBERS = 256;

/**
 * Ticks between pre-votes of a member whose leader is gone, while voters may still wait for that
 * leader: long enough for answers from another continent at the usual tick of 100 ms. The first
 * pre-vote, which waits for no tick, is repeated at the next one.
 */
export const GONE_RETRY_TICKS = 3;

/**
 * Ticks between the campaigns of followers whose leader is gone. Members do not tick together, so
 * two ticks leave each at least one whole tick for its election.
 */
export const GONE_TURN_TICKS = 2;

/** Senders announce a priority before they are known as members. No cluster sees this many. */
export const PRIORITIES_MAX: number = 4096;

/** A member that is away for longer than this would have lost its leadership in any case. */
export const FALSE_ALARM_ELECTION_TIMEOUTS = 2;

/**
 * How long followers wait out their election timeout after a false alarm: an hour by default, which
 * outlasts a rollout of proxies. The price is a failover as slow as etcd's.
 */
export const WARY_ELECTION_TIMEOUTS = 3600;
