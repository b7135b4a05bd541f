// Limits of the peer transport, each with its reason. Most are etcd's, because both ends must
// agree.

import type { PeerTiming } from './types.ts';

/**
 * Messages that wait for one stream. etcd: rafthttp/stream.go streamBufSize; enough for one second
 * of replication.
 */
export const STREAM_QUEUE_MAX = 4096;

/**
 * Messages that wait for POSTs of one peer, and how many POSTs run at once. etcd:
 * rafthttp/pipeline.go.
 */
export const PIPELINE_QUEUE_MAX = 64;
export const PIPELINE_WORKERS = 4;

/**
 * A learner that is catching up pauses after this many bytes: a few milliseconds of work, which
 * bounds the delay for writers.
 */
export const CATCH_UP_SLICE_BYTES: number = 512 * 1024;

/** A slice that takes longer to arrive (under 5 MB/s) needs no throttling. */
export const CATCH_UP_FILL_MS_MAX = 100;

/** The longest pause, so that pacing does not prolong a join too much on a slow machine. */
export const CATCH_UP_PAUSE_MS_MAX = 50;

/** Total pause time per stream. A join takes at most this much longer. */
export const CATCH_UP_PAUSES_MS_MAX = 60_000;

/**
 * Timeout for a slice's acknowledgement, which never comes if Raft did not expect those entries.
 */
export const CATCH_UP_SETTLE_MS_MAX = 1_000;

/** Outgoing snapshots in flight across all peers. etcd: etcdserver/raft.go maxInFlightMsgSnap. */
export const SNAPSHOTS_IN_FLIGHT_MAX = 16;

/**
 * Databases arriving at once: each takes a file of the size of the database. One leader sends one;
 * a new one may begin before the old leader's has failed.
 */
export const SNAPSHOTS_ARRIVING_MAX = 4;

/** The gain in free space after which a snapshot that ran out of it is worth another attempt. */
export const SNAPSHOT_GAIN_FRACTION: number = 1 / 16;

/**
 * The first pause after such an attempt, and its growth with each further one. Another program may
 * have filled the disk only for a moment, after which no more is free than before.
 */
export const SNAPSHOT_RETRY_MS = 10_000;
export const SNAPSHOT_RETRY_GROWTH = 3;

/**
 * A snapshot that was refused for this long is tried. Its size is only an estimate, and free bytes
 * do not show inodes or a quota.
 */
export const SNAPSHOT_REVIEW_MS = 60_000;

/**
 * Entry data of this size is sent without copying. An extra buffer in a write costs about as much
 * as copying 10 kB, and a copy this large needs its own allocation.
 */
export const INSERTED_DATA_BYTES: number = 16 * 1024;

/**
 * One write to a stream takes messages until it has this many bytes: large enough to make the cost
 * of a write vanish, small enough to pass within the write deadline on a slow line.
 */
export const WRITE_BYTES_MAX: number = 1024 * 1024;

/**
 * Largest message on a stream. etcd: rafthttp/msg_codec.go; its senders stay near 1 MiB plus one
 * entry.
 */
export const STREAM_MESSAGE_BYTES_MAX: number = 512 * 1024 * 1024;

/**
 * Largest body of POST /raft: messages that would also go over a stream. etcd sets no limit; a body
 * is held in memory whole, so this is what etcd recommends as largest request, with room for many
 * entries.
 */
export const PIPELINE_BODY_BYTES_MAX: number = 64 * 1024 * 1024;

/** Largest message in front of a database. etcd: rafthttp/http.go snapshotLimitByte. */
export const SNAPSHOT_MESSAGE_BYTES_MAX: number = 64 * 1024 * 1024;

/**
 * Maximum body of small peer requests, which carry an id or a revision. etcd:
 * lease/leasehttp/http.go.
 */
export const QUESTION_BYTES_MAX: number = 64 * 1024;

/**
 * Maximum response to those requests, such as a member list or a lease's keys. etcd:
 * lease/leasehttp/http.go maxLeaseHTTPResponseSize.
 */
export const ANSWER_BYTES_MAX: number = 100 * 1024 * 1024;

/** Maximum response to a POSTed message: a status and a line of text. */
export const POST_ANSWER_BYTES_MAX: number = 64 * 1024;

/** A snapshot sender yields to the event loop after this many bytes, a few milliseconds of work. */
export const SNAPSHOT_PAUSE_BYTES: number = 1024 * 1024;

/**
 * Tracked senders that are not yet members. etcd has no limit, but clusters are small and anyone
 * with the cluster id could exhaust memory.
 */
export const REMOTES_MAX = 64;

/** Peer URLs taken from one X-PeerURLs header. */
export const HEADER_URLS_MAX = 32;

/** Idle connections per peer, for the pipeline, snapshots and the prober. */
export const IDLE_CONNECTIONS_MAX = 8;

/**
 * Idle connections are closed before the peer's 5 s read deadline can close one during a request.
 */
export const IDLE_CONNECTION_MS = 4_000;

/**
 * The server's idle timeout is longer, for peers such as proxies that keep connections longer than
 * etcd.
 */
export const SERVER_KEEP_ALIVE_MS = 30_000;

