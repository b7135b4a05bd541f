// The experiment `small-share`: new members that each have a small share of a processor, as many
// Pods do. All clusters start at once, and each takes puts as soon as it is healthy.

import { at } from '../../lib/base/assert.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { createPutRequest, encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { withTimeout } from '../../test/support/until.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';
import { makeValue } from '../load/keys.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { pace } from '../load/paced.ts';
import { usageOf } from '../load/process-usage.ts';
import { Path } from '../load/task.ts';
import { withLimitedLauncher } from './cpu-limit.ts';
import type { Side } from './requests.ts';
import { type Cluster, withCluster } from './server-processes.ts';

const MEMBERS = 3;
const KEY_COUNT = 100;
const VALUE_BYTES = 1000;
const PUTS_PER_SECOND = 50;
const PERIOD_SECONDS = 30;
const PERIOD_PUTS = PERIOD_SECONDS * PUTS_PER_SECOND;
const PERIODS = 4;
const FIRST_PUTS = 1000;
const RESPONSE_MS_MAX = 30_000;
/** The kernel takes no quota under 1 ms. */
const MILLICORES_MIN = 10;

export async function runSmallShare(sides: readonly Side[], millicores: number): Promise<void> {
  if (millicores < MILLICORES_MIN) throw new Error(`give at least ${MILLICORES_MIN} millicores`);
  const runs = sides.map((side, i) =>
    withLimitedLauncher(side.binary, millicores / 1000, (launcher) => {
      const startMs = performance.now();
      return withCluster(launcher, MEMBERS, (cluster) => {
        side.emit('time until healthy, s', (performance.now() - startMs) / 1000);
        side.emit('processor time of a member until healthy, s', cpuSecondsOfEach(cluster));
        return measurePuts(side, cluster, i / sides.length);
      });
    }),
  );
  // A failure is reported only when all clusters are gone.
  await Promise.allSettled(runs);
  await Promise.all(runs);
}

/** `phase` shifts the puts by a part of their interval, so that the clusters take turns. */
async function measurePuts({ name, emit }: Side, cluster: Cluster, phase: number): Promise<void> {
  const connections = await Promise.all(cluster.endpoints.map((url) => Connection.open(url)));
  const periods = Array.from({ length: PERIODS }, () => new LatencyHistogram());
  const puts: Promise<void>[] = [];
  let failure: string | undefined;
  const send = async (number: number): Promise<void> => {
    const [key, value] = [Buffer.from(`k${number % KEY_COUNT}`), makeValue(VALUE_BYTES, number)];
    const request = encodePutRequest(createPutRequest({ key, value }));
    const sentMs = performance.now();
    try {
      const answered = call(at(connections, number % MEMBERS), Path.put, request);
      if (!(await withTimeout(answered, RESPONSE_MS_MAX))) throw new Error('a put timed out');
      at(periods, Math.floor(number / PERIOD_PUTS)).add(1000 * (performance.now() - sentMs));
      if (number + 1 !== FIRST_PUTS) return;
      emit('processor time of a member until the 1,000th put, s', cpuSecondsOfEach(cluster));
    } catch (error) {
      failure ??= `against ${name}: ${messageOf(error)}`;
    }
  };
  const isOver = (sent: number): boolean => sent >= PERIODS * PERIOD_PUTS || failure !== undefined;
  await pace(PUTS_PER_SECOND, isOver, (number) => void puts.push(send(number)), phase);
  await Promise.all(puts);
  for (const connection of connections) connection.close();
  if (failure !== undefined) throw new Error(failure);
  for (const period of [0, PERIODS - 1]) {
    const span = `from ${period * PERIOD_SECONDS} to ${(period + 1) * PERIOD_SECONDS} s`;
    emit(`p50 of a put ${span}, ms`, at(periods, period).percentileUs(0.5) / 1000);
    emit(`p99 of a put ${span}, ms`, at(periods, period).percentileUs(0.99) / 1000);
  }
}

function cpuSecondsOfEach({ pids }: Cluster): number {
  return usageOf(pids).cpuSeconds / pids.length;
}
