// Goal: one command measures what the manual publishes, and the manual has only that. A failure
// means figures of several builds in one table, or a figure that nobody can repeat.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { HEADLINE_TABLES, RATIOS, SIZES } from '../../bench/runner/headline-rows.ts';
import { withReadmeTable } from '../../bench/runner/headlines.ts';
import { readPublished } from '../../bench/runner/publish.ts';
import { readSettings } from '../../bench/runner/settings.ts';
import { figureOf } from '../../bench/runner/statistics.ts';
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

it("the README's table is the published one", () => {
  expect(readme).toBe(withReadmeTable(readme, results));
});

function runsOf(row: string, figure: string) {
  const { samples } = results.find((result) => result.row === row);
  return [OURS, NEWEST_ETCD].map((system) => samples[system].figures[figure]);
}

function medians(row: string, figure: string) {
  return runsOf(row, figure).map((values) => {
    expect(values.length, `the runs of ${row}: ${figure}`).toBeGreaterThanOrEqual(3);
    return figureOf(values).median;
  });
}

it.each(SIZES)("the README's column of %s is from three runs, as its text says", (row) => {
  const counts = RATIOS.flatMap(([, figure]) => runsOf(row, figure).map((runs) => runs?.length));
  expect(new Set(counts.filter(Boolean))).toEqual(new Set([3]));
});

function ratio(row: string, figure = 'rate', digits = 1) {
  const [ours, theirs] = medians(row, figure);
  return (ours / theirs).toFixed(digits);
}

const chinese = readFileSync(join(ROOT, 'README.zh-CN.md'), 'utf8');

it("the figures in the READMEs' sentences are the published ones", () => {
  const pauses = medians('kubernetes', 'leader killed: pause ms');
  const [ours, theirs] = pauses.map((ms) => (ms / 1000).toFixed(1));
  const busy = ratio('busy-writers-1', '200 writers: writes with their events, /s');
  const [memory, list] = [ratio('everyday', 'anonymous MB'), ratio('tool-list-scattered')];
  for (const [english, translated] of [
    [`${ours} s instead of etcd's ${theirs} s`, `${ours} 秒，etcd 为 ${theirs} 秒`],
    [`${busy} times etcd's writes`, `写入量是 etcd 的 ${busy} 倍`],
    [`up to ${memory} times`, `最多是 etcd 的 ${memory} 倍`],
    [`${list} of etcd's rate`, `速度是 etcd 的 ${list} 倍`],
  ]) {
    expect(readme).toContain(english);
    expect(chinese).toContain(translated);
  }
});

it('it "matches" etcd at 1,000 nodes, and compactions "usually" disturb writes less', () => {
  for (const figure of ['peak: p50 of writes, ms', 'peak: processor time, ms/s']) {
    expect(Number(ratio('nodes-1000', figure, 2))).toBeGreaterThan(0.8);
    expect(Number(ratio('nodes-1000', figure, 2))).toBeLessThan(1.1);
  }
  const compactions = SIZES.map(([row]) => ratio(row, 'compaction: p99 of writes, ms', 2));
  const [[ours], [theirs]] = runsOf('kubernetes', 'compaction: p99 ms');
  compactions.push(ours / theirs);
  expect(compactions.filter((one) => one < 1).length).toBeGreaterThan(compactions.length / 2);
});
