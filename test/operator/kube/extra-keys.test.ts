// Goal: an EtcdUser's Secret has the endpoint and the named keys, in as few writes as possible, and
// no key of others is lost. Method: the real planner and edges, on a server that speaks the
// Kubernetes API. A failure means a program with a stale certificate, or a needless restart.
import { X509Certificate } from 'node:crypto';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type EtcdUser, validateUser } from '../../../operator/api/etcd-user.ts';
import { plainConnection } from '../../../operator/kube/connection.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import { UserObjects } from '../../../operator/kube/user-objects.ts';
import { credentialsOf } from '../../../operator/reconcile/users/credentials.ts';
import { planUser } from '../../../operator/reconcile/users/plan.ts';
import { exampleCluster } from '../../support/cluster-examples.ts';
import { FakeApiServer } from './fake-api-server.ts';

const SECRETS = '/api/v1/namespaces/db/secrets';
const DAY_MS = 86_400_000;
const TLS = { tls: { client: { auto: true } } };
const ENDPOINT = {
  endpoints: 'http://main-client.db.svc:2379',
  host: 'main-client.db.svc',
  port: '2379',
};
const FILES = [
  { name: 'client.crt', from: 'tls.crt' },
  { name: 'client.key', from: 'tls.key' },
  { name: 'roots.pem', from: 'ca.crt' },
];
const OWNED = { name: 'ada-etcd', ownerReferences: [{ uid: 'uid-ada', controller: true }] };
const { signal } = new AbortController();

let server: FakeApiServer;
let connection: ReturnType<typeof plainConnection>;
let api: KubeApi;

beforeEach(async () => {
  server = new FakeApiServer();
  connection = plainConnection(await server.start());
  api = new KubeApi(new Rest(connection));
});

afterEach(async () => {
  connection.close();
  await server.stop();
});

function userOf(secretKeys): EtcdUser {
  return {
    apiVersion: 'etcd-ts.io/v1alpha1',
    kind: 'EtcdUser',
    metadata: { name: 'ada', namespace: 'db', uid: 'uid-ada' },
    spec: { clusterName: 'main', ...(secretKeys && { secretKeys }) },
    status: { username: 'ada' },
  };
}

/** Runs a new operator until it rests. Returns the events of its writes, and the last reason. */
async function reconcile(secretKeys, spec = {}, nowMs = Date.now()): Promise<string[]> {
  const secrets = new TlsSecrets(api);
  const objects = new UserObjects({ api, secrets, logins: new LoginSecrets(api) });
  const user = userOf(secretKeys);
  const cluster = { ...exampleCluster(spec), metadata: { name: 'main', namespace: 'db' } };
  const credentials = credentialsOf(cluster);
  const account = { roles: ['ada'], permissions: [], isLetIn: true };
  const said: string[] = [];
  while (said.length < 5) {
    const read =
      credentials === 'brought' ? {} : await objects.secretsOf(user, credentials, signal);
    const seen = { user, cluster, all: [user], account, ...read };
    const { acts, status } = planUser(seen, said.length === 0 ? nowMs : Date.now());
    if (acts.length === 0) return [...said, status.conditions[0].reason];
    for (const act of acts) await objects.perform(user, act, signal);
    said.push(...acts.map(({ event }) => event.reason));
  }
  return said;
}

/** Creates or replaces the CA, and reissues the certificate that users follow. */
async function issueAuthority(): Promise<void> {
  const templates = {
    'main-client-ca': { uses: ['sign'] },
    'main-client-tls': { uses: ['clientAuth'], authority: 'main-client-ca' },
  };
  for (const [name, rest] of Object.entries(templates)) {
    const metadata = { name, namespace: 'db' };
    const template = { metadata, commonName: name, names: [], lifetimeMs: 900 * DAY_MS, ...rest };
    const uid = server.objects.get(`${SECRETS}/${name}`)?.metadata.uid;
    await new TlsSecrets(api).issue({ template, uid }, signal);
  }
}

function stored(name = 'ada-etcd'): Record<string, string> {
  const entries = Object.entries(server.objects.get(`${SECRETS}/${name}`).data);
  return Object.fromEntries(entries.map(([key, text]) => [key, atob(text)]));
}

function edit(data: Record<string, string>, metadata = {}): void {
  const before = server.objects.get(`${SECRETS}/ada-etcd`) ?? { metadata: OWNED, data: {} };
  const encoded = Object.fromEntries(Object.entries(data).map(([key, text]) => [key, btoa(text)]));
  server.put(SECRETS, {
    kind: 'Secret',
    metadata: { ...before.metadata, ...metadata },
    data: { ...before.data, ...encoded },
  });
}

function expectCopies(): void {
  const data = stored();
  for (const { name, from } of FILES) expect(data[name]).toBe(data[from]);
  expect(data['client.key']).toContain('PRIVATE KEY');
}

it('creates a whole Secret in one write', async () => {
  const keys = [
    { name: 'ETCD_PASSWORD', from: 'password' },
    { name: 'ETCD_URL', from: 'endpoints' },
  ];
  expect(await reconcile(keys)).toEqual(['SecretCreated', 'UserReady']);
  const { password } = stored();
  expect(password).toMatch(/^\S{20,}$/);
  expect(stored()).toEqual({
    ...{ username: 'ada', password, ...ENDPOINT },
    ...{ ETCD_PASSWORD: password, ETCD_URL: ENDPOINT.endpoints },
  });
});

