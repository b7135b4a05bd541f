// Goal: chunks share constants without getters, and variables stay live. Method: two entries with a
// shared module. A failure means a bundle that reads a stale value, or a larger and slower one.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { bundleCommonJs } from '../../scripts/bundle-commonjs.ts';

it.each([
  'count++',
  'count += 1',
  '[count] = [1]',
  '({ count } = { count: 1 })',
  'for (count of [1]);',
])('keeps only the getter of a variable that changes by %s', async (change) => {
  const root = mkdtempSync(join(tmpdir(), 'exports-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const shared = `export let count = 0; export const seen = [];
      export function raise() { ${change}; seen[0] = count; }`;
  writeFileSync(join(root, 'shared.js'), shared);
  const user = `import { count, raise, seen } from './shared.js';
      export function run() { raise(); return [count, seen]; }`;
  for (const name of ['a.js', 'b.js']) writeFileSync(join(root, name), user);
  const settings = { root, directory: root, minify: false };
  const { output } = await bundleCommonJs({ a: 'a.js', b: 'b.js' }, settings);
  expect(createRequire(import.meta.url)(join(root, 'a.cjs')).run()).toEqual([1, [1]]);
  const { code } = output.find(({ isEntry }) => !isEntry);
  expect(code.match(/(?<=defineProperty\(exports, .)\w+/g)).toEqual(['count']);
});
