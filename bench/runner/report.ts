// Renders the report of a run as Markdown: all its figures, and its targets.

import { tableLines } from './markdown-table.ts';
import { type RowResult, samplesOf } from './results.ts';
import type { RowSamples } from './samples.ts';
import { figureOf, ratioText, short } from './statistics.ts';
import { BASELINE, NEWEST_ETCD, OURS, STABLE_ETCD, SYSTEM_NAMES } from './systems.ts';
import { limitText, outcomeOf, TARGETS, type Target } from './targets.ts';

/** The report of a run: its rows, and how they stand against their targets. */
export function renderMeasured(results: readonly RowResult[]): string {
  const targets = TARGETS.filter((target) => results.some(({ row }) => row === target.row));
  const runs = [...new Set(results.flatMap(runTexts))];
  return [
    ...['## Targets', '', ...targetLines(results, targets, runs)],
    ...['', '## Runs', '', ...runs.map((run, i) => `${i + 1}. ${run}`)],
    ...detailLines(results),
  ].join('\n');
}

function detailLines(results: readonly RowResult[]): string[] {
  return [...new Set(results.map(({ section }) => section))].flatMap((title) => {
    const own = results.filter(({ section }) => section === title);
    const names = namesOf(own);
    const rows = own.flatMap((result) => detailRows(result, names));
    const head = ['load', 'figure', ...names, 'ratio'];
    return ['', `## ${title}`, '', ...tableLines(['left', 'left', ...alignOf(names)], head, rows)];
  });
}

function runTexts({ runs }: RowResult): string[] {
  return runs.map(
    (run) =>
      `${run.date}, commit ${run.commit}: \`${run.command}\`. ${run.programs}. ${run.machine}.`,
  );
}

/** The programs that have a column. */
function namesOf(results: readonly RowResult[]): readonly string[] {
  const hasBaseline = results.some(({ samples }) => BASELINE in samples);
  return hasBaseline ? [...SYSTEM_NAMES, BASELINE] : SYSTEM_NAMES;
}

function alignOf(names: readonly string[]): 'right'[] {
  return [...names, 'ratio'].map(() => 'right');
}

/** The program that a row is judged against. */
export function barOf(samples: RowSamples): string {
  if (BASELINE in samples) return BASELINE;
  return NEWEST_ETCD in samples ? NEWEST_ETCD : STABLE_ETCD;
}

function targetLines(
  results: readonly RowResult[],
  targets: readonly Target[],
  runs: readonly string[],
): string[] {
  const all = samplesOf(results);
  const names = namesOf(results);
  const rows = targets.map((target) => {
    const result = results.find(({ row }) => row === target.row);
    const samples = result?.samples ?? {};
    const { verdict } = outcomeOf(target, all, OURS, barOf(samples));
    const own = new Set(result === undefined ? [] : runTexts(result));
    const run = [...own].map((text) => runs.indexOf(text) + 1).join(', ');
    const figures = figureCells(samples, target.figure, target.unit, names);
    return [target.work, ...figures, limitText(target), verdict, run];
  });
  const head = ['work', ...names, 'ratio', 'target', 'result', 'run'];
  return tableLines(['left', ...alignOf(names), 'left', 'left', 'right'], head, rows);
}

/** Load, figure, a cell for each program, and the ratio. */
export function detailRows({ about, samples }: RowResult, names: readonly string[]): string[][] {
  const measured = Object.values(samples);
  const hasErrors = measured.some(({ figures }) => figures['errors']?.some((count) => count > 0));
  const rows = [...new Set(measured.flatMap(({ figures }) => Object.keys(figures)))]
    .filter((figure) => figure !== 'errors' || hasErrors)
    .map((figure) => [figure, ...figureCells(samples, figure, '', names)]);
  if (measured.some(({ failure }) => failure !== undefined)) {
    rows.push(['failed', ...names.map((name) => samples[name]?.failure ?? ''), '']);
  }
  return rows.map((cells, i) => [i === 0 ? about : '', ...cells]);
}

/** One cell for each program, and the ratio. */
function figureCells(
  samples: RowSamples,
  figure: string,
  unit: string,
  names: readonly string[],
): string[] {
  const valuesOf = (name: string): readonly number[] => samples[name]?.figures[figure] ?? [];
  const theirs = figureOf(valuesOf(barOf(samples))).median;
  const isComparable = valuesOf(OURS).length > 0 && theirs > 0;
  const ratio = isComparable ? ratioText(figureOf(valuesOf(OURS)).median / theirs) : '';
  return [...names.map((name) => cell(valuesOf(name), unit)), ratio];
}

function cell(values: readonly number[], unit: string): string {
  if (values.length === 0) return '';
  const { median, min, max } = figureOf(values);
  const spread = values.length === 1 ? 'once' : `${short(min)}–${short(max)}`;
  return `${`${short(median)} ${unit}`.trim()} (${spread})`;
}
