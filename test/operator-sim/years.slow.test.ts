// Goal: a cluster that nobody touches stays ready for 15 years, past the end of its authorities and
// the year 2038, and its objects do not grow. Method: the planner in the model, ten days at a time.
// A failure means an outage or an oversized status that only age brings about.
import { expect, it } from 'vitest';
import { Prng } from '../../lib/base/prng.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { settle } from './history.ts';
import { World } from './world.ts';

const STEP_MS = 10 * 86_400_000;
const STEPS = 548;

it('renews its certificates for 15 years', () => {
  const tls = { client: { auto: true }, peer: { auto: true } };
  const world = new World({ replicas: 3, version: '3.7.0', tls }, new Prng(1));
  const { api } = world;
  const size = () => JSON.stringify([api.cluster, [...api.secrets], [...api.pods]]).length;
  settle(world, []);
  const firstSize = size();
  for (let step = 0; step < STEPS; step++) {
    world.pass(STEP_MS);
    for (const { notAfterMs } of api.secrets.values())
      expect(notAfterMs).toBeGreaterThan(world.nowMs);
    settle(world, []);
    expect(findCondition(api.cluster?.status?.conditions, 'Ready')?.status).toBe('True');
  }
  expect(world.nowMs / 1000).toBeGreaterThan(2 ** 31);
  expect(size()).toBeLessThan(1.1 * firstSize);
});
