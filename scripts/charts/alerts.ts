// Defines the alerts as PrometheusRule groups. Labels identify the subject, and descriptions say
// what to do. They avoid Prometheus templates, whose braces Helm would interpret.

export interface Alert {
  readonly alert: string;
  readonly expr: string;
  /** How long the condition must hold. */
  readonly for: string;
  readonly severity: 'critical' | 'warning';
  readonly summary: string;
  readonly description: string;
}

/**
 * The labels of a scraped process. Job names are the user's choice, so a target is recognized by a
 * series that only members or operators have.
 */
export const TARGET = 'job, instance, namespace, pod';

export const OPERATOR_LEASE = 'leader_election_master_status{name="etcd-ts-operator"}';

/** Only with the chart's own monitor is the label of this release's operator known. */
const OWN_LEASE =
  'leader_election_master_status{name="etcd-ts-operator"{{ if .Values.metrics.serviceMonitor.enabled }},namespace="{{ .Release.Namespace }}"{{ end }}}';

/** Follows each rule of the cluster chart. */
export const MEMBER_FILTER: string = `{{ with .Values.metrics.alerts.selector }} and on (${TARGET}) up{ {{- trim . -}} }{{ end }}`;

const RUNBOOK = 'https://github.com/etcd-ts/etcd-ts/blob/main/docs/alerts.md';

export const MEMBER_ALERTS: readonly Alert[] = [
  {
    alert: 'EtcdMemberDown',
    expr: `up == 0 and on (${TARGET}) (last_over_time(etcd_server_has_leader[1d]) or up{container="etcd",endpoint="metrics"})`,
    for: '3m',
    severity: 'warning',
    summary: 'An etcd member does not answer Prometheus.',
    description: 'It has stopped, is unreachable, or is blocked by its disk. Read its log.',
  },
  {
    alert: 'EtcdShortOfProcessor',
    expr: 'rate(etcd_server_event_loop_busy_seconds_total[5m]) > 0.8',
    for: '10m',
    severity: 'warning',
    summary: 'An etcd member is short of processor time.',
    description:
      'Requests wait for its main thread. Find the load with etcdctl top clients, or raise its CPU limit.',
  },
  {
    alert: 'EtcdNoLeader',
    expr: 'etcd_server_has_leader == 0',
    for: '1m',
    severity: 'critical',
    summary: 'An etcd member has no leader.',
    description:
      'It is cut off, or there is no quorum. See the condition Available of its EtcdCluster.',
  },
  {
    alert: 'EtcdLeaderChanges',
    expr: 'increase(etcd_server_leader_changes_seen_total[15m]) >= 4',
    for: '5m',
    severity: 'warning',
    summary: 'etcd changes its leader frequently.',
    description: 'Look at disk sync times, at the round trips between members, and at CPU limits.',
  },
  {
    alert: 'EtcdSlowSync',
    expr: `histogram_quantile(0.99, sum by (${TARGET}, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5`,
    for: '10m',
    severity: 'warning',
    summary: 'The disk of an etcd member is slow.',
    description: 'Syncing the log takes more than half a second. Give members disks of their own.',
  },
  {
    alert: 'EtcdDiskStalled',
    // No scrape succeeds during some stalls, so the range must reach back to one before it.
    expr: '(max_over_time(etcd_disk_stalled_seconds[5m]) > 5 or increase(etcd_disk_stall_seconds_total[10m]) > 0)',
    for: '0m',
    severity: 'critical',
    summary: 'The disk of an etcd member does not respond.',
    description: 'Check the volume and the node. The member exits after --disk-stall-timeout.',
  },
  {
    alert: 'EtcdDiskNearlyFull',
    expr: 'etcd_disk_nearly_full > 0',
    for: '1m',
    severity: 'critical',
    summary: 'The disk of an etcd member is nearly full.',
    description:
      'The member will soon stop serving, or refuse writes. Raise spec.storage.size, or delete keys and compact.',
  },
  {
    alert: 'EtcdDiskSpaceLow',
    expr: 'etcd_disk_free_bytes < 0.1 * etcd_disk_size_bytes unless etcd_disk_free_bytes > 2 * (etcd_server_quota_backend_bytes > 0) unless etcd_disk_nearly_full > 0',
    for: '5m',
    severity: 'warning',
    summary: 'The file system of an etcd member has less than a tenth free.',
    description: 'Raise spec.storage.size, or compact and defragment.',
  },
  {
    alert: 'EtcdDiskDamaged',
    expr: 'etcd_disk_damaged > 0',
    for: '2m',
    severity: 'critical',
    summary: 'An etcd member has damaged data that is not repaired.',
    description: 'The DisksHealthy condition of its EtcdCluster says what to do.',
  },
  {
    alert: 'EtcdDiskRepaired',
    expr: 'time() - etcd_disk_last_repair_timestamp_seconds < 3600',
    for: '0m',
    severity: 'warning',
    summary: 'An etcd member has repaired damaged data.',
    description: 'Its disk returned wrong bytes. Replace the disk if it happens again.',
  },
  {
    alert: 'EtcdScrubOverdue',
    expr: 'time() - (etcd_disk_last_scrub_timestamp_seconds > 0 or process_start_time_seconds) > 3 * (etcd_disk_scrub_interval_seconds > 0)',
    for: '30m',
    severity: 'warning',
    summary: 'An etcd member has not verified its files for three scrub intervals.',
    description: 'Damage could go unnoticed. Run etcdctl scrub, and read the log of the member.',
  },
  {
    alert: 'EtcdProposalsFail',
    expr: 'increase(etcd_server_proposals_failed_total[15m]) > 5',
    for: '5m',
    severity: 'warning',
    summary: 'etcd proposals are failing.',
    description: 'Writes time out: there is no leader, or a disk or the network is slow.',
  },
  {
    alert: 'EtcdDatabaseNearlyFull',
    expr: 'etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.9',
    for: '10m',
    severity: 'warning',
    summary: 'The database is about to reach its quota.',
    description:
      'At the quota all writes are refused. Compact, defragment, raise spec.options.quotaBackendBytes, or set spec.storage.autoGrow.',
  },
  {
    alert: 'EtcdManyOpenFiles',
    expr: `process_open_fds / (process_max_fds > 0) > 0.8 and on (${TARGET}) etcd_server_has_leader`,
    for: '10m',
    severity: 'warning',
    summary: 'An etcd member is running out of file descriptors.',
    description: 'Count the connections of its clients.',
  },
];

