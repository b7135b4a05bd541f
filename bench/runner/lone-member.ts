// The fixture for experiments whose clients run in the runner's process: one member, its
// connections, and time and memory limits that apply to every program.

import { freemem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '../load/connection.ts';
import { usageOf } from '../load/process-usage.ts';
import { type Cluster, withCluster } from './server-processes.ts';

const SAMPLE_MS = 10;
const EXPERIMENT_SECONDS_MAX = 180;
/** The fraction of initially free memory that a member may use. */
const MEMORY_FRACTION = 0.8;

export class LoneMember {
  readonly cluster: Cluster;
  readonly #connections: Connection[] = [];
  #peakBytes = 0;

  private constructor(cluster: Cluster) {
    this.cluster = cluster;
  }

  /** Runs `experiment` on a new member; fails when it takes too long or too much memory. */
  static run(binary: string, experiment: (member: LoneMember) => Promise<void>): Promise<void> {
    return withCluster(binary, 1, async (cluster) => {
      const member = new LoneMember(cluster);
      const over = new AbortController();
      try {
        await Promise.race([experiment(member), member.#guard(over.signal)]);
      } finally {
        over.abort();
        for (const connection of member.#connections) connection.close();
      }
    });
  }

  get rssBytes(): number {
    return usageOf(this.cluster.pids).rssBytes;
  }

  async connect(): Promise<Connection> {
    const connection = await Connection.open(this.cluster.endpoints[0] ?? '');
    this.#connections.push(connection);
    return connection;
  }

  async connectMany(count: number): Promise<Connection[]> {
    const connections: Connection[] = [];
    while (connections.length < count) connections.push(await this.connect());
    return connections;
  }

  /** By how many bytes the member's resident memory grew at its peak during `work`. */
  async growthDuring(work: () => Promise<unknown>): Promise<number> {
    const before = this.rssBytes;
    this.#peakBytes = before;
    await work();
    return Math.max(this.#peakBytes, this.rssBytes) - before;
  }

  async #guard(signal: AbortSignal): Promise<void> {
    const limitBytes = MEMORY_FRACTION * freemem();
    const endAt = performance.now() + 1000 * EXPERIMENT_SECONDS_MAX;
    while (!signal.aborted) {
      this.#peakBytes = Math.max(this.#peakBytes, this.rssBytes);
      if (this.#peakBytes > limitBytes)
        throw new Error(`stopped at ${Math.round(this.#peakBytes / 1e6)} MB of memory`);
      if (performance.now() > endAt) throw new Error(`stopped after ${EXPERIMENT_SECONDS_MAX} s`);
      await sleep(SAMPLE_MS);
    }
  }
}
