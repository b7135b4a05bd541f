// Goal: the pages that are made from the code say what the code has. Method: they are generated
// again and compared. A failure means that `npm run gen:docs` was not run, or a table is outdated.

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withHeadlines } from '../../bench/runner/headlines.ts';
import { readPublished } from '../../bench/runner/publish.ts';
import { renderPage } from '../../bench/runner/reference-page.ts';
import { CONCERNS } from '../../operator/reconcile/concerns.ts';
import { referencePages } from '../../scripts/reference/pages.ts';
import { ROOT } from '../support/paths.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');

const sources = (...folders: string[]) =>
  folders
    .flatMap((folder) =>
      readdirSync(join(ROOT, folder), { recursive: true }).map((name) => `${folder}/${name}`),
    )
    .filter((path) => /\.ts$|^bin/.test(path))
    .map(read)
    .join('');

// The metrics of the process come from /proc.
it.runIf(process.platform === 'linux')('the reference is up to date', async () => {
  for (const [path, text] of await referencePages()) expect(read(path), path).toBe(text);
});

it('every metric is on a page', () => {
  const pages = read('docs/reference/metrics.md') + read('docs/operator/metrics.md');
  const names = sources('server', 'operator/cli').match(/(?<='|^ +)etcd_[a-z\d_]+(?=[':])/gm) ?? [];
  expect(names.length).toBeGreaterThan(90);
  expect(names.filter((name) => !pages.includes(`\`${name}\``))).toEqual([]);
});

it('the alerts of monitoring.md name metrics that exist', () => {
  const names = read('docs/monitoring.md').match(/\betcd_\w+/g) ?? [];
  const page = read('docs/reference/metrics.md');
  expect(names.length).toBeGreaterThan(5);
  expect(names.filter((name) => !page.includes(`\`${name.replace(/_bucket$/, '')}\``))).toEqual([]);
});

it('the tables of benchmarks are the published results', () => {
  const results = readPublished(ROOT);
  expect(read('docs/reference/benchmarks.md')).toBe(renderPage(results));
  const page = read('docs/performance.md');
  expect(page).toBe(withHeadlines(page, results));
});

it("decisions.md has the operator's concerns in their order", () => {
  const documented = read('docs/operator/decisions.md').match(/(?<=^\| `)\w+/gm);
  expect(documented).toContain('scale');
  expect(documented).toEqual(CONCERNS.map(({ run }) => run.name));
});

it('troubleshooting.md quotes messages that exist', () => {
  const code = sources('lib', 'server');
  const messages = read('docs/troubleshooting.md').match(/(?<=^\| `)[^`]+/gm) ?? [];
  expect(messages.length).toBeGreaterThan(15);
  expect(messages.filter((message) => !code.includes(message))).toEqual([]);
});

it('environment.md has the variables that the programs read', () => {
  const names = (text: string) => new Set(text.match(/\b(ETCD_TS|GOFAIL)_[A-Z_]+/g));
  expect(names(read('docs/reference/environment.md'))).toEqual(
    names(sources('bin', 'lib', 'server', 'ctl')),
  );
});
