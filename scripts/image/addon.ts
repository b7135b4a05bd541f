// Provides the RocksDB addon for architectures without a prebuilt binary: compiles the package's
// sources with node-gyp and installs the result where the loader looks. addon-plan.ts decides when
// and with which flags.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  copyFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { printErrorLine } from '../../lib/process/output.ts';
import {
  ADDON_PACKAGE,
  adaptBuildFile,
  BUILD_FILES,
  compilerVariables,
  isBinaryFor,
  planAddon,
  ZSTD_FOLDER,
} from './addon-plan.ts';
import { bindingSources, librarySources, type Sources } from './addon-sources.ts';
import { fetchDebianPackages } from './debian-packages.ts';
import { type Architecture, NODE_ARCHITECTURES, parseArchitecture } from './image-config.ts';

export interface AddonOptions {
  /** The repository's root, with node_modules. */
  readonly root: string;
  /** The build cache. It must be under the root, because the build resolves packages from there. */
  readonly cache: string;
  readonly architecture: Architecture;
  /** The compiler's -march. Default: any processor of the architecture. */
  readonly march?: string | undefined;
}

/** The output of the target in binding.gyp. */
export const PRODUCT = 'build/Release/leveldown.node';

/** The memory that one compiler needs for a unit of addon-sources.ts. */
const COMPILER_BYTES = 2 * 2 ** 30;

/** Returns the addon's path, compiling it if needed. */
export function ensureAddon(options: AddonOptions): string {
  const { root, architecture } = options;
  const source = join(root, 'node_modules', ADDON_PACKAGE);
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' });
  const plan = planAddon(files, architecture);
  if (plan.kind === 'impossible') throw new Error(plan.reason);
  const target = join(source, plan.file);
  if (plan.kind === 'shipped') return target;
  const product = compile(source, options);
  if (!isBinaryFor(readFileSync(product), architecture)) {
    throw new Error(`${product} is not for ${architecture}: the compiler is for another machine`);
  }
  mkdirSync(dirname(target), { recursive: true });
  copyFileSync(product, `${target}.new`);
  renameSync(`${target}.new`, target);
  return target;
}

/**
 * Builds in a folder that is named after RocksDB's build files, so that an interrupted build
 * resumes, a finished one is reused, and a change of the binding compiles only the binding.
 */
export function compile(
  source: string,
  { cache, architecture, march }: Omit<AddonOptions, 'root'>,
): string {
  const read = (file: string): string => readFileSync(join(source, file), 'utf8');
  const adapted = (file: string): string => adaptBuildFile(read(file), architecture, march);
  const [bindingFile, libraryFile] = BUILD_FILES;
  const library = librarySources(adapted(libraryFile));
  const binding = bindingSources(adapted(bindingFile), read('binding.cc'));
  const { version }: { readonly version: string } = JSON.parse(read('package.json'));
  const folder = join(cache, `addon-${architecture}-${version}-${digest(library)}`);
  const product = join(folder, `${digest(binding)}.node`);
  if (existsSync(product)) return product;
  const variables = compilerVariables(architecture, parseArchitecture(process.arch), process.env);
  needCompiler(variables['CXX'], architecture);
  mkdirSync(folder, { recursive: true });
  for (const part of readdirSync(source)) {
    if (part !== 'deps' && !/\.(?:cc|h)$|^package\.json$/.test(part)) continue;
    cpSync(join(source, part), join(folder, part), { recursive: true, preserveTimestamps: true });
  }
  for (const [file, text] of Object.entries({ ...library, ...binding })) {
    const path = join(folder, file);
    // An unchanged file keeps its timestamp, so that make does not compile it again.
    if (!existsSync(path) || readFileSync(path, 'utf8') !== text) writeFileSync(path, text);
  }
  bringZstd(join(folder, ZSTD_FOLDER), architecture, cache);
  printErrorLine(`compiling ${ADDON_PACKAGE} ${version} for ${architecture} in ${folder}`);
  execFileSync(process.execPath, [nodeGyp(), 'configure', 'build', ...flags(architecture)], {
    cwd: folder,
    env: { ...process.env, ...variables },
    stdio: ['ignore', 2, 2],
  });
  copyFileSync(join(folder, PRODUCT), `${product}.new`);
  renameSync(`${product}.new`, product);
  return product;
}

