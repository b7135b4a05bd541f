// What a lasting shortage of disk space costs with --quota-mode=in-use, beside the same run with
// etcd's mode. UPDATE=1 rewrites space-outcomes.txt. A failure means that an outcome has changed:
// read the diff for rows that have become worse.
//
// Each special case of plan-space.ts has a row that is worse without it:
//
// case                         members, reserves, backlog, load, second   without it
// willShrink, to rejoin        3, 0.45, nothing, deletes, up              the member stays out
// willShrink, to stay          3, 0.45, entries, deletes, up              it does not catch up
// DISK_REJOIN_LEVEL            3, 0.45, nothing, gets 0.9, up             it stays out
// isNeeded, to rejoin          3, 0.45, nothing, idle, short              it stays out
// the alarm at a reserve       1, 1.4, nothing, overflows, none           writes stay refused
// the alarm at half of one     3, 0.7, nothing, idle, down                writes are refused
// the same for a pair          2, 0.7, nothing, idle, up                  writes are refused
// a removal that cannot wait   2, 0.9, nothing, compacts, up              writes are refused
// a removal that can           3, 0.7, nothing, compacts, up              6 rewrites instead of 4

import { readFileSync, writeFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import { tableLines } from '../../bench/runner/markdown-table.ts';
import { BACKLOGS, type SpaceOutcome, type SpaceRow, SpaceScene } from './space-scene.ts';

const FILE = new URL('space-outcomes.txt', import.meta.url);

/** One follower of three is short of space, and its store is small. */
const ONE_OF_THREE = [2, 1.1, 0.7, 0.45, 0.2, 0.05].flatMap((level) =>
  Object.keys(BACKLOGS).flatMap((backlog) =>
    ['idle', 'grows', 'compacts'].flatMap((load) =>
      ['up', 'down'].map((second) => ({ members: 3, data: 0.18, level, backlog, load, second })),
    ),
  ),
);

const CLUSTERS = [
  { members: 1, second: 'none' },
  { members: 2, second: 'up' },
  { members: 2, second: 'short' },
  { members: 3, second: 'up' },
  { members: 3, second: 'short' },
];

/** These stores are so large that a removal of deleted records needs more than half a reserve. */
const SHORTAGES = [
  { data: 0.5, level: 1.4, backlog: 'nothing', load: 'overflows' },
  { data: 0.5, level: 0.9, backlog: 'nothing', load: 'compacts' },
  { data: 0.5, level: 0.7, backlog: 'nothing', load: 'idle' },
  { data: 0.5, level: 0.45, backlog: 'nothing', load: 'idle' },
  { data: 0.5, level: 0.45, backlog: 'nothing', load: 'gets 0.9' },
  { data: 1, level: 0.45, backlog: 'nothing', load: 'deletes' },
];

const ROWS = [
  ...ONE_OF_THREE,
  ...CLUSTERS.flatMap(({ members, second }) =>
    SHORTAGES.map((shortage) => ({ members, ...shortage, second })),
  ),
  { members: 3, data: 1, level: 0.45, backlog: 'entries', load: 'deletes', second: 'up' },
  { members: 3, data: 1, level: 0.45, backlog: 'snapshot', load: 'deletes', second: 'up' },
];

const played: { row: SpaceRow; ours: SpaceOutcome; control: SpaceOutcome }[] = [];

// Each hook has a time limit of its own.
for (const row of ROWS) {
  beforeAll(async () => {
    const ours = await new SpaceScene('in-use', row).play();
    played.push({ row, ours, control: await new SpaceScene('size', row).play() });
  });
}

function cellsOf({ reads, writes, member, rewrites }: SpaceOutcome): string[] {
  return [reads ? 'yes' : 'no', writes ? 'yes' : 'no', member, `${rewrites}`];
}

it('a shortage of space has the recorded outcomes', () => {
  const columns = (mode: string) => [`${mode}: reads`, 'writes', 'member', 'rewrites'];
  const situation = ['members', 'data', 'reserves', 'backlog', 'load', 'second'];
  const head = [...situation, ...columns('in-use'), ...columns('size')];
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
  // A member that is alone, or beside another short one, raises NOSPACE at a whole reserve.
  const rows = played
    .filter(({ row }) => row.second === 'up' || row.second === 'down')
    .filter(({ row }) => row.level > 0.5 && row.load === 'compacts');
  expect(rows.filter(({ ours }) => ours.member !== 'serves' || !ours.writes)).toEqual([]);
});
