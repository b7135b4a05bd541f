// The performance targets, absolute or relative to etcd. A run reports the targets of the rows it
// measured.

import { WRITER_COUNTS } from '../cluster-load/busy-writers.ts';
import { BULK_TASKS } from './bulk-tasks.ts';
import { REQUEST_LOADS } from './requests.ts';
import type { Samples } from './samples.ts';
import { type Figure, figureOf } from './statistics.ts';

export interface Target {
  readonly work: string;
  readonly row: string;
  readonly figure: string;
  readonly unit: string;
  /**
   * 'rate': a minimum ratio to etcd; 'cost': a maximum ratio; 'value': an absolute maximum;
   * 'floor': an absolute minimum.
   */
  readonly kind: 'rate' | 'cost' | 'value' | 'floor';
  readonly limit: number;
  /** Judged by the largest sample instead of the median. */
  readonly isWorst?: true;
}

const RATE = 'rate';
const P99 = 'p99 ms';
const CPU = 'CPU us per operation';
const IDLE = 'put-idle-watchers/1';

function rate(work: string, row: string, limit: number): Target {
  return { work, row, figure: RATE, unit: '/s', kind: 'rate', limit };
}

function cost(work: string, row: string, figure: string, unit: string): Target {
  return { work, row, figure, unit, kind: 'cost', limit: 1 };
}

function atMost(work: string, row: string, figure: string, limit: number, unit: string): Target {
  return { work, row, figure, unit, kind: 'value', limit };
}

function atLeast(work: string, row: string, figure: string, limit: number, unit: string): Target {
  return { work, row, figure, unit, kind: 'floor', limit };
}

function manyKeys(keys: string, row: string): Target[] {
  return [
    atLeast(`${keys}: slowest tenth of the fill`, row, 'fill rate, slowest tenth', 60_000, '/s'),
    atMost(`${keys}: memory per key`, row, 'bytes per key', 60, 'B'),
    atMost(`${keys}: restart`, row, 'restart ms', 10_000, 'ms'),
    atMost(`${keys}: restart after kill -9`, row, 'restart after a kill ms', 10_000, 'ms'),
  ];
}

/** Rows that clusters of one and of three members both have. */
function both(work: string, name: string, limit: number): Target[] {
  return [
    rate(`${work}, 1 member`, `${name}/1`, limit),
    rate(`${work}, 3 members`, `${name}/3`, limit),
  ];
}

function bulkTask(name: string): Target[] {
  // For a snapshot, etcd only copies a file.
  const limit = name === 'snapshot save' ? 1 : 0.67;
  return [
    { ...cost(`${name}, idle`, 'tasks-0', `${name}, ms`, 'ms'), limit },
    { ...cost(`${name} at 4000 puts/s`, 'tasks-4000', `${name}, ms`, 'ms'), limit },
    cost(`${name} at 10 000 puts/s: p99`, 'tasks-10000', `${name}, p99 ms`, 'ms'),
    atMost(`${name}: p99 to that without`, 'tasks-10000', `${name}, p99 to that without`, 3, 'x'),
    atMost(
      `${name} at 4000 puts/s: p99 to that without`,
      'tasks-4000',
      `${name}, p99 to that without`,
      4,
      'x',
    ),
    atMost(`${name}: share of the event loop`, 'tasks-0', `${name}, first thread, %`, 20, '%'),
  ];
}

/** A rate by etcd's own tool, which shares the processors, and the members' time for a request. */
function byTool(work: string, row: string, limit: number): Target[] {
  return [
    rate(work, row, limit),
    { ...cost(`${work}: processor time`, row, CPU, 'us'), limit: 0.5 },
  ];
}

function worst(work: string, row: string, figure: string, limit: number, unit: string): Target {
  return { ...atMost(work, row, figure, limit, unit), isWorst: true };
}

function unharmed(row: string, phase: string): Target[] {
  const limits = { 'failed calls': 0, 'consistent lists given up': 0, 'p99 of events, ms': 1000 };
  return Object.entries(limits).map(([name, limit]) =>
    worst(`${row}, ${phase}: ${name}`, row, `${phase}: ${name}`, limit, ''),
  );
}

