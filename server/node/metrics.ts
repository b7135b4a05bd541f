// Registers the Raft, storage, lease and store metrics under etcd's names. Hot-path counters are
// plain numbers elsewhere and are read only on a scrape. etcd: server/etcdserver/metrics.go and
// others.

import {
  type Counter,
  exponentialBounds,
  type Gauge,
  type Histogram,
  type MetricRegistry,
} from '../../lib/base/metrics.ts';
import { EntryTimes } from './entry-times.ts';
import { RequestDurations } from './request-durations.ts';

/** Values read at scrape time. */
export type MetricReaders = Readonly<Record<string, () => number>>;

/** etcd's buckets for disk operations: 1 ms doubling 14 times. */
const DISK_BOUNDS = exponentialBounds(0.001, 2, 14);

/** Metrics that the node updates directly. */
export interface NodeMetrics {
  readonly walFsyncSeconds: Histogram;
  lastSyncSeconds: number;
  readonly walWriteSeconds: Histogram;
  readonly backendCommitSeconds: Histogram;
  readonly defragSeconds: Histogram;
  readonly snapshotSeconds: Histogram;
  readonly snapFsyncSeconds: Histogram;
  readonly snapEncodeSeconds: Histogram;
  readonly snapSaveSeconds: Histogram;
  /** For databases received from a leader. */
  readonly snapDbFsyncSeconds: Histogram;
  readonly snapDbSaveSeconds: Histogram;
  readonly learnersPromoted: Counter;
  readonly applySeconds: Histogram;
  readonly leaderChangesSeen: Counter;
  readonly proposalsFailed: Counter;
  readonly slowApplies: Counter;
  readonly readIndexesFailed: Counter;
  readonly slowReadIndexes: Counter;
  readonly heartbeatSendFailures: Counter;
  readonly leasesExpired: Counter;
  readonly hashSeconds: Histogram;
  readonly hashKvSeconds: Histogram;
  /** One uninterrupted piece of a compaction's work. */
  readonly compactionPauseMs: Histogram;
  readonly indexCompactionPauseMs: Histogram;
  readonly compactionTotalMs: Histogram;
  /** Unix time of the last compaction that finished, in seconds. */
  readonly compactionLast: Gauge;
  readonly defragsInflight: Gauge;
  readonly snapshotsInApply: Gauge;
  readonly requests: RequestDurations;
  readonly entryTimes: EntryTimes;
}

export function createNodeMetrics(registry: MetricRegistry): NodeMetrics {
  const disk = (name: string, help: string): Histogram =>
    registry.histogram(name, help, DISK_BOUNDS);
  const count = (name: string, help: string): Counter => registry.counter(name, help);
  return {
    walFsyncSeconds: disk('etcd_disk_wal_fsync_duration_seconds', 'Time of WAL syncs.'),
    lastSyncSeconds: 0,
    walWriteSeconds: disk('etcd_disk_wal_write_duration_seconds', 'Time of WAL writes.'),
    backendCommitSeconds: disk(
      'etcd_disk_backend_commit_duration_seconds',
      'Time of commits, including the latest WAL sync.',
    ),
    defragSeconds: registry.histogram(
      'etcd_disk_backend_defrag_duration_seconds',
      'Time of defragmentations.',
      exponentialBounds(0.1, 2, 13),
    ),
    snapshotSeconds: registry.histogram(
      'etcd_disk_backend_snapshot_duration_seconds',
      'Duration of database snapshots.',
      exponentialBounds(0.01, 2, 17),
    ),
    ...createSnapMetrics(registry),
    learnersPromoted: count(
      'etcd_server_learner_promote_successes',
      'Learners promoted while this member was the leader.',
    ),
    applySeconds: registry.histogram(
      'etcd_server_apply_duration_seconds',
      'Duration of applying a batch of entries.',
      exponentialBounds(0.0001, 2, 20),
      { version: 'v3', op: 'batch', success: 'true' },
    ),
    leaderChangesSeen: count('etcd_server_leader_changes_seen_total', 'Leader changes seen.'),
    proposalsFailed: count('etcd_server_proposals_failed_total', 'Proposals that failed.'),
    slowApplies: count(
      'etcd_server_slow_apply_total',
      'Applies that exceeded the warning threshold.',
    ),
    readIndexesFailed: count('etcd_server_read_indexes_failed_total', 'Read indexes that failed.'),
    slowReadIndexes: count('etcd_server_slow_read_indexes_total', 'Slow read indexes.'),
    heartbeatSendFailures: count(
      'etcd_server_heartbeat_send_failures_total',
      'Heartbeats that were not sent in time.',
    ),
    leasesExpired: count('etcd_debugging_server_lease_expired_total', 'Leases that expired.'),
    ...createMaintenanceMetrics(registry),
    requests: new RequestDurations(registry),
    entryTimes: new EntryTimes(),
  };
}

/** etcd: server/etcdserver/api/snap/metrics.go. */
function createSnapMetrics(
  registry: MetricRegistry,
): Pick<
  NodeMetrics,
  | 'snapFsyncSeconds'
  | 'snapEncodeSeconds'
  | 'snapSaveSeconds'
  | 'snapDbFsyncSeconds'
  | 'snapDbSaveSeconds'
