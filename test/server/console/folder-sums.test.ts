// The descent stops at the prefix that names the weight, and the rows still add up.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { FolderSums } from '../../../server/console/folder-sums.ts';

function expanded(weights: Record<string, number>, limit = 20, prefix = '') {
  const query = { prefix, separator: '/', depth: 1, limit };
  const folders = new FolderSums(query, { weight: 0 }, ({ weight }) => weight);
  for (const key of Object.keys(weights).sort())
    for (const sum of folders.enter(key)) sum.weight += weights[key];
  return folders.expanded().map(({ name, sum }): [string, number] => [name, sum.weight]);
}

const many = (count: number, name: (i: number) => string) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [name(i), 1]));

it.each([
  ['keys', (i: number) => `/r/jobs/batch/${i}`],
  ['folders', (i: number) => `/r/jobs/batch/${i}/state`],
])('stops above many small %s', (_, name) => {
  const weights = { '/r/a/x': 2, ...many(1000, name), '/r/leases/x': 5, '/z': 1 };
  const rows = [
    ['/r/jobs/batch/', 1000],
    ['/r/leases/', 5],
    ['/r/a/', 2],
    ['/z', 1],
  ];
  expect(expanded(weights)).toEqual(rows);
  expect(expanded(weights, 1)).toEqual(rows.slice(0, 1));
});

it('stops where the weight divides, also below a prefix', () => {
  const weights = { '/r/a/x/1': 40, '/r/b/x/1': 60 };
  expect(expanded(weights)).toEqual([
    ['/r/b/', 60],
    ['/r/a/', 40],
  ]);
  expect(expanded(weights, 20, '/r/')).toEqual([]);
});

it('keeps a prefix whose children would fall behind another row', () => {
  expect(expanded({ ...many(84, (i) => `/r/${i % 6}/${i}`), '/s/1': 16 })).toEqual([]);
});

it('has exact rows, and loses none for a lower limit', async () => {
  const key = fc.array(fc.constantFrom(...'abcdefg'), { minLength: 1, maxLength: 3 });
  const weight = fc.nat(12).map((power) => 3 ** power);
  const keys = fc.dictionary(
    key.map((parts) => `/r/${parts.join('/')}`),
    weight,
    { size: 'medium' },
  );
  const check = (weights: Record<string, number>): void => {
    const rows = expanded(weights, 100);
    const sumOf = (name: string) =>
      Object.entries(weights)
        .filter(([each]) => (name.endsWith('/') ? each.startsWith(name) : each === name))
        .reduce((sum, [, part]) => sum + part, 0);
    for (const [name, sum] of rows) expect(sum).toBe(sumOf(name));
    if (rows.length > 0) expect(rows.reduce((all, [, sum]) => all + sum, 0)).toBe(sumOf('/'));
    expect(expanded(weights, 1)).toEqual(rows.slice(0, 1));
  };
  await fc.assert(fc.property(keys, check), { seed: 1, numRuns: 300 });
});
