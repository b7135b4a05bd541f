// Goal: an EtcdUser becomes a user that can do what it says, with a Secret that lets it in, and
// goes again. Method: the real rounds and edges, a server that speaks the Kubernetes API, and a
// real member in the place of the one that the objects name. A failure means a tenant that waits
// for ever.
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { USER_RETRY_MS, USER_ROUND_MS } from '../../../operator/controller/limits.ts';
import { type Look, runUserRound } from '../../../operator/controller/user-round.ts';
import { CertManager } from '../../../operator/kube/cert-manager.ts';
import { ClusterObjects } from '../../../operator/kube/cluster-objects.ts';
import { EventRecorder } from '../../../operator/kube/event-recorder.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { USER_SECRET_AGE_MS } from '../../../operator/kube/limits.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { ObjectStore } from '../../../operator/kube/object-store.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import { UserObjects } from '../../../operator/kube/user-objects.ts';
import { EtcdMembers } from '../../../operator/member/etcd-members.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';
import { FakeApiServer, type StoredObject } from '../kube/fake-api-server.ts';
import { plainConnection } from '../kube/plain-connection.ts';

const OWN = '/apis/etcd-ts.io/v1alpha1/namespaces/db';
const SECRET = '/api/v1/namespaces/db/secrets/ada-etcd';
const KEY = { namespace: 'db', name: 'main' };

const stop = new AbortController();
let api: FakeApiServer;
let member: ServerProcess;
let round: () => ReturnType<typeof runUserRound>;
let marked: () => ReturnType<EtcdMembers['markedUsers']>;
let close: () => void;

beforeAll(async () => {
  api = new FakeApiServer();
  member = await ServerProcess.start(['--bcrypt-cost=4']);
  await switchOn();
  putObjects();
  const connection = plainConnection(await api.start());
  const kubeApi = new KubeApi(new Rest(connection));
  const log = (): void => {};
  const store = new ObjectStore({ api: kubeApi, namespace: 'db', log, onChange: () => {} });
  const events = new EventRecorder(kubeApi, { log, instance: 'test', signal: stop.signal });
  const logins = new LoginSecrets(kubeApi);
  const secrets = new TlsSecrets(kubeApi);
  const rooted = { user: 'root', password: 'secret' };
  const members = new EtcdMembers(undefined, (name) =>
    name === 'db/root' ? rooted : logins.passwordOf(name),
  );
  const url = `http://${member.endpoint}`;
  const login = { cluster: 'db/main', urls: [url], secrets: ['db/root'], isCertified: false };
  const there = [{ name: 'main-a', url, login }];
  const parts = { api: kubeApi, store, events, secrets, logins };
  await store.start(stop.signal);
  const clock = {
    nowMs: () => Date.now(),
    after: () => () => {},
    deadline: (delayMs: number) => AbortSignal.timeout(delayMs * 100),
  };
  const certManager = new CertManager(kubeApi);
  const place = { clusterDomain: 'cluster.local', agentImage: 'none' };
  const ports = {
    users: new UserObjects(parts),
    kube: new ClusterObjects({ ...parts, ...place, certManager }),
    member: {
      account: (_: unknown, ...rest: RestOf<EtcdMembers['account']>) =>
        members.account(there, ...rest),
      perform: (_: unknown, ...rest: RestOf<EtcdMembers['perform']>) =>
        members.perform(there, ...rest),
    },
    clock,
    looked: new Map<string, Look>(),
  };
  const signals = { stopping: stop.signal, ending: stop.signal, awaitMembers: (asked) => asked };
  round = () => runUserRound(ports, KEY, signals);
  marked = () => members.markedUsers(there, stop.signal);
  close = () => {
    members.close();
    connection.close();
  };
});

type RestOf<F> = F extends (first: never, ...rest: infer R) => unknown ? R : never;

afterAll(async () => {
  stop.abort();
  close();
  await api.stop();
  await member.remove();
});

async function switchOn(): Promise<void> {
  const client = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  await client.auth.userAdd('root', 'secret');
  await client.auth.roleAdd('root');
  await client.auth.userGrantRole('root', 'root');
  // As a cluster with certificates had it up to release 0.7.0.
  await client.auth.userAdd('ada', undefined);
  await client.auth.enable();
  client.close();
}

