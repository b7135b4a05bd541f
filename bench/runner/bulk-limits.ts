// The experiments that go with the bulk tasks: restarts of a large member, a memory limit, and a
// watcher that catches up.

import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '../load/connection.ts';
import { usageOf } from '../load/process-usage.ts';
import { EventCounter } from '../load/watch-load.ts';
import { openWatchers } from '../load/watchers.ts';
import { compact, defragment, hashKv, snapshot } from './admin.ts';
import { ALL_KEYS, awaitEvents } from './fan-out.ts';
import { SIZES } from './large.ts';
import { fill, runLoad, runLoadDuring } from './load-process.ts';
import { LoneMember } from './lone-member.ts';
import { SHARED_FILL_ROUNDS } from './rounds.ts';
import type { Emit } from './samples.ts';
import { MANY } from './scenarios.ts';
import { withCluster } from './server-processes.ts';

const MIB = 2 ** 20;
/** Lets our server start an index checkpoint, which a long-running member would have. */
const AFTER_FILL_MS = 12_000;
const PUTS_BEFORE_RESTART = 50_000;
const CHURN_KEYS = 100_000;
const COMPACTION_INTERVAL_MS = 15_000;
const COMPACTIONS_PER_BACKUP = 8;

export function runRestarts(binary: string, emit: Emit, keyCount: number): Promise<void> {
  return withCluster(binary, 1, async (cluster) => {
    await fill(cluster, keyCount, SIZES);
    await sleep(AFTER_FILL_MS);
    const puts = ['put', ...MANY, ...SIZES, '--key-space-size', `${keyCount}`, '--warmup', '0'];
    const write = async (): Promise<void> => {
      await cluster.idleRssBytes();
      await runLoad(cluster, [...puts, '--total', `${PUTS_BEFORE_RESTART}`]);
    };
    for (let round = 0; round < SHARED_FILL_ROUNDS; round++) {
      await write();
      await cluster.kill(0);
      emit('start after kill -9, ms', await cluster.startMembers());
    }
    await write();
    const startedAt = performance.now();
    await cluster.stopMembers();
    emit('stop, ms', performance.now() - startedAt);
  });
}

export function runMemoryLimit(binary: string, emit: Emit, seconds: number): Promise<void> {
  const sizes = ['--val-size', '1024'];
  const load = ['txn-mixed', ...sizes, '--key-space-size', `${CHURN_KEYS}`, '--rate', '10000'];
  const limit = ['--memory-limit-bytes', `${256 * MIB}`];
  return withCluster(
    binary,
    1,
    async (cluster) => {
      const connection = await Connection.open(cluster.endpoints[0] ?? '');
      const report = await runLoadDuring(
        cluster,
        [...load, '--seconds', `${2 * seconds}`],
        async () => {
          let compactionCount = 0;
          for (const endAt = performance.now() + 1000 * seconds; performance.now() < endAt;) {
            await sleep(COMPACTION_INTERVAL_MS);
            await hashKv(connection);
            await compact(connection, true);
            if (++compactionCount % COMPACTIONS_PER_BACKUP !== 0) continue;
            await snapshot(connection);
            await defragment(connection);
          }
        },
      );
      connection.close();
      emit('rate', report.operationsPerSecond);
      emit('errors', report.errorCount);
      emit('peak MiB', usageOf(cluster.pids).peakRssBytes / MIB);
      await cluster.kill(0);
      await cluster.startMembers();
      emit('peak of a start after kill -9, MiB', usageOf(cluster.pids).peakRssBytes / MIB);
    },
    limit,
  );
}

export function runCatchUp(binary: string, emit: Emit, eventCount: number): Promise<void> {
  return LoneMember.run(binary, async (member) => {
    await fill(member.cluster, eventCount, SIZES);
    for (let round = 0; round < SHARED_FILL_ROUNDS; round++) {
      await member.cluster.idleRssBytes();
      const listener = new EventCounter();
      const connections = await member.connectMany(1);
      const startedAt = performance.now();
      const requestOf = () => ({ ...ALL_KEYS, startRevision: 1 });
      await openWatchers(connections, { count: 1, requestOf, listener });
      await awaitEvents(listener, eventCount);
      emit('rate', (1000 * eventCount) / (performance.now() - startedAt));
    }
  });
}
