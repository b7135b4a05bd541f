// Generates the operator's metrics page from real output after triggering each metric once, so that
// it lists only metrics that exist.
import type { EtcdBackup, EtcdBackupSchedule } from '../../operator/api/etcd-backup.ts';
import { API_VERSION, type EtcdCluster } from '../../operator/api/etcd-cluster.ts';
import type { EtcdUser } from '../../operator/api/etcd-user.ts';
import { formatTime } from '../../operator/api/time.ts';
import { OperatorMetrics } from '../../operator/cli/operator-metrics.ts';
import { WorkQueue } from '../../operator/controller/work-queue.ts';

/** An example that produces every per-cluster metric. */
const CLUSTER: EtcdCluster = {
  apiVersion: API_VERSION,
  kind: 'EtcdCluster',
  metadata: { name: 'main', namespace: 'default' },
  spec: {},
  status: {
    members: [{ name: 'main-a', role: 'Voter', phase: 'Voter', healthy: true, dbSizeBytes: 1 }],
    certificates: [{ secret: 'main-server-tls', expires: formatTime(0) }],
    archive: { lastVerifiedBaseTime: formatTime(0) },
    recovery: {
      survivor: 'main-a',
      phase: 'Done',
      started: formatTime(0),
      phaseSince: formatTime(0),
    },
    conditions: [
      {
        type: 'Ready',
        status: 'True',
        reason: 'AllMembersReady',
        message: '',
        lastTransitionTime: formatTime(0),
      },
    ],
  },
};

const BACKUP: EtcdBackup = {
  apiVersion: API_VERSION,
  kind: 'EtcdBackup',
  metadata: { name: 'main-1', namespace: 'default' },
  spec: { clusterName: 'main', bucket: {} },
  status: { phase: 'Succeeded', completionTime: formatTime(0) },
};

const SCHEDULE: EtcdBackupSchedule = {
  apiVersion: API_VERSION,
  kind: 'EtcdBackupSchedule',
  metadata: { name: 'hourly', namespace: 'default' },
  spec: { schedule: '0 * * * *', backup: BACKUP.spec },
};

const USER: EtcdUser = {
  apiVersion: API_VERSION,
  kind: 'EtcdUser',
  metadata: { name: 'ada', namespace: 'default' },
  spec: { clusterName: 'main' },
  status: { expires: formatTime(0) },
};

interface Described {
  readonly name: string;
  readonly type: string;
  readonly help: string;
  readonly labels: readonly string[];
}

export function metricsPage(): string {
  const all = describeMetrics(exampleText());
  const ofClusters = all.filter(({ name }) => /^etcd_ts_(?!operator_)/.test(name));
  const ofLoop = all.filter((metric) => !ofClusters.includes(metric));
  return `# Metrics of the operator

Generated from operator/cli/operator-metrics.ts by \`npm run gen:crd\`; edits are overwritten. Served at \`/metrics\` on port
8080 (\`--metrics-bind-address\`). Members serve etcd's own metrics, under etcd's names, on port 2381.

Dashboards of both are in [docs/dashboards](../dashboards/README.md); the charts have them, a ServiceMonitor, a PodMonitor and
alerts as options that are off.

## Of clusters

Read from what the operator knows at each scrape: a deleted cluster's series disappear. \`namespace\` is the
cluster's own, so Prometheus has to be told \`honorLabels: true\`, as the chart's ServiceMonitor does.

${tableOf(ofClusters)}

\`etcd_ts_cluster_condition\` has one series for each type of condition: 1 is True, 0 is False and Unknown. Reasons and
messages are in the conditions themselves ([conditions.md](conditions.md)).

## Controller metrics

Most have controller-runtime's and client-go's names and labels, so that dashboards made for other operators work.

${tableOf(ofLoop)}
`;
}

function exampleText(): string {
  const metrics = new OperatorMetrics();
  const clock = {
    nowMs: () => 0,
    after: () => () => {},
    deadline: () => new AbortController().signal,
  };
  const queue = new WorkQueue(clock, () => {}, metrics.queueListener);
  queue.add('default/main');
  queue.take();
  queue.done('default/main');
  metrics.setWorkers(1);
  metrics.countRequest('host', 'GET', 200);
  metrics.countEvent('Normal', 'MemberAdded');
  metrics.countRound('done', 0);
  return metrics.text(queue, [CLUSTER], 0, {
    backups: [BACKUP],
    schedules: [SCHEDULE],
    users: [USER],
  });
}

export function describeMetrics(text: string): readonly Described[] {
  const found: Described[] = [];
  const lines = text.split('\n');
  for (const [index, line] of lines.entries()) {
    const [, name = '', help = ''] = /^# HELP (\S+) (.*)$/.exec(line) ?? [];
    if (name === '') continue;
    const [, type = ''] = /^# TYPE \S+ (.*)$/.exec(lines[index + 1] ?? '') ?? [];
    const series = lines[index + 2] ?? '';
    const labels = [...series.matchAll(/[{,](\w+)="/g)].map(([, label = '']) => label);
    found.push({ name, type, help, labels: labels.filter((label) => label !== 'le') });
  }
  return found;
}

function tableOf(metrics: readonly Described[]): string {
  const rows = metrics.map(({ name, type, help, labels }) => {
    const names = labels.map((label) => `\`${label}\``).join(', ');
    return `| \`${name}\` | ${type} | ${names} | ${help} |`;
  });
  return ['| metric | type | labels | what it is |', '|---|---|---|---|', ...rows].join('\n');
}
