// Measures a quiet tenant alone, and beside one tenant that writes as fast as it can and another
// that lists without reading.

import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { utf8Bytes } from '../../lib/base/bytes.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import { createRangeRequest, encodeRangeRequest } from '../../lib/proto/gen/rpc.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { figureOf, short } from '../runner/statistics.ts';
import { addTenants, asRoot } from './setup.ts';
import { PUT, putOf } from './writers.ts';

const RANGE = '/etcdserverpb.KV/Range';
const NOISY_LIMIT = 500;
const UNREAD_CONNECTIONS = 5;
const UNREAD_LISTS = 6;
/** The unread lists fill their buffers, and the noisy tenant spends its burst. */
const SETTLE_MS = 1500;

type Phase = 'alone' | 'beside both' | 'writer limited';

export interface Timing {
  readonly rounds: number;
  readonly durationMs: number;
}

/** For each phase: p99 of puts and of lists, each with its ratio to alone, and the noisy rate. */
export async function measureNeighbours(
  endpoint: string,
  hasLimits: boolean,
  { rounds, durationMs }: Timing,
): Promise<string[][]> {
  const [quiet, login, lister] = await addTenants(endpoint, ['quiet', 'noisy', 'lister']);
  await asRoot(endpoint, async ({ kv }) => {
    for (let i = 0; i < 20; i++) await kv.put(`/lister/${i}`, new Uint8Array(1e6));
  });
  const connection = await Connection.open(endpoint, quiet?.token);
  const noisy = new Worker(new URL('./noisy.js', import.meta.url), {
    workerData: { endpoint, login },
  });
  const measure = async (phase: Phase): Promise<number[]> => {
    const requestsPerSecond = phase === 'writer limited' ? NOISY_LIMIT : 0;
    if (hasLimits)
      await asRoot(endpoint, ({ tenants }) =>
        tenants.setLimits({ user: 'noisy' }, { requestsPerSecond }),
      );
    const unread = phase === 'alone' ? [] : await listWithoutReading(endpoint, lister?.token);
    const rate = phase === 'alone' ? [0] : once(noisy, 'message');
    if (phase !== 'alone') noisy.postMessage(SETTLE_MS + durationMs);
    await probe(connection, SETTLE_MS);
    const figures = [...(await probe(connection, durationMs)), ...(await rate)];
    for (const each of unread) each.close();
    return figures;
  };
  const samples = new Map<Phase, number[][]>([
    ['alone', []],
    ['beside both', []],
  ]);
  if (hasLimits) samples.set('writer limited', []);
  for (let round = 0; round < rounds; round++) {
    for (const [phase, all] of samples) all.push(await measure(phase));
  }
  connection.close();
  await noisy.terminate();
  const median = (phase: Phase, column: number): number =>
    figureOf(samples.get(phase)?.map((row) => row[column] ?? 0) ?? []).median;
  return [...samples.keys()].map((phase) => [
    phase,
    ...[0, 1].flatMap((column) => [
      short(median(phase, column)),
      (median(phase, column) / median('alone', column)).toFixed(1),
    ]),
    short(median(phase, 2)),
  ]);
}

/** A put and a list in turn, a millisecond apart. Returns the p99 of each in milliseconds. */
async function probe(connection: Connection, durationMs: number): Promise<number[]> {
  const kinds = [
    { path: PUT, request: putOf('/quiet/key'), times: new LatencyHistogram() },
    { path: RANGE, request: listOf('quiet'), times: new LatencyHistogram() },
  ];
  for (const endMs = performance.now() + durationMs; performance.now() < endMs;) {
    for (const { path, request, times } of kinds) {
      const startMs = performance.now();
      await call(connection, path, request);
      times.add((performance.now() - startMs) * 1000);
      await sleep(1);
    }
  }
  return kinds.map(({ times }) => times.percentileUs(0.99) / 1000);
}

function listWithoutReading(endpoint: string, token: string | undefined): Promise<Connection[]> {
  const ignored = { onMessage: () => undefined, onEnd: () => undefined };
  const open = async (): Promise<Connection> => {
    const connection = await Connection.open(endpoint, token);
    connection.pause();
    for (let i = 0; i < UNREAD_LISTS; i++) connection.unary(RANGE, listOf('lister'), ignored);
    return connection;
  };
  return Promise.all(Array.from({ length: UNREAD_CONNECTIONS }, open));
}

function listOf(user: string): Uint8Array {
  return encodeRangeRequest(
    createRangeRequest({ key: utf8Bytes(`/${user}/`), rangeEnd: utf8Bytes(`/${user}0`) }),
  );
}
