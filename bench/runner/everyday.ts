// The experiment `everyday`: processor time and memory at the rates that most clusters have. All
// clusters run at once and get the same requests, so the machine's noise affects them alike.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import { createPutRequest, encodePutRequest } from '../../lib/proto/gen/rpc.ts';
import { withTimeout } from '../../test/support/until.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';
import { makeValue } from '../load/keys.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { pace } from '../load/paced.ts';
import { memoryOfEach, usageOf } from '../load/process-usage.ts';
import { Path } from '../load/task.ts';
import type { Side } from './requests.ts';
import { type Cluster, withCluster } from './server-processes.ts';

const MEMBERS = 3;
const KEY_COUNT = 100;
const VALUE_BYTES = 1000;
const SETTLE_MS = 10_000;
const RESPONSE_MS_MAX = 30_000;

interface Phase {
  readonly name: string;
  readonly putsPerSecond: number;
  readonly seconds: number;
}

interface Contender {
  readonly side: Side;
  readonly cluster: Cluster;
  readonly connections: readonly Connection[];
}

/** Our members get cheaper as V8 optimises their code, so the last minute stands alone. */
export function phasesOf(minutes: number): Phase[] {
  return [
    { name: 'idle, new', putsPerSecond: 0, seconds: 15 },
    { name: '10 puts/s, new', putsPerSecond: 10, seconds: 30 },
    { name: '60 puts/s, first minutes', putsPerSecond: 60, seconds: 60 * (minutes - 1) },
    { name: '60 puts/s, last minute', putsPerSecond: 60, seconds: 60 * Math.min(minutes, 1) },
    { name: '10 puts/s, warm', putsPerSecond: 10, seconds: 30 },
    { name: 'idle, warm', putsPerSecond: 0, seconds: 20 },
  ].filter(({ seconds }) => seconds > 0);
}

export function runEveryday(
  sides: readonly Side[],
  minutes: number,
  started: readonly Contender[] = [],
): Promise<void> {
  const side = sides[started.length];
  if (side === undefined) return runPhases(started, minutes);
  return withCluster(side.binary, MEMBERS, async (cluster) => {
    const connections = await Promise.all(cluster.endpoints.map((url) => Connection.open(url)));
    try {
      await runEveryday(sides, minutes, [...started, { side, cluster, connections }]);
    } finally {
      for (const connection of connections) connection.close();
    }
  });
}

async function runPhases(contenders: readonly Contender[], minutes: number): Promise<void> {
  await sleep(SETTLE_MS);
  for (const phase of phasesOf(minutes)) {
    const startMs = performance.now();
    const before = contenders.map(({ cluster }) => usageOf(cluster.pids).cpuSeconds);
    const [latencies] = await Promise.all([put(contenders, phase), sleep(1000 * phase.seconds)]);
    const seconds = (performance.now() - startMs) / 1000;
    for (const [i, { side, cluster }] of contenders.entries()) {
      const cpuMs = 1000 * (usageOf(cluster.pids).cpuSeconds - at(before, i));
      side.emit(`${phase.name}: CPU ms/s`, cpuMs / seconds);
      const own = at(latencies, i);
      if (own.count > 0) side.emit(`${phase.name}: p50 ms`, own.percentileUs(0.5) / 1000);
    }
  }
  for (const { side, cluster } of contenders) {
    side.emit('anonymous MB', memoryOfEach(cluster.pids).anonymousBytes / 1e6);
  }
}

/** The clusters take turns, so that their puts do not coincide. Throws if a put fails. */
async function put(
  contenders: readonly Contender[],
  { putsPerSecond, seconds }: Phase,
): Promise<LatencyHistogram[]> {
  const latencies = contenders.map(() => new LatencyHistogram());
  const puts: Promise<void>[] = [];
  let failure: string | undefined;
  const send = async (turn: number): Promise<void> => {
    const [i, number] = [turn % contenders.length, Math.floor(turn / contenders.length)];
    const { side, connections } = at(contenders, i);
    const [key, value] = [Buffer.from(`k${number % KEY_COUNT}`), makeValue(VALUE_BYTES, number)];
    const request = encodePutRequest(createPutRequest({ key, value }));
    // Not the planned time, because a timer can be late by as much as a put takes.
    const sentMs = performance.now();
    try {
      const answered = call(at(connections, number % MEMBERS), Path.put, request);
      if (!(await withTimeout(answered, RESPONSE_MS_MAX))) throw new Error('a put timed out');
      at(latencies, i).add(1000 * (performance.now() - sentMs));
    } catch (error) {
      failure ??= `against ${side.name}: ${messageOf(error)}`;
    }
  };
  const perSecond = putsPerSecond * contenders.length;
  const isOver = (turn: number): boolean => turn >= perSecond * seconds || failure !== undefined;
  await pace(perSecond, isOver, (turn) => void puts.push(send(turn)));
  await Promise.all(puts);
  if (failure !== undefined) throw new Error(failure);
  return latencies;
}
