// The clusters under measurement: the tests' cluster class, with the same flags for every program.
// Members log only errors, so they count as started when /health says so.

import { get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { TestCluster } from '../../test/support/cluster.ts';
import type { TestMember } from '../../test/support/cluster-member.ts';
import { freePort } from '../../test/support/free-ports.ts';
import { usageOf } from '../load/process-usage.ts';

const READY_MS = 180_000;
/** Gives a member with very many keys time to write an index checkpoint. */
const STOP_MS = 300_000;
/** Members count as idle after using less than a fifth of a core for this long. */
const IDLE_MS = 250;
const POLL_MS = 10;

/** 8 GiB: the largest etcd advises, so that no load meets the quota. */
const QUOTA_BYTES = 8 * 1024 ** 3;

/**
 * As a flag without a value, gives HTTP a port of its own. On a shared port with TLS, etcd serves
 * gRPC through net/http, at half of its rate.
 */
export const SEPARATE_HTTP = '--listen-client-http-urls';

export class Cluster {
  readonly #cluster: TestCluster;
  readonly #flags: readonly string[];
  readonly #secureUrls: string[] = [];
  readonly #secureHttpUrls: Map<TestMember, string> = new Map();
  readonly #httpPorts: Map<TestMember, number> = new Map();

  private constructor(bin: string, flags: readonly string[]) {
    this.#flags = flags;
    this.#cluster = new TestCluster({
      bin,
      env: process.env,
      args: [`--quota-backend-bytes=${QUOTA_BYTES}`, '--log-level=error'],
      peerScheme: flags.includes('--peer-cert-file') ? 'https' : 'http',
    });
  }

  /** Starts a new cluster with extra `flags`, and waits until every member is serving. */
  static async start(
    binary: string,
    memberCount: number,
    flags: readonly string[] = [],
  ): Promise<Cluster> {
    const cluster = new Cluster(binary, flags);
    try {
      for (let i = 0; i < memberCount; i++) await cluster.#create();
      await cluster.startMembers();
      return cluster;
    } catch (error) {
      await cluster.remove();
      throw error;
    }
  }

  get endpoints(): string[] {
    return this.#cluster.members.map(({ endpoint }) => endpoint);
  }

  /** These ports are open only with `--auto-tls` or a certificate. */
  get secureEndpoints(): string[] {
    return [...this.#secureUrls];
  }

  /** These ports are open only with `SEPARATE_HTTP` and a certificate. */
  get secureHttpUrls(): string[] {
    return this.#cluster.members.flatMap((member) => this.#secureHttpUrls.get(member) ?? []);
  }

  get pids(): number[] {
    return this.#cluster.members.map((member) => (member.isRunning ? member.process.pid : 0));
  }

  get directory(): string {
    return this.#cluster.root;
  }

  /** Starts all members and waits until they serve; returns the milliseconds it took. */
  async startMembers(more: readonly string[] = []): Promise<number> {
    const startedAt = performance.now();
    await Promise.all(this.#cluster.members.map((member) => this.#serve(member, more)));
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
  kill(member: number): Promise<void> {
    return at(this.#cluster.members, member).kill();
  }

  /** Starts a member that was killed, and waits until it serves. */
  restart(member: number): Promise<void> {
    return this.#serve(at(this.#cluster.members, member), []);
  }

  /** Prepares another member. Returns its peer URL and a function that starts it. */
  async prepareMember(): Promise<{ peerUrl: string; start: () => void }> {
    const member = await this.#create();
    const start = (): void =>
      void this.#cluster.launch(member, ['--initial-cluster-state=existing']);
    return { peerUrl: member.peerUrl, start };
  }

  /** Ends the member that `prepareMember` made last, and removes its data. */
  async dropLastMember(): Promise<void> {
    this.#secureUrls.pop();
    await this.#cluster.remove(at(this.#cluster.members, this.#secureUrls.length));
  }

  /** Stops all members gracefully. */
  async stopMembers(): Promise<void> {
    await Promise.all(this.#cluster.running.map((member) => member.stop(STOP_MS)));
  }

  remove(): Promise<void> {
    return this.#cluster.close();
  }

  async #create(): Promise<TestMember> {
    const flags = this.#flags;
    const member = await this.#cluster.create({ name: `m${this.#secureUrls.length}` });
    const secureUrl = `https://127.0.0.1:${await freePort()}`;
    this.#secureUrls.push(secureUrl);
    if (flags.includes('--auto-tls') || flags.includes('--cert-file')) {
      member.addFlag(`--listen-client-urls=${member.url},${secureUrl}`);
    }
    const httpPort = flags.includes(SEPARATE_HTTP) ? await freePort() : member.clientPort;
    this.#httpPorts.set(member, httpPort);
    const httpUrls = [`http://127.0.0.1:${httpPort}`];
    if (flags.includes(SEPARATE_HTTP) && flags.includes('--cert-file')) {
      const url = `https://127.0.0.1:${await freePort()}`;
      this.#secureHttpUrls.set(member, url);
      httpUrls.push(url);
    }
    for (const flag of flags)
      member.addFlag(flag === SEPARATE_HTTP ? `${flag}=${httpUrls.join()}` : flag);
    return member;
  }

  async #serve(member: TestMember, more: readonly string[]): Promise<void> {
    await this.#cluster.launch(member, more);
    const deadline = performance.now() + READY_MS;
    while (member.isRunning && performance.now() < deadline) {
      if (await isHealthy(this.#httpPorts.get(member) ?? 0)) return;
      await sleep(POLL_MS);
    }
    throw new Error(`${member.name} does not serve:\n${member.log.slice(-2000)}`);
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
