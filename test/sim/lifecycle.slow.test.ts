// Crashes a member at every point of a start, a stop and a repair, one run for each, while clients
// write. A failure means a step after which the member does not come back, or has other data.

import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { Clients } from './client.ts';
import { KvWorkload } from './kv-workload.ts';
import { drawScenario } from './scenario.ts';
import type { Machine } from './sim-machine.ts';
import { SimWorld } from './sim-world.ts';

const SECOND_US = 1_000_000;

interface Plot {
  begin(machine: Machine, world: SimWorld): unknown;
  /** The crash point that ends the part in question. */
  readonly last: string;
  /** Some of the points that must have been reached. */
  readonly among: readonly string[];
}

const PLOTS: Record<string, Plot> = {
  start: {
    begin: (machine) => machine.crash('kill'),
    last: 'start cluster duties',
    among: ['start store', 'start node', 'start scrubber', 'start raft'],
  },
  stop: {
    begin: ({ process }) => process.run(() => process.stop()),
    last: 'stop last line',
    among: ['stop leadership', 'stop node', 'stop log', 'stop store'],
  },
  // The copy is beyond the end of the log, so the repair rewrites both.
  repair: {
    begin: async (machine, world) => {
      machine.crash('kill');
      machine.store.flipBit(new Prng(1));
      machine.store.damage = { ...machine.store.damage, isCold: false };
      await world.run(2 * SECOND_US);
    },
    last: 'start node',
    among: ['repair: before the download', 'disk write', 'repair: before moving the copy in'],
  },
};

/** Resolves with the point at which the member crashed. */
async function crashAt(name: string, count: number, kind: 'kill' | 'power'): Promise<string> {
  const world = new SimWorld({
    ...drawScenario({ seed: 1, ticks: 0, members: 3 }),
    ...{ electionTicks: 10, clients: 1, thinkUs: 200_000, snapshotCount: 10, compactions: false },
    ...{ walSegmentBytes: 16_384, scrubIntervalMs: 0 },
  });
  const clients = new Clients(world);
  new KvWorkload(clients).start();
  world.onDown = (machine) => world.queue.after(100_000, () => machine.boot());
  for (const machine of world.machines) machine.boot();
  await world.run(3 * SECOND_US);
  const { machine } = world.leader;
  await PLOTS[name].begin(machine, world);
  const seen: string[] = [];
  machine.trap = (point) => {
    // The seeds of sim.slow.test.ts crash members between messages and responses.
    if (!/^(start|stop|repair|disk (?!open))/.test(point)) return undefined;
    // A repair begins with the start that fails.
    if (name === 'repair' && seen.length === 0 && !point.startsWith('repair')) return undefined;
    return seen.push(point) === count + 1 ? kind : undefined;
  };
  machine.boot();
  await world.run(4 * SECOND_US);
  clients.isStopped = true;
  await world.run(2 * SECOND_US);
  expect(machine.process?.parts?.node.appliedIndex, seen[count]).toBe(
    world.raftChecker.committedIndex,
  );
  expect([machine.store.damage, machine.repairRecord.damage]).toEqual([undefined, '']);
  for (const { process } of world.machines) {
    world.storeChecker.checkContent(process);
    world.storeChecker.checkHash(process);
  }
  expect(world.failure, seen[count]).toBeUndefined();
  return seen[count];
}

it.each(Object.keys(PLOTS))('survives a crash at every point of a %s', async (name) => {
  const { last, among } = PLOTS[name];
  const points: string[] = [];
  while (!(points.at(-1) === last && among.every((point) => points.includes(point)))) {
    expect(points.length, points.join()).toBeLessThan(200);
    await crashAt(name, points.length, 'kill');
    points.push(await crashAt(name, points.length, 'power'));
  }
});