> {
  const disk = (name: string, help: string): Histogram =>
    registry.histogram(name, help, DISK_BOUNDS);
  return {
    snapFsyncSeconds: disk('etcd_snap_fsync_duration_seconds', 'Duration of .snap file syncs.'),
    snapEncodeSeconds: disk(
      'etcd_debugging_snap_save_marshalling_duration_seconds',
      'Duration of encoding snapshots.',
    ),
    snapSaveSeconds: disk(
      'etcd_debugging_snap_save_total_duration_seconds',
      'Duration of saving snapshots.',
    ),
    snapDbFsyncSeconds: disk(
      'etcd_snap_db_fsync_duration_seconds',
      'Duration of syncs of received databases.',
    ),
    snapDbSaveSeconds: registry.histogram(
      'etcd_snap_db_save_total_duration_seconds',
      'Duration of receiving and saving databases.',
      exponentialBounds(0.1, 2, 10),
    ),
  };
}

/** Why promotions of learners failed, one counter for each reason. */
export function countFailedPromotion(registry: MetricRegistry, reason: string): void {
  const help = 'Promotions that failed while this member was the leader.';
  registry.counter('etcd_server_learner_promote_failures', help, { Reason: reason }).inc();
}

/**
 * Metrics of background work and the Maintenance service. etcd: server/storage/mvcc/metrics.go and
 * others.
 */
function createMaintenanceMetrics(
  registry: MetricRegistry,
): Pick<
  NodeMetrics,
  | 'hashSeconds'
  | 'hashKvSeconds'
  | 'compactionPauseMs'
  | 'indexCompactionPauseMs'
  | 'compactionTotalMs'
  | 'compactionLast'
  | 'defragsInflight'
  | 'snapshotsInApply'
> {
  const hashBounds = exponentialBounds(0.01, 2, 15);
  return {
    hashSeconds: registry.histogram(
      'etcd_mvcc_hash_duration_seconds',
      'Duration of hashing the whole store.',
      hashBounds,
    ),
    hashKvSeconds: registry.histogram(
      'etcd_mvcc_hash_rev_duration_seconds',
      'Duration of hashing the keys at a revision.',
      hashBounds,
    ),
    compactionPauseMs: registry.histogram(
      'etcd_debugging_mvcc_db_compaction_pause_duration_milliseconds',
      'Pauses caused by compaction.',
      exponentialBounds(1, 2, 13),
    ),
    indexCompactionPauseMs: registry.histogram(
      'etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds',
      'Pauses caused by compaction of the key index.',
      exponentialBounds(0.5, 2, 14),
    ),
    compactionTotalMs: registry.histogram(
      'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds',
      'Total duration of compactions.',
      exponentialBounds(100, 2, 14),
    ),
    compactionLast: registry.gauge(
      'etcd_debugging_mvcc_db_compaction_last',
      'Unix time of the last finished compaction in seconds; 0 if none.',
    ),
    defragsInflight: registry.gauge(
      'etcd_disk_defrag_inflight',
      'Whether a defragmentation is in progress: 1 or 0.',
    ),
    snapshotsInApply: registry.gauge(
      'etcd_server_snapshot_apply_in_progress_total',
      'Whether a snapshot of the leader is being installed: 1 or 0.',
    ),
  };
}

/** Gauges by name; etcd's kinds and names. */
export function registerGauges(registry: MetricRegistry, readers: MetricReaders): void {
  for (const [name, read] of Object.entries(readers)) {
    registry.gauge(name, GAUGE_HELP[name] ?? 'See etcd.').read = read;
  }
}

/** Counters that live elsewhere as plain numbers. */
export function registerCounters(registry: MetricRegistry, readers: MetricReaders): void {
  for (const [name, read] of Object.entries(readers)) {
    registry.counter(name, GAUGE_HELP[name] ?? 'See etcd.').read = read;
  }
}

const GAUGE_HELP: Readonly<Record<string, string>> = {
  etcd_server_has_leader: 'Whether a leader is known: 1 or 0.',
  etcd_server_is_leader: 'Whether this member is the leader: 1 or 0.',
  etcd_server_is_learner: 'Whether this member is a learner: 1 or 0.',
  etcd_server_proposals_committed_total: 'Index of the last committed entry.',
  etcd_server_proposals_applied_total: 'Index of the last applied entry.',
  etcd_server_proposals_pending: 'Proposals waiting to be applied.',
  etcd_server_quota_backend_bytes: 'Storage quota in bytes.',
  etcd_mvcc_db_total_size_in_bytes: 'Size of the database in bytes.',
  etcd_mvcc_db_total_size_in_use_in_bytes: 'Bytes of live records.',
  etcd_disk_wal_write_bytes_total: 'Bytes written to the WAL.',
  etcd_debugging_auth_revision: 'Revision of users and roles.',
  etcd_debugging_mvcc_compact_revision: 'Revision of the last compaction.',
  etcd_debugging_mvcc_current_revision: 'Current revision of the store.',
  etcd_debugging_mvcc_db_compaction_keys_total: 'Records removed by compactions.',
  etcd_debugging_mvcc_events_total: 'Events sent to watchers.',
  etcd_debugging_mvcc_keys_total: 'Keys in the store.',
  etcd_debugging_mvcc_pending_events_total: 'Events waiting to be sent.',
  etcd_debugging_mvcc_range_total: 'Ranges read.',
  etcd_debugging_mvcc_slow_watcher_total: 'Watchers that are behind.',
  etcd_debugging_mvcc_total_put_size_in_bytes: 'Bytes of keys and values that were put.',
  etcd_debugging_mvcc_watch_stream_total: 'Open watch streams.',
  etcd_debugging_mvcc_watcher_total: 'Open watchers.',
  etcd_mvcc_db_open_read_transactions: 'Reads of the store that are in progress.',
  etcd_mvcc_delete_total: 'Delete operations applied; a range of keys counts once.',
  etcd_mvcc_put_total: 'Puts applied.',
  etcd_mvcc_range_total: 'Ranges read.',
  etcd_mvcc_txn_total: 'Transactions on the store.',
};