function withCurrentEvents(row: string, phase: string): Target {
  const figure = `${phase}: latest event after the answer, ms`;
  return worst(`${row}, ${phase}: latest event`, row, figure, 3000, 'ms');
}

function busyWriters(row: string, rateRatio: number): Target[] {
  return WRITER_COUNTS.map((count) => `${count} writers`).flatMap((phase) => [
    {
      ...rate(`${row}, ${phase}: rate`, row, rateRatio),
      figure: `${phase}: writes with their events, /s`,
    },
    atMost(
      `${row}, ${phase}: p99 of events`,
      row,
      `${phase}: p99 of events after the answer, ms`,
      500,
      'ms',
    ),
    withCurrentEvents(row, phase),
    worst(`${row}, ${phase}: failed calls`, row, `${phase}: failed calls`, 0, ''),
  ]);
}

function underClusterLoad(): Target[] {
  const [cpu, memory] = ['peak: processor time, ms/s', 'peak: anonymous memory, MB'];
  const ratio = 'p99 of writes during a compaction, times that before';
  const rateKept = 'rate in the overload, % of the best';
  return [
    { ...cost('1,000 nodes: processor time', 'nodes-1000', cpu, 'ms/s'), limit: 0.85 },
    { ...cost('3,000 nodes: processor time', 'nodes-3000', cpu, 'ms/s'), limit: 0.7 },
    atMost('1,000 nodes: anonymous memory', 'nodes-1000', memory, 250, 'MB'),
    cost('5,000 nodes: a full list', 'nodes-5000', 'full list: duration of the task, s', 's'),
    ...['before the first compaction', 'during compactions', 'between compactions'].flatMap(
      (phase) => unharmed('long-peak', phase),
    ),
    ...['peak', 'paused watchers', 'compaction', 'full list', 'backup'].flatMap((phase) =>
      unharmed('nodes-5000', phase),
    ),
    worst(ratio, 'long-peak', ratio, 2, ''),
    ...['overload-256', 'overload-512', 'overload'].flatMap((row) => [
      atLeast(`${row}: rate of calls`, row, rateKept, 80, '%'),
      withCurrentEvents(row, 'overload'),
      ...unharmed(row, '10 s afterwards'),
    ]),
    ...busyWriters('busy-writers-1', 2),
    ...busyWriters('busy-writers-3', 1.5),
  ];
}

