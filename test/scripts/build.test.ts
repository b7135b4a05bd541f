// Goal: what starts was built from the sources that are there, and nothing is built twice. Method:
// the build script in a project of one file, with a compiler that counts how often it is called. A
// failure means stale code, or a slow start.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

const SCRIPT = resolve(import.meta.dirname, '../../scripts/build.mjs');

const COMPILER = `#!/bin/sh
echo x >> compiled
mkdir -p dist/server dist/scripts
grep -q broken server/a.ts && exit 2
cp server/a.ts dist/server/a.js
echo > dist/scripts/bundle-parts.js
`;

let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'etcd-ts-build-'));
  write('server/a.ts', '1');
  write('tsconfig.build.json', '{"include":["server","scripts"]}');
  for (const path of ['tsconfig.json', 'package-lock.json']) write(path, '{}');
  write('node_modules/.bin/tsc', COMPILER, 0o755);
  for (const folder of ['scripts', 'console']) mkdirSync(join(root, folder));
  cpSync(SCRIPT, join(root, 'scripts/build.mjs'));
});

afterEach(() => rmSync(root, { recursive: true }));

function write(path: string, text: string, mode: number = 0o644): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode });
}

/** How often the compiler has been called after one more build, and what that ended with. */
function build(): readonly [count: number, status: number | null] {
  const { status } = spawnSync(process.execPath, ['scripts/build.mjs'], { cwd: root });
  return [readFileSync(join(root, 'compiled'), 'utf8').length / 2, status];
}

it('builds once, and again after a change', () => {
  expect(build()).toEqual([1, 0]);
  expect(build()).toEqual([1, 0]);
  write('server/a.ts', '2');
  expect(build()).toEqual([2, 0]);
  expect(readFileSync(join(root, 'dist/server/a.js'), 'utf8')).toBe('2');
  write('package-lock.json', '{"x":1}');
  expect(build()).toEqual([3, 0]);
});

it('builds again what failed, and what was removed', () => {
  write('server/a.ts', 'broken');
  expect(build()).toEqual([1, 2]);
  expect(build()).toEqual([2, 2]);
  write('server/a.ts', '1');
  expect(build()).toEqual([3, 0]);
  rmSync(join(root, 'dist/server/a.js'));
  expect(build()).toEqual([4, 0]);
});
