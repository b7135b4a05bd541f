// Goal: one command measures what the manual publishes, and the manual has only that. A failure
// means figures of several builds in one table, or a figure that nobody can repeat.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HEADLINE_TABLES } from '../../bench/runner/headline-rows.ts';
import { withReadmeTable } from '../../bench/runner/headlines.ts';
import { readPublished } from '../../bench/runner/publish.ts';
import { readSettings } from '../../bench/runner/settings.ts';
import { figureOf, short } from '../../bench/runner/statistics.ts';
import { NEWEST_ETCD, OURS } from '../../bench/runner/systems.ts';
import { ROOT } from '../support/paths.ts';

const STANDARD = ['--standard', '--newest', process.execPath, '--tool', process.execPath];
const results = readPublished(ROOT);
const readme = readFileSync(join(ROOT, 'README.md'), 'utf8');

it('the published rows are of the standard set, at its sizes, and ours failed in none', () => {
  const { experiments, systems, seconds } = readSettings(STANDARD, ROOT);
  for (const { row, about } of results) {
    expect(experiments.find((experiment) => experiment.row === row)?.about, row).toBe(about);
  }
  expect(systems.map(({ name }) => name)).toEqual([OURS, NEWEST_ETCD]);
  expect(seconds).toBeGreaterThanOrEqual(5);
  expect(results.filter(({ samples }) => 'failure' in samples[OURS])).toEqual([]);
});

it.each(HEADLINE_TABLES)('the table "$title" is of one committed build', ({ headlines }) => {
  const own = results.filter(({ row }) => headlines.some((headline) => headline.row === row));
  const commits = new Set(own.flatMap(({ runs }) => runs.map(({ commit }) => commit)));
  expect([...commits].join()).toMatch(/^[0-9a-f]*$/);
});

it('the published rows are from the image', () => {
  const commands = results.flatMap(({ runs }) => runs.map(({ command }) => command));
  expect(commands.filter((command) => !command.includes('--image'))).toEqual([]);
});

it('refuses the standard set without etcd or its tool, before it measures anything', () => {
  expect(() => readSettings(STANDARD.slice(0, 3), ROOT)).toThrow('--standard needs');
  expect(() => readSettings([...STANDARD, '--newest', '/nowhere'], ROOT)).toThrow(
    '--standard needs',
  );
});

it("the README's tables under Kubernetes' load are the published ones", () => {
  expect(readme).toBe(withReadmeTable(readme, results));
});

function medians(row: string, figure: string) {
  const { samples } = results.find((result) => result.row === row);
  return [OURS, NEWEST_ETCD].map((system) => figureOf(samples[system].figures[figure]).median);
}

function ratio(row: string, figure = 'rate', digits = 1) {
  const [ours, theirs] = medians(row, figure);
  return (ours / theirs).toFixed(digits);
}

it("the figures in the READMEs' sentences are the published ones", () => {
  const chinese = readFileSync(join(ROOT, 'README.zh-CN.md'), 'utf8');
  expect(readme).toContain(`one member ${ratio('tool-put-split')} times`);
  expect(chinese).toContain(`单个成员是 ${ratio('tool-put-split')} 倍`);
  expect(readme).toContain(`up to ${ratio('everyday', 'anonymous MB')} times`);
  expect(chinese).toContain(`最多是 etcd 的 ${ratio('everyday', 'anonymous MB')} 倍`);
  const compaction = 'compaction: p99 of writes, ms';
  const ranges = [
    [ratio('tool-put-large'), ratio('tool-put-features')],
    ...['peak: p50 of writes, ms', 'peak: processor time, ms/s'].map((figure) => [
      ratio('nodes-1000', figure, 2),
      ratio('nodes-100', figure, 2),
    ]),
    [ratio('nodes-1000', compaction, 2), ratio('kubernetes', 'compaction: p99 ms', 2)],
    [ratio('nodes-5000', compaction, 2), ratio('nodes-3000', compaction, 2)],
    ['nodes-100', 'nodes-1000'].map((row) => ratio(row, 'peak: p99 of writes, ms', 2)),
    [
      ratio('nodes-1000', 'at rest afterwards: p99 of writes, ms'),
      ratio('nodes-100', 'at rest: p99 of writes, ms'),
    ],
  ];
  for (const range of ranges) {
    expect(readme).toContain(range.join(' to '));
    expect(chinese).toContain(range.join(' 到 '));
  }
  expect(readme).toContain(`${ratio('tool-list-scattered')} of etcd's rate`);
  expect(chinese).toContain(`速度是 etcd 的 ${ratio('tool-list-scattered')} 倍`);
  expect(chinese).toContain(`时间为 etcd 的 ${ratio('kubernetes', 'Pod updates: CPU s')} 倍`);
  for (const figure of ['p50 ms', 'leader killed: pause ms', 'with the Pods: anonymous MB']) {
    const pair = medians('kubernetes', figure).map((it) => `${short(it)} ${figure.slice(-2)}`);
    expect(chinese).toContain(pair.join(' 对 '));
  }
});
