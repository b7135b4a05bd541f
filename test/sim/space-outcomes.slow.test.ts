// What a lasting shortage of disk space costs with --quota-mode=in-use, beside the same run with
// etcd's mode. UPDATE=1 rewrites space-outcomes.txt. A failure means that an outcome has changed:
// read the diff for rows that have become worse.

import { readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { tableLines } from '../../bench/runner/markdown-table.ts';
import { BACKLOGS, LOADS, type SpaceOutcome, type SpaceRow, SpaceScene } from './space-scene.ts';

const FILE = new URL('space-outcomes.txt', import.meta.url);
const ROWS = [2, 1.1, 0.7, 0.45, 0.2, 0.05].flatMap((level) =>
  Object.keys(BACKLOGS).flatMap((backlog) =>
    Object.keys(LOADS).flatMap((load) =>
      ['up', 'down'].map((second) => ({ level, backlog, load, second })),
    ),
  ),
);

const played: { row: SpaceRow; ours: SpaceOutcome; control: SpaceOutcome }[] = [];

// Each hook has a time limit of its own.
for (const row of ROWS) {
  beforeAll(async () => {
    const ours = await new SpaceScene('in-use').play(row);
    played.push({ row, ours, control: await new SpaceScene('size').play(row) });
  });
}

function cellsOf({ reads, writes, member, rewrites }: SpaceOutcome): string[] {
  return [reads ? 'yes' : 'no', writes ? 'yes' : 'no', member, `${rewrites}`];
}

it('a shortage of space has the recorded outcomes', () => {
  const columns = (mode: string) => [`${mode}: reads`, 'writes', 'member', 'rewrites'];
  const head = ['reserves', 'backlog', 'load', 'second', ...columns('in-use'), ...columns('size')];
  const rows = played.map(({ row, ours, control }) => [
    ...Object.values(row).map(String),
    ...cellsOf(ours),
    ...cellsOf(control),
  ]);
  const lines = tableLines(
    head.map(() => 'left'),
    head,
    rows,
  );
  const table = `${lines.join('\n')}\n`;
  if (process.env['UPDATE'] === '1') writeFileSync(FILE, table);
  expect(table).toBe(readFileSync(FILE, 'utf8'));
});

it("reads work beside a full member wherever they do in etcd's mode", () => {
  const worse = played.filter(({ ours, control }) => control.reads && !ours.reads);
  expect(worse).toEqual([]);
});

it('a full member never exits', () => {
  expect(played.filter(({ ours }) => ours.member === 'exited')).toEqual([]);
});

it('compacted history costs a member above half its reserve nothing', () => {
  const rows = played.filter(({ row }) => row.level > 0.5 && row.load === 'compacts');
  expect(rows.filter(({ ours }) => ours.member !== 'serves' || !ours.writes)).toEqual([]);
});
