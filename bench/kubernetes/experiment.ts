// The experiment `kubernetes`: three members with mutual TLS under a real kube-apiserver. Times are
// those that a client of the API server sees. All programs run at once, each under its own API
// server, and take turns, so that the machine's noise affects them alike.

import { setTimeout as sleep } from 'node:timers/promises';
import { at } from '../../lib/base/assert.ts';
import { Prng } from '../../lib/base/prng.ts';
import { kubernetesAssets } from '../../test/kubernetes/assets.ts';
import { type ControlPlane, startApiServer } from '../../test/kubernetes/control-plane.ts';
import { stopRunning } from '../../test/kubernetes/processes.ts';
import { until } from '../../test/support/until.ts';
import { Connection } from '../load/connection.ts';
import { memoryOfEach, usageOf } from '../load/process-usage.ts';
import { compact } from '../runner/admin.ts';
import { findLeader } from '../runner/failover.ts';
import { type TlsFiles, withSecureCluster } from '../runner/mutual-tls.ts';
import type { Side } from '../runner/requests.ts';
import { orderOf } from '../runner/rounds.ts';
import type { Cluster } from '../runner/server-processes.ts';
import { ApiClient } from './api-client.ts';
import { createTemplates, PODS, podName, storePods } from './stored-pods.ts';
import { type WriteLoad, writeDuring } from './watched-writes.ts';
import type { WriteFigures } from './write-figures.ts';

const MEMBERS = 3;
/** As kubeadm sets them. It also leaves gRPC and HTTP on one port. */
const MEMBER_FLAGS = ['--snapshot-count=10000', '--watch-progress-notify-interval=5s'];

const LEASE_COUNT = 100;
const LEASE_WRITES: WriteLoad = {
  collection: '/apis/coordination.k8s.io/v1/namespaces/default/leases',
  // Much more would saturate two processors, and latency would be the wait for one.
  perSecond: 50,
  nameOf: (number) => `lease-${number % LEASE_COUNT}`,
};
const POD_UPDATES_PER_SECOND = 50;

const WARM_UP_WRITES: WriteLoad = { ...LEASE_WRITES, perSecond: 100 };
const WARM_UP_MS = 30_000;
const WRITES_MS = 60_000;
const WRITES_WITH_PODS_MS = 20_000;
const SETTLE_MS = 5000;
const POD_UPDATES_MS = 60_000;
const POD_UPDATE_TURNS = 4;
const START_MS_MAX = 300_000;
const COMPACTION_MS_MIN = 5000;
/** The API server compacts only old revisions, from which none of its watches has to resume. */
const KEPT_REVISIONS = 1000;
const BEFORE_KILL_MS = 2000;
const AFTER_KILL_MS = 10_000;
/** etcd's pause depends on a random election timeout. */
const KILLS = 3;

interface Contender extends Side {
  readonly cluster: Cluster;
  /** A connection to each member, which bypasses the API server. */
  readonly stores: readonly Connection[];
  readonly plane: ControlPlane;
  readonly api: ApiClient;
  /** The periods in which all members ran, so that nothing may have failed. */
  readonly periods: WriteFigures[];
}

export async function runKubernetes(
  sides: readonly Side[],
  podCount: number,
  started: readonly Contender[] = [],
): Promise<void> {
  if (!Number.isInteger(podCount) || podCount < 1) throw new Error('give a number of Pods');
  const side = sides[started.length];
  if (side === undefined) return measure(started, podCount);
  const assets = await kubernetesAssets();
  const use = async (cluster: Cluster, files: TlsFiles): Promise<void> => {
    const stores = await Promise.all(cluster.endpoints.map((url) => Connection.open(url)));
    try {
      const plane = await startApiServer(assets, cluster.directory, storageFlags(cluster, files));
      const api = new ApiClient(plane.kubeconfig);
      const contender = { ...side, cluster, stores, plane, api, periods: [] };
      await runKubernetes(sides, podCount, [...started, contender]).finally(() => api.disconnect());
    } finally {
      for (const store of stores) store.close();
      await stopRunning();
    }
  };
  await withSecureCluster(side.binary, MEMBERS, use, MEMBER_FLAGS);
}

function storageFlags({ secureEndpoints }: Cluster, { cert, key }: TlsFiles): string[] {
  return [
    `--etcd-servers=${secureEndpoints.join()}`,
    ...[`--etcd-cafile=${cert}`, `--etcd-certfile=${cert}`, `--etcd-keyfile=${key}`],
    // The round compacts at a time of its own choice.
    '--etcd-compaction-interval=0',
  ];
}

/** Outside the leader's kill, a failed write or a missed event fails the round at its end. */
async function measure(all: readonly Contender[], podCount: number): Promise<void> {
  await measureWrites(all);
  for (const one of all) await measureStart(one, podCount);
  await measurePodUpdates(all, podCount);
  await measureCompaction(all);
  for (let kill = 0; kill < KILLS; kill++) {
    for (const one of all) await measureLeaderKill(one);
  }
  for (const { name, periods, emit } of all) {
    const sum = (count: 'failedCount' | 'endedWatchCount'): number =>
      periods.reduce((total, period) => total + period[count], 0);
    emit('errors', sum('failedCount'));
    // The API server ends a watch whose client is slow for a moment, and that loses no event.
    emit('ended watches', sum('endedWatchCount'));
    const loss = periods.find(({ failedCount, missedCount }) => failedCount + missedCount > 0);
    if (loss !== undefined) throw new Error(`against ${name}: ${loss.problem}`);
  }
}

