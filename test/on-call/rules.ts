// Evaluates every rule with promtool: a healthy set of series fires nothing, and each change of it
// fires exactly the alert that it should, beside other programs' series of the same names.

import assert from 'node:assert/strict';
import { MEMBER_ALERTS, OPERATOR_ALERTS } from '../../scripts/charts/alerts.ts';
import { MEMBERS_DASHBOARD, OPERATOR_DASHBOARD } from '../../scripts/charts/dashboards.ts';
import { read } from '../docs/blocks.ts';
import { mustRun } from '../support/run.ts';
import { program, rulesOf, withFiles } from './prometheus.ts';

/** An hour of values in promtool's notation, or a constant. */
type Series = Record<string, string | number>;
type Case = readonly [alert: string, change: Series];

const GONE = '1x9 stale';
const LEASE = 'leader_election_master_status{name="etcd-ts-operator"}';
const ERRORS = 'controller_runtime_reconcile_errors_total';
const condition = (type: string) => `etcd_ts_cluster_condition{type="${type}"}`;
const syncs = (le: string) => `etcd_disk_wal_fsync_duration_seconds_bucket{le="${le}"}`;

const STRANGERS: Series = {
  up: 0,
  process_open_fds: 99,
  process_max_fds: 100,
  process_start_time_seconds: -1e6,
  process_resident_memory_bytes: 1,
  process_cpu_seconds_total: '0+9x60',
  workqueue_depth: 1,
  workqueue_longest_running_processor_seconds: 1,
  controller_runtime_active_workers: 1,
  controller_runtime_reconcile_total: '0+9x60',
  rest_client_requests_total: '0+9x60',
  'grpc_server_started_total{grpc_type="unary"}': '0+9x60',
  'leader_election_master_status{name="kube-scheduler"}': 1,
  [`${ERRORS}{controller="etcdcluster"}`]: '0+9x60',
};

const MEMBER: Series = {
  up: 1,
  etcd_server_has_leader: 1,
  etcd_server_event_loop_busy_seconds_total: '0+30x60',
  etcd_server_leader_changes_seen_total: '1x50 2x9',
  etcd_server_proposals_failed_total: '0x50 2x9',
  [syncs('0.256')]: '0+9x60',
  [syncs('1.024')]: '0+9x60',
  [syncs('+Inf')]: '0+9x60',
  etcd_disk_stalled_seconds: '0x58 2 0',
  etcd_disk_stall_seconds_total: 15,
  etcd_disk_nearly_full: 0,
  etcd_disk_free_bytes: 200,
  etcd_disk_size_bytes: 1000,
  etcd_disk_damaged: 0,
  etcd_disk_last_repair_timestamp_seconds: -1e6,
  etcd_disk_last_scrub_timestamp_seconds: 0,
  etcd_disk_scrub_interval_seconds: 21_600,
  etcd_mvcc_db_total_size_in_bytes: 80,
  etcd_server_quota_backend_bytes: 100,
  process_start_time_seconds: 0,
  process_open_fds: 50,
  process_max_fds: 100,
};

const MEMBER_CASES: readonly Case[] = [
  ['', {}],
  ['EtcdMemberDown', { up: '1x9 0x50', etcd_server_has_leader: GONE }],
  ['EtcdMemberDown', { 'up{container="etcd",endpoint="metrics"}': 0, etcd_server_has_leader: '_' }],
  // A restart, and a member that was removed.
  ['', { up: '1x58 0 0' }],
  ['', { up: GONE, etcd_server_has_leader: GONE }],
  ['EtcdShortOfProcessor', { etcd_server_event_loop_busy_seconds_total: '0+55x60' }],
  ['EtcdNoLeader', { etcd_server_has_leader: 0 }],
  ['EtcdLeaderChanges', { etcd_server_leader_changes_seen_total: '0+1x60' }],
  ['EtcdSlowSync', { [syncs('0.256')]: 0 }],
  ['EtcdDiskStalled', { etcd_disk_stalled_seconds: '0x59 9' }],
  ['EtcdDiskStalled', { etcd_disk_stall_seconds_total: '0x56 stale _ 110 110' }],
  ['EtcdDiskNearlyFull', { etcd_disk_nearly_full: 1, etcd_disk_free_bytes: 50 }],
  ['EtcdDiskSpaceLow', { etcd_disk_free_bytes: 50 }],
  // A large disk that others fill.
  ['', { etcd_disk_free_bytes: 5000, etcd_disk_size_bytes: 100_000 }],
  ['EtcdDiskDamaged', { etcd_disk_damaged: 1 }],
  ['EtcdDiskRepaired', { etcd_disk_last_repair_timestamp_seconds: 3000 }],
  ['EtcdScrubOverdue', { etcd_disk_scrub_interval_seconds: 60 }],
  ['', { etcd_disk_scrub_interval_seconds: 0 }],
  ['EtcdProposalsFail', { etcd_server_proposals_failed_total: '0+1x60' }],
  ['EtcdDatabaseNearlyFull', { etcd_mvcc_db_total_size_in_bytes: 95 }],
  // No quota, and no known limit of files.
  ['', { etcd_server_quota_backend_bytes: 0, process_max_fds: 0 }],
  ['EtcdManyOpenFiles', { process_open_fds: 90 }],
];

