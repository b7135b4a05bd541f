// `bin/build-addon`: compiles RocksDB's addon for this machine, where the binary of its package does
// not load. It works in a checkout and in an installed package.
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { messageOf } from '../lib/base/message-of.ts';
import { printErrorLine, printLine } from '../lib/process/output.ts';
import { scriptOptions } from '../lib/process/script-options.ts';
import { compile, PRODUCT } from './image/addon.ts';
import { ADDON_PACKAGE } from './image/addon-plan.ts';
import { parseArchitecture } from './image/image-config.ts';

const USAGE = `Compiles RocksDB's addon for this machine: bin/build-addon [--portable]

  --portable   for any x86-64 processor, not only this one (on arm64 it always is)

It needs a C++20 compiler, make, Python and zstd's header and library, and about 15 minutes of
processor time. CC, CXX, CXXFLAGS and LDFLAGS are used; JOBS limits the compilers that run at a time.`;

const { resolve } = createRequire(import.meta.url);

const { portable } = scriptOptions(USAGE, { portable: { type: 'boolean' } });
try {
  if (process.platform !== 'linux') throw new Error('the addon is built on Linux only');
  const source = findSources();
  // Inside the package, whose build resolves packages from there.
  const cache = join(source, '.cache');
  const architecture = parseArchitecture(process.arch);
  const march = architecture === 'amd64' && portable !== true ? 'native' : undefined;
  const product = compile(source, { cache, architecture, march });
  const target = join(source, PRODUCT);
  mkdirSync(dirname(target), { recursive: true });
  copyFileSync(product, `${target}.new`);
  renameSync(`${target}.new`, target);
  rmSync(cache, { recursive: true });
  printLine(`built ${target}`);
} catch (error) {
  printErrorLine(`Error: ${messageOf(error)}`);
  process.exitCode = 1;
}

function findSources(): string {
  try {
    return dirname(resolve(`${ADDON_PACKAGE}/package.json`));
  } catch {
    return installSources();
  }
}

/** npm removes an optional package whose binary does not load. */
function installSources(): string {
  const manifest = resolve('etcd-ts/package.json');
  const version = JSON.parse(readFileSync(manifest, 'utf8')).optionalDependencies[ADDON_PACKAGE];
  const folder = mkdtempSync(join(tmpdir(), 'etcd-ts-addon-'));
  const place = join('node_modules', ADDON_PACKAGE);
  try {
    const flags = [
      '--ignore-scripts',
      '--no-save',
      '--install-strategy=nested',
      '--prefix',
      folder,
    ];
    execFileSync('npm', ['install', ...flags, `${ADDON_PACKAGE}@${version}`], {
      stdio: ['ignore', 2, 2],
    });
    const target = join(dirname(manifest), place);
    cpSync(join(folder, place), target, { recursive: true, verbatimSymlinks: true });
    return target;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