export const OPERATOR_ALERTS: readonly Alert[] = [
  {
    alert: 'EtcdClusterNotAvailable',
    expr: 'etcd_ts_cluster_condition{type="Available"} == 0 and on (namespace, name) etcd_ts_cluster_desired_replicas > 0',
    for: '2m',
    severity: 'critical',
    summary: 'An EtcdCluster has no quorum, or none that the operator can reach.',
    description: 'kubectl describe etcdcluster shows which, in the condition Available.',
  },
  {
    alert: 'EtcdClusterDegraded',
    expr: 'etcd_ts_cluster_condition{type="Degraded"} == 1',
    for: '15m',
    severity: 'warning',
    summary: 'A member of an EtcdCluster is degraded, and the operator has not repaired it.',
    description:
      'The condition Degraded names the member and the reason; docs/operator/conditions.md has what to do.',
  },
  {
    alert: 'EtcdClusterNotAsWanted',
    expr: 'etcd_ts_cluster_ready_replicas < etcd_ts_cluster_desired_replicas',
    for: '30m',
    severity: 'warning',
    summary: 'An EtcdCluster has fewer healthy members than it should.',
    description: 'The condition Progressing says what the operator waits for.',
  },
  {
    alert: 'EtcdMemberStranded',
    expr: 'etcd_ts_cluster_condition{type="MemberStranded"} == 1',
    for: '15m',
    severity: 'warning',
    summary: 'A voter of an EtcdCluster waits for its node, and no other node is free.',
    description:
      'End the maintenance or add a node. The condition MemberStranded has the command that replaces the member; see docs/operator/node-maintenance.md.',
  },
  {
    alert: 'EtcdLearnersFail',
    expr: 'etcd_ts_cluster_join_failures >= 3',
    for: '1m',
    severity: 'warning',
    summary: 'New members of an EtcdCluster do not come up.',
    description: 'Look at their Pods: image, scheduling, volume.',
  },
  {
    alert: 'EtcdArchiveBehind',
    expr: 'etcd_ts_cluster_condition{type="Archived"} == 0 and on (namespace, name) etcd_ts_cluster_desired_replicas > 0',
    for: '10m',
    severity: 'warning',
    summary: 'The log of an EtcdCluster is not archived.',
    description:
      'What is written now could not be restored. The condition Archived says why, or which member to ask.',
  },
  {
    alert: 'EtcdBackupsFail',
    expr: 'etcd_ts_backup_failures > 0',
    for: '5m',
    severity: 'warning',
    summary: 'The last backup of an EtcdCluster failed.',
    description:
      'kubectl get etcdbackups finds it; its condition Complete and the log of its Pod tell why.',
  },
  {
    alert: 'EtcdBackupTooOld',
    expr: 'time() - (etcd_ts_backup_last_success_timestamp_seconds or etcd_ts_backup_schedule_created_timestamp_seconds) > etcd_ts_backup_max_age_seconds',
    for: '15m',
    severity: 'warning',
    summary: 'The last stored backup of an EtcdCluster is older than its schedule allows.',
    description:
      'kubectl get etcdbackupschedules,etcdbackups shows whether backups are skipped, waiting or failing.',
  },
  {
    alert: 'EtcdOperatorFails',
    expr: `increase(controller_runtime_reconcile_errors_total[15m]) > 10 and on (${TARGET}) ${OPERATOR_LEASE}`,
    for: '15m',
    severity: 'warning',
    summary: 'The etcd operator keeps failing to reconcile.',
    description: 'Its log has the cause: permissions, admission, or an unreachable API server.',
  },
  {
    alert: 'EtcdOperatorDown',
    // Without the chart's monitor, perhaps nothing is meant to scrape the operator.
    expr: `absent(${OWN_LEASE}){{ if not .Values.metrics.serviceMonitor.enabled }} and on () count_over_time(${OPERATOR_LEASE}[7d]){{ end }}`,
    for: '5m',
    severity: 'critical',
    summary: 'No etcd operator answers Prometheus.',
    description:
      'Nothing is repaired or backed up, and the alerts on clusters and backups cannot fire. Look at its Pods.',
  },
  {
    alert: 'EtcdOperatorHasNoLeader',
    expr: `max(${OWN_LEASE}) == 0`,
    for: '5m',
    severity: 'critical',
    summary: 'No etcd operator is the leader.',
    description: 'None holds the Lease etcd-ts-operator. Look at the logs of the operators.',
  },
];

/** The groups of a PrometheusRule. */
export function ruleGroups(
  name: string,
  alerts: readonly Alert[],
  filter: string,
): readonly unknown[] {
  const rules = alerts.map(({ alert, expr, for: time, severity, summary, description }) => ({
    alert,
    // The line break makes it a YAML block, in which Helm's output needs no quoting.
    expr: `${expr}${filter}\n`,
    for: time,
    labels: { severity },
    annotations: { summary, description, runbook_url: `${RUNBOOK}#${alert.toLowerCase()}` },
  }));
  return [{ name, rules }];
}