const OPERATOR: Series = {
  [LEASE]: 1,
  [condition('Available')]: 1,
  [condition('Archived')]: 1,
  [condition('Degraded')]: 0,
  [condition('MemberStranded')]: 0,
  etcd_ts_cluster_desired_replicas: 3,
  etcd_ts_cluster_ready_replicas: 3,
  etcd_ts_cluster_join_failures: 2,
  etcd_ts_backup_failures: 0,
  etcd_ts_backup_last_success_timestamp_seconds: '0+60x60',
  etcd_ts_backup_schedule_created_timestamp_seconds: 0,
  etcd_ts_backup_max_age_seconds: 600,
};

const OPERATOR_CASES: readonly Case[] = [
  ['', {}],
  ['EtcdClusterNotAvailable', { [condition('Available')]: 0 }],
  [
    '',
    {
      [condition('Available')]: 0,
      [condition('Archived')]: 0,
      etcd_ts_cluster_desired_replicas: 0,
    },
  ],
  ['EtcdClusterDegraded', { [condition('Degraded')]: 1 }],
  ['EtcdClusterNotAsWanted', { etcd_ts_cluster_ready_replicas: 2 }],
  ['EtcdMemberStranded', { [condition('MemberStranded')]: 1 }],
  ['', { [condition('MemberStranded')]: '0x50 1x9' }],
  ['EtcdLearnersFail', { etcd_ts_cluster_join_failures: 3 }],
  ['EtcdArchiveBehind', { [condition('Archived')]: 0 }],
  ['EtcdBackupsFail', { etcd_ts_backup_failures: 1 }],
  ['EtcdBackupTooOld', { etcd_ts_backup_last_success_timestamp_seconds: 1 }],
  ['EtcdBackupTooOld', { etcd_ts_backup_last_success_timestamp_seconds: '_' }],
  ['EtcdOperatorFails', { [`${ERRORS}{controller="etcdbackup"}`]: '0+2x60' }],
  ['EtcdOperatorDown', { [LEASE]: GONE }],
  ['', { [LEASE]: '1x57 stale' }],
  ['EtcdOperatorHasNoLeader', { [LEASE]: 0 }],
];

const OWN_CONFIG = 'job="any",instance="ours"';
const MONITOR = `${OWN_CONFIG},namespace="ops",pod="p"`;

function input(series: Series, labels = 'job="any",instance="stranger"') {
  return Object.entries(series).map(([name, values]) => ({
    series: name.includes('{') ? name.replace('{', `{${labels},`) : `${name}{${labels}}`,
    values: typeof values === 'number' ? `${values}+0x60` : values,
  }));
}

async function promtool(rules: string, tests: readonly object[]): Promise<void> {
  const test = JSON.stringify({
    rule_files: ['rules'],
    tests: tests.map((each) => ({ interval: '1m', ...each })),
  });
  await withFiles({ rules, test }, async (cwd) =>
    mustRun(await program('promtool'), ['test', 'rules', 'test'], { cwd, timeoutMs: 300_000 }),
  );
}

function testsOf(healthy: Series, cases: readonly Case[], labels: string, others = STRANGERS) {
  return cases.map(([alert, change]) => ({
    input_series: [...input({ ...healthy, ...change }, labels), ...input(others)],
    promql_expr_test: [
      {
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
        eval_time: '60m',
        exp_samples: alert === '' ? [] : [{ labels: `{alertname="${alert}"}`, value: 1 }],
      },
    ],
  }));
}

export const RULES = {
  'every-alert'() {
    const sections = read('docs/alerts.md');
    for (const { alert } of [...MEMBER_ALERTS, ...OPERATOR_ALERTS]) {
      assert.ok(
        [...MEMBER_CASES, ...OPERATOR_CASES].some(([name]) => name === alert),
        `${alert} has no case`,
      );
      assert.ok(sections.includes(`\n### ${alert}\n`), `${alert} has no section`);
    }
  },
  async 'member-rules'() {
    await promtool(
      rulesOf('cluster'),
      [OWN_CONFIG, MONITOR].flatMap((labels) => testsOf(MEMBER, MEMBER_CASES, labels)),
    );
    const silent = MEMBER_CASES.map(([, change]): Case => ['', change]);
    await promtool(
      rulesOf('cluster', { alerts: { enabled: true, selector: 'job!="kube-etcd"' } }),
      [...testsOf(MEMBER, MEMBER_CASES, MONITOR), ...testsOf(MEMBER, silent, 'job="kube-etcd"')],
    );
  },
  async 'operator-rules'() {
    const neverScraped = (alert: string): Case[] => [...OPERATOR_CASES, [alert, { [LEASE]: '_' }]];
    await promtool(rulesOf('operator'), testsOf(OPERATOR, neverScraped(''), OWN_CONFIG));
    const second = { [LEASE.replace('}', ',namespace="team"}')]: 1 };
    await promtool(
      rulesOf('operator', { serviceMonitor: { enabled: true } }),
      testsOf(OPERATOR, neverScraped('EtcdOperatorDown'), MONITOR, { ...STRANGERS, ...second }),
    );
  },
  async 'panels-without-strangers'() {
    const queries = [MEMBERS_DASHBOARD, OPERATOR_DASHBOARD].flatMap(queriesOf);
    await promtool('{}', [
      {
        input_series: input(STRANGERS),
        promql_expr_test: queries.map((expr) => ({ expr, eval_time: '60m', exp_samples: [] })),
      },
    ]);
  },
};

/** A dashboard's expressions with "All" chosen for each variable. */
export function queriesOf({ rows }: typeof MEMBERS_DASHBOARD): string[] {
  return rows
    .flatMap(({ panels }) => panels.flatMap(({ expressions }) => expressions))
    .map((text) => text.replaceAll('$__rate_interval', '5m').replaceAll(/\$\w+/g, '.*'));
}
