// Goal: an EtcdBackup that somebody creates ends as a file from which a member starts with the same
// keys. Method: the rounds of the operator over HTTP to a small API server; a kubelet that runs the
// containers it is given, with their own arguments, as the program that the image has; and a real
// member. A failure means that operator and agent do not understand each other.
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { resolveSpec } from '../../../operator/api/defaults.ts';
import { API_VERSION } from '../../../operator/api/etcd-cluster.ts';
import { runBackupRound } from '../../../operator/controller/backup-round.ts';
import { BackupObjects } from '../../../operator/kube/backup-objects.ts';
import { decodePod, type Json, listAt, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { EventRecorder } from '../../../operator/kube/event-recorder.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { ObjectStore } from '../../../operator/kube/object-store.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { restoredBy } from '../../../operator/reconcile/backups/report.ts';
import { clusterContext } from '../../../operator/specs/context.ts';
import { buildPod } from '../../../operator/specs/pod.ts';
import { withRestore } from '../../../operator/specs/restoring-pod.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';
import { Tool } from '../../support/tool-process.ts';
import { StepClock } from '../controller/step-clock.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { plainConnection } from './plain-connection.ts';

const GROUP = '/apis/etcd-ts.io/v1alpha1';
const OURS = `${GROUP}/namespaces/db`;
const PODS = '/api/v1/namespaces/db/pods';
const BUCKET = { volume: { claimName: 'backups' } };
const DEFINITIONS = {
  metadata: { name: '', namespace: '', uid: '', resourceVersion: '' },
  resources: [{ name: 'etcdbackups' }, { name: 'etcdbackupschedules' }],
};
const KEY = { namespace: 'db', name: 'main' };

let folder: string;
let member: ServerProcess;
let tool: Tool;
let server: FakeApiServer;
const stop = new AbortController();

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'etcd-ts-backups-'));
  server = new FakeApiServer();
  [member, tool] = await Promise.all([ServerProcess.start(), Tool.make('etcd-ts-backup')]);
  const client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  await client.kv.put('greeting', 'hello');
  client.close();
});

afterAll(async () => {
  stop.abort();
  await Promise.all([member.remove(), server.stop()]);
  tool.remove();
  rmSync(folder, { recursive: true, force: true });
});

/** Runs a container to its end; its mounts are directories, by the names of their volumes. */
async function runContainer(container: Json): Promise<Json> {
  let args = Array.isArray(container['args']) ? container['args'].map(String) : [];
  for (const mount of listAt(container, 'volumeMounts')) {
    const local = join(folder, textAt(mount, 'name') ?? '');
    mkdirSync(local, { recursive: true });
    args = args.map((arg) => arg.replace(textAt(mount, 'mountPath') ?? '', local));
  }
  const { status, stdout, stderr } = await tool.run(
    args.filter((arg) => !/^--(?:report|listen-metrics-url)=/.test(arg)),
  );
  const message = status === 0 ? stdout : stderr;
  return { name: container['name'], state: { terminated: { exitCode: status, message } } };
}

/** What is in the API server. */
function put(plural: string, kind: string, name: string, rest: Json): void {
  server.put(`${OURS}/${plural}`, { apiVersion: API_VERSION, kind, metadata: { name }, ...rest });
}

it('a cluster is saved by the operator, and restored by the Pod of a first member', async () => {
  const connection = plainConnection(await server.start());
  const api = new KubeApi(new Rest(connection));
  server.objects.set(GROUP, DEFINITIONS);
  const conditions = [{ type: 'Available', status: 'True' }];
  const status = { endpoints: [`http://${member.endpoint}`], conditions };
  put('etcdclusters', 'EtcdCluster', 'main', { spec: {}, status });
  put('etcdbackups', 'EtcdBackup', 'one', { spec: { clusterName: 'main', bucket: BUCKET } });
  const log = (): void => {};
  const store = new ObjectStore({ api, namespace: 'db', log, onChange: () => {} });
  await store.start(stop.signal);
  const events = new EventRecorder(api, { log, instance: 'test', signal: stop.signal });
  const ports = {
    backups: new BackupObjects(store, events),
    clock: new StepClock(Date.now()),
    agentImage: 'agent',
  };
  const signals = { stopping: stop.signal, ending: stop.signal };
  const round = async (): Promise<void> => {
    expect(await runBackupRound(ports, KEY, signals)).toMatchObject({ kind: 'done' });
  };

  await round();
  const name = store.caches.Pod.ofCluster('db', 'main')[0]?.metadata.name ?? '';
  const pod = server.objects.get(`${PODS}/${name}`);
  const [container = {}] = listAt(recordAt(pod, 'spec'), 'containers');
  const ended = await runContainer(container);
  server.put(PODS, {
    ...pod,
    metadata: { ...pod?.metadata, name },
    status: { phase: 'Succeeded', containerStatuses: [ended] },
  });
  await expect.poll(() => store.caches.Pod.get('db', name)?.status?.phase).toBe('Succeeded');
  await round();
  const stored = store.caches.EtcdBackup.get('db', 'one')?.status;
  expect(stored).toMatchObject({ phase: 'Succeeded', revision: 2, attempts: 1 });
  expect(server.objects.get(`${PODS}/${name}`)).toBeUndefined();

  const cluster = store.caches.EtcdCluster.get('db', 'main');
  if (cluster === undefined) throw new Error('the cluster is not seen');
  const context = clusterContext(cluster, resolveSpec({}), '3.7.1', 'cluster.local');
  const place = { cluster: 'main', namespace: 'db', member: 'main-a' };
  const { file = '', sha256 = '' } = stored ?? {};
  const first = withRestore(
    buildPod(context, { place, role: 'none', initialCluster: {} }),
    { place, source: { bucket: BUCKET, file, sha256 }, image: 'agent', seenRevision: 5e14 },
    context,
  );
  const [before = {}] = first.spec.initContainers ?? [];
  const prepared = { initContainerStatuses: [await runContainer(before)] };
  const said = restoredBy(
    decodePod({ ...first, metadata: { name: 'a', uid: 'b' }, status: prepared }),
  );
  expect(said).toMatchObject({ file, revision: 5e14 + 1e9 });

  const restored = await ServerProcess.prepare(['--data-dir', join(folder, 'data/data')]);
  try {
    await restored.restart();
    const client = new EtcdClient({ endpoints: [restored.endpoint], ...PATIENT });
    const { kvs } = await client.kv.get('greeting');
    expect(kvs.map(({ value }) => Buffer.from(value).toString())).toEqual(['hello']);
    const { hash } = await client.maintenance.hashKv(restored.endpoint, said?.revision);
    expect(hash).toBe(said?.hash);
    client.close();
  } finally {
    await restored.remove();
    connection.close();
  }
});

it('an operator without rights on backups manages clusters', async () => {
  const other = new FakeApiServer();
  other.objects.set(GROUP, DEFINITIONS);
  other.holding = (request) =>
    request.includes('/etcdbackups') ? Promise.resolve(403) : undefined;
  const connection = plainConnection(await other.start());
  const api = new KubeApi(new Rest(connection));
  const ended = new AbortController();
  const store = new ObjectStore({ api, namespace: 'db', log: () => {}, onChange: () => {} });
  await store.start(ended.signal);
  expect(store.isSynced).toBe(true);
  ended.abort();
  connection.close();
  await other.stop();
});
