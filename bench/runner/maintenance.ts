// Measures tail latency during a series of maintenance tasks, on a member with a million keys at
// half its maximum rate.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { Connection } from '../load/connection.ts';
import { compact, defragment, hashKv, snapshot } from './admin.ts';
import { SIZES } from './large.ts';
import { joinAsLearner } from './learner.ts';
import { fill, runLoad } from './load-process.ts';
import type { Emit } from './samples.ts';
import { MANY } from './scenarios.ts';
import { type Cluster, withCluster } from './server-processes.ts';

const KEY_COUNT = 1_000_000;
const LOAD = [
  'txn-mixed',
  ...MANY,
  ...SIZES,
  '--key-space-size',
  `${KEY_COUNT}`,
  '--fill',
  'never',
];
const QUIET_SECONDS = 10;
const PAUSE_MS = 2000;

type Task = (connection: Connection, cluster: Cluster) => Promise<unknown>;

const TASKS: readonly (readonly [name: string, task: Task])[] = [
  ['compaction', (connection) => compact(connection, true)],
  ['snapshot', snapshot],
  ['hash', hashKv],
  ['defragmentation', defragment],
  ['learner', async (connection, cluster) => (await joinAsLearner(connection, cluster))()],
];

export function runMaintenance(binary: string, emit: Emit, seconds: number): Promise<void> {
  return withCluster(binary, 1, async (cluster) => {
    await fill(cluster, KEY_COUNT, SIZES);
    const rate = (await runLoad(cluster, [...LOAD, '--seconds', '3'])).operationsPerSecond / 2;
    const paced = [...LOAD, '--rate', String(rate), '--seconds'];
    const quiet = await runLoad(cluster, [...paced, String(QUIET_SECONDS)]);
    const [report, taskCount] = await Promise.all([
      runLoad(cluster, [...paced, String(seconds)]),
      runTasks(cluster, emit, performance.now() + 1000 * seconds),
    ]);
    emit('offered rate', rate);
    emit('p99.9 before the tasks, ms', quiet.p999Us / 1000);
    emit('p99 ms', report.p99Us / 1000);
    emit('p99.9 ms', report.p999Us / 1000);
    emit('worst ms', report.maxUs / 1000);
    emit('tasks', taskCount);
    emit('errors', report.errorCount);
  });
}

async function runTasks(cluster: Cluster, emit: Emit, endAt: number): Promise<number> {
  const connection = await Connection.open(cluster.endpoints[0] ?? '');
  let count = 0;
  for (; performance.now() + PAUSE_MS < endAt; count++) {
    await sleep(PAUSE_MS);
    const [name, task] = at(TASKS, count % TASKS.length);
    const startedAt = performance.now();
    await task(connection, cluster);
    emit(`${name}, seconds`, (performance.now() - startedAt) / 1000);
  }
  connection.close();
  return count;
}
