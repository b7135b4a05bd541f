// Every ordinary operation beside every kind of unwell member, compared with the same operation
// beside a dead member. A failure means that killing the member would have served clients better,
// or that leadership stays with a voter that is less fit than another.

import { describe, expect, it } from 'vitest';
import { compareFitness } from '../../lib/base/member-report.ts';
import { seedsOr } from '../support/seeds.ts';
import { Scene } from './pair-scene.ts';
import { OPERATIONS, STATES } from './pair-table.ts';

/** The spread of an election's duration. */
const SLACK_US = 1_500_000;
const FITNESS = { slow: 'slow', short: 'short', stepped: 'unavailable', damaged: 'damaged' };

const fitnessOf = ({ process }) => process?.parts?.disk.fitness ?? 'unavailable';

async function play({ seed, members, role }, state: string, operation: string) {
  const scene = new Scene(seed, members);
  const { world, writes } = scene;
  await scene.start(role === 'leader', operation === 'a promotion');
  if (state === 'dead') scene.unwell.crash('kill');
  else await STATES[state](scene);
  await scene.run(state === 'slow' ? 35 : 12);
  if (state !== 'dead') expect(fitnessOf(scene.unwell)).toBe(FITNESS[state.split(' ')[0]] ?? 'fit');
  scene.castOthers();
  writes.pauseUs = 0;
  const isDone = await OPERATIONS[operation](scene);
  await scene.run(10);
  return { scene, isDone, ...writes, takesWrites: world.queue.nowUs - writes.lastUs < SLACK_US };
}

async function expectFittestLeader(scene: Scene): Promise<void> {
  const { world } = scene;
  // A slow member that is given the leadership again waits out its backoff.
  if (fitnessOf(world.leader.machine) === 'slow') await scene.run(300);
  const { machine, parts } = world.leader;
  const voters = parts.membership.voters().flatMap(({ id }) => world.machineOf(id) ?? []);
  expect(fitnessOf(machine)).toBe(voters.map(fitnessOf).sort(compareFitness)[0]);
  const { elections } = world.raftChecker;
  await scene.run(6);
  expect(world.raftChecker.elections).toBe(elections);
}

const SHAPES = [
  { members: 3, role: 'follower' },
  { members: 3, role: 'leader' },
  { members: 5, role: 'leader' },
];
const CLUSTERS = seedsOr(1, 1).map((seed) => ({ seed, ...SHAPES[seed % SHAPES.length] }));

describe.each(CLUSTERS)('seed $seed, the $role of $members', (cluster) => {
  describe.each(Object.keys(OPERATIONS))('%s', (operation) => {
    let dead: Omit<Awaited<ReturnType<typeof play>>, 'scene'> | undefined;
    it.each(Object.keys(STATES))('while it is %s', async (state) => {
      dead ??= { ...(await play(cluster, 'dead', operation)), scene: undefined };
      const { scene, isDone, pauseUs, takesWrites } = await play(cluster, state, operation);
      // Only a change of the members may be refused for the cluster's health.
      if (dead.isDone || !/adding|another/.test(operation))
        expect(isDone, 'the operation succeeds').toBe(true);
      if (dead.takesWrites || state === 'short of space')
        expect(takesWrites, 'writes go on').toBe(true);
      expect(pauseUs, 'the longest pause').toBeLessThan(dead.pauseUs + SLACK_US);
      if (state !== 'cut off')
        expect(scene.unwell.isUp, 'the member runs').toBe(operation !== 'its removal');
      if (takesWrites) await expectFittestLeader(scene);
    });
  });
});
