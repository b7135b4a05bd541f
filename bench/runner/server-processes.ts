// Starts and stops the clusters under test. They use free local ports, the same flags for every
// program, and a temporary directory.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { get } from 'node:http';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { usageOf } from '../load/process-usage.ts';

const READY_MS = 180_000;
/** Gives a member with very many keys time to write an index checkpoint. */
const STOP_MS = 300_000;
/** Members count as idle after using less than a fifth of a core for this long. */
const IDLE_MS = 250;
const POLL_MS = 10;
const PORTS_OF_A_MEMBER = 3;

/** 8 GiB: the largest etcd advises, so that no load meets the quota. */
const QUOTA_BYTES = 8 * 1024 ** 3;

/** As a flag without a value, moves HTTP to each member's plain port, and leaves gRPC on TLS. */
export const SEPARATE_HTTP = '--listen-client-http-urls';

interface Member {
  readonly name: string;
  readonly clientPort: number;
  /** The TLS port, open only with `--auto-tls` or a certificate. */
  readonly securePort: number;
  readonly peerPort: number;
  readonly dataDir: string;
  process: ChildProcess | undefined;
}

export class Cluster {
  readonly #binary: string;
  readonly #directory: string;
  readonly #members: Member[];
  readonly #flags: readonly string[];

  private constructor(
    binary: string,
    directory: string,
    members: Member[],
    flags: readonly string[],
  ) {
    this.#flags = flags;
    this.#binary = binary;
    this.#directory = directory;
    this.#members = members;
  }

  /** Starts a new cluster with extra `flags`, and waits until every member is serving. */
  static async start(
    binary: string,
    memberCount: number,
    flags: readonly string[] = [],
  ): Promise<Cluster> {
    const directory = await mkdtemp(path.join(tmpdir(), 'etcd-bench-'));
    const ports = await freePorts(PORTS_OF_A_MEMBER * memberCount);
    const members = Array.from({ length: memberCount }, (_, i) =>
      memberOf(directory, i, ports.slice(PORTS_OF_A_MEMBER * i)),
    );
    const cluster = new Cluster(binary, directory, members, flags);
    await cluster.startMembers();
    return cluster;
  }

  get endpoints(): string[] {
    return this.#members.map(({ clientPort }) => `127.0.0.1:${clientPort}`);
  }

  get secureEndpoints(): string[] {
    return this.#members.map(({ securePort }) => `https://127.0.0.1:${securePort}`);
  }

  get pids(): number[] {
    return this.#members.map((member) => member.process?.pid ?? 0);
  }

  get directory(): string {
    return this.#directory;
  }

