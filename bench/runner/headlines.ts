// Renders the table of docs/performance.md from the published results.

import { must } from '../../lib/base/assert.ts';
import { TOOL_LOADS } from './etcd-tool.ts';
import { tableLines } from './markdown-table.ts';
import { etcdVersionOf, type RowResult, samplesOf } from './results.ts';
import { figureOf, short } from './statistics.ts';
import { NEWEST_ETCD, OURS } from './systems.ts';

type Headline = readonly [work: string, row: string, figure: string, unit: string];

const HEADLINES: readonly Headline[] = [
  ['nodes of a control plane', 'control-plane', 'nodes', ''],
  ...TOOL_LOADS.map(({ about, row }): Headline => [about, row, 'rate', '/s']),
  ["Kubernetes' transaction, 3 members", 'txn-kube/3', 'rate', '/s'],
  ['watch events, 1 million/s offered', 'fan-out', 'rate', '/s'],
  ['p99 at 10,000 puts/s, 3 members', 'put-paced/3', 'p99 ms', 'ms'],
  ["first write after the leader's kill -9", 'leader-kill', 'first write ms', 'ms'],
  ['memory with 1 million keys, in use', 'large', 'memory after churn', 'MB'],
  ['memory of an empty member', 'fresh', 'memory MB', 'MB'],
  ['start after kill -9, 10 million keys', 'restarts', 'start after kill -9, ms', 'ms'],
  ['HashKV, compacted store', 'tasks-4000', 'HashKV after it, ms', 'ms'],
  ['snapshot save', 'tasks-4000', 'snapshot save, ms', 'ms'],
  ['a learner joins', 'tasks-4000', 'a learner joins, ms', 'ms'],
  ['physical compaction', 'tasks-4000', 'physical compaction, ms', 'ms'],
  ['defragmentation', 'tasks-4000', 'defragmentation, ms', 'ms'],
];

/** The page with its first table replaced. */
export function withHeadlines(page: string, results: readonly RowResult[]): string {
  const samples = samplesOf(results);
  const rows = HEADLINES.map(([work, row, figure, unit]) => {
    const median = (system: string): number => figureOf(samples.values(system, row, figure)).median;
    const [ours, theirs] = [median(OURS), median(NEWEST_ETCD)];
    const ratio = (ours / theirs).toFixed(2);
    const run = results.find((result) => result.row === row)?.runs.at(-1);
    const cells = [ours, theirs].map((value) => `${short(value)} ${unit}`.trim());
    return [work, ...cells, ratio, (run && etcdVersionOf(run)) ?? ''];
  });
  const head = ['work', 'etcd-ts', 'etcd', 'ratio', 'etcd version'];
  const table = tableLines(['left', 'right', 'right', 'right', 'left'], head, rows);
  const [old] = must(/(?:^\|.*\n)+/m.exec(page) ?? undefined, 'the page has a table');
  return page.replace(old, () => `${table.join('\n')}\n`);
}
