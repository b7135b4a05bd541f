// Faults of one member's disk: slow or hung calls, errors, little space, and flipped bits.

import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { constants } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { ROOT } from './paths.ts';
import { TIED } from './tied.ts';

/** The integers of the control file, in the order of faulty-disk.c. */
const SETTINGS = [
  'delayMs',
  'hang',
  'readErrors',
  'writeErrors',
  'syncErrors',
  'injected',
  'errorNumber',
] as const;
const HANGS = ['none', 'sync', 'pool', 'write', 'all'] as const;
const FOR_EVER = 2 ** 31 - 1;

type Setting = (typeof SETTINGS)[number];

/**
 * Changes the system calls on the files of a data directory while the member runs. A setting lasts
 * across restarts. Reads through `mmap`, as bbolt makes them, are not affected. Needs Linux and cc.
 */
export class FaultyDisk {
  /** Goes before the member's command. */
  readonly prefix: readonly string[];
  readonly #control: string;

  constructor(dataDir: string) {
    const parent = fs.realpathSync(dirname(dataDir));
    this.#control = `${dataDir}.faults`;
    fs.writeFileSync(this.#control, new Int32Array(SETTINGS.length));
    const directory = join(parent, basename(dataDir));
    this.prefix = [compiled('faulty-disk'), directory, this.#control];
  }

  /** Every sync takes this much longer. */
  slowSyncs(delayMs: number): void {
    this.#set('delayMs', delayMs);
  }

  /**
   * Holds calls until the returned function runs. `sync` holds every sync, `pool` only those off the
   * main thread, `write` the `write` calls, and `all` every read, write and sync.
   */
  hang(calls: Exclude<(typeof HANGS)[number], 'none'> = 'all'): () => void {
    this.#set('hang', HANGS.indexOf(calls));
    return () => this.#set('hang', 0);
  }

  /** The next `count` calls fail, or all of them until `heal`. No file is changed. */
  fail(
    call: 'read' | 'write' | 'sync',
    count: number = FOR_EVER,
    code: 'EIO' | 'EDQUOT' = 'EIO',
  ): void {
    this.#set('errorNumber', constants.errno[code]);
    this.#set(`${call}Errors`, count);
  }

  /** How many calls have failed so far. */
  get injectedErrors(): number {
    return fs.readFileSync(this.#control).readInt32LE(4 * SETTINGS.indexOf('injected'));
  }

  heal(): void {
    for (const setting of SETTINGS) if (setting !== 'injected') this.#set(setting, 0);
  }

  #set(setting: Setting, value: number): void {
    const fd = fs.openSync(this.#control, 'r+');
    fs.writeSync(fd, Int32Array.of(value), 0, 4, 4 * SETTINGS.indexOf(setting));
    fs.closeSync(fd);
  }
}

/** A tmpfs on a data directory, in a mount namespace that only the member sees. Needs root. */
export class Volume {
  /** Goes before the member's command. */
  readonly prefix: readonly string[];
  readonly #dataDir: string;
  readonly #holder: ChildProcess;

  private constructor(dataDir: string, holder: ChildProcess) {
    this.prefix = ['nsenter', `--mount=/proc/${holder.pid}/ns/mnt`];
    this.#dataDir = dataDir;
    this.#holder = holder;
  }

  static async mount(dataDir: string, sizeBytes: number): Promise<Volume> {
    fs.mkdirSync(dataDir);
    const script = `mount -t tmpfs -o size=${sizeBytes},mode=700 tmpfs "$0" && echo && exec cat`;
    const [program = '', ...args] = [...TIED, 'unshare', '--mount', 'sh', '-c', script, dataDir];
    const holder = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    await Promise.race([once(holder.stdout, 'data'), once(holder, 'exit')]);
    if (holder.exitCode !== null) throw new Error(`cannot mount a volume on ${dataDir}`);
    return new Volume(dataDir, holder);
  }

  /** Resizes the volume so that this much is free. */
  leaveFree(freeBytes: number): void {
    const { blocks, bfree, bsize } = fs.statfsSync(
      `/proc/${this.#holder.pid}/root${this.#dataDir}`,
    );
    const options = `remount,size=${(blocks - bfree) * bsize + freeBytes}`;
    execFileSync('nsenter', [...this.prefix.slice(1), 'mount', '-o', options, this.#dataDir]);
  }

  remove(): void {
    this.#holder.kill('SIGKILL');
  }
}

/** Compiles a C file of this folder, once for each version of it. Returns the program. */
export function compiled(name: string, flags: readonly string[] = []): string {
  const source = join(ROOT, `test/support/${name}.c`);
  const output = join(ROOT, `dist/test-tools/${name}-${fs.statSync(source).ctimeMs}`);
  if (fs.existsSync(output)) return output;
  fs.mkdirSync(dirname(output), { recursive: true });
  // Another test may be compiling or running it.
  execFileSync('cc', ['-O', '-o', `${output}.${process.pid}`, source, ...flags]);
  fs.renameSync(`${output}.${process.pid}`, output);
  return output;
}

/** Flips a bit in the newest matching file, at a text or an offset (negative: from the end). */
export function flipBit(dataDir: string, name: RegExp, place: string | number): string {
  const names = fs.readdirSync(`${dataDir}/member`, { recursive: true, encoding: 'utf8' });
  for (const found of names.sort().reverse()) {
    if (!name.test(found) || found.includes('aside')) continue;
    const path = `${dataDir}/member/${found}`;
    const bytes = fs.readFileSync(path);
    const at =
      typeof place === 'string' ? bytes.indexOf(place) : (bytes.length + place) % bytes.length;
    if (!(at >= 0)) continue;
    const fd = fs.openSync(path, 'r+');
    fs.writeSync(fd, Uint8Array.of(bytes.readUInt8(at) ^ 1), 0, 1, at);
    fs.closeSync(fd);
    return path;
  }
  assert.fail(`${dataDir} has no file ${name} with ${place}`);
}