export const TARGETS: readonly Target[] = [
  ...underClusterLoad(),
  atMost('50 000 Pods: anonymous memory', 'kubernetes', 'with the Pods: anonymous MB', 250, 'MB'),
  atMost('5 minutes at 60 puts/s: anonymous memory', 'everyday', 'anonymous MB', 95, 'MB'),
  {
    ...cost('60 puts/s: processor time', 'everyday', '60 puts/s, last minute: CPU ms/s', 'ms/s'),
    limit: 0.85,
  },
  rate("put by etcd's tool", 'tool-put', 3.5),
  rate("get by etcd's tool", 'tool-get', 4.2),
  ...byTool('put of 4 KiB', 'tool-put-large', 2.5),
  ...byTool('put by one client', 'tool-put-lone', 1.25),
  ...byTool('list of 500 values', 'tool-page', 2),
  ...byTool('list of 20 000 values, written in order', 'tool-list', 1.5),
  ...byTool('list of 20 000 values, updated at random', 'tool-list-scattered', 1.5),
  { ...rate('the same by RangeStream', 'long-lists', 1.5), figure: 'RangeStream: rate' },
  atMost(
    'a get beside long lists: p99 to that alone',
    'long-lists',
    'get beside lists: p99 to that alone',
    3,
    'x',
  ),
  rate('the first 1000 puts', 'first-puts', 1),
  { ...cost('the first request', 'first-request', 'first write ms', 'ms'), limit: 2 },
  { ...cost('a TLS connection: processor time', 'accepts', CPU, 'us'), limit: 1.5 },
  cost('100 requests/s under a CPU limit: p99', 'quiet', P99, 'ms'),
  cost('leadership transferred: beside etcd', 'hand-over', 'first write ms', 'ms'),
  rate('put, 1 member', 'put/1', 3.5),
  rate('put, 3 members', 'put/3', 3),
  atMost('put: processor time', 'put/1', CPU, 7, 'us'),
  atMost('range of one key: processor time', 'range/1', CPU, 3.5, 'us'),
  atMost('put rate, plain to TLS', 'put-tls/1', 'slowdown', 1.25, 'x'),
  atMost('range rate, plain to TLS', 'range-tls/1', 'slowdown', 1.25, 'x'),
  rate('put with authentication enabled, 1 member', 'put-auth/1', 1.5),
  atMost('put rate, authentication disabled to enabled', 'put-auth/1', 'slowdown', 1.1, 'x'),
  rate('put over TLS, 1 member', 'put-tls/1', 1.5),
  ...both('range of one key, linearizable', 'range', 1.5),
  rate('range of one key over TLS, 1 member', 'range-tls/1', 1.5),
  ...both('range of one key, serializable', 'range-serializable', 1.5),
  rate('range of 1000 keys, 1 member', 'range-many/1', 5),
  rate('range of 1000 keys, 3 members', 'range-many/3', 1.5),
  ...both('list of 100 000 keys in pages of 500', 'list', 1.5),
  ...both("txn-mixed, etcd's benchmark", 'txn-mixed', 1.5),
  ...both("txn-mixed, an API server's", 'txn-kube', 1.5),
  atLeast("an API server's transactions, 1 member", 'txn-kube/1', RATE, 100_000, '/s'),
  atMost(
    "an API server's transactions at 80 000/s: p99.9",
    'txn-kube-paced/1',
    'p99.9 ms',
    20,
    'ms',
  ),
  atLeast('puts as JSON a second', 'put-json/1', RATE, 30_000, '/s'),
  rate('put as JSON, 1 member', 'put-json/1', 1.5),
  rate('range of one key as JSON, 1 member', 'range-json/1', 1.5),
  ...both('lease keep-alive', 'lease-keepalive', 1.5),
  ...both('lease grant, put, revoke', 'lease-life', 1.5),
  rate('lock and unlock, 1 member', 'lock/1', 1.5),
  rate('put, one client, 1 member', 'put-1/1', 1),
  cost('put, one client, 1 member: p99', 'put-1/1', P99, 'ms'),
  rate('put, one client, 3 members', 'put-1/3', 1),
  cost('put, one client, 3 members: p99', 'put-1/3', P99, 'ms'),
  cost('put, one client, 3 members: p99 after a change of load', 'put-1-changed/3', P99, 'ms'),
  cost('put at 10 000/s, 1 member: p99', 'put-paced/1', P99, 'ms'),
  cost('put at 10 000/s, 3 members: p99', 'put-paced/3', P99, 'ms'),
  cost('put, 1000 clients, 1 member: p99', 'put/1', P99, 'ms'),
  cost('put, 1000 clients, 1 member: p99.9', 'put/1', 'p99.9 ms', 'ms'),
  cost('put, 1000 clients, 3 members: p99', 'put/3', P99, 'ms'),
  cost('put, 1000 clients, 3 members: p99.9', 'put/3', 'p99.9 ms', 'ms'),
  cost('100 watchers x 1000 puts/s: put to event, p99', 'watch-latency/1', P99, 'ms'),
  cost('10 000 idle watchers on one prefix: memory of the server', IDLE, 'memory MB', 'MB'),
  rate('10 000 idle watchers on one prefix: put', IDLE, 1),
  atLeast('1000 watchers x 1000 puts/s: events', 'fan-out', RATE, 1_000_000, '/s'),
  atMost('1000 watchers x 1000 puts/s: put to event, p99', 'fan-out', P99, 50, 'ms'),
  atLeast('100 watchers x 10 000 puts/s: events', 'fan-out-few', RATE, 1_000_000, '/s'),
  atMost('100 watchers x 10 000 puts/s: put to event, p99', 'fan-out-few', P99, 50, 'ms'),
  atMost('1 M idle watchers: memory of each', 'idle-watchers', 'bytes per watcher', 450, 'B'),
  atMost('1 M idle watchers: creation', 'idle-watchers', 'creation seconds', 10, 's'),
  atLeast('1 M idle watchers: put rate', 'idle-watchers', 'put rate, with to without', 0.9, 'x'),
  atMost('stalled watchers: put p99', 'stalled-watchers', 'put p99, with to without', 1.2, 'x'),
  atMost('stalled watchers: memory growth', 'stalled-watchers', 'growth MB', 256, 'MB'),
  atMost('stalled watchers: lag of the others', 'stalled-watchers', 'healthy p99 ms', 100, 'ms'),
  atMost('stalled watchers: 1 M events caught up', 'stalled-watchers', 'catch-up seconds', 5, 's'),
  atLeast('RangeStream of 1 GiB', 'range-stream', 'MB/s', 800, 'MB/s'),
  atMost('RangeStream of 1 GiB: first chunk', 'range-stream', 'first chunk ms', 5, 'ms'),
  atMost('RangeStream of 1 GiB: memory growth', 'range-stream', 'growth MB', 64, 'MB'),
  atMost('deletion of 300 000 keys: worst small read', 'large-deletion', 'stall ms', 50, 'ms'),
  atMost('100 large ranges at once: worst small read', 'large-reads', 'stall ms', 50, 'ms'),
  cost('100 large ranges at once: memory growth', 'large-reads', 'growth MB', 'MB'),
  atMost('a new member: memory', 'fresh', 'memory MB', 70, 'MB'),
  atMost('a new member: ready', 'fresh', 'ready ms', 400, 'ms'),
  atMost('bytes written per user byte', 'written', 'bytes written per user byte', 4, 'x'),
  atMost('1 M keys: restart', 'large', 'restart ms', 400, 'ms'),
  atMost('1 M keys: restart after kill -9', 'large', 'restart after a kill ms', 400, 'ms'),
  cost('1 M keys: memory after restart', 'large', 'memory after restart', 'MB'),
  cost('1 M keys: memory after churn', 'large', 'memory after churn', 'MB'),
  cost('1 M keys: restart to ready', 'large', 'restart ms', 'ms'),
  atMost(
    '1 M keys: worst answer under load, compaction, snapshot and defrag',
    'large',
    'stall ms',
    50,
    'ms',
  ),
  atMost('10 M keys: put rate, empty to full (1 / ratio)', 'huge', 'slowdown', 1.25, 'x'),
  atMost('10 M keys: memory per key, to that of 1 M', 'huge', 'bytes per key, growth', 1.1, 'x'),
  ...manyKeys('10 M keys', 'huge'),
  ...manyKeys('100 M keys', 'vast'),
  atMost('maintenance at half load: p99.9', 'maintenance', 'p99.9 ms', 20, 'ms'),
  atMost('maintenance at half load: worst answer', 'maintenance', 'worst ms', 40, 'ms'),
  atMost(
    "a learner joins under load: writers' p99, during to before",
    'learner',
    'p99 during to before',
    2,
    'x',
  ),
  atMost('a learner joins under load: elections', 'learner', 'elections', 0, ''),
  cost('leader killed: first write accepted', 'leader-kill', 'first write ms', 'ms'),
  cost('10 000 clients: all watchers current', 'crowd', 'until every watcher is current, ms', 'ms'),
  cost("10 000 clients: a bystander's put", 'crowd', "a bystander's longest put, ms", 'ms'),
  worst('10 000 clients: leases lost', 'crowd', 'leases lost', 0, ''),
  atMost('leader killed: median', 'leader-kill', 'first write ms', 120, 'ms'),
  { ...atMost('leader killed: worst', 'leader-kill', 'first write ms', 400, 'ms'), isWorst: true },
  atMost('leadership transferred: first write accepted', 'hand-over', 'first write ms', 20, 'ms'),
  atMost('archive at 5000 puts/s: lag', 'archive', 'lag seconds', 10, 's'),
  atMost('archive at 5000 puts/s: rate lost', 'archive', 'rate lost, %', 5, '%'),
  atMost(
    'restore of a base and ten minutes of log, until the member serves',
    'restore',
    'restore seconds',
    180,
    's',
  ),
  atMost('soak: memory after the first eighth', 'soak', 'memory drift, %', 5, '%'),
  atMost('soak: memory grows in the second half', 'soak', 'memory, second half, %', 5, '%'),
  atMost('soak: disk grows in the second half', 'soak', 'disk, second half, %', 5, '%'),
  atMost('soak: p99.9, last eighth to first', 'soak', 'p99.9, last to first', 1.1, 'x'),
  atMost('soak: disk, last eighth to second', 'soak', 'disk, last to second', 1.1, 'x'),
  { ...atMost('soak: longest stall', 'soak', 'stall ms', 50, 'ms'), isWorst: true },
  ...BULK_TASKS.flatMap(([name]) => bulkTask(name)),
  { ...rate('RangeStream of 1 GiB', 'range-stream', 3), figure: 'MB/s', unit: 'MB/s' },
  rate('a watcher catches up on 1 M events', 'catch-up', 3),
  atMost('10 M keys: stop', 'restarts', 'stop, ms', 2000, 'ms'),
  {
    ...cost('10 M keys: start after kill -9', 'restarts', 'start after kill -9, ms', 'ms'),
    limit: 0.15,
  },
  atMost('100 000 keys under churn: memory', 'memory-limit', 'peak MiB', 256, 'MiB'),
  ...REQUEST_LOADS.map(([name]) => ({ ...rate(name, 'requests', 1), figure: name })),
];

