// Log archive experiments: the cost to writers, the lag and the restore time. They run only on our
// server, with the archive in a folder on the same disk.

import { execFile } from 'node:child_process';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { metricValue } from '../../operator/member/metrics-text.ts';
import type { LoadReport } from '../load/load.ts';
import { fill, runLoad } from './load-process.ts';
import type { Emit } from './samples.ts';
import { Cluster } from './server-processes.ts';

const PUT_RATE = 5_000;
/** Three intervals of the archive. */
const LOAD_SECONDS = 15;
/** The log of a restore: ten minutes at that rate, written faster. */
const LOG_PUTS = 600 * PUT_RATE;
const BASE_VALUE_BYTES = 1_024;
const POLL_MS = 250;
const VERIFIED_MS_MAX = 600_000;
const PUTS = ['put', '--val-size', '256', '--conns', '10', '--clients', '500'];

/** Three members at a fixed rate, without an archive and with one. */
export async function runArchiveCost(binary: string, emit: Emit): Promise<void> {
  const cluster = await Cluster.start(binary, 3);
  const load = (): Promise<LoadReport> =>
    runLoad(cluster, [
      ...PUTS,
      '--rate',
      `${PUT_RATE}`,
      '--seconds',
      `${LOAD_SECONDS}`,
      '--warmup',
      '3',
    ]);
  try {
    const without = await load();
    await startArchive(cluster, []);
    const loading = load();
    let lagSeconds = 0;
    while ((await Promise.race([loading, sleep(POLL_MS * 4)])) === undefined) {
      lagSeconds = Math.max(lagSeconds, await largest(cluster, 'lag_seconds'));
    }
    const archived = await loading;
    emit('lag seconds', lagSeconds);
    emit(
      'rate lost, %',
      100 * Math.max(0, 1 - archived.operationsPerSecond / without.operationsPerSecond),
    );
    emit('CPU per put, with to without', archived.serverCpuUs / without.serverCpuUs);
    emit('p99, with to without', archived.p99Us / without.p99Us);
  } finally {
    await cluster.remove();
  }
}

/** From `etcdutl restore` of a base and its log until the restored member serves. */
export async function runArchiveRestore(
  binary: string,
  emit: Emit,
  mebibytes: number,
): Promise<void> {
  const cluster = await Cluster.start(binary, 1);
  try {
    await fill(cluster, (mebibytes * 2 ** 20) / BASE_VALUE_BYTES, [
      '--val-size',
      `${BASE_VALUE_BYTES}`,
    ]);
    // A member buffers 64 MiB for the archive, which the puts below would fill in seconds.
    emit(
      'base and verification seconds',
      await startArchive(cluster, ['--archive-interval', '200ms']),
    );
    const baseSeconds = await largest(cluster, 'base_timestamp_seconds');
    await fill(cluster, LOG_PUTS, ['--val-size', '256']);
    if ((await largest(cluster, 'base_timestamp_seconds')) !== baseSeconds) {
      throw new Error('a later base would spare the restore a part of the log');
    }
    await cluster.stopMembers();
    const dataDir = path.join(cluster.directory, 'm0');
    await rm(dataDir, { recursive: true });
    const startedAt = performance.now();
    const argv = ['restore', '--archive', archiveOf(cluster), '--data-dir', dataDir];
    await promisify(execFile)(path.join(path.dirname(binary), 'etcdutl'), argv);
    await cluster.startMembers();
    emit('restore seconds', (performance.now() - startedAt) / 1000);
  } finally {
    await cluster.remove();
  }
}

/** Restarts the members with an archive; resolves with the seconds until its base is verified. */
async function startArchive(cluster: Cluster, flags: readonly string[]): Promise<number> {
  await cluster.stopMembers();
  await cluster.startMembers(['--archive-url', pathToFileURL(archiveOf(cluster)).href, ...flags]);
  const startedAt = performance.now();
  while ((await largest(cluster, 'verified_base_timestamp_seconds')) === 0) {
    if (performance.now() - startedAt > VERIFIED_MS_MAX) throw new Error('no base was verified');
    await sleep(POLL_MS);
  }
  return (performance.now() - startedAt) / 1000;
}

function archiveOf(cluster: Cluster): string {
  return path.join(cluster.directory, 'archive');
}

/** The maximum of an archive metric over all members. */
async function largest(cluster: Cluster, name: string): Promise<number> {
  const figures = cluster.endpoints.map(async (endpoint) => {
    const metrics = await (await fetch(`http://${endpoint}/metrics`)).text();
    return metricValue(metrics, `etcd_archive_${name}`) ?? 0;
  });
  return Math.max(...(await Promise.all(figures)));
}
