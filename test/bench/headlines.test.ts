// The tables of the manual, from made-up results. A failure means a figure under the name of
// another build, or a failure that the table hides.

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { phasesOf } from '../../bench/runner/everyday.ts';
import { EVERYDAY } from '../../bench/runner/headline-rows.ts';
import { headlineLines, withHeadlines, withReadmeTable } from '../../bench/runner/headlines.ts';
import type { RowResult } from '../../bench/runner/results.ts';
import { NEWEST_ETCD, OURS } from '../../bench/runner/systems.ts';

function result(row: string, commit: string, figure: string, ours: number[]): RowResult {
  const programs = 'etcd-ts 0.5.0, newest etcd 3.7.1';
  const runs = [{ date: '', commit, machine: 'two cores', programs, command: '' }];
  const samples = {
    [OURS]: { figures: { [figure]: ours } },
    [NEWEST_ETCD]: { figures: { [figure]: [8] } },
  };
  return { row, section: '', about: 'three members', runs, samples };
}

const textOf = (...results: RowResult[]): string =>
  headlineLines(results).join('\n').replace(/ +/g, ' ');

it('puts Kubernetes first, names the build of each table, and omits what was not measured', () => {
  const text = textOf(
    result('tool-put-lone', 'old', 'rate', [2]),
    result('kubernetes', 'new', 'p50 ms', [4]),
  );
  expect(text.match(/^(?:##|Commit) .*/gm)).toEqual([
    '## Under Kubernetes',
    'Commit new on two cores, beside etcd 3.7.1.',
    '## At full load',
    'Commit old on two cores, beside etcd 3.7.1.',
  ]);
  expect(text).toContain(
    '| median write latency, before the Pods are created | 4 ms | 8 ms | 0.50 |',
  );
  expect(text).not.toContain('memory');
});

it('shows the failures of a single round', () => {
  const one = result('kubernetes', 'a', 'leader killed: failed writes', [0, 3, 0]);
  one.samples[NEWEST_ETCD].failure = 'missed events: 1';
  expect(textOf(one)).toContain('failed writes, all rounds | 3 | 8 |');
  expect(textOf(one)).toContain('failed** with newest etcd: missed events: 1');
});

it.each([
  ['docs/performance.md', withHeadlines],
  ['README.md', withReadmeTable],
])('replaces only the generated part of %s', (file, rewrite) => {
  const page = readFileSync(file, 'utf8');
  const published = rewrite(page, [result('nodes-100', 'abc', 'peak: p50 of writes, ms', [4])]);
  expect(published).toMatch(/\| p50 of writes at the peak +\| +0\.50 \|/);
  expect(rewrite(published, [])).toBe(rewrite(page, []));
});

it('the table of headlines has a row for the processor time of each everyday phase', () => {
  const figures = EVERYDAY.headlines.map(({ figure }) => figure);
  for (const { name } of phasesOf(5)) expect(figures).toContain(`${name}: CPU ms/s`);
});
