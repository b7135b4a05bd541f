// The experiment on work that walks the whole store: one task after another on one member, idle or
// beside writers at a fixed rate.

import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '../load/connection.ts';
import { usageOf } from '../load/process-usage.ts';
import { compact, defragment, hashKv, snapshot } from './admin.ts';
import { joinAsLearner } from './learner.ts';
import { fill, runLoad, runLoadDuring } from './load-process.ts';
import type { Emit } from './samples.ts';
import { type Cluster, withCluster } from './server-processes.ts';

/** May return a cleanup function, which is not timed. */
type Task = (connection: Connection, cluster: Cluster) => Promise<unknown>;

export const BULK_TASKS: readonly (readonly [name: string, task: Task])[] = [
  ['HashKV', hashKv],
  ['snapshot save', snapshot],
  ['a learner joins', joinAsLearner],
  ['physical compaction', (connection) => compact(connection, true)],
  ['HashKV after it', hashKv],
  ['defragmentation', defragment],
];

const SIZES = ['--val-size', '1024'];
const CLIENTS = ['--conns', '10', '--clients', '1000'];
/** Writes delayed by a task complete after it and must still be counted. */
const AFTER_TASK_MS = 100;

/** Half of the records are the keys in order, and half overwrite them at random. */
export function runBulkTasks(
  binary: string,
  emit: Emit,
  recordCount: number,
  rate: number,
): Promise<void> {
  return withCluster(binary, 1, async (cluster) => {
    const keyCount = Math.ceil(recordCount / 2);
    const puts = ['put', ...CLIENTS, '--key-space-size', `${keyCount}`];
    await fill(cluster, keyCount, SIZES);
    await runLoad(cluster, [...puts, ...SIZES, '--total', `${keyCount}`, '--warmup', '0']);
    const paced = [...puts, '--rate', `${rate}`, '--warmup', '0.5', '--seconds'];
    await cluster.idleRssBytes();
    const quietUs = rate === 0 ? 0 : (await runLoad(cluster, [...paced, '2'])).p99Us;
    if (rate > 0) emit('p99 without a task, ms', quietUs / 1000);
    const connection = await Connection.open(cluster.endpoints[0] ?? '');
    for (const [name, task] of BULK_TASKS) {
      await cluster.idleRssBytes();
      const { pids } = cluster;
      const before = usageOf(pids);
      let cleanUp: unknown;
      let tookMs = 0;
      const timed = async (): Promise<void> => {
        const startedAt = performance.now();
        cleanUp = await task(connection, cluster);
        tookMs = performance.now() - startedAt;
        emit(`${name}, ms`, tookMs);
      };
      if (rate === 0) {
        await timed();
        const after = usageOf(pids);
        const loopMs = 1000 * (after.mainThreadSeconds - before.mainThreadSeconds);
        const allMs = Math.max(1, loopMs, 1000 * (after.cpuSeconds - before.cpuSeconds));
        emit(`${name}, CPU ms`, allMs);
        emit(`${name}, first thread, %`, (100 * loopMs) / allMs);
      } else {
        const work = (): Promise<void> => timed().then(() => sleep(AFTER_TASK_MS));
        const report = await runLoadDuring(cluster, [...paced, '300'], work);
        // Without any answer, the writes have waited for the whole task at least.
        const p99Us = report.operations === 0 ? 1000 * tookMs : report.p99Us;
        emit(`${name}, p99 ms`, p99Us / 1000);
        emit(`${name}, p99 to that without`, p99Us / quietUs);
        emit('errors', report.errorCount);
      }
      if (typeof cleanUp === 'function') await cleanUp();
    }
    connection.close();
  });
}
