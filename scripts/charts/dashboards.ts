// Defines the member and operator dashboards. The member dashboard uses etcd's metric names, so it
// also works with upstream etcd. test/charts/dashboards.test.ts checks each expression against the
// exposed metrics.
import { OPERATOR_LEASE, TARGET } from './alerts.ts';
import type { Dashboard } from './dashboard.ts';

const MEMBER = 'namespace=~"$namespace",pod=~"$pod"';
const CLUSTER = 'namespace=~"$namespace",name=~"$name"';
const RATE = '[$__rate_interval]';
/** Other programs have metrics of the same names. */
const OF_MEMBERS = `and on (${TARGET}) etcd_server_has_leader`;
const OF_OPERATORS = `and on (${TARGET}) ${OPERATOR_LEASE}`;

function p99(metric: string): string {
  return `histogram_quantile(0.99, sum by (pod, le) (rate(${metric}_bucket{${MEMBER}}${RATE})))`;
}

function perPod(metric: string, filter = ''): string {
  return `sum by (pod) (rate(${metric}{${MEMBER}${filter}}${RATE}))`;
}

export const MEMBERS_DASHBOARD: Dashboard = {
  uid: 'etcd-ts-members',
  title: 'etcd',
  tags: ['etcd'],
  variables: [
    { name: 'namespace', label: 'Namespace', metric: 'etcd_server_has_leader', from: 'namespace' },
    {
      name: 'pod',
      label: 'Member',
      metric: 'etcd_server_has_leader',
      from: 'pod',
      within: 'namespace',
    },
  ],
  rows: [
    {
      title: 'Health',
      panels: [
        {
          title: 'Members with a leader',
          description: 'If not all: the others are partitioned, or there is no quorum.',
          unit: 'none',
          expressions: [`sum(etcd_server_has_leader{${MEMBER}})`],
          isNumber: true,
        },
        {
          title: 'Leaders',
          description: 'One for each selected cluster.',
          unit: 'none',
          expressions: [`sum(etcd_server_is_leader{${MEMBER}})`],
          isNumber: true,
        },
        {
          title: 'Learners',
          description: 'Members that are catching up; normally zero.',
          unit: 'none',
          expressions: [`sum(etcd_server_is_learner{${MEMBER}})`],
          isNumber: true,
        },
        {
          title: 'Up',
          description: 'Members that Prometheus reaches.',
          unit: 'none',
          expressions: [`sum(up{${MEMBER},container="etcd"})`],
          isNumber: true,
        },
        {
          title: 'Leader changes',
          description:
            'More than one or two in an hour: slow disks, a slow network, or too little CPU.',
          unit: 'none',
          expressions: [
            `sum by (pod) (changes(etcd_server_leader_changes_seen_total{${MEMBER}}[1h]))`,
          ],
        },
        {
          title: 'Late heartbeats',
          description: 'The leader could not send in time: disk or CPU.',
          unit: 'ops',
          expressions: [perPod('etcd_server_heartbeat_send_failures_total')],
        },
        {
          title: 'Quota usage',
          description: 'At 1 the cluster refuses writes (NOSPACE).',
          unit: 'percentunit',
          expressions: [
            `etcd_mvcc_db_total_size_in_bytes{${MEMBER}} / etcd_server_quota_backend_bytes{${MEMBER}}`,
          ],
        },
      ],
    },
    {
      title: 'Requests',
      panels: [
        {
          title: 'RPC rate',
          description: 'Started and failed unary calls.',
          unit: 'ops',
          expressions: [
            `sum(rate(grpc_server_started_total{${MEMBER},grpc_type="unary"}${RATE}) ${OF_MEMBERS})`,
            `sum(rate(grpc_server_handled_total{${MEMBER},grpc_type="unary",grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}${RATE}) ${OF_MEMBERS})`,
          ],
        },
        {
          title: 'Active streams',
          description: 'Watches and leases that are held open.',
          unit: 'none',
          expressions: ['Watch', 'LeaseKeepAlive'].map((method) => {
            const service = method === 'Watch' ? 'Watch' : 'Lease';
            const labels = `${MEMBER},grpc_service="etcdserverpb.${service}",grpc_method="${method}"`;
            return `sum(grpc_server_started_total{${labels}}) - sum(grpc_server_handled_total{${labels}})`;
          }),
        },
        {
          title: 'Operations on keys',
          description: 'Puts, deletions, ranges and transactions that were applied.',
          unit: 'ops',
          expressions: ['put', 'delete', 'range', 'txn'].map(
            (kind) => `sum(rate(etcd_mvcc_${kind}_total{${MEMBER}}${RATE}))`,
          ),
        },
        {
          title: 'Slow: applies and read indexes',
          description: 'Requests that exceeded the warning threshold.',
          unit: 'ops',
          expressions: [
            perPod('etcd_server_slow_apply_total'),
            perPod('etcd_server_slow_read_indexes_total'),
          ],
        },
        {
          title: 'Watchers',
          description: 'Slow watchers have fallen behind and are served from the store.',
          unit: 'none',
          expressions: [
            `sum by (pod) (etcd_debugging_mvcc_watcher_total{${MEMBER}})`,
            `sum by (pod) (etcd_debugging_mvcc_slow_watcher_total{${MEMBER}})`,
          ],
        },
      ],
    },
    {
      title: 'Raft',
      panels: [
        {
          title: 'Proposals',
          description:
            'Committed and applied go together; a gap that grows is a member that cannot keep up.',
          unit: 'ops',
          expressions: [
            perPod('etcd_server_proposals_committed_total'),
            perPod('etcd_server_proposals_applied_total'),
          ],
        },
        {
          title: 'Pending and failed proposals',
          description:
            'Waiting ones pile up where the disk is slow; they fail where there is no leader.',
          unit: 'short',
          expressions: [
            `sum by (pod) (etcd_server_proposals_pending{${MEMBER}})`,
            perPod('etcd_server_proposals_failed_total'),
          ],
        },
        {
          title: 'Round trip between members, p99',
          description: 'Check the network if this exceeds a tenth of the heartbeat interval.',
          unit: 's',
          expressions: [
            `histogram_quantile(0.99, sum by (pod, To, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{${MEMBER}}${RATE})))`,
          ],
        },
      ],
    },
    {
      title: 'Disk',
      panels: [
        {
          title: 'Database size',
          description: 'On disk, and in use: the difference is what defragmentation frees.',
          unit: 'bytes',
          expressions: [
            `etcd_mvcc_db_total_size_in_bytes{${MEMBER}}`,
            `etcd_mvcc_db_total_size_in_use_in_bytes{${MEMBER}}`,
          ],
        },
        {
          title: 'Disk sync, p99: log and store',
          description:
            'Above 10 ms for the log, or 25 ms for the store, the disk is too slow for etcd.',
          unit: 's',
          expressions: [
            p99('etcd_disk_wal_fsync_duration_seconds'),
            p99('etcd_disk_backend_commit_duration_seconds'),
          ],
        },
        {
          title: 'Keys',
          description: 'Current number of keys.',
          unit: 'short',
          expressions: [`etcd_debugging_mvcc_keys_total{${MEMBER}}`],
        },
      ],
    },
    {
      title: 'Network and process',
      panels: [
        {
          title: 'Client traffic in',
          description: 'Bytes of gRPC from clients.',
          unit: 'Bps',
          expressions: [perPod('etcd_network_client_grpc_received_bytes_total')],
        },
        {
          title: 'Client traffic out',
          description: 'Bytes of gRPC to clients.',
          unit: 'Bps',
          expressions: [perPod('etcd_network_client_grpc_sent_bytes_total')],
        },
        {
          title: 'Peer traffic in and out',
          description: 'Bytes between members.',
          unit: 'Bps',
          expressions: [
            perPod('etcd_network_peer_received_bytes_total'),
            perPod('etcd_network_peer_sent_bytes_total'),
          ],
        },
        {
          title: 'Memory',
          description: 'Resident.',
          unit: 'bytes',
          expressions: [`process_resident_memory_bytes{${MEMBER}} ${OF_MEMBERS}`],
        },
        {
          title: 'CPU',
          description: 'Cores in use.',
          unit: 'short',
          expressions: [
            `sum by (pod) (rate(process_cpu_seconds_total{${MEMBER}}${RATE}) ${OF_MEMBERS})`,
          ],
        },
        {
          title: 'Open files',
          description: 'Share of the file descriptor limit.',
          unit: 'percentunit',
          expressions: [`process_open_fds{${MEMBER}} / process_max_fds{${MEMBER}} ${OF_MEMBERS}`],
        },
        {
          title: 'Event loop: busy',
          description: 'Near 1, requests wait for processor time. etcd-ts only.',
          unit: 'percentunit',
          expressions: [perPod('etcd_server_event_loop_busy_seconds_total')],
        },
        {
          title: 'Event loop: delay, p99',
          description: 'Every step of a request can wait this long. etcd-ts only.',
          unit: 's',
          expressions: [p99('etcd_server_event_loop_delay_seconds')],
        },
        {
          title: 'Memory by use',
          description: 'Estimates of the uses that grow with the load. etcd-ts only.',
          unit: 'bytes',
          expressions: [`sum by (pod, use) (etcd_server_memory_used_bytes{${MEMBER}})`],
        },
      ],
    },
  ],
};