it('leaves a Secret of an earlier release as it is, until secretKeys is set', async () => {
  edit({ username: 'ada', password: 'hush' });
  expect(await reconcile(undefined)).toEqual(['UserReady']);
  expect(await reconcile([])).toEqual(['SecretUpdated', 'UserReady']);
  expect(stored()).toEqual({ username: 'ada', password: 'hush', ...ENDPOINT });
  expect(await reconcile(undefined)).toEqual(['UserReady']);
});

it('adds no key when it renews the certificate of such a Secret', async () => {
  await issueAuthority();
  edit({ 'tls.crt': 'damaged' });
  expect(await reconcile(undefined, TLS)).toEqual(['CertificateIssued', 'UserReady']);
  expect(Object.keys(stored()).sort()).toEqual(['ca.crt', 'tls.crt', 'tls.key']);
});

it('writes the copies together with a renewal and with each step of a rotation', async () => {
  await issueAuthority();
  expect(await reconcile(FILES, TLS)).toEqual(['CertificateIssued', 'UserReady']);
  const first = stored();
  expect(first.endpoints).toBe('https://main-client.db.svc:2379');
  const later = Date.now() + 61 * DAY_MS;
  expect(await reconcile(FILES, TLS, later)).toEqual(['CertificateIssued', 'UserReady']);
  expect(stored()['client.crt']).not.toBe(first['client.crt']);
  expectCopies();
  await issueAuthority();
  const steps = ['CertificateIssued', 'CertificateIssued', 'UserReady'];
  expect(await reconcile(FILES, TLS)).toEqual(steps);
  expect(stored()['roots.pem'].match(/BEGIN/g)).toHaveLength(2);
  expectCopies();
});

it("keeps the signer first in the CA's ca.crt, where Kamaji looks for it", async () => {
  await issueAuthority();
  await issueAuthority();
  const data = stored('main-client-ca');
  expect(data['ca.crt'].match(/BEGIN/g)).toHaveLength(2);
  expect(new X509Certificate(data['ca.crt']).toString()).toBe(data['tls.crt']);
});

it('corrects copies, and removes only those that it made', async () => {
  const keys = [{ name: '.pass', from: 'password' }];
  await reconcile(keys);
  edit({ password: 'another', host: 'wrong', theirs: 'kept' });
  expect(await reconcile(keys)).toEqual(['SecretUpdated', 'UserReady']);
  const rest = { username: 'ada', password: 'another', theirs: 'kept', ...ENDPOINT };
  expect(stored()).toEqual({ ...rest, '.pass': 'another' });
  expect(await reconcile(undefined)).toEqual(['SecretUpdated', 'UserReady']);
  expect(stored()).toEqual(rest);
  edit({}, { annotations: { 'etcd-ts.io/extra-keys': 'password,username=host' } });
  expect(await reconcile(undefined)).toEqual(['SecretUpdated', 'UserReady']);
  expect(stored()).toEqual(rest);
});

it('follows the scheme, and keeps the copy of a password, when TLS is enabled', async () => {
  const keys = [{ name: 'pass', from: 'password' }];
  await issueAuthority();
  await reconcile(keys);
  const { password } = stored();
  expect(await reconcile(keys, TLS)).toEqual(['CertificateIssued', 'UserReady']);
  expect(stored()).toMatchObject({ pass: password, endpoints: 'https://main-client.db.svc:2379' });
});

it('reports a key that the Secret cannot have, and writes the others', async () => {
  const keys = [...FILES, { name: 'user', from: 'username' }];
  expect(await reconcile(keys)).toEqual(['SecretCreated', 'SecretKeyUnavailable']);
  expect(stored()).toMatchObject({ user: 'ada' });
  expect(stored()).not.toHaveProperty(['client.crt']);
  const brought = { tls: { client: { secretRef: { name: 'mine' } } } };
  expect(await reconcile(keys, brought)).toEqual(['SecretKeyUnavailable']);
  expect(await reconcile([], brought)).toEqual(['UserReady']);
});

it('does not write to a Secret of another owner', async () => {
  edit({ username: 'ada', password: 'hush' }, { ownerReferences: [] });
  expect(await reconcile(FILES)).toEqual(['SecretTaken']);
  const act = { kind: 'setExtraKeys', extras: { values: ENDPOINT, copies: {} } };
  await expect(
    new UserObjects({ api, secrets: new TlsSecrets(api), logins: new LoginSecrets(api) }).perform(
      userOf([]),
      act,
      signal,
    ),
  ).rejects.toThrow('has been replaced');
  expect(stored()).toEqual({ username: 'ada', password: 'hush' });
});

it.each([
  ...['tls.key', 'host', 'former.crt', '', '.', '..a', 'a/b', 'a,b', 'a=b'].map((name) => [
    [{ name, from: 'password' }],
  ]),
  [[{ name: 'a', from: 'other' }]],
  [[FILES[0], FILES[0]]],
])('refuses the secretKeys %j', (keys) => {
  expect(validateUser(userOf(keys))).toMatchObject([{ path: expect.stringMatching(/secretKeys/) }]);
});
