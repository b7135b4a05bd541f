// The metrics of etcd 3.7 that a member lacks or that move differently, for the reference page.
// A name that ends with * is a prefix.

export const ABSENT_METRICS: Readonly<Record<string, string>> = {
  'etcd_debugging_disk_backend_commit_*': "They time the phases of bbolt's commits.",
  'etcd_debugging_server_watch_send_loop_*': 'Watch streams have no loop of their own.',
  'etcd_debugging_store_*':
    'With `--enable-v2`, `/v2/stats/store` has the figures of the v2 store.',
  'etcd_grpc_proxy_*': 'Only the [gRPC proxy](../proxies.md) has them.',
  etcd_network_server_stream_failures_total:
    '`grpc_server_handled_total` counts the streams that fail.',
};

export const DIFFERENT_METRICS: Readonly<Record<string, string>> = {
  etcd_debugging_mvcc_pending_events_total:
    'Counts the events of the response that filled a stream, until the client reads it. Later events stay in the store, and their watcher counts as slow.',
  etcd_debugging_server_alarms: 'Is never above 1, and survives a restart.',
  etcd_disk_backend_commit_duration_seconds:
    "The store's write plus the latest sync of the WAL, because the store does not sync each commit.",
  etcd_disk_wal_fsync_duration_seconds:
    'On a busy member, a sync can be reported as up to two turns of the event loop too short.',
  etcd_mvcc_db_open_read_transactions: 'Ordinary reads open none.',
  'etcd_mvcc_db_total_size_*':
    'Measures records, not the pages of bbolt; see [the quota](../full-disks.md#the-quota).',
  etcd_mvcc_range_total: 'Leaves out most reads of previous values.',
  etcd_mvcc_txn_total:
    'Counts only write transactions with several operations. Reading a previous value is no operation.',
  'etcd_network_*': 'The series of a peer exist from its start, and are dropped at its removal.',
  etcd_server_apply_duration_seconds: 'Times batches of entries, with `op="batch"`.',
  etcd_server_go_version: 'Has the version of Node.js.',
  etcd_server_heartbeat_send_failures_total:
    'A slow disk rarely raises it, because heartbeats do not wait for a sync.',
  etcd_server_proposals_failed_total:
    'A write whose client has left is counted when it is applied or times out, up to seconds later. It is not counted if it is applied within 500 ms and before its deadline.',
  etcd_server_read_indexes_failed_total:
    'Also counts timeouts, but not the reads that are repeated after an election.',
  etcd_server_request_duration_seconds: "The member's request timeout counts as a failure.",
  etcd_server_slow_apply_total: 'A slow batch of writes counts once.',
  etcd_server_slow_read_indexes_total: 'Counts each repetition of an unanswered request.',
  'go_*': 'The nearest figures of Node.js, or 0.',
  'grpc_server_*':
    'Each attempt that a [cut-off member](../network.md#a-member-is-cut-off) redirects is a call of its own.',
};
