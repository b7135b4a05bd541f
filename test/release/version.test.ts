// Goal: everything that names the version of etcd-ts names the same one, and a machine that cannot
// load the store is told why. A failure means builds that nobody can tell apart.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { RELEASE } from '../../lib/base/release.ts';
import { parseFlags } from '../../operator/cli/flags.ts';
import { versionText } from '../../server/config/usage.ts';
import { loadProblem, processorProblem } from '../../server/storage/store-addon.ts';

it('the version is that of the package, beside the version of etcd', () => {
  const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
  expect(RELEASE).toBe(manifest.version);
  const lines = versionText('linux', 'x64', '20.0.0').trimEnd().split('\n');
  expect([lines[0], lines.at(-1)]).toEqual(['etcd Version: 3.7.1', `etcd-ts Version: ${RELEASE}`]);
  expect(parseFlags(['--version'], {})).toMatchObject({
    code: 0,
    text: `etcd-ts Version: ${RELEASE}\n`,
  });
});

it('knows a processor without AVX2', () => {
  expect(processorProblem('model\t: 44\nflags\t\t: fpu sse4_2 avx\n')).toContain('AVX2');
  expect(processorProblem('flags\t\t: fpu avx2 f16c movbe\n')).toContain('with BMI1, BMI2, FMA,');
  expect(processorProblem('flags\t\t: fma movbe f16c bmi1 avx2 bmi2\n')).toBeUndefined();
  expect(processorProblem('')).toBeUndefined();
});

const BINARY = '/app/node_modules/@nxtedition/rocksdb/prebuilds/linux-x64/x.node';

it.each([
  [
    `/lib64/libstdc++.so.6: version \`GLIBCXX_3.4.30' not found (required by ${BINARY})`,
    'GLIBCXX_3.4.30',
  ],
  [`Error relocating ${BINARY}: __res_init: symbol not found`, 'musl'],
  [
    'No native build was found for platform=linux\n loaded from: /x/@nxtedition/rocksdb',
    'no binary for linux-arm64',
  ],
  ["Cannot find module '@nxtedition/rocksdb/binding.js'", 'is not installed'],
])('names the cause of %s', (message, cause) => {
  expect(loadProblem(message, 'linux-arm64')).toContain(cause);
});

it('leaves other errors alone', () => {
  expect(loadProblem("Cannot find module 'pino'", 'linux-x64')).toBeUndefined();
});
