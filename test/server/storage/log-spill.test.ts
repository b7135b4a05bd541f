// Goal: a member whose snapshot outlasts the log in memory needs no second one, and the spill never
// gives a wrong entry. Method: a real spill under a real leader and its keeper. A failure means a
// join that never ends, or a log that differs between members.

import { readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { SnapshotKeeper } from '../../../server/node/duties/snapshot-keeper.ts';
import { MessageType } from '../../../server/raft/types.ts';
import { LogSpill } from '../../../server/storage/log-spill.ts';
import { RaftCluster } from '../raft/cluster.ts';
import { temporaryDirectory } from './rocks/temporary-store.ts';

async function openSpill(roomBytes = Infinity) {
  const directory = await temporaryDirectory();
  return { directory, spill: new LogSpill(`${directory}/spill`, () => roomBytes, SILENT_LOGGER) };
}

const entries = (from, to) =>
  Array.from({ length: to - from }, (_, i) => ({
    type: (from + i) % 2,
    term: 2 + Math.floor((from + i) / 10),
    index: from + i,
    data: new Uint8Array((from + i) % 4 === 0 ? 0 : 300_000).fill(from + i),
  }));

const named = ({ type, term, index, data }) => [type, term, index, data.length, data.at(-1)];

it('returns what follows each entry, with its term, and has no name', async () => {
  const { spill, directory } = await openSpill();
  spill.add(2, entries(5, 20));
  spill.add(3, entries(20, 31));
  expect(readdirSync(directory)).toEqual([]);
  for (let index = 4; index < 30; index++) {
    const { term, entries: found } = spill.after(index);
    expect(term).toBe(2 + Math.floor(index / 10));
    expect(found.map(named)).toEqual(entries(index + 1, index + 1 + found.length).map(named));
    expect(found.length).toBeGreaterThan(0);
  }
  expect([spill.firstIndex, spill.after(3), spill.after(30)]).toEqual([5, undefined, undefined]);
  spill.add(6, entries(41, 42));
  expect([spill.firstIndex, spill.after(10)]).toEqual([41, undefined]);
  spill.clear();
  expect([spill.firstIndex, spill.after(40)]).toEqual([Infinity, undefined]);
});

it.runIf(process.platform === 'linux')('gives up on a damaged file', async () => {
  const { spill, directory } = await openSpill();
  spill.add(2, entries(5, 8));
  const descriptors = readdirSync('/proc/self/fd').map((fd) => `/proc/self/fd/${fd}`);
  const file = descriptors.find((fd) => {
    try {
      return readlinkSync(fd).startsWith(directory);
    } catch {
      return false;
    }
  });
  writeFileSync(file, 'x', { flag: 'r+' });
  expect([spill.after(4), spill.firstIndex, spill.hasRoom()]).toEqual([undefined, Infinity, false]);
});

it.each([
  ['room', Infinity, 1],
  ['no room', 0, 2],
  ['room for a part', 3e6, 2],
])(
  'with %s on the disk, a slow transfer ends in another only if the log is lost',
  async (_, roomBytes, count) => {
    const memory = { raftLogBytes: 1e6, catchUpBytes: 2e6 };
    const cluster = new RaftCluster({ voters: [1, 2, 3] });
    cluster.elect(1);
    const raft = cluster.get(1).node;
    raft.spill = (await openSpill(roomBytes)).spill;
    const never = () => new Promise(() => undefined);
    const keeper = new SnapshotKeeper(
      { raft, logger: SILENT_LOGGER, capture: () => ({}), store: { syncStore: never } },
      { entriesPerSnapshot: Infinity, catchupEntries: 5000, lastIndex: 0, memory },
      () => undefined,
    );
    cluster.partition([1, 2], [3]);
    cluster.propose(1, 'missed');
    cluster.settle();
    raft.reportUnreachable(3n);
    cluster.get(1).compact();
    cluster.heal();
    const snapshots = [];
    const deliver = cluster.deliver.bind(cluster);
    cluster.deliver = (position) => {
      const isSnapshot = cluster.network[position].type === MessageType.snap;
      if (isSnapshot && snapshots.push(cluster.network[position]) === 1) cluster.network.shift();
      else deliver(position);
    };
    cluster.tick(1);
    cluster.settle();
    expect(snapshots).toHaveLength(1);
    keeper.hold();
    let mostBytes = 0;
    for (let i = 0; i < 100; i++) {
      cluster.propose(1, `${i}`.repeat(50_000));
      cluster.settle();
      keeper.afterCommit(raft.lastIndex, 1);
      mostBytes = Math.max(mostBytes, raft.logBytes);
    }
    expect(mostBytes).toBeLessThanOrEqual(count === 1 ? 1e6 : 3e6);
    cluster.network.push(snapshots.pop());
    snapshots.push('delivered');
    for (let i = 0; i < 3; i++) {
      cluster.settle();
      cluster.tick(1);
    }
    expect(snapshots.length - 1).toBe(count);
    expect(cluster.get(3).commands).toEqual(cluster.get(1).commands);
    keeper.release();
    expect(raft.oldestIndex).toBe(raft.firstIndex);
  },
);
