// Manages the temporary process that verifies a base (verify-base.ts). It shares CPU, memory limit
// and disk with the member, so it runs at low priority, starts only with enough resources, and is
// killed before it fills the disk.

import { type ChildProcess, fork } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { constants } from 'node:os';
import { extname, join } from 'node:path';
import { messageOf } from '../../lib/base/message-of.ts';
import { makeDirectories } from '../../lib/process/durable-files.ts';
import { collectNow } from '../../lib/process/garbage.ts';
import { lowerPriority } from '../../lib/process/priority.ts';
import { clearInterval, setInterval } from '../../lib/process/real-timers.ts';
import type { BaseVerifier } from './base-keeper.ts';
import type { Verdict, VerifyOrder } from './verify-base.ts';

/** A verification that takes longer hangs, and holds up the next base: 8 GiB take minutes. */
const VERIFY_MS_MAX = 60 * 60 * 1000;

/**
 * Disk space for a verification, as a multiple of the database: the download and the restored
 * store.
 */
const VERIFY_ROOM_FACTOR = 2;

/**
 * The memory of a verification beside its key index, which is as large as the member's: Node, the
 * bucket's library, the store's buffers and three copies of a segment.
 */
const VERIFY_MEMORY_BYTES_MIN = 96 * 1024 * 1024;

/**
 * A verification is aborted when free memory falls below the amount that both processes could
 * allocate between checks.
 */
const VERIFY_SPARE_BYTES = 64 * 1024 * 1024;
const VERIFY_MEMORY_POLL_MS = 20;

/** A small member's buffers cannot grow that fast, so it keeps at most this part of its limit. */
const VERIFY_SPARE_FRACTION = 1 / 8;

/** Interval between free-space checks during a verification, which writes 20 MB meanwhile. */
const ROOM_POLL_MS = 100;

/** The sources may be run as they are, or compiled. */
const PROGRAM = new URL(`./verify-base${extname(import.meta.url)}`, import.meta.url);

export interface ProcessVerifierDeps extends Pick<VerifyOrder, 'url' | 'store' | 'identityFiles'> {
  /** Exists only during a verification. Its contents are deleted. */
  readonly directory: string;
  /** Options of node for the process. */
  readonly nodeArgs: readonly string[];
  /** The container's memory limit, or 0 for none. */
  readonly memoryLimitBytes: number;
  /** The memory of the member's key index. */
  readonly indexBytes: () => number;
  readonly databaseBytes: () => number;
  /** Free space on the directory's disk. */
  readonly freeBytes: () => Promise<number>;
}

export class ProcessVerifier implements BaseVerifier {
  readonly #deps: ProcessVerifierDeps;
  #child: ChildProcess | undefined = undefined;
  #isStopped = false;
  #whenClean: Promise<void>;

  constructor(deps: ProcessVerifierDeps) {
    this.#deps = deps;
    // Clean up after a crash now, because this member may not lead again for a long time.
    this.#whenClean = this.#clean();
  }

