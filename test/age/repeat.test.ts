// The judgement of the suite `age`, on given measurements. A failure means that the suite misses a
// leak, or takes a warm-up for one.

import { expect, it } from 'vitest';
import { leaksOf } from './repeat.ts';

const KIB = 1024;
const NO_GROWTH = [0, 0, 0, 0, 0, 0];

function samplesOf(name: string, growths: number[]) {
  const samples = [{ [name]: 1000, 'client threads': 7 }];
  for (const growth of growths) {
    const last = samples[samples.length - 1];
    samples.push({ ...last, [name]: last[name] + growth });
  }
  return samples;
}

it.each([...new Array(12).keys()])('finds a leak that is quiet in round %i', (quiet) => {
  const growths = Array.from({ length: 12 }, (_, round) => (round === quiet ? 0 : 200 * KIB));
  const leaks = leaksOf(samplesOf('member heap', growths));
  expect([...leaks]).toEqual([['member heap', growths.slice(6)]]);
});

it('finds a leak that grows in one step, as an array does', () => {
  const samples = samplesOf('member heap', [...NO_GROWTH, 1024 * KIB, 0, 0, 0, 0, 0]);
  expect([...leaksOf(samples).keys()]).toEqual(['member heap']);
});

it('accepts any growth during the warm-up', () => {
  const growths = [...new Array(6).fill(4096 * KIB), ...NO_GROWTH];
  expect(leaksOf(samplesOf('member heap', growths)).size).toBe(0);
});

it('accepts growth that is given back', () => {
  const samples = samplesOf('member timers', [...NO_GROWTH, 50, -50, 50, 0, 0, -50]);
  expect(leaksOf(samples).size).toBe(0);
});

it.each([
  ['member heap', 128 * KIB],
  ['member native', 512 * KIB],
  ['member timers', 2],
])('lets %s grow by %i a round, and no more', (name, noise) => {
  const leakCount = (growth: number) => leaksOf(samplesOf(name, new Array(12).fill(growth))).size;
  expect([leakCount(noise), leakCount(noise + 1)]).toEqual([0, 1]);
});
