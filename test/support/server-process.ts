// Owns the real server as a process of its own, for tests of programs that talk to it: started from
// its bundle on random ports with a data directory that is removed, killed and started again on
// demand. With TEST_SERVER=memory the same tests run on etcd-ts/testing instead.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TestEtcd } from '../../server/testing/types.ts';
import { freePort } from './free-ports.ts';
import { PROGRAMS } from './programs.ts';

const ROOT = resolve(import.meta.dirname, '../..');

/** Arguments of node with which the TypeScript sources run. */
export const TS_LOADER_ARGS: readonly string[] = [
  '--import',
  pathToFileURL(resolve(ROOT, 'test/support/ts-loader.mjs')).href,
];

export const SERVER_MAIN: string = PROGRAMS.etcd;

const READY = 'ready to serve client requests';
const START_TIMEOUT_MS = 120_000;

/** For clients whose calls have an answer: they get it, however busy the machine is. */
export const PATIENT = { dialTimeoutMs: 120_000, requestTimeoutMs: 120_000 } as const;

/** A single member. */
export class ServerProcess {
  readonly clientPort: number;
  readonly peerPort: number;
  readonly dataDir: string;
  readonly #flags: readonly string[];
  readonly #scheme: 'http' | 'https';
  #child: ChildProcess | undefined;
  #output: string;
  #inMemory: TestEtcd | undefined = undefined;

  private constructor(
    clientPort: number,
    peerPort: number,
    flags: readonly string[],
    scheme: 'http' | 'https',
  ) {
    this.clientPort = clientPort;
    this.peerPort = peerPort;
    this.dataDir = mkdtempSync(join(tmpdir(), 'etcd-ts-server-'));
    this.#flags = flags;
    this.#scheme = scheme;
    this.#child = undefined;
    this.#output = '';
  }

  /** Resolves when the member serves clients; `scheme` is that of the client port. */
  static async start(
    flags: readonly string[] = [],
    scheme: 'http' | 'https' = 'http',
  ): Promise<ServerProcess> {
    const member = await ServerProcess.prepare(flags, scheme);
    try {
      await member.restart();
    } catch (error) {
      await member.remove();
      throw error;
    }
    return member;
  }

  /** A member with ports and an empty data directory, to be started with `restart`. */
  static async prepare(
    flags: readonly string[] = [],
    scheme: 'http' | 'https' = 'http',
  ): Promise<ServerProcess> {
    return new ServerProcess(await freePort(), await freePort(), flags, scheme);
  }

  /** host:port, as users write it. */
  get endpoint(): string {
    return `127.0.0.1:${this.clientPort}`;
  }

  /** What the member wrote since it was last started. */
  get output(): string {
    return this.#output;
  }

  /** Starts the member again on its data and its ports. */
  async restart(env: Readonly<Record<string, string>> = {}): Promise<void> {
    await this.kill();
    const client = `${this.#scheme}://127.0.0.1:${this.clientPort}`;
    const peer = `http://127.0.0.1:${this.peerPort}`;
    if (process.env['TEST_SERVER'] === 'memory') return await this.#restartInMemory(client, peer);
    this.#output = '';
    const child = spawn(
      process.execPath,
      [
        SERVER_MAIN,
        ...['--data-dir', this.dataDir],
        ...['--listen-client-urls', client, '--advertise-client-urls', client],
        ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ...['--initial-cluster', `default=${peer}`],
        ...this.#flags,
      ],
      { stdio: ['ignore', 'pipe', 'pipe'], env: { PATH: process.env['PATH'] ?? '', ...env } },
    );
    this.#child = child;
    await this.#whenReady(child);
  }

  /** Ends the process at once, as a crash would. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    await this.#inMemory?.kill();
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = new Promise((done) => child.once('close', done));
    child.kill(signal);
    await ended;
  }

  async remove(): Promise<void> {
    await this.kill();
    await this.#inMemory?.stop();
    rmSync(this.dataDir, { recursive: true, force: true });
  }

  async #restartInMemory(client: string, peer: string): Promise<void> {
    if (this.#inMemory !== undefined) return await this.#inMemory.restart();
    const { startEtcd } = await import('../../server/testing/index.ts');
    const given = [...this.#flags.join('\n').matchAll(/^--([\w-]+)(?:[=\n](?!--)(.*))?/gm)];
    const flags = Object.fromEntries(given.map(([, name, value]) => [name, value ?? true]));
    const urls = { 'listen-client-urls': client, 'listen-peer-urls': peer };
    this.#inMemory = await startEtcd({ flags: { name: 'default', ...urls, ...flags } });
  }

  #whenReady(child: ChildProcess): Promise<void> {
    return new Promise((done, fail) => {
      const timer = setTimeout(() => end('was not ready in time'), START_TIMEOUT_MS);
      const end = (problem: string | undefined): void => {
        clearTimeout(timer);
        if (problem === undefined) done();
        else fail(new Error(`the server ${problem}:\n${this.#output}`));
      };
      const take = (part: unknown): void => {
        this.#output += String(part);
        if (this.#output.includes(READY)) end(undefined);
      };
      child.stdout?.on('data', take);
      child.stderr?.on('data', take);
      child.once('close', () => end('ended'));
    });
  }
}
