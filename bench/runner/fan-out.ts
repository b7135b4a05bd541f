// Experiments with many busy, idle or stalled watchers.

import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '../load/connection.ts';
import { fillKeys } from '../load/fill.ts';
import { Keys } from '../load/keys.ts';
import { EventCounter, PutTimer } from '../load/watch-load.ts';
import { openWatchers } from '../load/watchers.ts';
import { runLoad } from './load-process.ts';
import { LoneMember } from './lone-member.ts';
import type { Emit } from './samples.ts';
import { MANY } from './scenarios.ts';

/** 1 % above the target of a million, so that edge effects of the interval do not cause a miss. */
const EVENTS_PER_SECOND = 1_010_000;
const VALUE_BYTES = 256;
const POLL_MS = 10;
const PACED_RATE = 1000;
const PACED_PUTS = 3000;
// Keys of different lengths are different keys.
const HEALTHY_KEYS = new Keys(32, 10_000);
const BACKLOG_KEYS = new Keys(40, 10_000);
export const ALL_KEYS: { key: Uint8Array; rangeEnd: Uint8Array } = {
  key: Uint8Array.of(0),
  rangeEnd: Uint8Array.of(0),
};

export function runFanOut(binary: string, emit: Emit, watcherCount: number): Promise<void> {
  return LoneMember.run(binary, async ({ cluster }) => {
    const report = await runLoad(cluster, [
      ...['watch-latency', '--conns', '100', '--clients', String(watcherCount)],
      ...['--rate', String(EVENTS_PER_SECOND / watcherCount), '--warmup', '3', '--seconds', '5'],
    ]);
    if (report.errorCount > 0) throw new Error(report.firstError);
    if (report.operations === 0) throw new Error('no event arrived within the counted time');
    emit('rate', report.operationsPerSecond);
    emit('p99 ms', report.p99Us / 1000);
    emit('CPU us per event', report.serverCpuUs);
    emit('CPU us per event, client', report.clientCpuUs);
  });
}

/** Each watches a key of its own, which takes more memory than a shared prefix. */
export function runIdleWatchers(binary: string, emit: Emit, count: number): Promise<void> {
  return LoneMember.run(binary, async (member) => {
    const putRate = async (): Promise<number> => {
      const report = await runLoad(member.cluster, [
        'put',
        ...MANY,
        '--warmup',
        '2',
        '--seconds',
        '3',
      ]);
      if (report.errorCount > 0) throw new Error(report.firstError);
      return report.operationsPerSecond;
    };
    const rateBefore = await putRate();
    const bytesBefore = member.rssBytes;
    const keys = new Keys(40, count);
    const startedAt = performance.now();
    const connections = await member.connectMany(Math.ceil(count / 1000));
    await openWatchers(connections, { count, requestOf: (i) => ({ key: keys.make(i) }) });
    emit('creation seconds', (performance.now() - startedAt) / 1000);
    emit('bytes per watcher', (member.rssBytes - bytesBefore) / count);
    emit('put rate, with to without', (await putRate()) / rateBefore);
  });
}

export function runStalledWatchers(binary: string, emit: Emit, backlog: number): Promise<void> {
  return LoneMember.run(binary, async (member) => {
    const writer = await member.connect();
    const healthy = new EventCounter();
    await openWatchers(await member.connectMany(10), {
      count: HEALTHY_KEYS.count,
      requestOf: (i) => ({ key: HEALTHY_KEYS.make(i) }),
      listener: healthy,
    });
    // The first of the two warms the member up.
    await putPaced(writer, healthy);
    const before = await putPaced(writer, healthy);
    const returning = new EventCounter();
    const [connection] = await stall(member, 1, returning);
    let missed = 0;
    const growthBytes = await member.growthDuring(async () => {
      await stall(member, 999, new EventCounter());
      for (; missed < backlog; missed += BACKLOG_KEYS.count)
        await fillKeys([writer], BACKLOG_KEYS, VALUE_BYTES);
    });
    emit('growth MB', growthBytes / 1e6);
    missed += (await putPaced(writer, healthy)).count;
    healthy.countFrom(performance.now());
    const beside = await putPaced(writer, healthy);
    emit(
      'put p99, with to without',
      beside.histogram.percentileUs(0.99) / before.histogram.percentileUs(0.99),
    );
    emit('healthy p99 ms', healthy.histogram.percentileUs(0.99) / 1000);
    const resumedAt = performance.now();
    connection?.resume();
    await awaitEvents(returning, missed + beside.count);
    emit('catch-up seconds', (performance.now() - resumedAt) / 1000);
  });
}

/** Opens watchers of all keys, ten streams to a connection, and stops reading. */
async function stall(
  member: LoneMember,
  count: number,
  listener: EventCounter,
): Promise<Connection[]> {
  const connections = await member.connectMany(Math.ceil(count / 10));
  await openWatchers(connections, { count, perStream: 1, requestOf: () => ALL_KEYS, listener });
  for (const connection of connections) connection.pause();
  return connections;
}

/** Puts the keys of the healthy watchers for some seconds, and waits for all their events. */
async function putPaced(writer: Connection, healthy: EventCounter): Promise<PutTimer> {
  const seen = healthy.eventCount;
  const puts = new PutTimer(
    writer,
    { keys: HEALTHY_KEYS, valueBytes: VALUE_BYTES },
    PACED_RATE,
    healthy,
  );
  await sleep((1000 * PACED_PUTS) / PACED_RATE);
  puts.stop();
  await awaitEvents(healthy, seen + puts.count);
  return puts;
}

export async function awaitEvents(counter: EventCounter, count: number): Promise<void> {
  while (counter.eventCount < count && counter.errorCount === 0) await sleep(POLL_MS);
  if (counter.errorCount > 0) throw new Error(counter.firstError);
  if (counter.eventCount > count) throw new Error(`${counter.eventCount} events for ${count} puts`);
}
