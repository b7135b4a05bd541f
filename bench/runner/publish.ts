// Implements `--publish`: writes results, charts and tables to docs.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { barChart } from './charts.ts';
import { withHeadlines } from './headlines.ts';
import { renderPage } from './report.ts';
import { mergeResults, type RowResult, readResults, samplesOf, writeResults } from './results.ts';
import { soakChart } from './soak-figures.ts';
import { figureOf } from './statistics.ts';
import { OURS, SYSTEM_NAMES } from './systems.ts';

interface Chart {
  readonly name: string;
  readonly title: string;
  readonly groups: readonly (readonly [label: string, row: string, figure: string])[];
}

const CHARTS: readonly Chart[] = [
  {
    name: 'rate',
    title: 'Operations a second (more is better)',
    groups: [
      ['put, 1 member', 'put/1', 'rate'],
      ['put, 3 members', 'put/3', 'rate'],
      ['linearizable read', 'range/1', 'rate'],
      ["an API server's transaction", 'txn-kube/1', 'rate'],
      ['range of 1000 keys', 'range-many/1', 'rate'],
    ],
  },
  {
    name: 'tail',
    title: 'p99 at equal offered load, ms (less is better)',
    groups: [
      ['10 000 puts/s, 1 member', 'put-paced/1', 'p99 ms'],
      ['10 000 puts/s, 3 members', 'put-paced/3', 'p99 ms'],
      ['one client after a change of load', 'put-1-changed/3', 'p99 ms'],
      ['put to event, 100 watchers', 'watch-latency/1', 'p99 ms'],
    ],
  },
  {
    name: 'memory',
    title: 'Resident memory, MB (less is better)',
    groups: [
      ['a new member', 'fresh', 'memory MB'],
      ['10 000 idle watchers, under load', 'put-idle-watchers/1', 'memory MB'],
      ['1 M keys after a restart', 'large', 'memory after restart'],
      ['1 M keys after churn', 'large', 'memory after churn'],
    ],
  },
];

const FOLDER = 'docs/benchmarks';
const RESULTS = `${FOLDER}/results.jsonl`;

export function readPublished(root: string): RowResult[] {
  return readResults(path.join(root, RESULTS));
}

/** Replaces the rows of `fresh`, and keeps the others. */
export function publish(root: string, fresh: readonly RowResult[]): void {
  const folder = path.join(root, FOLDER);
  const results = mergeResults(readPublished(root), fresh);
  writeResults(path.join(root, RESULTS), results);
  const samples = samplesOf(results);
  const pictures = CHARTS.map(({ name, title, groups }) => {
    const bars = groups.map(([label, row, figure]) => ({
      label,
      values: SYSTEM_NAMES.map((system) => figureOf(samples.values(system, row, figure)).median),
    }));
    return { name, svg: barChart(title, bars) };
  });
  const soak = results.find(({ row }) => row === 'soak');
  if (soak !== undefined) {
    const svg = soakChart(soak.about, (figure) => samples.values(OURS, 'soak', figure));
    pictures.push({ name: 'soak', svg });
  }
  for (const { name, svg } of pictures) writeFileSync(path.join(folder, `${name}.svg`), svg);
  writeFileSync(path.join(root, 'docs/reference/benchmarks.md'), renderPage(results));
  const summary = path.join(root, 'docs/performance.md');
  writeFileSync(summary, withHeadlines(readFileSync(summary, 'utf8'), results));
}
