// The experiment `kubernetes`: three members with mutual TLS under a real kube-apiserver. Times are
// those that a client of the API server sees.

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
import type { Emit } from '../runner/samples.ts';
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
  perSecond: 200,
  nameOf: (number) => `lease-${number % LEASE_COUNT}`,
};
const POD_UPDATES_PER_SECOND = 50;

const WARM_UP_MS = 10_000;
const WRITES_MS = 20_000;
const SETTLE_MS = 5000;
const POD_UPDATES_MS = 60_000;
const START_MS_MAX = 300_000;
const COMPACTION_MS_MIN = 5000;
/** The API server compacts only old revisions, from which none of its watches has to resume. */
const KEPT_REVISIONS = 1000;
const BEFORE_KILL_MS = 2000;
const AFTER_KILL_MS = 12_000;

interface Round {
  readonly cluster: Cluster;
  /** A connection to each member, which bypasses the API server. */
  readonly stores: readonly Connection[];
  readonly plane: ControlPlane;
  readonly api: ApiClient;
  readonly emit: Emit;
  /** For the periods in which all members run, so that nothing may fail. */
  readonly writeFaultlessly: (
    load: WriteLoad,
    work: () => Promise<unknown>,
  ) => Promise<WriteFigures>;
}

export async function runKubernetes(binary: string, emit: Emit, podCount: number): Promise<void> {
  if (!Number.isInteger(podCount) || podCount < 1) throw new Error('give a number of Pods');
  const assets = await kubernetesAssets();
  const use = async (cluster: Cluster, files: TlsFiles): Promise<void> => {
    try {
      const plane = await startApiServer(assets, cluster.directory, storageFlags(cluster, files));
      await measure(cluster, plane, emit, podCount);
    } finally {
      await stopRunning();
    }
  };
  await withSecureCluster(binary, MEMBERS, use, MEMBER_FLAGS);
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
async function measure(
  cluster: Cluster,
  plane: ControlPlane,
  emit: Emit,
  podCount: number,
): Promise<void> {
  const stores = await Promise.all(cluster.endpoints.map((endpoint) => Connection.open(endpoint)));
  const api = new ApiClient(plane.kubeconfig);
  const periods: WriteFigures[] = [];
  const writeFaultlessly: Round['writeFaultlessly'] = async (load, work) => {
    const figures = await writeDuring(api, load, work);
    periods.push(figures);
    return figures;
  };
  const round = { cluster, stores, plane, api, emit, writeFaultlessly };
  try {
    await measureWrites(round);
    await measureStart(round, podCount);
    await measurePodUpdates(round, podCount);
    await measureCompaction(round);
    await measureLeaderKill(round);
  } finally {
    api.disconnect();
    for (const store of stores) store.close();
  }
  const sum = (count: 'failedCount' | 'endedWatchCount'): number =>
    periods.reduce((total, period) => total + period[count], 0);
  emit('errors', sum('failedCount'));
  // The API server ends a watch whose client is slow for a moment, and that loses no event.
  emit('ended watches', sum('endedWatchCount'));
  const loss = periods.find(({ failedCount, missedCount }) => failedCount + missedCount > 0);
  if (loss !== undefined) throw new Error(loss.problem);
}

async function measureWrites({ cluster, api, emit, writeFaultlessly }: Round): Promise<void> {
  await until('the default namespace', () => api.request('GET', '/api/v1/namespaces/default'));
  for (let number = 0; number < LEASE_COUNT; number++) {
    const metadata = { name: LEASE_WRITES.nameOf(number) };
    await api.request('POST', LEASE_WRITES.collection, { metadata });
  }
  await writeFaultlessly(LEASE_WRITES, () => sleep(WARM_UP_MS));
  const { p50Ms, p99Ms, eventP99Ms } = await writeFaultlessly(LEASE_WRITES, () => sleep(WRITES_MS));
  emit('p50 ms', p50Ms);
  emit('p99 ms', p99Ms);
  emit('events: p99 ms', eventP99Ms);
  emit('before the Pods: anonymous MB', memoryOfEach(cluster.pids).anonymousBytes / 1e6);
}

async function measureStart(round: Round, podCount: number): Promise<void> {
  const { cluster, stores, plane, api, emit } = round;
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

async function measurePodUpdates(round: Round, podCount: number): Promise<void> {
  const { cluster, emit, writeFaultlessly } = round;
  const random = new Prng(3);
  const nameOf = (): string => podName(random.below(podCount));
  const load = { collection: PODS, perSecond: POD_UPDATES_PER_SECOND, nameOf };
  const before = usageOf(cluster.pids).cpuSeconds;
  await writeFaultlessly(load, () => sleep(POD_UPDATES_MS));
  emit('Pod updates: CPU s', usageOf(cluster.pids).cpuSeconds - before);
  const { anonymousBytes, mappedBytes } = memoryOfEach(cluster.pids);
  emit('with the Pods: anonymous MB', anonymousBytes / 1e6);
  emit('with the Pods: mapped MB', mappedBytes / 1e6);
}

async function measureCompaction({ stores, emit, writeFaultlessly }: Round): Promise<void> {
  await writeFaultlessly(LEASE_WRITES, () => sleep(SETTLE_MS));
  const control = await writeFaultlessly(LEASE_WRITES, () => sleep(COMPACTION_MS_MIN));
  emit('with the Pods: p99 ms', control.p99Ms);
  const { p99Ms } = await writeFaultlessly(LEASE_WRITES, () =>
    Promise.all([compact(at(stores, 0), true, KEPT_REVISIONS), sleep(COMPACTION_MS_MIN)]),
  );
  emit('compaction: p99 ms', p99Ms);
}

async function measureLeaderKill({ cluster, api, emit }: Round): Promise<void> {
  const figures = await writeDuring(api, LEASE_WRITES, async () => {
    await sleep(BEFORE_KILL_MS);
    await cluster.kill(await findLeader(cluster));
    await sleep(AFTER_KILL_MS);
  });
  emit('leader killed: pause ms', figures.pauseMs);
  emit('leader killed: failed writes', figures.failedCount);
  emit('leader killed: missed events', figures.missedCount);
  emit('leader killed: ended watches', figures.endedWatchCount);
}