function putObjects(): void {
  // What the server says it has.
  api.put('/apis/etcd-ts.io', {
    metadata: { name: 'v1alpha1' },
    resources: [{ name: 'etcdusers' }],
  });
  api.put(`${OWN}/etcdclusters`, {
    kind: 'EtcdCluster',
    metadata: { name: 'main' },
    spec: { auth: { enabled: true, rootSecretRef: { name: 'root' } } },
    status: { clusterID: 'c1d', conditions: [{ type: 'Authenticated', status: 'True' }] },
  });
  api.put(`${OWN}/etcdusers`, {
    kind: 'EtcdUser',
    metadata: { name: 'ada', generation: 1 },
    spec: { clusterName: 'main', permissions: [{ prefix: '/ada/' }], whenDeleted: 'Delete' },
  });
}

function user(): StoredObject | undefined {
  return api.objects.get(`${OWN}/etcdusers/ada`);
}

async function roundsUntil(isSo: () => boolean): Promise<void> {
  await expect
    .poll(async () => {
      await round();
      return isSo();
    })
    .toBe(true);
}

it('sets a password within a minute of its change in the Secret', async () => {
  await roundsUntil(() => JSON.stringify(user()).includes('UserReady'));
  let rest = await round();
  while (rest.kind !== 'done' || rest.requeueAfterMs < USER_ROUND_MS) rest = await round();
  const secret = api.objects.get(SECRET);
  const data = { ...Object(secret?.['data']), password: btoa('another') };
  api.put('/api/v1/namespaces/db/secrets', { ...secret, data });
  const realNow = Date.now;
  const now = vi.spyOn(Date, 'now').mockImplementation(() => realNow() + rest.requeueAfterMs);
  onTestFinished(() => now.mockRestore());
  await round();
  const credentials = { user: 'ada', password: 'another' };
  const client = new EtcdClient({ endpoints: [member.endpoint], credentials, ...PATIENT });
  onTestFinished(() => client.close());
  await client.kv.put('/ada/a', '0');
  expect(USER_ROUND_MS + USER_SECRET_AGE_MS).toBeLessThan(60_000);
});

it("sets a password within a minute of its change in the user's own Secret", async () => {
  const give = (password: string) =>
    api.put('/api/v1/namespaces/db/secrets', {
      metadata: { name: 'mine' },
      data: { password: btoa(`${password}\n`) },
    });
  give('first');
  const { metadata, spec, ...rest } = user();
  api.put(`${OWN}/etcdusers`, {
    ...rest,
    metadata: { ...metadata, generation: 2 },
    spec: { ...spec, passwordSecret: { name: 'mine' } },
  });
  await roundsUntil(() => api.objects.get(SECRET).data.password === btoa('first'));
  while ((await round()).requeueAfterMs !== USER_ROUND_MS);
  give('second');
  const realNow = Date.now;
  const now = vi.spyOn(Date, 'now').mockImplementation(() => realNow() + USER_ROUND_MS);
  onTestFinished(() => now.mockRestore());
  expect(await round()).toMatchObject({ requeueAfterMs: USER_RETRY_MS });
  await round();
  const credentials = { user: 'ada', password: 'second' };
  const client = new EtcdClient({ endpoints: [member.endpoint], credentials, ...PATIENT });
  onTestFinished(() => client.close());
  await client.kv.put('/ada/a', '0');
  expect(USER_ROUND_MS + USER_SECRET_AGE_MS + USER_RETRY_MS).toBeLessThan(60_000);
});

it('makes the user, its role and its Secret, and cleans up after it', async () => {
  await roundsUntil(() => JSON.stringify(user()).includes('UserReady'));
  const data = Object(api.objects.get(SECRET)?.['data']);
  const [name, password] = [data.username, data.password].map((text: string) =>
    Buffer.from(text, 'base64').toString(),
  );
  const credentials = { user: name ?? '', password: password ?? '' };
  const client = new EtcdClient({ endpoints: [member.endpoint], credentials, ...PATIENT });
  await client.kv.put('/ada/a', '1');
  await expect(client.kv.put('/bob/a', '1')).rejects.toThrow('permission denied');
  client.close();
  expect(await marked()).toEqual({ kind: 'known', names: ['ada'] });
  const now = user();
  if (now === undefined) throw new Error('there is no user');
  const metadata = { ...now.metadata, deletionTimestamp: '2026-01-01T00:00:00Z' };
  api.put(`${OWN}/etcdusers`, { ...now, metadata });
  const finalizers = (): unknown => user()?.metadata['finalizers'];
  await roundsUntil(() => JSON.stringify(finalizers() ?? []) === '[]');
  const root = { user: 'root', password: 'secret' };
  const admin = new EtcdClient({ endpoints: [member.endpoint], credentials: root, ...PATIENT });
  expect((await admin.auth.userList()).users).toEqual(['root']);
  expect((await admin.kv.get('/ada/', { prefix: true })).kvs).toEqual([]);
  expect(await marked()).toEqual({ kind: 'known', names: [] });
  admin.close();
});
