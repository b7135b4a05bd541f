// Goal: long work says how long the rest takes, and short work says nothing. Method: given times.
// A failure means a log that misleads or floods.

import { expect, it } from 'vitest';
import { Progress } from '../../../lib/base/progress.ts';

it('reports every ten seconds', () => {
  const progress = new Progress(5000);
  expect(progress.report(0.1, 14_000)).toBeUndefined();
  expect(progress.report(0, 15_000)).toBeUndefined();
  expect(progress.report(0.1, 15_000)).toEqual({ percent: 10, 'time-left': '1m30s' });
  expect(progress.report(0.2, 16_000)).toBeUndefined();
  expect(progress.report(0.5, 25_000)).toEqual({ percent: 50, 'time-left': '20s' });
  expect(progress.report(1, 99_000)).toBeUndefined();
});
