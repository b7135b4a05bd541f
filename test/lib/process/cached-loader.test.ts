// Goal: the code cache never changes what a program does. Method: a small program in processes of
// its own, with its cache damaged or outdated. A failure means an etcdctl that aborts on every run.
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';

const LOADER = new URL('../../../lib/process/cached-loader.ts', import.meta.url);

async function run(entry: string): Promise<string> {
  const code = `import("${LOADER}").then(({ loadCached }) => loadCached(process.argv[1]))`;
  const args = ['-e', code, entry];
  return (await promisify(execFile)(process.execPath, args)).stdout.trim();
}

it('keeps a valid cache, and uses none that is damaged or outdated', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'etcd-ts-cache-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const entry = join(directory, 'main.cjs');
  writeFileSync(entry, 'console.log("as built")');
  expect(await Promise.all([run(entry), run(entry)])).toEqual(['as built', 'as built']);
  const caches = readdirSync(directory).filter((name) => name !== 'main.cjs');
  expect(caches).toHaveLength(1);
  const cache = join(directory, ...caches);
  const { ino } = statSync(cache);
  expect(await run(entry)).toBe('as built');
  expect(statSync(cache).ino).toBe(ino);

  writeFileSync(cache, readFileSync(cache, 'latin1').replace('as built', 'tampered'), 'latin1');
  expect(await run(entry)).toBe('as built');
  expect(statSync(cache).ino).not.toBe(ino);

  writeFileSync(entry, 'console.log("upgraded")');
  expect(await run(entry)).toBe('upgraded');
});
