// Loads code that needs RocksDB's native addon: chooses a binary that the machine can run, or
// explains why there is none.
import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { constants } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';

/** Bytes to read from /proc/cpuinfo: enough for the first of possibly hundreds of processors. */
const CPU_INFO_BYTES = 8 * 1024;

const PACKAGE = '@nxtedition/rocksdb';
/** The prebuilt binary is compiled for AMD's first Zen. These are in Intel's Haswell too. */
const NEEDED_FLAGS = ['avx2', 'bmi1', 'bmi2', 'fma', 'f16c', 'movbe'];
const OTHER_RUNTIMES = ['bun', 'deno', 'electron'];

/** `load` imports the modules. Rejects with the cause and the command that builds the addon. */
export async function withStoreAddon<T>(load: () => Promise<T>): Promise<T> {
  // Check before loading, because an illegal instruction kills the process without a message.
  const lacking =
    process.arch === 'x64' && builtIn('.') === undefined ? processorProblem(cpuInfo()) : undefined;
  if (lacking !== undefined) {
    const portable = builtIn('portable');
    if (portable === undefined) throw withRemedy(lacking);
    // The package's loader, node-gyp-build, reads it. Threads and child processes inherit it.
    process.env[`${PACKAGE.toUpperCase()}_PREBUILD`] = portable;
  }
  try {
    bindOwnSymbols();
    return await load();
  } catch (cause) {
    const problem = loadProblem(messageOf(cause), `${process.platform}-${process.arch}`);
    throw problem === undefined ? cause : withRemedy(problem, cause);
  }
}

/**
 * Opens the addon so that it prefers its own symbols to those of Node.js, whose zstd of another
 * version would replace half of the addon's. The package's loader then finds the library open.
 */
function bindOwnSymbols(): void {
  const { RTLD_LAZY, RTLD_DEEPBIND } = constants.dlopen;
  const root = folderOf(PACKAGE);
  if (root === undefined || RTLD_DEEPBIND === undefined) return;
  // The flag also makes the addon prefer the C library's `free`, which must not get memory of
  // another allocator: that of another runtime, or one that is preloaded.
  if (OTHER_RUNTIMES.some((name) => name in process.versions)) return;
  if (process.env['LD_PRELOAD'] || statSync('/etc/ld.so.preload', { throwIfNoEntry: false })?.size)
    return;
  const path: string = createRequire(join(root, 'binding.js'))('node-gyp-build').path(root);
  process.dlopen({ exports: {} }, path, RTLD_LAZY | RTLD_DEEPBIND);
}

/** Checks the text of /proc/cpuinfo. Returns undefined if the processor is supported or unknown. */
export function processorProblem(info: string): string | undefined {
  const flags = /^flags\s*:(.*)\n/m.exec(info)?.[1]?.split(' ');
  const lacking = NEEDED_FLAGS.filter((flag) => flags?.includes(flag) === false);
  if (lacking.length === 0) return undefined;
  return `the binary of ${PACKAGE} needs a processor with ${lacking.join(', ').toUpperCase()}, which this one lacks (a virtual machine may hide them)`;
}

/** Explains a loader error. Returns undefined if it is unrelated to the addon. */
export function loadProblem(message: string, platform: string): string | undefined {
  if (!message.replaceAll('\\', '/').includes(PACKAGE)) return undefined;
  const version = /\b(?:GLIBC|GLIBCXX|CXXABI)_[\d.]+/.exec(message)?.[0];
  if (version !== undefined) {
    return `the binary of ${PACKAGE} needs ${version}, which the libraries of this system lack`;
  }
  if (/Error (?:relocating|loading shared library)/.test(message)) {
    return `the binary of ${PACKAGE} needs glibc, and this system has musl`;
  }
  if (/Cannot find (?:module|package)/.test(message)) {
    return `the package ${PACKAGE} is not installed: it has no build for ${platform}, or none that loads here (it needs AVX2 and a recent glibc)`;
  }
  if (message.includes('No native build')) return `${PACKAGE} has no binary for ${platform}`;
  return `the binary of ${PACKAGE} cannot be loaded: ${message.split('\n', 1)[0]}`;
}

function withRemedy(problem: string, cause?: unknown): Error {
  const command = join(folderOf('etcd-ts') ?? '.', 'bin/build-addon');
  return new Error(`${problem}; build it from its sources with ${command}`, { cause });
}

/**
 * The path of a folder of the package, if it has a compiled binary. The loader prefers one in the
 * package itself, and the released image has one in "portable".
 */
function builtIn(name: string): string | undefined {
  const root = folderOf(PACKAGE);
  if (root === undefined) return undefined;
  const folder = join(root, name);
  return existsSync(join(folder, 'build/Release/leveldown.node')) ? folder : undefined;
}

function folderOf(name: string): string | undefined {
  try {
    return join(createRequire(import.meta.url).resolve(`${name}/package.json`), '..');
  } catch {
    return undefined;
  }
}

function cpuInfo(): string {
  if (!existsSync('/proc/cpuinfo')) return '';
  const file = openSync('/proc/cpuinfo', 'r');
  try {
    const bytes = Buffer.alloc(CPU_INFO_BYTES);
    return bytes.toString('latin1', 0, readSync(file, bytes));
  } finally {
    closeSync(file);
  }
}
