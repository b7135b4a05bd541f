// The experiments `busy-writers*`: writers that each wait for their answer, as those of an API
// server do, saturate a cluster. A write counts when its events have been delivered.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { LatencyHistogram } from '../load/latency-histogram.ts';
import { findLeader } from '../runner/failover.ts';
import type { Emit } from '../runner/samples.ts';
import type { ApiServer } from './api-server.ts';
import { type ClusterSize, type ControlPlane, withControlPlane } from './control-plane.ts';
import { usageDuring } from './member-usage.ts';
import { PhaseReport } from './phase-report.ts';

/** An API server allows 200 writes in flight by default, and those of large clusters 1,000. */
export const WRITER_COUNTS: readonly number[] = [200, 1000];

const RENEWAL_PAUSE_MS = 20;

export interface BusyCluster extends ClusterSize {
  /** One follower has all watchers, and the other members all writers. */
  readonly hasWatchedFollower?: true;
}

export function runBusyWriters(
  binary: string,
  emit: Emit,
  size: BusyCluster,
  seconds: number,
): Promise<void> {
  return withControlPlane(binary, size, async (plane) => {
    await plane.fill();
    const isApart = size.hasWatchedFollower === true;
    const watched = isApart ? ((await findLeader(plane.cluster)) + 1) % size.members : undefined;
    await plane.watch(watched);
    const servers = plane.servers.filter((_, position) => position !== watched);
    for (const writerCount of WRITER_COUNTS) {
      await runWriters({ plane, servers, writerCount, seconds }, emit);
    }
  });
}

interface Load {
  readonly plane: ControlPlane;
  readonly servers: readonly ApiServer[];
  readonly writerCount: number;
  readonly seconds: number;
}

async function runWriters(load: Load, emit: Emit): Promise<void> {
  const { plane, writerCount } = load;
  const name = `${writerCount} writers`;
  const report = new PhaseReport(plane);
  const renewals = new LatencyHistogram();
  const startMs = performance.now();
  const endMs = startMs + 1000 * load.seconds;
  let writeCount = 0;
  const usage = await usageDuring(plane.cluster, async () => {
    await report.run(name, 0, async () => {
      const writers = Array.from({ length: writerCount }, (_, i) => updatePods(load, i, endMs));
      const [counts] = await Promise.all([Promise.all(writers), renew(load, renewals, endMs)]);
      writeCount = counts.reduce((sum, count) => sum + count);
    });
    await plane.checkEvents();
  });
  const rate = (1000 * writeCount) / (performance.now() - startMs);
  emit(`${name}: writes with their events, /s`, rate);
  emit(`${name}: processor time of a write, us`, (1000 * usage.cpuMsPerSecond) / rate);
  emit(`${name}: p99 of Lease updates, ms`, renewals.percentileUs(0.99) / 1000);
  report.emitTo(emit);
}

/** Each writer has Pods of its own, so no update conflicts. Returns the number of writes. */
async function updatePods(load: Load, writer: number, endMs: number): Promise<number> {
  const { pods, meter } = load.plane;
  const server = serverOf(load, writer);
  const ownCount = Math.floor(pods.count / load.writerCount);
  const random = new Prng(1 + writer);
  let count = 0;
  for (let dueMs = performance.now(); dueMs < endMs; dueMs = performance.now()) {
    try {
      await server.write(pods, writer * ownCount + random.below(ownCount), dueMs);
      meter.complete('writes', dueMs);
      count++;
    } catch {
      meter.phaseAt(dueMs).failedCalls++;
    }
  }
  return count;
}

/** Nodes count as dead if their Lease objects queue behind the Pods. */
async function renew(load: Load, latencies: LatencyHistogram, endMs: number): Promise<void> {
  const { leases } = load.plane;
  for (let i = 0; performance.now() < endMs; i++) {
    const dueMs = performance.now();
    await serverOf(load, i).write(leases, i % leases.count, dueMs);
    latencies.add(1000 * (performance.now() - dueMs));
    await sleep(RENEWAL_PAUSE_MS);
  }
}

function serverOf({ servers }: Load, number: number): ApiServer {
  return at(servers, number % servers.length);
}
