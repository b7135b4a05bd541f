// The large store experiment: memory, restart time and the longest stall under combined load and
// maintenance.

import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { Connection } from '../load/connection.ts';
import { usageOf } from '../load/process-usage.ts';
import { compact, defragment, snapshot } from './admin.ts';
import { fill, runLoad, runProber } from './load-process.ts';
import type { Emit } from './samples.ts';
import { type Cluster, withCluster } from './server-processes.ts';

export const KEY_BYTES = 40;
export const VALUE_BYTES = 256;
export const SIZES: readonly string[] = [
  '--key-size',
  `${KEY_BYTES}`,
  '--val-size',
  `${VALUE_BYTES}`,
];
const RATE_SECONDS = 3;
/**
 * Writes and reads per second during the stall experiment: busy, but not so that requests queue.
 */
const MIXED_RATE = 2000;

const KEY_COUNT = 1_000_000;

export function runLarge(binary: string, emit: Emit, stallSeconds: number): Promise<void> {
  const space = ['--key-space-size', String(KEY_COUNT), ...SIZES];
  return withCluster(binary, 1, async (cluster) => {
    const startedAt = performance.now();
    await fill(cluster, KEY_COUNT, SIZES);
    emit('fill seconds', (performance.now() - startedAt) / 1000);
    emit('put rate, full', await putRate(cluster, space, RATE_SECONDS));
    emit('memory after fill', usageOf(cluster.pids).rssBytes / 1e6);
    await cluster.stopMembers();
    emit('restart ms', await cluster.startMembers());
    emit('memory after restart', (await cluster.idleRssBytes()) / 1e6);
    emit('restart after a kill ms', await restartKilled(cluster, space));
    if (stallSeconds > 0) await runStall(cluster, space, stallSeconds, emit);
    emit('memory after churn', usageOf(cluster.pids).rssBytes / 1e6);
    emit('disk', (await directoryBytes(cluster.directory)) / 1e6);
  });
}

/** Kills a member after a second of puts and returns the milliseconds until it serves again. */
export async function restartKilled(cluster: Cluster, space: readonly string[]): Promise<number> {
  await putRate(cluster, space, 0.5);
  await cluster.kill(0);
  return cluster.startMembers();
}

/** Puts per second of 1000 clients. */
export async function putRate(
  cluster: Cluster,
  space: readonly string[],
  seconds: number,
): Promise<number> {
  const time = ['--warmup', '0.5', '--seconds', String(seconds)];
  const many = ['--conns', '100', '--clients', '1000', ...time];
  return (await runLoad(cluster, ['put', ...many, ...space])).operationsPerSecond;
}

/** Probes from outside, because that is what a client sees and costs the server nothing. */
async function runStall(
  cluster: Cluster,
  space: readonly string[],
  seconds: number,
  emit: Emit,
): Promise<void> {
  const worker = await Connection.open(cluster.endpoints[0] ?? '');
  const rate = ['--rate', String(MIXED_RATE), '--conns', '10', '--clients', '100'];
  const time = ['--seconds', String(seconds), '--warmup', '0', '--fill', 'never'];
  let isOver = false;
  const load = runLoad(cluster, ['txn-mixed', ...rate, ...time, ...space]).finally(() => {
    isOver = true;
  });
  let rounds = 0;
  const housework = async (): Promise<void> => {
    for (; !isOver; rounds++) {
      await compact(worker);
      await snapshot(worker);
      await defragment(worker);
    }
  };
  const [report, probes] = await Promise.all([load, runProber(cluster, seconds), housework()]);
  emit('stall ms', probes.worstMs);
  emit('stall p99.9, ms', probes.p999Ms);
  emit('stall: prober late, ms', probes.lateMs);
  emit('stall p99.9 of the load, ms', report.p999Us / 1000);
  emit('housework rounds', rounds);
  worker.close();
}

export async function directoryBytes(directory: string): Promise<number> {
  let sizeBytes = 0;
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const found = await stat(path.join(entry.parentPath, entry.name)).catch(() => undefined);
    // Count allocated blocks, because both programs preallocate files.
    sizeBytes += (found?.blocks ?? 0) * 512;
  }
  return sizeBytes;
}
