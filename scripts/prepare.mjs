// npm's `prepare`: builds what `npm pack` and an installation from Git put into the package. It is
// JavaScript because it runs before anything is compiled.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

const ROOT = resolve(import.meta.dirname, '..');
const TSC = join(ROOT, 'node_modules/.bin/tsc');
const { npm_command: command, npm_config_local_prefix: project = ROOT } = process.env;

// In a checkout, `npm ci` only installs: the scripts that need dist/ build it. A project that
// depends on us passes its own command and its --omit down, so neither says whether to build.
if (command !== 'ci' || resolve(project) !== ROOT) {
  if (existsSync(TSC)) build();
  else if (command === 'pack' || !existsSync(join(ROOT, 'dist/built-from'))) buildWithoutCompiler();
}

function build() {
  run(process.execPath, 'scripts/build.mjs');
  run(TSC, '-p', 'tsconfig.types.json', '--noCheck', '--outDir', 'dist');
}

/** In production mode, pnpm and Yarn leave out the development dependencies of a Git dependency. */
function buildWithoutCompiler() {
  const flags = ['--ignore-scripts', '--no-save', '--no-audit', '--global=false', '--prefix', ROOT];
  run('npm', 'install', '--include=dev', '--include=optional', ...flags);
  build();
  run('npm', 'prune', '--omit=dev', ...flags);
}

function run(file, ...args) {
  // The standard output is npm's: it has the name of the packed file.
  execFileSync(file, args, { cwd: ROOT, stdio: ['ignore', 2, 2] });
}
