// The experiment with very many keys. It compares the put rate with an empty store and the memory
// per key with a store a tenth the size, and times shutdown and startup.

import { Connection } from '../load/connection.ts';
import { fillKeys } from '../load/fill.ts';
import { Keys } from '../load/keys.ts';
import { usageOf } from '../load/process-usage.ts';
import { KEY_BYTES, putRate, restartKilled, SIZES, VALUE_BYTES } from './large.ts';
import { fill, runLoad } from './load-process.ts';
import type { Emit } from './samples.ts';
import { MANY } from './scenarios.ts';
import { type Cluster, withCluster } from './server-processes.ts';
import { figureOf } from './statistics.ts';

/** A hundred million keys take 36 GB. */
const QUOTA = ['--quota-backend-bytes', String(64 * 1024 ** 3)];
const FILL_PARTS = 10;
const RATE_SECONDS = 3;
/** The key space of the "empty" store, the same as in all other rows. */
const HANDFUL = ['--key-space-size', '10000', ...SIZES];
/** The keys of the small store, as a share of all. */
const FEW = 0.1;
/** Puts per key between the index checkpoint and the kill: half of what triggers a checkpoint. */
const PUTS_BEFORE_KILL = 1 / 16;

export async function runHuge(binary: string, emit: Emit, keyCount: number): Promise<void> {
  const few = Math.floor(FEW * keyCount);
  const fewBytes = await withCluster(binary, 1, async (cluster) => {
    const before = rssBytes(cluster);
    await fill(cluster, few, SIZES);
    await stop(cluster);
    await cluster.startMembers();
    return ((await cluster.idleRssBytes()) - before) / few;
  });
  emit('bytes per key, a tenth of the keys', fewBytes);
  const manyBytes = await withCluster(
    binary,
    1,
    async (cluster) => {
      const before = rssBytes(cluster);
      await fillInParts(cluster, keyCount, emit);
      emit('memory after fill', rssBytes(cluster) / 1e6);
      await compareRates(binary, cluster, keyCount, emit);
      emit('stop ms', await stop(cluster));
      emit('restart ms', await cluster.startMembers());
      const grownBytes = (await cluster.idleRssBytes()) - before;
      const total = ['--total', String(Math.ceil(PUTS_BEFORE_KILL * keyCount)), '--warmup', '0'];
      await runLoad(cluster, ['put', ...MANY, ...total, ...allOf(keyCount)]);
      emit('restart after a kill ms', await restartKilled(cluster, HANDFUL));
      return grownBytes / keyCount;
    },
    QUOTA,
  );
  emit('bytes per key', manyBytes);
  emit('bytes per key, growth', manyBytes / fewBytes);
}

function allOf(keyCount: number): string[] {
  return ['--key-space-size', String(keyCount), ...SIZES];
}

async function fillInParts(cluster: Cluster, keyCount: number, emit: Emit): Promise<void> {
  const connection = await Connection.open(cluster.endpoints[0] ?? '');
  const partKeys = Math.ceil(keyCount / FILL_PARTS);
  const rates: number[] = [];
  for (let from = 0; from < keyCount; from += partKeys) {
    const keys = new Keys(KEY_BYTES, Math.min(keyCount, from + partKeys));
    const startedAt = performance.now();
    await fillKeys([connection], keys, VALUE_BYTES, from);
    rates.push((1000 * (keys.count - from)) / (performance.now() - startedAt));
  }
  connection.close();
  emit('fill rate, median tenth', figureOf(rates).median);
  emit('fill rate, slowest tenth', Math.min(...rates));
}

/** Measures the full store right after the fill, so that deferred work is included. */
async function compareRates(
  binary: string,
  full: Cluster,
  keyCount: number,
  emit: Emit,
): Promise<void> {
  const fullRate = await putRate(full, allOf(keyCount), RATE_SECONDS);
  const emptyRate = await withCluster(binary, 1, async (empty) => {
    // Warm up first, since the full store already has compiled code and existing keys.
    await putRate(empty, HANDFUL, RATE_SECONDS);
    return putRate(empty, HANDFUL, RATE_SECONDS);
  });
  emit('put rate, empty', emptyRate);
  emit('put rate, full', fullRate);
  emit('slowdown', emptyRate / fullRate);
}

/**
 * Times a graceful stop. Single puts come first, because memory is measured after the restart: a
 * member retains thousands of log entries, and those from the fill hold a hundred puts each.
 */
async function stop(cluster: Cluster): Promise<number> {
  await putRate(cluster, HANDFUL, RATE_SECONDS);
  const startedAt = performance.now();
  await cluster.stopMembers();
  return performance.now() - startedAt;
}

function rssBytes(cluster: Cluster): number {
  return usageOf(cluster.pids).rssBytes;
}
