// The table of suites is complete, and README.md shows it; UPDATE=1 rewrites that table. A failure
// means a suite that CI never runs, or a page that misleads.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { tableLines } from '../bench/runner/markdown-table.ts';
import { CI_PARTS, SUITES } from './suites.ts';

const suites = Object.entries(SUITES);
const steps = suites.flatMap(([name, suite]) => suite.steps.map((step) => ({ name, ...step })));

it('gives every suite a script and a step, and every part of CI a step', () => {
  const broken = suites.filter(
    ([, { run, steps }]) =>
      steps.length === 0 || (typeof run === 'string' && !existsSync(`test/${run}`)),
  );
  expect(broken).toEqual([]);
  const used = new Set(steps.flatMap(({ parts }) => (typeof parts === 'string' ? [] : parts)));
  expect(used).toEqual(new Set(Array.from({ length: CI_PARTS }, (_, i) => i + 1)));
  const names = steps.map(({ name }) => name);
  expect(names).toEqual([...new Set(names)]);
  expect(names).toEqual(expect.arrayContaining(steps.flatMap(({ within }) => within ?? [])));
});

it('the table of suites is the table in README.md', () => {
  const rows = suites.map(([name, { about, page, steps }]) => [
    page === undefined ? `\`${name}\`` : `[\`${name}\`](${page})`,
    about,
    [...new Set(steps.flatMap(({ parts }) => parts))]
      .sort((a, b) => String(a).localeCompare(String(b), 'en', { numeric: true }))
      .join(', '),
  ]);
  const table = tableLines(['left', 'left', 'left'], ['suite', 'checks', 'CI parts'], rows);
  const page = readFileSync('test/README.md', 'utf8');
  const wanted = page.replace(/^\| suite .*\n(?:\|.*\n)+/m, `${table.join('\n')}\n`);
  if (process.env['UPDATE'] === '1') writeFileSync('test/README.md', wanted);
  else expect(page).toBe(wanted);
  expect(wanted).toContain(table[2]);
});
