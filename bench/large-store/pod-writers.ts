// Writes Pods to one member: as fast as it takes them, or at a fixed rate beside other work.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { createPutRequest, encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { Pods } from '../../test/support/pods.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { Path } from '../load/task.ts';

const CLIENTS = 64;
const CONNECTIONS = 4;

export interface Written {
  readonly perSecond: number;
  readonly p99Ms: number;
  readonly longestMs: number;
}

export class PodWriters {
  readonly pods: Pods = new Pods();
  readonly count: number;
  readonly #endpoint: string;
  readonly #random: Prng = new Prng(2);

  constructor(endpoint: string, liveBytes: number) {
    this.#endpoint = endpoint;
    this.count = Math.round(liveBytes / this.pods.value(0).length);
  }

  create(): Promise<Written> {
    let next = 0;
    return this.#write(() => (next < this.count ? next++ : undefined));
  }

  /** As many updates as there are Pods, of Pods at random. */
  churn(): Promise<Written> {
    let left = this.count;
    return this.#write(() => (left-- > 0 ? this.#random.below(this.count) : undefined));
  }

  /** A write is due at fixed times until the task ends, and its latency counts from then. */
  async beside(task: () => Promise<unknown>, perSecond: number): Promise<Written> {
    let isOver = false;
    const [written] = await Promise.all([
      this.#write(() => (isOver ? undefined : this.#random.below(this.count)), perSecond),
      task().finally(() => (isOver = true)),
    ]);
    return written;
  }

  /** Rejects if a write fails. */
  async #write(next: () => number | undefined, perSecond?: number): Promise<Written> {
    const opening = Array.from({ length: CONNECTIONS }, () => Connection.open(this.#endpoint));
    const connections = await Promise.all(opening);
    const latencies = new LatencyHistogram();
    const startMs = performance.now();
    let sent = 0;
    const client = async (connection: Connection): Promise<void> => {
      for (let pod = next(); pod !== undefined; pod = next()) {
        const dueMs = perSecond ? startMs + (1000 * sent) / perSecond : performance.now();
        sent++;
        if (dueMs > performance.now()) await sleep(dueMs - performance.now());
        const put = { key: Buffer.from(this.pods.key(pod)), value: this.pods.value(pod) };
        await call(connection, Path.put, encodePutRequest(createPutRequest(put)));
        latencies.add(1000 * (performance.now() - dueMs));
      }
    };
    const clients = Array.from({ length: CLIENTS }, (_, i) => at(connections, i % CONNECTIONS));
    await Promise.all(clients.map(client)).finally(() => {
      for (const connection of connections) connection.close();
    });
    return {
      perSecond: (1000 * sent) / (performance.now() - startMs),
      p99Ms: latencies.percentileUs(0.99) / 1000,
      longestMs: latencies.maxUs / 1000,
    };
  }
}