function digest(sources: Sources): string {
  return createHash('sha256').update(JSON.stringify(sources)).digest('hex').slice(0, 8);
}

/** The headers and the library: this machine's own, else Debian's for the architecture. */
function bringZstd(target: string, architecture: Architecture, cache: string): void {
  // The static library comes first, because only its symbols can be hidden.
  const names = ['libzstd.a', 'libzstd.so'];
  if (architecture === parseArchitecture(process.arch) && copyZstd(['/'], names, target)) return;
  if (!existsSync('/usr/bin/apt-get')) {
    throw new Error('zstd.h and its library are missing: install libzstd-devel, or zstd-dev');
  }
  const packages = fetchDebianPackages(['libzstd-dev'], architecture, cache);
  const roots = packages.map(({ root }) => root);
  if (!copyZstd(roots, names, target)) throw new Error("Debian's zstd lacks a header or library");
}

function copyZstd(roots: readonly string[], names: readonly string[], target: string): boolean {
  const find = (paths: readonly string[]): string | undefined =>
    paths.flatMap((path) => roots.map((root) => join(root, 'usr', path))).find(existsSync);
  const folders = ['lib/x86_64-linux-gnu', 'lib/aarch64-linux-gnu', 'lib64', 'lib'];
  const library = find(names.flatMap((name) => folders.map((folder) => join(folder, name))));
  const header = find(['include/zstd.h']);
  if (library === undefined || header === undefined) return false;
  // With their timestamps, so that make does not rebuild.
  const options = { preserveTimestamps: true, dereference: true };
  for (const name of ['zstd.h', 'zstd_errors.h', 'zdict.h']) {
    cpSync(join(dirname(header), name), join(target, name), options);
  }
  // The linker ignores the extension.
  cpSync(library, join(target, 'libzstd.a'), options);
  return true;
}

function needCompiler(compiler = '', architecture: Architecture): void {
  try {
    // May have arguments, or "ccache" before it.
    execFileSync('sh', ['-c', `${compiler} --version`], { stdio: 'pipe' });
  } catch (error) {
    throw new Error(
      `${ADDON_PACKAGE} has to be compiled for ${architecture}, but ${compiler} does not start: install it (on Debian g++, or g++-aarch64-linux-gnu on another machine) or name another with CC, CXX and AR`,
      { cause: error },
    );
  }
}

function flags(architecture: Architecture): readonly string[] {
  const prefix = dirname(dirname(process.execPath));
  // Headers that came with Node; node-gyp loads them from nodejs.org otherwise. They are the same
  // for every architecture.
  const hasHeaders = existsSync(join(prefix, 'include/node/node_api.h'));
  const memory = Math.min(totalmem(), process.constrainedMemory() || totalmem());
  const jobs = Math.max(1, Math.min(availableParallelism(), Math.floor(memory / COMPILER_BYTES)));
  return [
    `--arch=${NODE_ARCHITECTURES[architecture]}`,
    `--jobs=${process.env['JOBS'] ?? jobs}`,
    ...(hasHeaders ? [`--nodedir=${prefix}`] : []),
  ];
}

/** npm passes the path of its node-gyp to scripts. Otherwise it is found relative to Node. */
function nodeGyp(): string {
  const npm = join(dirname(dirname(process.execPath)), 'lib/node_modules/npm');
  const path =
    process.env['npm_config_node_gyp'] ?? join(npm, 'node_modules/node-gyp/bin/node-gyp.js');
  if (!existsSync(path)) throw new Error(`there is no node-gyp at ${path}: start this through npm`);
  return path;
}
