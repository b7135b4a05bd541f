// Goal: a full collection is forced only where the garbage threatens the memory limit. A failure
// means that an overloaded member spends its time collecting, or is killed.

import { expect, it } from 'vitest';
import { hasRoomFor } from '../../../lib/process/garbage.ts';

it.each([
  ['far below the limit, with any garbage', 500, 740, 1000, true],
  ['near the limit, while as much again fits', 40, 850, 1000, true],
  ['near the limit, once it does not', 60, 850, 1000, false],
  ['at the limit', 1, 900, 1000, false],
  ['of unknown size', 1, Infinity, 1000, false],
  ['in a worker, which is given no limit', 1, 100, 0, false],
])('a process %s', (_name, oldBytes, sizeBytes, bytesMax, hasRoom) => {
  expect(hasRoomFor(oldBytes, sizeBytes, bytesMax)).toBe(hasRoom);
});
