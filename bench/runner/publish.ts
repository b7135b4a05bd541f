// Implements `--publish`: writes results, charts and tables to docs and the README.

import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { barChart } from './charts.ts';
import { TOOL_LOADS } from './etcd-tool.ts';
import { withHeadlines, withReadmeTable } from './headlines.ts';
import { programsOf, renderPage } from './reference-page.ts';
import { mergeResults, type RowResult, readResults, samplesOf, writeResults } from './results.ts';
import { soakChart } from './soak-figures.ts';
import { figureOf } from './statistics.ts';
import { NEWEST_ETCD, OURS } from './systems.ts';

const RATE_TITLE =
  "Requests a second by etcd's benchmark, with mutual TLS; each row has its own scale";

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
  const bars = TOOL_LOADS.filter(({ row }) => row in samples.rows).map(({ about, row }) => ({
    label: about,
    values: [OURS, NEWEST_ETCD].map(
      (system) => figureOf(samples.values(system, row, 'rate')).median,
    ),
  }));
  const run = results.find(({ row }) => row === TOOL_LOADS[0]?.row)?.runs.at(-1);
  const programs = run === undefined ? [] : programsOf(run);
  const pictures = [{ name: 'rate', svg: barChart(RATE_TITLE, programs, bars) }];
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
