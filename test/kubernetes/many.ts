// The measure of many clusters: a hundred EtcdClusters of one, the controller over a real API
// server, with members that answer by themselves. How long until all are Ready, and what they cost
// once nothing happens.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { shortSuffix } from '../../operator/api/hash.ts';
import { peerUrl } from '../../operator/api/names.ts';
import { SYSTEM_CLOCK } from '../../operator/cli/system-clock.ts';
import { Controller } from '../../operator/controller/controller.ts';
import type { MemberPort } from '../../operator/controller/ports.ts';
import { CertManager } from '../../operator/kube/cert-manager.ts';
import { ClusterObjects } from '../../operator/kube/cluster-objects.ts';
import { openConnection } from '../../operator/kube/connection.ts';
import { listAt, recordAt, textAt } from '../../operator/kube/decode.ts';
import { EventRecorder } from '../../operator/kube/event-recorder.ts';
import { KubeApi } from '../../operator/kube/kube-api.ts';
import { LoginSecrets } from '../../operator/kube/login-secrets.ts';
import { ObjectStore } from '../../operator/kube/object-store.ts';
import { Rest } from '../../operator/kube/rest.ts';
import { TlsSecrets } from '../../operator/kube/tls-secrets.ts';
import type { MemberEndpoint } from '../../operator/model/observed.ts';
import { freePort } from '../support/free-ports.ts';
import type { Tally } from '../support/tally.ts';
import { until } from '../support/until.ts';
import type { ControlPlane } from './control-plane.ts';
import type { Kube } from './kube.ts';
import { OperatorProcess } from './operator-process.ts';