  /** Starts all members and waits until they serve; returns the milliseconds it took. */
  async startMembers(more: readonly string[] = []): Promise<number> {
    const startedAt = performance.now();
    for (const member of this.#members) this.#spawn(member, more);
    await Promise.all(this.#members.map((member) => this.#waitUntilServing(member)));
    return performance.now() - startedAt;
  }

  /** Resident bytes once the members have finished their deferred startup work. */
  async idleRssBytes(): Promise<number> {
    for (;;) {
      const before = usageOf(this.pids).cpuSeconds;
      await sleep(IDLE_MS);
      const { cpuSeconds, rssBytes } = usageOf(this.pids);
      if (cpuSeconds - before < IDLE_MS / 1000 / 5) return rssBytes;
    }
  }

  /** Kills a member to simulate a crash. */
  async kill(member: number): Promise<void> {
    const child = this.#members[member]?.process;
    if (child === undefined) return;
    const exited = once(child, 'exit');
    child.kill('SIGKILL');
    await exited;
  }

  /** Starts a member that was killed, and waits until it serves. */
  async restart(member: number): Promise<void> {
    const found = this.#members[member];
    if (found === undefined) return;
    this.#spawn(found);
    await this.#waitUntilServing(found);
  }

  /** Prepares another member. Returns its peer URL and a function that starts it. */
  async prepareMember(): Promise<{ peerUrl: string; start: () => void }> {
    const ports = await freePorts(PORTS_OF_A_MEMBER);
    const member = memberOf(this.#directory, this.#members.length, ports);
    this.#members.push(member);
    return {
      peerUrl: this.#peerUrl(member),
      start: () => this.#spawn(member, ['--initial-cluster-state', 'existing']),
    };
  }

  /** Ends the member that `prepareMember` made last, and removes its data. */
  async dropLastMember(): Promise<void> {
    const member = this.#members.pop();
    if (member === undefined) return;
    await stopProcess(member, 'SIGKILL');
    await rm(member.dataDir, { recursive: true, force: true });
  }

  /** Stops all members gracefully. */
  async stopMembers(): Promise<void> {
    await Promise.all(this.#members.map((member) => stopProcess(member, 'SIGTERM')));
  }

  async remove(): Promise<void> {
    await Promise.all(this.#members.map((member) => stopProcess(member, 'SIGKILL')));
    await rm(this.#directory, { recursive: true, force: true });
  }

  #peerUrl({ peerPort }: Member): string {
    return `${this.#flags.includes('--peer-cert-file') ? 'https' : 'http'}://127.0.0.1:${peerPort}`;
  }

  #spawn(member: Member, more: readonly string[] = []): void {
    const clientUrl = `http://127.0.0.1:${member.clientPort}`;
    const secureUrl = `https://127.0.0.1:${member.securePort}`;
    const peerUrl = this.#peerUrl(member);
    const initialCluster = this.#members
      .map((each) => `${each.name}=${this.#peerUrl(each)}`)
      .join(',');
    const hasTls = this.#flags.includes('--auto-tls') || this.#flags.includes('--cert-file');
    const plainUrls = this.#flags.includes(SEPARATE_HTTP) ? [] : [clientUrl];
    const log = openSync(`${member.dataDir}.log`, 'a');
    const argv = [
      ...['--name', member.name, '--data-dir', member.dataDir],
      ...['--listen-client-urls', hasTls ? [...plainUrls, secureUrl].join() : clientUrl],
      ...['--advertise-client-urls', clientUrl],
      ...['--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl],
      ...['--initial-cluster', initialCluster, '--initial-cluster-token', this.#directory],
      ...['--quota-backend-bytes', String(QUOTA_BYTES), '--log-level', 'error'],
      ...this.#flags.flatMap((flag) => (flag === SEPARATE_HTTP ? [flag, clientUrl] : flag)),
      ...more,
    ];
    member.process = spawn(this.#binary, argv, { stdio: ['ignore', log, log] });
    closeSync(log);
  }

  async #waitUntilServing(member: Member): Promise<void> {
    const deadline = performance.now() + READY_MS;
    while (performance.now() < deadline) {
      if (member.process?.exitCode !== null) break;
      if (await isHealthy(member.clientPort)) return;
      await sleep(POLL_MS);
    }
    const log = await readFile(`${member.dataDir}.log`, 'utf8').catch(() => '');
    throw new Error(`${this.#binary} does not serve:\n${log.slice(-2000)}`);
  }
}

/** Runs `use` on a new cluster, which is removed afterwards. */
export async function withCluster<T>(
  binary: string,
  memberCount: number,
  use: (cluster: Cluster) => T | Promise<T>,
  flags: readonly string[] = [],
): Promise<T> {
  const cluster = await Cluster.start(binary, memberCount, flags);
  try {
    return await use(cluster);
  } finally {
    await cluster.remove();
  }
}

function memberOf(directory: string, i: number, ports: readonly number[]): Member {
  const name = `m${i}`;
  const [clientPort = 0, peerPort = 0, securePort = 0] = ports;
  const dataDir = path.join(directory, name);
  return { name, clientPort, peerPort, securePort, dataDir, process: undefined };
}

async function stopProcess(member: Member, signal: NodeJS.Signals): Promise<void> {
  const child = member.process;
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  const exited = once(child, 'exit');
  child.kill(signal);
  const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS);
  await exited;
  clearTimeout(timer);
}

function isHealthy(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get({ host: '127.0.0.1', port, path: '/health', timeout: 1000 }, (response) => {
      response.resume();
      response.once('end', () => resolve(response.statusCode === 200));
    });
    request.once('error', () => resolve(false));
    request.once('timeout', () => request.destroy());
  });
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => {
    const address = server.address();
    return typeof address === 'object' && address !== null ? address.port : 0;
  });
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
  return ports;
}