  async verify(name: string): Promise<Verdict> {
    const verdict = this.#whenClean
      .then(() => this.#verify(name))
      .catch((error: unknown): Verdict => ({ kind: 'unknown', reason: messageOf(error) }));
    this.#whenClean = verdict.then(() => this.#clean());
    await this.#whenClean;
    return await verdict;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#child?.kill('SIGKILL');
    await this.#whenClean;
  }

  async #verify(name: string): Promise<Verdict> {
    const {
      url,
      store,
      identityFiles = [],
      directory,
      databaseBytes,
      memoryLimitBytes,
    } = this.#deps;
    await this.#checkMemory();
    await this.#checkDisk(VERIFY_ROOM_FACTOR * databaseBytes());
    await makeDirectories(directory, 0o700);
    // The process of a member that was killed may still be writing to its own.
    const own = await mkdtemp(join(directory, 'base-'));
    if (this.#isStopped) throw new Error('the member is stopping');
    return await this.#run({ url, store, identityFiles, name, directory: own, memoryLimitBytes });
  }

  /** Resolves when the process has ended. */
  #run(order: VerifyOrder): Promise<Verdict> {
    const child = fork(PROGRAM, {
      execArgv: [...this.#deps.nodeArgs],
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      timeout: VERIFY_MS_MAX,
      killSignal: 'SIGKILL',
    });
    this.#child = child;
    let verdict: Verdict | undefined;
    const end = (found: Verdict): void => {
      verdict ??= found;
      child.kill('SIGKILL');
    };
    const fail = (error: unknown): void => end({ kind: 'unknown', reason: messageOf(error) });
    child.on('error', fail).once('message', end);
    child.once('spawn', () => {
      if (child.pid !== undefined)
        lowerPriority(child.pid, constants.priority.PRIORITY_BELOW_NORMAL);
      child.send(order);
    });
    const poll = setInterval(() => void this.#checkDisk(0).catch(fail), ROOM_POLL_MS);
    const watch = setInterval(
      () => void this.#watchMemory(child).catch(fail),
      VERIFY_MEMORY_POLL_MS,
    );
    return new Promise((resolve) => {
      child.once('close', (code, signal) => {
        clearInterval(poll);
        clearInterval(watch);
        resolve(verdict ?? { kind: 'unknown', reason: `its process ended with ${signal ?? code}` });
      });
    });
  }

  /** Kubernetes ends all processes of a container that exceeds its limit. */
  async #checkMemory(): Promise<void> {
    const { memoryLimitBytes, indexBytes } = this.#deps;
    const measure = async (): Promise<number> =>
      (await this.#reservedBytes()) + VERIFY_MEMORY_BYTES_MIN + indexBytes();
    if (memoryLimitBytes === 0) return;
    // The base has just been written, and its buffers are garbage.
    if ((await measure()) + VERIFY_SPARE_BYTES > memoryLimitBytes) collectNow();
    const neededBytes = await measure();
    if (memoryLimitBytes >= neededBytes) return;
    throw new Error(`the memory limit is ${memoryLimitBytes} bytes, and ${neededBytes} are needed`);
  }

  /** The member may have grown since the start. Only Linux reports a child's memory. */
  async #watchMemory({ pid }: ChildProcess): Promise<void> {
    const { memoryLimitBytes } = this.#deps;
    const usedBytes = (await this.#reservedBytes()) + ((await anonymousBytes(pid)) ?? 0);
    if (memoryLimitBytes === 0 || usedBytes <= memoryLimitBytes) return;
    throw new Error(`the memory limit is ${memoryLimitBytes} bytes, and ${usedBytes} are needed`);
  }

  /** What the member uses, and what must stay free. */
  async #reservedBytes(): Promise<number> {
    const ownBytes = (await anonymousBytes(process.pid)) ?? process.memoryUsage.rss();
    const shareBytes = Math.floor(VERIFY_SPARE_FRACTION * this.#deps.memoryLimitBytes);
    return ownBytes + Math.min(VERIFY_SPARE_BYTES, shareBytes);
  }

  async #checkDisk(bytesToCome: number): Promise<void> {
    const freeBytes = await this.#deps.freeBytes();
    if (freeBytes >= bytesToCome) return;
    throw new Error(
      `the disk has ${Math.max(0, freeBytes)} bytes free beyond its reserve, and ${bytesToCome || 'more'} are needed`,
    );
  }

  /** A failure is retried after the next verification. */
  async #clean(): Promise<void> {
    await rm(this.#deps.directory, { recursive: true, force: true }).catch(() => undefined);
  }
}

/** Without mapped files, such as Node's code, which are shared and which the kernel reclaims. */
async function anonymousBytes(pid: number | undefined): Promise<number | undefined> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
  const kibibytes = /^RssAnon:\s*(\d+)/m.exec(status)?.[1];
  return kibibytes === undefined ? undefined : 1024 * Number(kibibytes);
}
