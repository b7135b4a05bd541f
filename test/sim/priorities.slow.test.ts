// Leader priority in simulated time. A failure means a leader in the wrong place, an election that
// priority prevented, or leadership that flaps.

import { describe, expect, it } from 'vitest';
import { encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import { EntryType } from '../../server/raft/types.ts';
import { startPriorities } from './priorities.ts';
import { drawScenario } from './scenario.ts';
import { SimWorld } from './sim-world.ts';
import { simulate } from './simulate.ts';

async function start(seed: number, priorities: (number | undefined)[]) {
  const world = new SimWorld({
    ...drawScenario({ seed, ticks: 0, members: priorities.length }),
    ...{ priorities, electionTicks: 10, preVote: true, clockDrift: 0, syncMaxUs: 2000 },
  });
  startPriorities(world);
  const { machines, network } = world;
  const leaders: number[] = [];
  world.leaderListeners.add(({ machine }) => leaders.push(machines.indexOf(machine)));
  /** Returns the machines that were elected meanwhile. */
  const run = async (seconds: number) => {
    await world.run(seconds * 1e6);
    expect(world.failure).toBeUndefined();
    return leaders.splice(0);
  };
  const atLeader = (act) => world.leader.run(() => act(world.leader.parts));
  const put = encodePutRequest({ key: Uint8Array.of(97), value: Uint8Array.of(98), lease: 0n });
  const write = () => atLeader(({ node }) => node.proposeOwn(PayloadField.put, put));
  const cut = (at: number) => {
    for (const { id } of machines) {
      network.block(id, machines[at].id, true);
      network.block(machines[at].id, id, true);
    }
  };
  for (const machine of machines) machine.boot();
  return { world, machines, run, atLeader, write, cut, first: await run(100) };
}

describe.each([1, 2, 3, 4])('seed %i', (seed) => {
  it.each([
    [[0, 1, 2, 3, 4], [4]],
    [[undefined, 1, undefined], [1]],
    [[-1, -2, undefined], [2]],
    [
      [1, 1, 0],
      [0, 1],
    ],
  ])('%j: one transfer at most reaches %j', async (priorities, wanted) => {
    const { first } = await start(seed, priorities);
    expect(wanted).toContain(first.at(-1));
    expect(first.length).toBeLessThanOrEqual(2);
  });

  it.each([0, 1])('the best survivor, %i, follows a silent leader or a hung disk', async (next) => {
    const { world, machines, run, cut, write } = await start(seed, [1 - next, next, 2]);
    cut(2);
    expect(await run(2.5)).toEqual([next]);
    world.network.heal();
    expect([await run(8), await run(10)]).toEqual([[], [2]]);
    machines[2].hangDisk();
    write();
    expect([await run(3), await run(400)]).toEqual([[next], []]);
  });

  it('the lowest priority wins with the newest log, and then hands over', async () => {
    const { world, machines, run, cut, write } = await start(seed, [2, 1, -5]);
    cut(1);
    write();
    await run(0.5);
    machines[0].crash('process');
    world.network.heal();
    expect([await run(3), await run(20)]).toEqual([[2], [1]]);
  });

  it.each([[[1, 0, 0]], [[undefined, -1, -1]]])('%j yields to a transfer', async (priorities) => {
    const { machines, run, atLeader } = await start(seed, priorities);
    atLeader(({ raft }) => raft.transferLeadership(machines[1].id));
    expect([await run(295), await run(10)]).toEqual([[1], [0]]);
  });

  it('keeps the invariants under faults', async () => {
    expect((await simulate({ seed, ticks: 500, priorities: true })).failure).toBeUndefined();
  });
});

it('ends a lease that a late transfer renewed', async () => {
  // Without a late transfer, a run ends 30 s after the clients, at about 92 s.
  for (let seed = 300020, endUs = 0; endUs < 105e6; seed++) {
    expect(seed).toBeLessThan(300100);
    const { failure, world } = await simulate({ seed, ticks: 600, members: 3, priorities: true });
    expect(failure).toBeUndefined();
    endUs = world.queue.nowUs;
  }
});

it('goes on with one of two members, which lost the commit of the removal', async () => {
  const { world, machines, run, atLeader, write } = await start(1, [1, 0]);
  const [removed, last] = machines;
  world.appendListeners.add(({ machine }, { type }) => {
    if (machine !== last || type !== EntryType.confChange) return;
    world.network.block(removed.id, last.id, true);
    // The removed member ends up with the longer log.
    world.queue.after(0, write);
  });
  atLeader(({ changes }) => changes.remove(removed.id, () => undefined));
  await run(0.5);
  expect(machines.map(({ process }) => process.parts.membership.isRemoved(removed.id))).toEqual([
    true,
    false,
  ]);
  removed.crash('kill');
  world.network.heal();
  removed.boot();
  expect(await run(10)).toEqual([1]);
});

it('never moves to a member whose link fails every few seconds', async () => {
  const { world, run, cut } = await start(1, [1, 0, 0]);
  for (let round = 0; round < 20; round++) {
    cut(0);
    await run(3);
    world.network.heal();
    expect(await run(7)).toEqual([]);
  }
});

it.each(['link', 'process'])('backs off when a %s fails whenever it leads', async (what) => {
  const priorities = what === 'link' ? [2, undefined, undefined] : [2, 1, 0];
  const { world, machines, run, cut } = await start(1, priorities);
  let failures = 0;
  for (let round = 0; round < 180; round++) {
    if (world.leader?.machine === machines[0]) {
      failures++;
      if (what === 'link') cut(0);
      else machines[0].crash('process');
    }
    await run(5);
    world.network.heal();
    if (!machines[0].isUp) machines[0].boot();
  }
  // In 15 minutes: at the start, then after waits of 0, 1, 2 and 4 minutes.
  expect(failures).toBeGreaterThanOrEqual(3);
  expect(failures).toBeLessThanOrEqual(5);
});
