// The experiment in which a learner joins a cluster under load.

import { setTimeout as sleep } from 'node:timers/promises';
import { Connection } from '../load/connection.ts';
import { addLearner, probePut, promote, removeMember, statusOf } from './admin.ts';
import { fill, runLoad, runLoadDuring } from './load-process.ts';
import type { Emit } from './samples.ts';
import { type Cluster, withCluster } from './server-processes.ts';

const MEMBERS = 3;
const VALUE_BYTES = 4096;
const WRITE_RATE = 500;
const BEFORE_SECONDS = 5;
const JOIN_SECONDS_MAX = 120;
const POLL_MS = 200;
const APPLIED_POLL_MS = 25;
const JOIN_MS_MAX = 300_000;
const NUDGE_MS = 1000;

/** Measures write latency before and during a learner's catch-up, and counts elections. */
export function runLearner(binary: string, emit: Emit, mebibytes: number): Promise<void> {
  return withCluster(binary, MEMBERS, async (cluster) => {
    const keyCount = Math.round((mebibytes * 2 ** 20) / VALUE_BYTES);
    const sizes = ['--val-size', String(VALUE_BYTES)];
    await fill(cluster, keyCount, sizes);
    const load = (seconds: number): readonly string[] => [
      ...['put', '--val-size', '256', '--conns', '10', '--clients', '100'],
      ...['--rate', String(WRITE_RATE), '--seconds', String(seconds)],
    ];
    const connection = await Connection.open(cluster.endpoints[0] ?? '');
    const before = await runLoad(cluster, load(BEFORE_SECONDS));
    const termBefore = (await statusOf(connection)).raftTerm;
    // The load reaches the voters only: its endpoints are taken before the learner is there.
    const during = await runLoadDuring(cluster, load(2 * JOIN_SECONDS_MAX), async () => {
      const { peerUrl, start } = await cluster.prepareMember();
      const startedAt = performance.now();
      const id = await addLearner(connection, peerUrl);
      start();
      await waitForPromotion(connection, id);
      emit('joined after seconds', (performance.now() - startedAt) / 1000);
    });
    emit('p99 before, ms', before.p99Us / 1000);
    emit('p99 during, ms', during.p99Us / 1000);
    emit('p99 during to before', during.p99Us / before.p99Us);
    emit('elections', (await statusOf(connection)).raftTerm - termBefore);
    emit('write errors', during.errorCount);
    connection.close();
  });
}

async function waitForPromotion(connection: Connection, id: bigint): Promise<void> {
  const deadline = performance.now() + JOIN_SECONDS_MAX * 1000;
  for (;;) {
    try {
      await promote(connection, id);
      return;
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
    await sleep(POLL_MS);
  }
}

/** Adds a learner and waits for it to catch up. Returns a function that removes it. */
export async function joinAsLearner(
  connection: Connection,
  cluster: Cluster,
): Promise<() => Promise<void>> {
  const { peerUrl, start } = await cluster.prepareMember();
  const id = await addLearner(connection, peerUrl);
  const { raftAppliedIndex } = await statusOf(connection);
  start();
  const deadline = performance.now() + JOIN_MS_MAX;
  const endpoint = cluster.endpoints.at(-1) ?? '';
  // The learner refuses connections until it has started, and holds them until it is ready.
  const poll = (): Promise<number> =>
    Promise.race([appliedIndexOf(endpoint).catch(() => 0), sleep(NUDGE_MS, 0)]);
  for (let nudgedAt = performance.now(); (await poll()) < raftAppliedIndex;) {
    if (performance.now() > deadline) throw new Error('the learner did not catch up');
    if (performance.now() - nudgedAt >= NUDGE_MS) {
      // etcd: 3.7.1 is never ready until an entry follows its snapshot (server.go setAppliedIndex).
      await probePut(connection);
      nudgedAt = performance.now();
    } else await sleep(APPLIED_POLL_MS);
  }
  return async () => {
    await removeMember(connection, id);
    await cluster.dropLastMember();
  };
}

async function appliedIndexOf(endpoint: string): Promise<number> {
  const connection = await Connection.open(endpoint);
  return (await statusOf(connection).finally(() => connection.close())).raftAppliedIndex;
}
