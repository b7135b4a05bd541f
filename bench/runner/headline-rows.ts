// The tables of docs/performance.md: the figures that a user decides by.

import { TOOL_LOADS } from './etcd-tool.ts';

export interface Headline {
  readonly work: string;
  readonly row: string;
  readonly figure: string;
  readonly unit: string;
  /** Shown as the sum of all rounds, because a median would hide the failures of one round. */
  readonly isCount?: true;
}

export interface HeadlineTable {
  readonly title: string;
  readonly headlines: readonly Headline[];
}

function headline(work: string, row: string, figure: string, unit: string): Headline {
  return { work, row, figure, unit };
}

function kubernetes(work: string, figure: string, unit: string): Headline {
  return headline(work, 'kubernetes', figure, unit);
}

function failures(work: string, figure: string): Headline {
  return { ...kubernetes(work, figure, ''), isCount: true };
}

function everyday(work: string, phase: string): Headline {
  return headline(`processor time of 3 members, ${work}`, 'everyday', `${phase}: CPU ms/s`, 'ms/s');
}

export const UNDER_KUBERNETES: HeadlineTable = {
  title: 'Under Kubernetes',
  headlines: [
    kubernetes('start of the API server on the Pods', 'API server start, s', 's'),
    kubernetes('median write latency, before the Pods are created', 'p50 ms', 'ms'),
    kubernetes('the same, p99', 'p99 ms', 'ms'),
    kubernetes('the same, p99 until the watch event', 'events: p99 ms', 'ms'),
    kubernetes('p99 of write latency, with the Pods', 'with the Pods: p99 ms', 'ms'),
    kubernetes('the same, during a compaction', 'compaction: p99 ms', 'ms'),
    kubernetes(
      'processor time of a minute with 50 Pod updates a second',
      'Pod updates: CPU s',
      's',
    ),
    kubernetes(
      'anonymous memory of a member before the Pods',
      'before the Pods: anonymous MB',
      'MB',
    ),
    kubernetes('anonymous memory of a member with the Pods', 'with the Pods: anonymous MB', 'MB'),
    kubernetes('mapped memory of a member with the Pods', 'with the Pods: mapped MB', 'MB'),
    kubernetes('kill -9 of the leader: longest pause of writes', 'leader killed: pause ms', 'ms'),
    failures('kill -9 of the leader: failed writes', 'leader killed: failed writes'),
    failures('kill -9 of the leader: missed events', 'leader killed: missed events'),
    failures('kill -9 of the leader: ended API watches', 'leader killed: ended watches'),
  ],
};

/** `members` is for a table whose sizes differ in that. */
function ofNodes(nodes: number, members = ''): Headline[] {
  const rows = [
    ['processor time at the peak', 'peak: processor time, ms/s', 'ms/s'],
    ['p50 of writes at the peak', 'peak: p50 of writes, ms', 'ms'],
    ['p99 of writes at the peak', 'peak: p99 of writes, ms', 'ms'],
    ['p99 of writes during a compaction', 'compaction: p99 of writes, ms', 'ms'],
    ['p99 of events beside a full list', 'full list: p99 of events, ms', 'ms'],
    ['duration of that list', 'full list: duration of the task, s', 's'],
    ['anonymous memory at the peak', 'peak: anonymous memory, MB', 'MB'],
  ] as const;
  const size = `${nodes.toLocaleString('en')} nodes${members && `, ${members}`}`;
  return rows.map(([work, figure, unit]) =>
    headline(`${size}: ${work}`, `nodes-${nodes}`, figure, unit),
  );
}

const CLUSTER_LOAD: HeadlineTable = {
  title: 'The load of a large cluster',
  headlines: [
    ...ofNodes(1000, '3 members'),
    ...ofNodes(3000, '1 member'),
    ...ofNodes(5000, '1 member'),
  ],
};

const SMALL_CLUSTER_LOAD: HeadlineTable = {
  title: 'The load of a small cluster',
  headlines: [
    ...ofNodes(100),
    ...['flushes of the disk', 'writes to the disk'].map((work) =>
      headline(`100 nodes: ${work} at the peak`, 'nodes-100', `peak: ${work}, /s`, '/s'),
    ),
  ],
};

function ofBusyWriters(row: string, cluster: string): Headline[] {
  const rows = [
    ['writes with their events', 'writes with their events, /s', '/s'],
    ['p99 of writes', 'p99 of writes, ms', 'ms'],
    ['p99 of events after the answer', 'p99 of events after the answer, ms', 'ms'],
  ] as const;
  return rows.map(([work, figure, unit]) =>
    headline(`${cluster}: ${work}`, row, `200 writers: ${figure}`, unit),
  );
}

const BUSY_WRITERS: HeadlineTable = {
  title: 'Saturated by 200 writers of watched Pods',
  headlines: [
    ...ofBusyWriters('busy-writers-1', '1 member'),
    ...ofBusyWriters('busy-writers-3', '3 members'),
    ...ofBusyWriters('busy-follower', '3 members, all watchers on one follower'),
  ],
};

export const EVERYDAY: HeadlineTable = {
  title: 'At everyday rates',
  headlines: [
    everyday('new and idle', 'idle, new'),
    everyday('new, at 10 puts a second', '10 puts/s, new'),
    everyday('first minutes at 60 puts a second', '60 puts/s, first minutes'),
    everyday('last minute at 60 puts a second', '60 puts/s, last minute'),
    everyday('then at 10 puts a second', '10 puts/s, warm'),
    everyday('then idle', 'idle, warm'),
    headline('p50 of a put, new, at 10 a second', 'everyday', '10 puts/s, new: p50 ms', 'ms'),
    headline(
      'p50 of a put, last minute at 60 a second',
      'everyday',
      '60 puts/s, last minute: p50 ms',
      'ms',
    ),
    headline('anonymous memory of a member at the end', 'everyday', 'anonymous MB', 'MB'),
  ],
};

const SINGLE_LOADS: HeadlineTable = {
  title: 'At full load',
  headlines: TOOL_LOADS.map(({ about, row }) => headline(about, row, 'rate', '/s')),
};

export const HEADLINE_TABLES: readonly HeadlineTable[] = [
  CLUSTER_LOAD,
  SMALL_CLUSTER_LOAD,
  UNDER_KUBERNETES,
  EVERYDAY,
  BUSY_WRITERS,
  SINGLE_LOADS,
];

/** The columns and rows of the table of ratios that opens the page, and is in the README. */
export const SIZES: readonly (readonly [row: string, title: string])[] = [
  ['nodes-100', '100 nodes, 3 members'],
  ['nodes-1000', '1,000 nodes, 3 members'],
  ['nodes-3000', '3,000 nodes, 1 member'],
  ['nodes-5000', '5,000 nodes, 1 member'],
];

export const RATIOS: readonly (readonly [work: string, figure: string])[] = [
  ['processor time at the peak', 'peak: processor time, ms/s'],
  ['p50 of writes at the peak', 'peak: p50 of writes, ms'],
  ['p99 of writes at the peak', 'peak: p99 of writes, ms'],
  ['p99 during a compaction', 'compaction: p99 of writes, ms'],
  ['p99 at rest, in the first phase', 'at rest: p99 of writes, ms'],
  ['p99 at rest, in the last phase', 'at rest afterwards: p99 of writes, ms'],
  ["p99 around the leader's death", "leader's death: p99 of writes, ms"],
  ['failed calls around that death', "leader's death: failed calls"],
  ["failed calls at a follower's death", "follower's restart: failed calls"],
  ['anonymous memory at the peak', 'peak: anonymous memory, MB'],
];
