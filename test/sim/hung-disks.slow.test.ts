// Disks that never answer, in simulated time with default timeouts. A lease whose holder keeps
// asking must never end, one hung disk may interrupt the others for 3 s at most, and disks that are
// all slow must not move leadership.

import { describe, expect, it } from 'vitest';
import { encodeLeaseGrantRequest } from '../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../lib/proto/payload-field.ts';
import { drawScenario } from './scenario.ts';
import { SimWorld } from './sim-world.ts';

const SECOND_US = 1_000_000;
const LEASE = 1n;

async function start(seed: number, members: number) {
  const world = new SimWorld({
    ...drawScenario({ seed, ticks: 0 }),
    ...{ members, electionTicks: 10, syncMinUs: 2000, syncMaxUs: 3000, snapshotCount: 10_000 },
  });
  for (const machine of world.machines) machine.boot();
  await world.run(5 * SECOND_US);
  const leader = world.leader.machine;
  const others = world.machines.filter((machine) => machine !== leader);
  const { process } = others.at(-1) ?? leader;
  const { node, leases } = process.parts;
  const grant = (id, ttl, done?) =>
    node.proposeOwn(PayloadField.leaseGrant, encodeLeaseGrantRequest({ id, ttl }), done);
  process.run(() => grant(LEASE, 3));
  await world.run(SECOND_US);
  const lastUs = [0, 0, 0].map(() => world.queue.nowUs);
  const seen = { pauseUs: 0, isRenewing: true };
  const answered = (kind) => (result) => {
    if (!(result instanceof Error)) lastUs[kind] = world.queue.nowUs;
  };
  const ask = () => {
    seen.pauseUs = Math.max(seen.pauseUs, world.queue.nowUs - Math.min(...lastUs));
    process.run(() => {
      grant(BigInt(Math.floor(world.queue.nowUs)), 1000, answered(0));
      node.readIndex({ onReadable: answered(1) });
      if (seen.isRenewing) leases.renew(LEASE, answered(2));
    });
    world.queue.after(SECOND_US / 4, ask);
  };
  ask();
  return { world, leader, others, seen, term: node.term };
}

async function finish({ world, seen }) {
  await world.run(20 * SECOND_US);
  for (const machine of world.machines) {
    machine.releaseDisk();
    machine.slowness = 1;
  }
  await world.run(8 * SECOND_US);
  expect(world.model.leases.has(LEASE)).toBe(true);
  const { pauseUs } = seen;
  seen.isRenewing = false;
  await world.run(5 * SECOND_US);
  expect(world.model.leases.has(LEASE)).toBe(false);
  expect(world.failure).toBeUndefined();
  return { pauseUs, term: world.leader.parts.node.term };
}

describe.each([1, 2, 3])('seed %i', (seed) => {
  it.each([
    ['the leader of three', 3, ({ leader }) => [leader], 1],
    ['a follower', 3, ({ others }) => [others[0]], 0],
    ['the leader and a follower of five', 5, ({ leader, others }) => [leader, others[0]], 1],
  ])('the others go on without %s', async (_, members, choose, elections) => {
    const run = await start(seed, members);
    for (const machine of choose(run)) machine.hangDisk();
    await run.world.run(3 * SECOND_US);
    for (const { process } of choose(run))
      expect(process.parts.node.stalls.state).toBe('leftBehind');
    const { pauseUs, term } = await finish(run);
    expect(pauseUs).toBeLessThan(3 * SECOND_US);
    expect(term).toBe(run.term + elections);
  });

  it.each([1, 3])('all disks of %i hang, and the leader stays', async (members) => {
    const run = await start(seed, members);
    for (const machine of run.world.machines) machine.hangDisk();
    expect((await finish(run)).term).toBe(run.term);
  });

  it('all syncs take seconds, and the leader stays', async () => {
    const run = await start(seed, 3);
    for (const machine of run.world.machines) machine.slowness = 1600;
    await run.world.run(60 * SECOND_US);
    expect(run.world.leader.parts.node.term).toBe(run.term);
    await finish(run);
  });

  it('the leader hands over when only the other disks come back', async () => {
    const run = await start(seed, 3);
    for (const machine of run.world.machines) machine.hangDisk();
    await run.world.run(10 * SECOND_US);
    for (const machine of run.others) machine.releaseDisk();
    await run.world.run(3 * SECOND_US);
    expect(run.others).toContain(run.world.leader.machine);
    await finish(run);
  });
});
