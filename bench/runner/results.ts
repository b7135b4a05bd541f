// Owns the results behind the page. All rows together take hours, so a run replaces only the rows
// that it measured, each with all its programs: a ratio never mixes two runs.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createSamples, type RowSamples, type Samples } from './samples.ts';

/** What a figure must be read with. */
export interface Run {
  readonly date: string;
  readonly commit: string;
  readonly machine: string;
  readonly programs: string;
  readonly command: string;
}

/** A row as the page names it. */
export interface RowName {
  readonly row: string;
  readonly section: string;
  readonly about: string;
}

export interface RowResult extends RowName {
  readonly run: Run;
  readonly samples: RowSamples;
}

/** The rows among `names` that have samples. */
export function resultsOf(names: readonly RowName[], { rows }: Samples, run: Run): RowResult[] {
  return names.flatMap(({ row, section, about }) => {
    const samples = rows[row];
    return samples === undefined ? [] : [{ row, section, about, run, samples }];
  });
}

/** Rows keep their places; new ones come last. */
export function mergeResults(kept: readonly RowResult[], fresh: readonly RowResult[]): RowResult[] {
  return [...new Map([...kept, ...fresh].map((result) => [result.row, result])).values()];
}

export function samplesOf(results: readonly RowResult[]): Samples {
  return createSamples(Object.fromEntries(results.map(({ row, samples }) => [row, samples])));
}

export function readResults(file: string): RowResult[] {
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').split('\n');
  // Written by the function below.
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as RowResult);
}

export function writeResults(file: string, results: readonly RowResult[]): void {
  writeFileSync(file, results.map((result) => `${JSON.stringify(result)}\n`).join(''));
}