const COUNT = 100;
const NAMESPACE = 'many';
const CLUSTERS = `/apis/etcd-ts.io/v1alpha1/namespaces/${NAMESPACE}/etcdclusters`;
const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`;
const IDLE_MS = 20_000;

export interface ManyStage {
  readonly tally: Tally;
  readonly kube: Kube;
  readonly plane: ControlPlane;
  readonly folder: string;
}

export async function runMany({ tally, kube, plane, folder }: ManyStage): Promise<void> {
  await kube.create('/api/v1/namespaces', { metadata: { name: NAMESPACE } });
  const counts = { writes: 0, rounds: 0 };
  const stop = new AbortController();
  const { controller, events } = await startController(
    plane.operatorKubeconfig,
    counts,
    stop.signal,
  );
  const readying = readyPods(kube, stop.signal);
  await tally.run(`${COUNT} clusters of one are Ready`, async () => {
    const sinceMs = performance.now();
    for (let index = 0; index < COUNT; index += 1) {
      const metadata = { name: `c${index}` };
      const spec = { replicas: 1, storage: { size: '1Gi' } };
      const body = { apiVersion: 'etcd-ts.io/v1alpha1', kind: 'EtcdCluster', metadata, spec };
      await kube.create(CLUSTERS, body);
    }
    await until('all are Ready', async () => allReady(kube), 180_000);
    return `${((performance.now() - sinceMs) / 1000).toFixed(1)} s, ${counts.writes} writes`;
  });
  await tally.run('and cost next to nothing then', async () => {
    await pause(5_000);
    // Events are written one after the other, behind everything else.
    await events.flush();
    const before = { ...counts, cpu: process.cpuUsage() };
    await pause(IDLE_MS);
    const { user, system } = process.cpuUsage(before.cpu);
    const percent = (user + system) / (IDLE_MS * 10);
    const writes = counts.writes - before.writes;
    if (writes > 0) throw new Error(`${writes} writes`);
    const rounds = counts.rounds - before.rounds;
    return `${percent.toFixed(1)} % of a core, ${rounds} rounds, no writes`;
  });
  stop.abort();
  await readying;
  await controller.stop();
  await tally.run("the operator's own process takes them over", () =>
    measureProcess(plane, folder),
  );
}

/** This process has the memory of the suite, too. For the other one no member answers. */
async function measureProcess(plane: ControlPlane, folder: string): Promise<string> {
  const hostsFile = join(folder, 'no-hosts.json');
  writeFileSync(hostsFile, '{}');
  const operator = new OperatorProcess({
    kubeconfig: plane.operatorKubeconfig,
    hostsFile,
    folder,
    name: 'operator-of-many',
    probes: `127.0.0.1:${await freePort()}`,
    metrics: `127.0.0.1:${await freePort()}`,
    flags: ['--leader-elect=false', `--watch-namespace=${NAMESPACE}`, '--workers=25'],
  });
  try {
    const rounds = (): Promise<number> => operator.figure('controller_runtime_reconcile_total');
    await until('two rounds for each cluster', async () => (await rounds()) >= 2 * COUNT, 180_000);
    const bytes = await operator.figure('process_resident_memory_bytes');
    return `${(bytes / 2 ** 20).toFixed(0)} MiB resident`;
  } finally {
    await operator.process.stop('SIGKILL');
  }
}

async function startController(
  kubeconfig: string,
  counts: { writes: number; rounds: number },
  signal: AbortSignal,
): Promise<{ readonly controller: Controller; readonly events: EventRecorder }> {
  const rest = new Rest(openConnection(kubeconfig), (method) => {
    if (method !== 'GET') counts.writes += 1;
  });
  const api = new KubeApi(rest);
  const log = (): void => {};
  const store = new ObjectStore({
    api,
    namespace: NAMESPACE,
    log,
    onChange: (namespace, name) => controller.enqueue({ namespace, name }),
  });
  const events = new EventRecorder(api, { log, instance: 'many', signal });
  const controller = new Controller({
    kube: new ClusterObjects({
      store,
      events,
      secrets: new TlsSecrets(api),
      logins: new LoginSecrets(api),
      certManager: new CertManager(api),
      clusterDomain: 'cluster.local',
      agentImage: 'agent',
    }),
    member: new WillingMembers(),
    clock: SYSTEM_CLOCK,
    random: Math.random,
    log: { info: log, error: log },
    onRound: () => {
      counts.rounds += 1;
    },
  });
  await store.start(signal);
  return { controller, events };
}

/** Every member is the healthy leader of a cluster of its own. */
class WillingMembers implements MemberPort {
  hashKv(): Promise<number> {
    return Promise.resolve(0);
  }

  status({ name }: MemberEndpoint): ReturnType<MemberPort['status']> {
    const memberId = idOf(name);
    return Promise.resolve({
      kind: 'answered',
      memberId,
      clusterId: clusterIdOf(name),
      leaderId: memberId,
      isLearner: false,
      version: '3.7.0',
      dbSizeBytes: 20_480,
      dbInUseBytes: 20_480,
      raftTerm: 2,
      raftAppliedIndex: 10,
      hasAlarms: false,
    });
  }

  memberList(endpoints: readonly MemberEndpoint[]): ReturnType<MemberPort['memberList']> {
    const [first] = endpoints;
    if (first === undefined) return Promise.resolve({ kind: 'unknown', message: 'nobody' });
    const { name } = first;
    const place = { cluster: clusterOf(name), namespace: NAMESPACE, member: name };
    const entry = { id: idOf(name), name, peerUrls: [peerUrl(place)], isLearner: false };
    return Promise.resolve({ kind: 'known', clusterId: clusterIdOf(name), entries: [entry] });
  }

  silentReport(): ReturnType<MemberPort['silentReport']> {
    return Promise.resolve(undefined);
  }

  alarms(): ReturnType<MemberPort['alarms']> {
    return Promise.resolve([]);
  }

  auth(): ReturnType<MemberPort['auth']> {
    return Promise.reject(new Error('these clusters have no users'));
  }

  loaded(): ReturnType<MemberPort['loaded']> {
    return Promise.reject(new Error('no authority was expected to be replaced'));
  }

  archive(): ReturnType<MemberPort['archive']> {
    return Promise.reject(new Error('these clusters have no archive'));
  }

  isCompacted(): ReturnType<MemberPort['isCompacted']> {
    return Promise.reject(new Error('these clusters are nearly empty'));
  }

  restoreProgress(): ReturnType<MemberPort['restoreProgress']> {
    return Promise.reject(new Error('these clusters are not restored'));
  }

  account(): ReturnType<MemberPort['account']> {
    return Promise.reject(new Error('these clusters have no users'));
  }

  perform(): ReturnType<MemberPort['perform']> {
    return Promise.reject(new Error('nothing was expected to change'));
  }
}

function clusterOf(member: string): string {
  return member.replace(/-[^-]+$/, '');
}

function idOf(name: string): string {
  return Buffer.from(shortSuffix(name)).toString('hex');
}

function clusterIdOf(member: string): string {
  return idOf(clusterOf(member));
}

async function readyPods(kube: Kube, signal: AbortSignal): Promise<void> {
  const done = new Set<string>();
  while (!signal.aborted) {
    for (const pod of await kube.list(PODS)) {
      const name = textAt(recordAt(pod, 'metadata'), 'name') ?? '';
      if (done.has(name)) continue;
      done.add(name);
      const conditions = [{ type: 'Ready', status: 'True' }];
      await kube.patch(`${PODS}/${name}/status`, { status: { phase: 'Running', conditions } });
    }
    if (done.size === COUNT) return;
    await pause(200);
  }
}

async function allReady(kube: Kube): Promise<true | undefined> {
  const clusters = await kube.list(CLUSTERS);
  const ready = clusters.filter((cluster) =>
    listAt(recordAt(cluster, 'status'), 'conditions').some(
      ({ type, status }) => type === 'Ready' && status === 'True',
    ),
  );
  if (ready.length < COUNT) throw new Error(`${ready.length} of ${COUNT}`);
  return true;
}
