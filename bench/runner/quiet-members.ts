// Members whose code V8 has hardly compiled: new ones, and those with few requests.

import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { createSecureContext } from 'node:tls';
import { at } from '../../lib/base/assert.ts';
import { TIED } from '../../test/support/tied.ts';
import { Connection } from '../load/connection.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { usageOf } from '../load/process-usage.ts';
import { probePut, probeRead } from './admin.ts';
import { withCpuLimit } from './cpu-limit.ts';
import { identityOf, withSecureCluster } from './mutual-tls.ts';
import type { Emit } from './samples.ts';
import { type Cluster, SEPARATE_HTTP } from './server-processes.ts';

const REQUEST_INTERVAL_MS = 10;
const PROCESSORS_EACH = 0.5;

type Open = (member: number) => Promise<Connection>;

export async function runFirstRequest(binary: string, emit: Emit): Promise<void> {
  const [file = '', ...loop] = [...TIED, 'sh', '-c', 'while :; do :; done'];
  const neighbours = Array.from({ length: availableParallelism() }, () => spawn(file, loop));
  await withMembers(binary, 1, async (_, open) => {
    const connection = await open(0);
    const startMs = performance.now();
    await probePut(connection);
    emit('first write ms', performance.now() - startMs);
    connection.close();
  }).finally(() => {
    for (const neighbour of neighbours) neighbour.kill('SIGKILL');
  });
}

export function runAccepts(binary: string, emit: Emit, count: number): Promise<void> {
  return withMembers(binary, 1, async (cluster, open) => {
    await cluster.idleRssBytes();
    const seconds = await cpuSecondsOf(cluster, async () => {
      for (let i = 0; i < count; i++) {
        const connection = await open(0);
        await probeRead(connection);
        connection.close();
      }
    });
    emit('CPU us per operation', (1e6 * seconds) / count);
  });
}

/**
 * Shows whether a CPU limit throttles members that have little to do. Puts and gets alternate, at
 * each member in turn. Latency counts from the planned time.
 */
export function runQuiet(binary: string, emit: Emit, seconds: number): Promise<void> {
  const measure = async (cluster: Cluster, open: Open): Promise<void> => {
    const connections = await Promise.all(cluster.pids.map((_, member) => open(member)));
    const latencies = new LatencyHistogram();
    const count = (1000 * seconds) / REQUEST_INTERVAL_MS;
    const startMs = performance.now();
    for (let i = 0; i < count; i++) {
      const dueMs = startMs + i * REQUEST_INTERVAL_MS;
      const isEarly = dueMs > performance.now();
      if (isEarly) await sleep(dueMs - performance.now());
      // A timer that fires late is not the member's fault.
      const fromMs = isEarly ? performance.now() : dueMs;
      await (i % 2 === 0 ? probePut : probeRead)(at(connections, i % connections.length));
      latencies.add(1000 * (performance.now() - fromMs));
    }
    emit('p99 ms', latencies.percentileUs(0.99) / 1000);
    for (const connection of connections) connection.close();
  };
  return withMembers(binary, 3, (cluster, open) =>
    withCpuLimit(cluster.pids, PROCESSORS_EACH, () => measure(cluster, open)),
  );
}

function withMembers(
  binary: string,
  count: number,
  use: (cluster: Cluster, open: Open) => Promise<void>,
): Promise<void> {
  return withSecureCluster(
    binary,
    count,
    async (cluster, files) => {
      const identity = { secureContext: createSecureContext(await identityOf(files)) };
      await use(cluster, (i) =>
        Connection.open(at(cluster.secureEndpoints, i), undefined, identity),
      );
    },
    [SEPARATE_HTTP],
  );
}

async function cpuSecondsOf({ pids }: Cluster, task: () => Promise<void>): Promise<number> {
  const before = usageOf(pids).cpuSeconds;
  await task();
  return usageOf(pids).cpuSeconds - before;
}
