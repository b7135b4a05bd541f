// Breaks down the cost of an operation on one loaded member, using a CPU profile by layer and
// kernel counters. The profiler adds about a tenth, so compare shares, not totals.

import { readFileSync } from 'node:fs';
import { type CpuProfile, LAYERS, timeByLayer } from './cpu-profile.ts';
import { runLoad } from './load-process.ts';
import type { Emit } from './samples.ts';
import { Cluster } from './server-processes.ts';

const WARMUP_SECONDS = 2;
const SECONDS = 4;
const FLAGS = ['--enable-pprof'];

/** Cumulative I/O counts from /proc/PID/io, and the server's own fsync count. */
interface Counts {
  readonly reads: number;
  readonly writes: number;
  readonly writtenBytes: number;
  readonly syncs: number;
}

export async function runLayers(
  binary: string,
  load: readonly string[],
  emit: Emit,
): Promise<void> {
  // Layers are identified by module paths, which a bundle does not have.
  process.env['ETCD_TS_UNBUNDLED'] = '1';
  const cluster = await Cluster.start(binary, 1, FLAGS).finally(() => {
    delete process.env['ETCD_TS_UNBUNDLED'];
  });
  try {
    const time = ['--warmup', '0', '--seconds', String(SECONDS)];
    await runLoad(cluster, [...load, '--seconds', String(WARMUP_SECONDS), '--warmup', '0']);
    const before = await countsOf(cluster);
    const report = runLoad(cluster, [...load, ...time]);
    const profile = await takeProfile(cluster, SECONDS - 1);
    const { operations, operationsPerSecond, serverCpuUs } = await report;
    const after = await countsOf(cluster);
    const times = timeByLayer(profile);
    const profiled = operationsPerSecond * (SECONDS - 1);
    for (const layer of LAYERS) emit(`${layer}, us`, (times.get(layer) ?? 0) / profiled);
    emit('main thread, us', [...times.values()].reduce((sum, time) => sum + time, 0) / profiled);
    emit('all threads, us', serverCpuUs);
    emit('read calls', (after.reads - before.reads) / operations);
    emit('write calls', (after.writes - before.writes) / operations);
    emit('bytes written', (after.writtenBytes - before.writtenBytes) / operations);
    emit('log syncs per second', (after.syncs - before.syncs) / SECONDS);
  } finally {
    await cluster.remove();
  }
}

async function countsOf(cluster: Cluster): Promise<Counts> {
  const io = readFileSync(`/proc/${cluster.pids[0]}/io`, 'latin1');
  const metrics = await fetchText(cluster, '/metrics');
  const of = (text: string, name: string): number =>
    Number(new RegExp(`^${name}:? (\\d+)`, 'm').exec(text)?.[1] ?? 0);
  return {
    reads: of(io, 'syscr'),
    writes: of(io, 'syscw'),
    writtenBytes: of(io, 'wchar'),
    syncs: of(metrics, 'etcd_disk_wal_fsync_duration_seconds_count'),
  };
}

async function takeProfile(cluster: Cluster, seconds: number): Promise<CpuProfile> {
  // The profile comes from this same Node.js version.
  return JSON.parse(
    await fetchText(cluster, `/debug/pprof/profile?seconds=${seconds}`),
  ) as CpuProfile;
}

async function fetchText(cluster: Cluster, path: string): Promise<string> {
  const response = await fetch(`http://${cluster.endpoints[0]}${path}`);
  const text = await response.text();
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`);
  return text;
}