async function writeFaultlessly(
  { api, periods }: Contender,
  load: WriteLoad,
  work: () => Promise<unknown>,
): Promise<WriteFigures> {
  const figures = await writeDuring(api, load, work);
  periods.push(figures);
  return figures;
}

function writeInterleaved(
  all: readonly Contender[],
  load: WriteLoad,
  durationMs: number,
): Promise<WriteFigures[]> {
  const wait = (): Promise<void> => sleep(durationMs);
  return Promise.all(
    all.map((one, i) => writeFaultlessly(one, { ...load, phase: i / all.length }, wait)),
  );
}

async function measureWrites(all: readonly Contender[]): Promise<void> {
  for (const { api } of all) {
    await until('the default namespace', () => api.request('GET', '/api/v1/namespaces/default'));
    for (let number = 0; number < LEASE_COUNT; number++) {
      const metadata = { name: LEASE_WRITES.nameOf(number) };
      await api.request('POST', LEASE_WRITES.collection, { metadata });
    }
  }
  await writeInterleaved(all, WARM_UP_WRITES, WARM_UP_MS);
  const figures = await writeInterleaved(all, LEASE_WRITES, WRITES_MS);
  for (const [i, { cluster, emit }] of all.entries()) {
    const { p50Ms, p99Ms, eventP99Ms } = at(figures, i);
    emit('p50 ms', p50Ms);
    emit('p99 ms', p99Ms);
    emit('events: p99 ms', eventP99Ms);
    emit('before the Pods: anonymous MB', memoryOfEach(cluster.pids).anonymousBytes / 1e6);
  }
}

async function measureStart(one: Contender, podCount: number): Promise<void> {
  const { cluster, stores, plane, api, emit } = one;
  const templates = await createTemplates(api, at(stores, 0), podCount);
  api.disconnect();
  await plane.stopServer();
  await storePods(stores, templates, podCount);
  await cluster.idleRssBytes();
  const startMs = performance.now();
  await plane.startServer();
  // A ready API server still refuses lists from its cache until that holds all Pods.
  const list = (): Promise<string> =>
    api.request('GET', '/api/v1/namespaces/none/pods?resourceVersion=0');
  await until("the API server's cache of Pods", list, START_MS_MAX);
  emit('API server start, s', (performance.now() - startMs) / 1000);
  await sleep(SETTLE_MS);
}

/** In turns, because the updates of two API servers at once would saturate two processors. */
async function measurePodUpdates(all: readonly Contender[], podCount: number): Promise<void> {
  const tallies = all.map((one) => ({ one, random: new Prng(3), cpuSeconds: 0 }));
  for (let turn = 0; turn < POD_UPDATE_TURNS; turn++) {
    for (const tally of orderOf(tallies, turn)) {
      const { cluster, emit } = tally.one;
      const nameOf = (): string => podName(tally.random.below(podCount));
      const load = { collection: PODS, perSecond: POD_UPDATES_PER_SECOND, nameOf };
      const before = usageOf(cluster.pids).cpuSeconds;
      await writeFaultlessly(tally.one, load, () => sleep(POD_UPDATES_MS / POD_UPDATE_TURNS));
      tally.cpuSeconds += usageOf(cluster.pids).cpuSeconds - before;
      if (turn < POD_UPDATE_TURNS - 1) continue;
      emit('Pod updates: CPU s', tally.cpuSeconds);
      const { anonymousBytes, mappedBytes } = memoryOfEach(cluster.pids);
      emit('with the Pods: anonymous MB', anonymousBytes / 1e6);
      emit('with the Pods: mapped MB', mappedBytes / 1e6);
    }
  }
}

async function measureCompaction(all: readonly Contender[]): Promise<void> {
  await writeInterleaved(all, LEASE_WRITES, SETTLE_MS);
  const controls = await writeInterleaved(all, LEASE_WRITES, WRITES_WITH_PODS_MS);
  for (const [i, one] of all.entries()) {
    one.emit('with the Pods: p99 ms', at(controls, i).p99Ms);
    const { p99Ms } = await writeFaultlessly(one, LEASE_WRITES, () =>
      Promise.all([compact(at(one.stores, 0), true, KEPT_REVISIONS), sleep(COMPACTION_MS_MIN)]),
    );
    one.emit('compaction: p99 ms', p99Ms);
    await one.cluster.idleRssBytes();
  }
}

async function measureLeaderKill({ cluster, api, emit }: Contender): Promise<void> {
  const leader = await findLeader(cluster);
  const figures = await writeDuring(api, LEASE_WRITES, async () => {
    await sleep(BEFORE_KILL_MS);
    await cluster.kill(leader);
    await sleep(AFTER_KILL_MS);
  });
  emit('leader killed: pause ms', figures.pauseMs);
  emit('leader killed: failed writes', figures.failedCount);
  emit('leader killed: missed events', figures.missedCount);
  emit('leader killed: ended watches', figures.endedWatchCount);
  await cluster.restart(leader);
  await cluster.idleRssBytes();
}