/** How one target came out. */
export interface Outcome {
  readonly target: Target;
  readonly ours: Figure | undefined;
  readonly theirs: Figure | undefined;
  readonly ratio: number | undefined;
  readonly verdict: string;
}

export function outcomeOf(target: Target, samples: Samples, ours: string, theirs: string): Outcome {
  const figure = (system: string): Figure | undefined => {
    const values = samples.values(system, target.row, target.figure);
    return values.length === 0 ? undefined : figureOf(values);
  };
  const [mine, other] = [figure(ours), figure(theirs)];
  const isComparable = mine !== undefined && other !== undefined && other.median > 0;
  const ratio = isComparable ? mine.median / other.median : undefined;
  const failure = samples.failure(ours, target.row);
  const theirFailure = samples.failure(theirs, target.row);
  const base = { target, ours: mine, theirs: other, ratio };
  if (failure !== undefined) return { ...base, verdict: `**failed**: ${failure}` };
  if (mine === undefined) return { ...base, verdict: 'not measured' };
  if (!isRatio(target)) {
    return { ...base, verdict: verdictOf(target.isWorst ? mine.max : mine.median, target) };
  }
  if (ratio !== undefined) return { ...base, verdict: verdictOf(ratio, target) };
  const reason = theirFailure === undefined ? 'etcd not measured' : `etcd failed: ${theirFailure}`;
  return { ...base, verdict: reason };
}

export function isRatio({ kind }: Target): boolean {
  return kind === 'rate' || kind === 'cost';
}

function verdictOf(value: number, { kind, limit }: Target): string {
  const isMet = kind === 'rate' || kind === 'floor' ? value >= limit : value <= limit;
  if (isMet) return 'met';
  if (limit === 0) return `**missed**: ${value}`;
  return `**missed** by ${(100 * Math.abs(value / limit - 1)).toFixed(0)} %`;
}

export function limitText({ kind, limit, unit }: Target): string {
  if (kind === 'rate') return `ratio >= ${limit}`;
  if (kind === 'floor') return `>= ${limit} ${unit}`;
  return kind === 'cost' ? `ratio <= ${limit}` : `<= ${limit} ${unit}`.trim();
}
