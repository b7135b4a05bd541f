// Owns the experiment with very many keys: does a put cost more than in a store with none, and a
// key more memory than in a store with a tenth of them; and how long do a stop and a start take.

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
/** The keys of a store that counts as empty: those of every other row. */
const HANDFUL = ['--key-space-size', '10000', ...SIZES];
/** The keys of the small store, as a share of all. */
const FEW = 0.1;
/** Puts for each key between the image of the index and a kill: half of what makes one due. */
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

/**
 * The rate of the full store is taken right after the fill: whatever the fill left to be done
 * is part of it.
 */
async function compareRates(
  binary: string,
  full: Cluster,
  keyCount: number,
  emit: Emit,
): Promise<void> {
  const fullRate = await putRate(full, allOf(keyCount), RATE_SECONDS);
  const emptyRate = await withCluster(binary, 1, async (empty) => {
    // Uncounted: the full store's code was compiled long ago, and its keys are there.
    await putRate(empty, HANDFUL, RATE_SECONDS);
    return putRate(empty, HANDFUL, RATE_SECONDS);
  });
  emit('put rate, empty', emptyRate);
  emit('put rate, full', fullRate);
  emit('slowdown', emptyRate / fullRate);
}

/**
 * Milliseconds of a planned stop; memory is looked at after the start. Single puts first: a member
 * holds thousands of log entries, and those of the fill are of a hundred puts each.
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