export const OPERATOR_DASHBOARD: Dashboard = {
  uid: 'etcd-ts-operator',
  title: 'etcd operator',
  tags: ['etcd', 'operator'],
  variables: [
    {
      name: 'namespace',
      label: 'Namespace',
      metric: 'etcd_ts_cluster_desired_replicas',
      from: 'namespace',
    },
    {
      name: 'name',
      label: 'EtcdCluster',
      metric: 'etcd_ts_cluster_desired_replicas',
      from: 'name',
      within: 'namespace',
    },
  ],
  rows: [
    {
      title: 'Clusters',
      panels: [
        {
          title: 'Clusters',
          description: 'EtcdClusters that the operator knows.',
          unit: 'none',
          expressions: [`count(etcd_ts_cluster_desired_replicas{${CLUSTER}})`],
          isNumber: true,
        },
        ...[
          ['Ready', 'As their specifications ask.'],
          ['Available', 'With a quorum that answers.'],
          ['Degraded', 'With a member in trouble.'],
        ].map(([type = '', description = '']) => ({
          title: type,
          description,
          unit: 'none' as const,
          expressions: [`sum(etcd_ts_cluster_condition{${CLUSTER},type="${type}"})`],
          isNumber: true,
        })),
        {
          title: 'Desired and healthy members',
          description: 'A persistent gap is explained by the conditions of the EtcdCluster.',
          unit: 'none',
          expressions: [
            `etcd_ts_cluster_desired_replicas{${CLUSTER}}`,
            `etcd_ts_cluster_ready_replicas{${CLUSTER}}`,
            `etcd_ts_cluster_members{${CLUSTER}}`,
          ],
        },
        {
          title: 'Database size',
          description: 'By member, in steps of 16 MiB.',
          unit: 'bytes',
          expressions: [`etcd_ts_cluster_member_db_size_bytes{${CLUSTER}}`],
        },
        {
          title: 'Consecutive learner failures',
          description: 'New members do not come up: look at their Pods.',
          unit: 'none',
          expressions: [`etcd_ts_cluster_join_failures{${CLUSTER}}`],
        },
      ],
    },
    {
      title: 'Operator',
      panels: [
        {
          title: 'Reconciles',
          description: 'By result.',
          unit: 'ops',
          expressions: [
            `sum by (result) (rate(controller_runtime_reconcile_total${RATE}) ${OF_OPERATORS})`,
          ],
        },
        {
          title: 'Reconcile duration, p99',
          description:
            'Rounds wait for members and the API server: seconds mean that one of them is slow.',
          unit: 's',
          expressions: [
            `histogram_quantile(0.99, sum by (le) (rate(controller_runtime_reconcile_time_seconds_bucket${RATE}) ${OF_OPERATORS}))`,
          ],
        },
        {
          title: 'Failed reconciles',
          description: 'The log of the operator says why.',
          unit: 'ops',
          expressions: [
            `sum(rate(controller_runtime_reconcile_errors_total${RATE}) ${OF_OPERATORS})`,
          ],
        },
        {
          title: 'Queue',
          description:
            'Clusters that wait, and rounds under way. Raise --workers where clusters wait for long.',
          unit: 'none',
          expressions: [
            `sum(workqueue_depth ${OF_OPERATORS})`,
            `sum(controller_runtime_active_workers ${OF_OPERATORS})`,
          ],
        },
        {
          title: 'Longest running reconcile',
          description: 'More than 20 s: something hangs.',
          unit: 's',
          expressions: [`max(workqueue_longest_running_processor_seconds ${OF_OPERATORS})`],
        },
        {
          title: 'Requests to the API server',
          description:
            'By status code. 403: permissions are missing; 409: write conflict; 429: the server is busy.',
          unit: 'ops',
          expressions: [`sum by (code) (rate(rest_client_requests_total${RATE}) ${OF_OPERATORS})`],
        },
        {
          title: 'Events',
          description: 'What the operator did, by reason.',
          unit: 'ops',
          expressions: [`sum by (reason) (rate(etcd_ts_operator_events_total${RATE}))`],
        },
        {
          title: 'Leader',
          description: 'Exactly one operator should be the leader.',
          unit: 'none',
          expressions: [`sum(${OPERATOR_LEASE})`],
        },
        {
          title: 'Memory',
          description: 'Resident.',
          unit: 'bytes',
          expressions: [`process_resident_memory_bytes ${OF_OPERATORS}`],
        },
      ],
    },
  ],
};
