// Owns the page of results: tables in Markdown with the targets, what was measured, on what, and
// how far rounds differ.

import { KNOWN_LIMITS } from './known-limits.ts';
import { type Alignment, tableLines } from './markdown-table.ts';
import { type RowResult, samplesOf } from './results.ts';
import type { RowSamples } from './samples.ts';
import { figureOf, short } from './statistics.ts';
import { NEWEST_ETCD, OURS, STABLE_ETCD, SYSTEM_NAMES } from './systems.ts';
import { isMissed, limitText, outcomeOf, TARGETS, type Target } from './targets.ts';

const FIGURES: readonly Alignment[] = [...SYSTEM_NAMES, 'ratio'].map(() => 'right');

/** The whole page, with every target, measured or not. `pictures` are lines of Markdown. */
export function renderPage(results: readonly RowResult[], pictures: readonly string[]): string {
  const lines = [
    '# Benchmarks',
    '',
    'Written by `npm run bench -- --publish` from `benchmarks/results.jsonl`; [bench/README.md](../bench/README.md) says how.',
    'Medians over the rounds, with the smallest and the largest in parentheses. "etcd" is that of Debian\'s stable suite. The',
    'ratio is ours to the newest etcd measured in the same [run](#runs): for rates more is better, for everything else less.',
    'Where an etcd has no figure it lacks the feature, except for the soak and 100 M keys, which were not run on etcd. Ten times',
    'the memory that it takes for 10 M keys is three times what the machine has.',
    '',
    ...pictures.flatMap((picture) => [picture, '']),
    ...bodyLines(results, TARGETS),
  ];
  return `${lines.join('\n')}\n`;
}

/** The tables of these rows alone. */
export function renderMeasured(results: readonly RowResult[]): string {
  const targets = TARGETS.filter((target) => results.some(({ row }) => row === target.row));
  return bodyLines(results, targets).join('\n');
}

function bodyLines(results: readonly RowResult[], targets: readonly Target[]): string[] {
  const runs = [...new Set(results.flatMap(runTexts))];
  const lines = ['## Targets', '', ...targetLines(results, targets, runs)];
  lines.push('', '## Runs', '', ...runs.map((run, i) => `${i + 1}. ${run}`));
  for (const title of new Set(results.map(({ section }) => section))) {
    const rows = results.filter(({ section }) => section === title).flatMap(detailRows);
    const head = ['load', 'figure', ...SYSTEM_NAMES, 'ratio'];
    lines.push('', `## ${title}`, '', ...tableLines(['left', 'left', ...FIGURES], head, rows));
  }
  return lines;
}

function runTexts({ runs }: RowResult): string[] {
  return runs.map(
    (run) =>
      `${run.date}, commit ${run.commit}: \`${run.command}\`. ${run.programs}. ${run.machine}.`,
  );
}

/** The etcd that a row is judged against. */
function barOf(samples: RowSamples): string {
  return NEWEST_ETCD in samples ? NEWEST_ETCD : STABLE_ETCD;
}

function targetLines(
  results: readonly RowResult[],
  targets: readonly Target[],
  runs: readonly string[],
): string[] {
  const all = samplesOf(results);
  const missed: string[] = [];
  const rows = targets.map((target) => {
    const result = results.find(({ row }) => row === target.row);
    const samples = result?.samples ?? {};
    const { verdict } = outcomeOf(target, all, OURS, barOf(samples));
    if (isMissed(verdict)) missed.push(target.work);
    const own = new Set(result === undefined ? [] : runTexts(result));
    const run = [...own].map((text) => runs.indexOf(text) + 1).join(', ');
    const figures = figureCells(samples, target.figure, target.unit);
    return [target.work, ...figures, limitText(target), verdict, run];
  });
  const head = ['work', ...SYSTEM_NAMES, 'ratio', 'target', 'result', 'run'];
  const table = tableLines(['left', ...FIGURES, 'left', 'left', 'right'], head, rows);
  return [...table, ...missedLines(missed)];
}

/** What is known about missed targets; those with one cause share a line. */
function missedLines(works: readonly string[]): string[] {
  const causeOf = (work: string): string => KNOWN_LIMITS.get(work) ?? 'Not looked into yet.';
  const lines = [...new Set(works.map(causeOf))].map(
    (cause) => `- **${works.filter((work) => causeOf(work) === cause).join('; ')}.** ${cause}`,
  );
  return lines.length === 0 ? [] : ['', '### Missed', '', ...lines];
}

function detailRows({ about, samples }: RowResult): string[][] {
  const measured = Object.values(samples);
  const hasErrors = measured.some(({ figures }) => figures['errors']?.some((count) => count > 0));
  const rows = [...new Set(measured.flatMap(({ figures }) => Object.keys(figures)))]
    .filter((figure) => figure !== 'errors' || hasErrors)
    .map((figure) => [figure, ...figureCells(samples, figure, '')]);
  if (measured.some(({ failure }) => failure !== undefined)) {
    rows.push(['failed', ...SYSTEM_NAMES.map((name) => samples[name]?.failure ?? ''), '']);
  }
  return rows.map((cells, i) => [i === 0 ? about : '', ...cells]);
}

/** One cell for each program, and the ratio. */
function figureCells(samples: RowSamples, figure: string, unit: string): string[] {
  const valuesOf = (name: string): readonly number[] => samples[name]?.figures[figure] ?? [];
  const theirs = figureOf(valuesOf(barOf(samples))).median;
  const isComparable = valuesOf(OURS).length > 0 && theirs > 0;
  const ratio = isComparable ? (figureOf(valuesOf(OURS)).median / theirs).toFixed(2) : '';
  return [...SYSTEM_NAMES.map((name) => cell(valuesOf(name), unit)), ratio];
}

function cell(values: readonly number[], unit: string): string {
  if (values.length === 0) return '';
  const { median, min, max } = figureOf(values);
  const spread = values.length === 1 ? 'once' : `${short(min)}–${short(max)}`;
  return `${`${short(median)} ${unit}`.trim()} (${spread})`;
}
