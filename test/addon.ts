// Compiles RocksDB's addon with our patches, and runs the store's tests on it. With `--if-changed`,
// it does so only if the patches have changed, or with CI_FULL=1. A failure means that the server
// would not build or work on Arm, or on a processor without AVX2.

import { strictEqual } from 'node:assert';
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { printLine } from '../lib/process/output.ts';
import { compile, PRODUCT } from '../scripts/image/addon.ts';
import { ADDON_PACKAGE } from '../scripts/image/addon-plan.ts';
import { parseArchitecture } from '../scripts/image/image-config.ts';
import { ROOT } from './support/paths.ts';
import { changedFiles } from './support/rotation.ts';

const PATCHES = 'scripts/image/addon';
const PROJECTS = ['unit', 'integration', 'isolated'].map((name) => `--project=${name}`);

if (await isDue()) {
  useCompiledAddon();
  const vitest = ['node_modules/vitest/vitest.mjs', 'run', ...PROJECTS, 'test/server/storage'];
  process.exitCode = spawnSync(process.execPath, vitest, { stdio: 'inherit' }).status ?? 1;
} else {
  printLine(`nothing to compile: ${PATCHES}* has not changed`);
}

async function isDue(): Promise<boolean> {
  if (!process.argv.includes('--if-changed') || process.env['CI_FULL'] === '1') return true;
  return (await changedFiles()).some((file) => file.startsWith(PATCHES));
}

/** Leaves node_modules as it is, so that other suites keep the prebuilt addon. */
function useCompiledAddon(): void {
  const source = join(ROOT, 'node_modules', ADDON_PACKAGE);
  const cache = join(ROOT, '.cache/addon');
  const architecture = parseArchitecture(process.arch);
  cpSync(compile(source, { cache, architecture }), join(cache, PRODUCT));
  process.env[`${ADDON_PACKAGE.toUpperCase()}_PREBUILD`] = cache;
  const loader = createRequire(join(source, 'binding.js'))('node-gyp-build');
  strictEqual(loader.path(source), join(cache, PRODUCT));
}
