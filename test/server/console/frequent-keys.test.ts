// Goal: hot keys are found in bounded memory. Method: one key among very many that occur once. A
// failure means that the table grows, or that a count is off by more than the docs say.
import { expect, it } from 'vitest';
import { FrequentKeys } from '../../../server/console/frequent-keys.ts';
import { HOT_KEYS_MAX } from '../../../server/console/limits.ts';

it('finds a key with a hundredth of the requests', () => {
  const total = 100_000;
  const counts = new FrequentKeys();
  for (let i = 0; i < total; i++) counts.add(i % 100 === 99 ? 'hot' : `cold${i}`, 'reads');
  const { keys, reads } = counts.top(total);
  expect(reads).toBe(total);
  expect(keys.length).toBeLessThanOrEqual(HOT_KEYS_MAX);
  expect(keys[0]?.key).toBe('hot');
  expect(keys[0]?.reads).toBeGreaterThanOrEqual(total / 100 - total / HOT_KEYS_MAX);
});
