// Limits of the peer transport, each with its reason. Most are etcd's, because both ends must
// agree.

import type { PeerTiming } from './types.ts';

/**
 * Largest message on a stream. etcd: rafthttp/msg_codec.go; its senders stay near 1 MiB plus one
 * entry.
 */
export const STREAM_MESSAGE_BYTES_MAX: number = 512 * 1024 * 1024;

/**
 * Maximum body of small peer requests, which carry an id or a revision. etcd:
 * lease/leasehttp/http.go.
 */
export const QUESTION_BYTES_MAX: number = 64 * 1024;

/** Maximum response to a POSTed message: a status and a line of text. */
export const POST_ANSWER_BYTES_MAX: number = 64 * 1024;

/**
 * Idle connections are closed before the peer's 5 s read deadline can close one during a request.
 */
export const IDLE_CONNECTION_MS = 4_000;

/**
 * The server's idle timeout is longer, for peers such as proxies that keep connections longer than
 * etcd.
 */
export const SERVER_KEEP_ALIVE_MS = 30_000;

/** Maximum request head on a lease renewal connection; the same as in node:http. */
export const REQUEST_HEAD_BYTES_MAX: number = 16 * 1024;

/**
 * In-flight renewals per connection to the leader, and the number of connections. A Go leader
 * responds serially, so extra connections shorten the wait; ours responds to a whole turn at once.
 */
export const RENEWALS_PER_CONNECTION = 256;
export const RENEWAL_CONNECTIONS_MAX = 4;

/** Timeout for queries to a cluster being joined. etcd: etcdserver/cluster_util.go. */
export const CLUSTER_QUESTION_MS = 10_000;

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

/**
 * Maximum entries per message. It exceeds both a member's pending proposals and the number of
 * minimal entries in etcd's 1 MiB. Decoding this many takes 20 ms.
 */
export const MESSAGE_FIELDS_MAX: number = 128 * 1024;