/**
 * Timeout for request headers. Bodies have no overall limit, because a snapshot can take
 * arbitrarily long.
 */
export const SERVER_HEADERS_TIMEOUT_MS = 10_000;

/** Maximum request head on a lease renewal connection; the same as in node:http. */
export const REQUEST_HEAD_BYTES_MAX: number = 16 * 1024;

/** Pending renewals per connection before reading pauses: one turn's worth from a busy follower. */
export const RENEWALS_ANSWERING_MAX = 4096;

/**
 * In-flight renewals per connection to the leader, and the number of connections. A Go leader
 * responds serially, so extra connections shorten the wait; ours responds to a whole turn at once.
 */
export const RENEWALS_PER_CONNECTION = 256;
export const RENEWAL_CONNECTIONS_MAX = 4;

/**
 * A leader that has let a connection time out gets this many times as long on the next. If it is
 * only slow, each retry would otherwise be dropped before its answer too.
 */
export const SLOW_LEADER_TIMEOUT_FACTOR = 3;

/** An answer within this share of the usual timeout shows that the leader is no longer slow. */
export const QUICK_RENEWAL_FRACTION = 0.25;

/** Renewals queued for a connection. Clients retry rejected ones. */
export const RENEWALS_WAITING_MAX = 65_536;

/** How often a renewal connection is checked for idleness or an unresponsive leader. */
export const RENEWAL_CHECK_MS = 250;

/**
 * Clock drift above this can affect lease times and certificate validity. etcd:
 * rafthttp/probing_status.go.
 */
export const CLOCK_DRIFT_WARN_MS = 1_000;

/**
 * With TLS, the prober closes its connection after this many probes, so each peer sees a handshake
 * every two minutes. Each costs the two members about 14 ms, which an idle cluster would notice.
 */
export const PROBES_PER_CONNECTION = 30;

/** Weight of the newest round trip in the mean. etcd: the prober's TCP-like smoothing. */
export const ROUND_TRIP_WEIGHT = 0.125;

/** Timeout for queries to a cluster being joined. etcd: etcdserver/cluster_util.go. */
export const CLUSTER_QUESTION_MS = 10_000;

/** A member that has not answered such a query by then is no reason to wait with the others. */
export const SLOW_ANSWER_MS = 2_000;

/** Timeout for resolving host names when comparing peer URLs. etcd: membership/cluster.go. */
export const RESOLVE_TIMEOUT_MS = 30_000;
export const RESOLVE_RETRY_MS = 1_000;

/** Pause after a peer's name did not resolve, doubled each time. A restarted Pod waits that out. */
export const LOOKUP_PAUSE_MS_MIN = 100;
export const LOOKUP_PAUSE_MS_MAX = 2_000;
/** How long such a failure is reported. With a search list, the next lookup can take a minute. */
export const LOOKUP_FAILING_MS = 120_000;
/** A peer's last address is used after this long, well within an election timeout. */
export const SLOW_LOOKUP_MS = 250;
/** More than a cluster has peer URLs. */
export const NAMES_REMEMBERED_MAX = 256;

/**
 * etcd: rafthttp/peer.go ConnReadTimeout and derived values; the default dial timeout is 1 s plus
 * the election timeout. `patienceMs` is our addition: a few round trips on a slow link.
 */
export const DEFAULT_TIMING: PeerTiming = {
  streamSilenceMs: 5_000,
  linkHeartbeatMs: 5_000 / 3,
  redialMs: 100,
  patienceMs: 500,
  dialTimeoutMs: 2_000,
  responseTimeoutMs: 5_000,
  snapshotStallMs: 30_000,
  snapshotSaveMs: 600_000,
  snapshotRefusalMs: 1_000,
  probeIntervalMs: 4_000,
  unhealthyLogMs: 5_000,
  healthyLogMs: 30_000,
};

/** Parsed HTTP heads cached per connection. They differ only in length or date. */
export const HEADS_REMEMBERED_MAX = 4;

/** Silence after which TCP probes a connection to a peer, which may be dead. Go: 15 s too. */
export const PEER_PROBE_AFTER_MS = 15_000;

/** Keys of a lease that are encoded or decoded in one turn: about a millisecond. */
export const LEASE_KEYS_PER_TURN = 5000;

/**
 * Maximum entries per message. It exceeds both a member's pending proposals and the number of
 * minimal entries in etcd's 1 MiB. Decoding this many takes 20 ms.
 */
export const MESSAGE_FIELDS_MAX: number = 128 * 1024;

/** How long a member waits for a peer's status. */
export const SURVEY_TIMEOUT_MS = 2000;

/** Of a text in a member's status. Two of them must fit the 4 KiB that a console accepts. */
export const REPORTED_TEXT_LENGTH_MAX = 300;

/** The receiver gets `snapshotSaveMs` for every so many bytes, which may expand tenfold. */
export const SNAPSHOT_SAVED_BYTES: number = 2 * 1024 * 1024 * 1024;

/** A table of 200,000 tokens has 7 MB; the rest is for the names of users. */
export const TOKENS_ANSWER_BYTES_MAX: number = 32 * 1024 * 1024;

/** Enough for the largest table on a slow link. */
export const TOKENS_QUESTION_MS = 10_000;
