// The launcher: every member that a test or benchmark runs as a process starts here.

import { type ChildProcess, spawn } from 'node:child_process';
import { lastLines, logKeeper } from './attempt.ts';
import { SERVER_BIN } from './paths.ts';
import { withTimeout } from './until.ts';

const READY_LINE = 'ready to serve client requests';
const READY_TIMEOUT_MS = 120_000;
const STOP_TIMEOUT_MS = 30_000;
/** Only the end of a very long log is kept. */
const LOG_CHARACTERS_KEPT = 4_000_000;

export interface MemberOptions {
  readonly dataDir: string;
  readonly clientPort: number;
  readonly peerPort: number;
  /** The peer port that other members are told, which determines the ID. Default: `peerPort`. */
  readonly advertisedPeerPort?: number;
  readonly clientScheme?: 'http' | 'https';
  readonly peerScheme?: 'http' | 'https';
  /** More flags. They override those that follow from the other options. */
  readonly args?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** The server's program. Default: `bin/etcd`. */
  readonly bin?: string;
  /** Opens gofail's HTTP interface on this port. */
  readonly failpointPort?: number;
  /** A command that runs the program, such as `node` or `unshare`. */
  readonly prefix?: readonly string[];
}

/** How a process ended. */
export interface Exit {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

export class MemberProcess {
  readonly options: MemberOptions;
  readonly endpoint: string;
  /** Resolves when the process has ended and its output is read. */
  readonly exited: Promise<Exit>;
  readonly #child: ChildProcess;
  #log: string;
  #ready: boolean;
  readonly #onReady: (() => void)[] = [];

  constructor(options: MemberOptions) {
    this.options = options;
    this.endpoint = `127.0.0.1:${options.clientPort}`;
    this.#log = '';
    this.#ready = false;
    const command = [
      ...(options.prefix ?? []),
      options.bin ?? SERVER_BIN,
      ...flags(options),
      ...(options.args ?? []),
    ];
    this.#child = spawn(command[0] ?? '', command.slice(1), {
      stdio: ['ignore', 'pipe', 'pipe'],
      env: {
        PATH: process.env['PATH'] ?? '',
        ...launcherEnvironment(),
        ...failpointEnvironment(options),
        ...options.env,
      },
    });
    this.#child.stdout?.on('data', (chunk: Buffer) => this.#take(chunk));
    this.#child.stderr?.on('data', (chunk: Buffer) => this.#take(chunk));
    const keepLog = logKeeper(`the member on ${this.endpoint}`);
    this.exited = new Promise((resolve, reject) => {
      this.#child.on('error', reject);
      this.#child.on('close', (code, signal) => {
        keepLog(this.#log);
        resolve({ code, signal });
      });
    });
  }

  /** Starts a member and waits until it serves. */
  static async start(options: MemberOptions): Promise<MemberProcess> {
    const member = new MemberProcess(options);
    await member.ready();
    return member;
  }

  get log(): string {
    return this.#log;
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Resolves once clients are served; rejects when the process ends first, or takes too long. */
  async ready(): Promise<void> {
    if (this.#ready) return;
    const isReady = new Promise<'ready'>((resolve) => {
      this.#onReady.push(() => resolve('ready'));
    });
    const outcome = await withTimeout(Promise.race([isReady, this.exited]), READY_TIMEOUT_MS);
    if (outcome === 'ready') return;
    await this.kill();
    const why = outcome === undefined ? 'is not ready in time' : `ended: ${describe(outcome)}`;
    throw new Error(`the member ${why}\n${lastLines(this.#log)}`);
  }

  signal(name: NodeJS.Signals): void {
    this.#child.kill(name);
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    this.#child.kill(signal);
    await this.exited;
  }

  /** Sends SIGTERM, and throws if the member does not exit in time. */
  async stop(timeoutMs: number = STOP_TIMEOUT_MS): Promise<Exit> {
    this.#child.kill('SIGTERM');
    const exit = await withTimeout(this.exited, timeoutMs);
    if (exit !== undefined) return exit;
    await this.kill();
    throw new Error(`the member did not stop in time\n${lastLines(this.#log)}`);
  }

  #take(chunk: Buffer): void {
    this.#log += chunk.toString('utf8');
    if (this.#log.length > 2 * LOG_CHARACTERS_KEPT)
      this.#log = this.#log.slice(-LOG_CHARACTERS_KEPT);
    if (this.#ready || !this.#log.includes(READY_LINE)) return;
    this.#ready = true;
    for (const tell of this.#onReady.splice(0)) tell();
  }
}

function flags(options: MemberOptions): string[] {
  const { dataDir, clientPort, peerPort, advertisedPeerPort = peerPort } = options;
  const { clientScheme = 'http', peerScheme = 'http' } = options;
  const client = `${clientScheme}://127.0.0.1:${clientPort}`;
  const peer = `${peerScheme}://127.0.0.1:${advertisedPeerPort}`;
  return [
    `--data-dir=${dataDir}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    `--listen-peer-urls=${peerScheme}://127.0.0.1:${peerPort}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--initial-cluster=default=${peer}`,
  ];
}

/** Passes on what bin/etcd reads. Other variables could be taken for flags. */
function launcherEnvironment(): Record<string, string> {
  const names = ['ETCD_TS_NODE', 'ETCD_TS_NODE_FLAGS', 'ETCD_TS_UNBUNDLED', 'HOME'];
  return Object.fromEntries(names.flatMap((name) => entryOf(name)));
}

function failpointEnvironment({ failpointPort }: MemberOptions): Record<string, string> {
  return failpointPort === undefined ? {} : { GOFAIL_HTTP: `127.0.0.1:${failpointPort}` };
}

function entryOf(name: string): [string, string][] {
  const value = process.env[name];
  return value === undefined ? [] : [[name, value]];
}

export function describe({ code, signal }: Exit): string {
  return signal === null ? `exit code ${code}` : `signal ${signal}`;
}
