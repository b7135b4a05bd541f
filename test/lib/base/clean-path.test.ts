// Goal: paths are cleaned as Go cleans them. Method: pairs, each of which Go's filepath.Clean gave.
// A failure means that a directory can be opened under one name and missed under another.
import { expect, it } from 'vitest';
import { cleanPath } from '../../../lib/base/clean-path.ts';

it.each([
  ['', ''],
  ['/', '/'],
  ['//', '/'],
  ['/x/wal/', '/x/wal'],
  ['/x//wal///', '/x/wal'],
  ['/x/./wal/.', '/x/wal'],
  ['/x/y/../wal', '/x/wal'],
  ['data/', 'data'],
  ['./data', 'data'],
  ['.', '.'],
  ['./', '.'],
  ['../data/', '../data'],
  ['/../data', '/data'],
  [' /x', ' /x'],
])('cleans %j to %j', (given, clean) => {
  expect(cleanPath(given)).toBe(clean);
});
