// Goal: a release stops while the manual has a figure of another one.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { readPublished } from '../../bench/runner/publish.ts';
import { MEASURED_PAGES, staleFigures } from '../../bench/runner/stale-figures.ts';
import { ROOT } from '../support/paths.ts';

const row = (name: string, ...versions: string[]) => ({
  row: name,
  runs: versions.map((version) => ({ programs: `etcd-ts ${version}, newest etcd 3.7.1` })),
});

it('names each row and page with a figure of another release, or of an unknown one', () => {
  const rows = [row('new', '1.2.0'), row('added', '1.1.0', '1.2.0'), row('odd', 'unknown')];
  const pages = new Map([
    ['new.md', 'Measured on\netcd-ts 1.2.0. Releases up to 1.0.0 differ.'],
    ['mixed.md', 'One was measured on etcd-ts 1.2.0, and one was measured on etcd-ts 1.1.9.'],
    ['silent.md', 'It takes 3 s.'],
  ]);
  expect(staleFigures('1.2.0', rows, pages)).toEqual([
    'the row added: measured on 1.1.0',
    'the row odd: names no release',
    'mixed.md: measured on 1.1.9',
    'silent.md: names no release',
  ]);
});

it('takes a prerelease for its release', () => {
  expect(staleFigures('1.2.0-rc.2', [row('a', '1.2.0-rc.1', '1.2.0')], new Map())).toEqual([]);
});

it('finds the release of every published figure', () => {
  const pages = MEASURED_PAGES.map((page) => [page, readFileSync(join(ROOT, page), 'utf8')]);
  const results = readPublished(ROOT);
  const stale = staleFigures('0.0.0', results, new Map(pages));
  expect(stale.filter((line) => line.includes('names no release'))).toEqual([]);
  expect(stale.length).toBeGreaterThanOrEqual(results.length + pages.length);
});
