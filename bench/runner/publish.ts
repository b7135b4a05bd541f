// Implements `--publish`: writes results, charts and tables to docs and the README.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { BULK_TASKS } from './bulk-tasks.ts';
import { barChart } from './charts.ts';
import { TOOL_LOADS } from './etcd-tool.ts';
import { withHeadlines, withReadmeTable } from './headlines.ts';
import { programsOf, renderPage } from './reference-page.ts';
import { mergeResults, type RowResult, readResults, samplesOf, writeResults } from './results.ts';
import { soakChart } from './soak-figures.ts';
import { figureOf } from './statistics.ts';
import { NEWEST_ETCD, OURS } from './systems.ts';

interface Chart {
  readonly name: string;
  readonly title: string;
  readonly groups: readonly (readonly [label: string, row: string, figure: string])[];
}

const CHARTS: readonly Chart[] = [
  {
    name: 'rate',
    title: "Requests a second by etcd's benchmark, with mutual TLS; each row has its own scale",
    groups: TOOL_LOADS.map(({ about, row }) => [about, row, 'rate']),
  },
  {
    name: 'tail',
    title: 'p99 of writers at 4,000 puts a second, in ms; each row has its own scale',
    groups: [
      ['no task', 'tasks-4000', 'p99 without a task, ms'],
      ...BULK_TASKS.map(([name]) => [name, 'tasks-4000', `${name}, p99 ms`] as const),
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
    const measured = groups.filter(([, row]) => row in samples.rows);
    const bars = measured.map(([label, row, figure]) => ({
      label,
      values: [OURS, NEWEST_ETCD].map(
        (system) => figureOf(samples.values(system, row, figure)).median,
      ),
    }));
    const run = results.find(({ row }) => row === groups[0]?.[1])?.runs.at(-1);
    return { name, svg: barChart(title, run === undefined ? [] : programsOf(run), bars) };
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
  const readme = path.join(root, 'README.md');
  writeFileSync(readme, withReadmeTable(readFileSync(readme, 'utf8'), results));
}
