// The operator's metrics. Loop metrics have controller-runtime's names, so that dashboards for
// other operators work. Cluster metrics begin with etcd_ts_cluster_ and are read from the cache at
// each scrape, so they disappear with their cluster.

import type { EtcdBackup, EtcdBackupSchedule } from '../api/etcd-backup.ts';
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import type { EtcdUser } from '../api/etcd-user.ts';
import { grownSpec } from '../api/grown.ts';
import { parseQuantity } from '../api/quantity.ts';
import { parseTime } from '../api/time.ts';
import type { RoundResult } from '../controller/round.ts';
import type { QueueListener, WorkQueue } from '../controller/work-queue.ts';
import { backupMetrics } from './backup-metrics.ts';
import { counter, gauge, Metric } from './metric.ts';
import { userMetrics } from './user-metrics.ts';

const CONTROLLERS = ['etcdcluster', 'etcdbackup', 'etcduser'] as const;
const CONTROLLER = { controller: 'etcdcluster' } as const;
const QUEUE = { name: 'etcdcluster', controller: 'etcdcluster' } as const;
const LEASE = { name: 'etcd-ts-operator' } as const;

/** controller-runtime's and client-go's buckets, in seconds. */
const RECONCILE_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];
const QUEUE_BUCKETS = [1e-6, 1e-5, 1e-4, 0.001, 0.01, 0.1, 1, 10];

const RESULTS = {
  gone: 'success',
  stopped: 'success',
  done: 'requeue_after',
  failed: 'error',
} as const;

interface OtherObjects {
  readonly backups?: Iterable<EtcdBackup>;
  readonly schedules?: Iterable<EtcdBackupSchedule>;
  readonly users?: Iterable<EtcdUser>;
}

