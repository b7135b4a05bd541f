// Goal: a member says once that its memory limit has changed, and ignores a failed read.

import { expect, it } from 'vitest';
import { POLLS_PER_LIMIT_CHECK } from '../../../server/member/components/limits.ts';
import { watchMemoryLimit } from '../../../server/member/duties/limit-change.ts';

it.each([
  [[2048, 2048], []],
  [[2048, Infinity, 2048], []],
  [[Infinity, 256], [{ 'system-bytes': 256 }]],
  [
    [2048, 256, 256, 512],
    [
      { 'system-bytes': 256, 'previous-system-bytes': 2048 },
      { 'system-bytes': 512, 'previous-system-bytes': 256 },
    ],
  ],
])('with the limits %j, it warns of %j', (limits, expected) => {
  const warnings = [];
  const unread = [...limits];
  const poll = watchMemoryLimit({ warn: (_, fields) => warnings.push(fields) }, () =>
    unread.shift(),
  );
  for (let count = 0; count < (limits.length - 1) * POLLS_PER_LIMIT_CHECK; count++) poll();
  expect([warnings, unread]).toEqual([expected, []]);
});
