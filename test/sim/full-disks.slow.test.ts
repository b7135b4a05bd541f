// Disks of a finite size, the quota and NOSPACE, in simulated time. One full disk must cost the
// others no more than an election, and every alarm must end by itself. A failure of a seed prints
// the command that replays it.

import { describe, expect, it } from 'vitest';
import { Clients } from './client.ts';
import { report } from './report.ts';
import { drawScenario } from './scenario.ts';
import { SimWorld } from './sim-world.ts';
import { simulate } from './simulate.ts';
import { checkSpace } from './space-workload.ts';

const SECOND_US = 1_000_000;

it('resumes writes without a person, under all other faults', async () => {
  const seen = new Set<string>();
  // Seed 40 repairs a store from a peer.
  for (const seed of [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 40]) {
    const options = { seed, ticks: 400, disks: true, archive: seed % 4 === 0 };
    const result = await simulate(options);
    expect(report(options, result, undefined)).toBeUndefined();
    for (const name of result.counts.keys()) seen.add(name);
  }
  expect([...seen]).toEqual(expect.arrayContaining(['hoard noSpace', 'stepped back']));
});

/** A cluster with a writer through a follower, whose longest pause is measured. */
async function start(seed: number, members: number) {
  const world = new SimWorld({
    ...drawScenario({ seed, ticks: 0, disks: true }),
    members,
    electionTicks: 10,
  });
  for (const machine of world.machines) machine.boot();
  await world.run(5 * SECOND_US);
  checkSpace(world);
  const leader = world.leader.machine;
  const others = world.machines.filter((machine) => machine !== leader);
  const clients = new Clients(world);
  const seen = { lastUs: world.queue.nowUs, pauseUs: 0, wasAlarmed: false };
  const write = () => {
    seen.pauseUs = Math.max(seen.pauseUs, world.queue.nowUs - seen.lastUs);
    seen.wasAlarmed ||= world.model.hasNoSpace;
    if (!world.model.hasNoSpace)
      clients.prove(others.at(-1), () => (seen.lastUs = world.queue.nowUs));
    world.queue.after(SECOND_US / 4, write);
  };
  write();
  const states = () => [leader, ...others].map(({ process }) => process?.parts.disk.space);
  return { world, leader, others, seen, states };
}

async function finish({ world, states, seen }) {
  for (const { volume } of world.machines) volume.ballastBytes = 0;
  await world.run(10 * SECOND_US);
  expect([world.failure, ...new Set(states())]).toEqual([undefined, 'room']);
  expect(world.queue.nowUs - seen.lastUs).toBeLessThan(SECOND_US);
}

describe.each([1, 2, 3])('seed %i', (seed) => {
  it.each([
    ['the leader of three', 3, ({ leader }) => [leader]],
    ['a follower', 3, ({ others }) => [others[0]]],
    ['the leader and a follower of five', 5, ({ leader, others }) => [leader, others[0]]],
  ])('the others go on without %s', async (_, members, choose) => {
    const run = await start(seed, members);
    for (const { volume } of choose(run)) volume.fill(0.3);
    await run.world.run(20 * SECOND_US);
    expect(choose(run).map(({ process }) => process.parts.disk.space)).not.toContain('short');
    expect([run.seen.wasAlarmed, run.seen.pauseUs < 4 * SECOND_US]).toEqual([false, true]);
    await finish(run);
  });

  it('a full follower raises no alarm for a member that only it cannot reach', async () => {
    const run = await start(seed, 3);
    run.world.network.block(run.others[0].id, run.others[1].id, true);
    run.others[0].volume.fill(0.8);
    await run.world.run(20 * SECOND_US);
    expect([run.seen.wasAlarmed, run.states()]).toEqual([false, ['room', 'short', 'room']]);
  });

  it('members that fill up one after another all end under NOSPACE, through a restart', async () => {
    const run = await start(seed, 3);
    const { world, leader, others, states } = run;
    for (const { volume } of [others[0], leader, others[1]]) {
      volume.fill(0.3);
      await world.run(5 * SECOND_US);
    }
    expect([world.model.hasNoSpace, ...states()]).toEqual([true, 'short', 'short', 'short']);
    for (const machine of world.machines) {
      machine.volume.fill(1.1);
      machine.crash('power');
      machine.boot();
    }
    await world.run(10 * SECOND_US);
    expect([world.model.hasNoSpace, ...states()]).toEqual([true, 'short', 'short', 'short']);
    await finish(run);
  });
});