export class OperatorMetrics {
  readonly #rounds = counter('controller_runtime_reconcile_total', 'Reconciles by result.');
  readonly #errors = counter('controller_runtime_reconcile_errors_total', 'Failed reconciles.');
  readonly #seconds = new Metric(
    'controller_runtime_reconcile_time_seconds',
    'histogram',
    'Duration of reconciles.',
    RECONCILE_BUCKETS,
  );
  readonly #workersMax = gauge(
    'controller_runtime_max_concurrent_reconciles',
    'Maximum number of concurrent reconciles.',
  );
  readonly #adds = counter('workqueue_adds_total', 'Additions to the queue.');
  readonly #waited = queueSeconds(
    'workqueue_queue_duration_seconds',
    'Time that an item waits in the queue.',
  );
  readonly #worked = queueSeconds(
    'workqueue_work_duration_seconds',
    'Time spent processing an item.',
  );
  readonly #retries = counter('workqueue_retries_total', 'Retries after a failure.');
  readonly #requests = counter('rest_client_requests_total', 'Requests to the API server.');
  readonly #acts = counter('etcd_ts_operator_events_total', 'Events recorded, by reason.');
  readonly #isLeader = gauge(
    'leader_election_master_status',
    '1 while this operator is the leader.',
  );

  constructor() {
    for (const controller of CONTROLLERS) {
      for (const result of ['success', 'error', 'requeue', 'requeue_after']) {
        this.#rounds.add({ controller, result }, 0);
      }
      this.#errors.add({ controller }, 0);
    }
    this.#retries.add(QUEUE, 0);
    this.setLeader(false);
  }

  readonly queueListener: QueueListener = {
    added: () => this.#adds.add(QUEUE),
    taken: (waitedMs) => this.#waited.observe(QUEUE, waitedMs / 1000),
    done: (workedMs) => this.#worked.observe(QUEUE, workedMs / 1000),
    failed: () => this.#retries.add(QUEUE),
  };

  setLeader(isLeader: boolean): void {
    this.#isLeader.set(LEASE, isLeader ? 1 : 0);
  }

  setWorkers(count: number): void {
    this.#workersMax.set(CONTROLLER, count);
  }

  countRequest(host: string, method: string, status: number): void {
    this.#requests.add({ code: String(status), host, method });
  }

  countEvent(type: string, reason: string): void {
    this.#acts.add({ type, reason });
  }

  countRound(
    result: RoundResult['kind'],
    tookMs: number,
    controller: (typeof CONTROLLERS)[number] = 'etcdcluster',
  ): void {
    // Every change of a cluster also wakes the other loops, which usually have no objects.
    if (result === 'gone' && controller !== 'etcdcluster') return;
    this.#rounds.add({ controller, result: RESULTS[result] });
    this.#seconds.observe({ controller }, tookMs / 1000);
    if (result === 'failed') this.#errors.add({ controller });
  }

  text(
    queue: WorkQueue,
    clusters: Iterable<EtcdCluster>,
    nowMs: number,
    { backups = [], schedules = [], users = [] }: OtherObjects = {},
  ): string {
    const all = [
      ...[this.#rounds, this.#errors, this.#seconds, this.#workersMax],
      ...[this.#adds, this.#waited, this.#worked, this.#retries],
      ...queueMetrics(queue, nowMs),
      ...[this.#requests, this.#acts, this.#isLeader],
      ...clusterMetrics(clusters),
      ...backupMetrics(backups, schedules),
      ...userMetrics(users),
      ...processMetrics(),
    ];
    return all.map((metric) => metric.print()).join('');
  }
}

function queueMetrics(queue: WorkQueue, nowMs: number): readonly Metric[] {
  const depth = gauge('workqueue_depth', 'Clusters waiting to be reconciled.');
  const active = gauge('controller_runtime_active_workers', 'Reconciles in progress.');
  const unfinished = gauge(
    'workqueue_unfinished_work_seconds',
    'Total running time of all reconciles in progress.',
  );
  const longest = gauge(
    'workqueue_longest_running_processor_seconds',
    'Running time of the longest reconcile in progress.',
  );
  const ages = queue.workingSinceMs().map((sinceMs) => (nowMs - sinceMs) / 1000);
  unfinished.set(
    QUEUE,
    ages.reduce((sum, age) => sum + age, 0),
  );
  longest.set(QUEUE, Math.max(0, ...ages));
  depth.set(QUEUE, queue.depth);
  active.set(CONTROLLER, queue.activeCount);
  return [depth, active, unfinished, longest];
}

function clusterMetrics(clusters: Iterable<EtcdCluster>): readonly Metric[] {
  const metrics = {
    desired: gauge('etcd_ts_cluster_desired_replicas', 'spec.replicas.'),
    members: gauge('etcd_ts_cluster_members', 'Members of the member list, learners included.'),
    healthy: gauge('etcd_ts_cluster_ready_replicas', 'Voters that are healthy.'),
    condition: gauge('etcd_ts_cluster_condition', '1 when the condition is True.'),
    joinFailures: gauge(
      'etcd_ts_cluster_join_failures',
      'Consecutive learners that failed to join.',
    ),
    volumeSize: gauge(
      'etcd_ts_cluster_volume_size_bytes',
      'Requested volume size: storage.size, or what storage.autoGrow has raised it to.',
    ),
    expiry: gauge(
      'etcd_ts_cluster_certificate_expiry_timestamp_seconds',
      'When the certificate in each Secret expires.',
    ),
    recovered: gauge(
      'etcd_ts_cluster_recovered_timestamp_seconds',
      'Time of the last recovery from a lost quorum.',
    ),
    verified: gauge(
      'etcd_ts_cluster_archive_verified_base_timestamp_seconds',
      'Time of the newest base of the archive that was verified by a restore.',
    ),
    size: gauge('etcd_ts_cluster_member_db_size_bytes', 'Size of the database of each member.'),
  };
  for (const cluster of clusters) {
    const { metadata, status = {} } = cluster;
    const { replicas, storage } = grownSpec(cluster);
    const labels = { namespace: metadata.namespace ?? 'default', name: metadata.name };
    metrics.desired.set(labels, replicas);
    metrics.volumeSize.set(labels, parseQuantity(storage.size) ?? 0);
    metrics.members.set(labels, status.replicas ?? 0);
    metrics.healthy.set(labels, status.readyReplicas ?? 0);
    metrics.joinFailures.set(labels, status.joinFailures ?? 0);
    for (const condition of status.conditions ?? []) {
      // The source of a takeover still serves, so this must not raise the alert for an outage.
      if (condition.type === 'Available' && condition.reason === 'TakingOver') continue;
      const value = condition.status === 'True' ? 1 : 0;
      metrics.condition.set({ ...labels, type: condition.type }, value);
    }
    if (status.recovery?.phase === 'Done') {
      const doneMs = parseTime(status.recovery.phaseSince) ?? 0;
      metrics.recovered.set(labels, doneMs / 1000);
    }
    const verifiedMs = parseTime(status.archive?.lastVerifiedBaseTime);
    if (verifiedMs !== undefined) metrics.verified.set(labels, verifiedMs / 1000);
    for (const { secret, expires } of status.certificates ?? []) {
      metrics.expiry.set({ ...labels, secret }, (parseTime(expires) ?? 0) / 1000);
    }
    for (const member of status.members ?? []) {
      if (member.dbSizeBytes === undefined) continue;
      metrics.size.set({ ...labels, member: member.name }, member.dbSizeBytes);
    }
  }
  return Object.values(metrics);
}

function processMetrics(): readonly Metric[] {
  const memory = gauge('process_resident_memory_bytes', 'Resident memory.');
  memory.set({}, process.memoryUsage.rss());
  const cpu = counter('process_cpu_seconds_total', 'CPU time.');
  const { user, system } = process.cpuUsage();
  cpu.set({}, (user + system) / 1e6);
  return [memory, cpu];
}

function queueSeconds(name: string, help: string): Metric {
  return new Metric(name, 'histogram', help, QUEUE_BUCKETS);
}
