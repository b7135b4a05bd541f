// Goal: an EtcdUser's Secret has its password, the endpoint and what the spec adds, in as few
// writes as possible, and nothing of others is lost. Method: user-bench.ts. A failure means a
// program that cannot log in, or a needless restart.
import { X509Certificate } from 'node:crypto';
import { beforeEach, expect, it } from 'vitest';
import { validateUser } from '../../../operator/api/etcd-user.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import { UserSecretStore } from '../../../operator/kube/user-secrets.ts';
import { DAY_MS, newAuthority, OF_USER, UserBench } from './user-bench.ts';

const ENDPOINT = {
  endpoints: 'http://main-client.db.svc:2379',
  host: 'main-client.db.svc',
  port: '2379',
  hostPort: 'main-client.db.svc:2379',
};
const FILES = [
  { name: 'client.crt', from: 'tls.crt' },
  { name: 'client.key', from: 'tls.key' },
  { name: 'roots.pem', from: 'ca.crt' },
];
const GIVEN = { passwordSecret: { name: 'mine' } };
const NAME_RECORDED = 'SecretUpdated';
const UPDATED = ['SecretUpdated', 'UserReady'];
const { signal } = new AbortController();

let bench: UserBench;

beforeEach(async () => {
  bench = await UserBench.start();
});

async function enableTls(): Promise<void> {
  const authority = await newAuthority();
  bench.cluster.spec = { tls: { client: { auto: true } } };
  bench.setAuthority(authority);
  await bench.setServer(authority);
}

it('creates a whole Secret in one write', async () => {
  const secretKeys = [
    { name: 'ETCD_PASSWORD', from: 'password' },
    { name: 'ETCD_URL', from: 'endpoints' },
  ];
  expect(await bench.reconcile({ secretKeys })).toEqual(['SecretCreated', 'UserReady']);
  const { password } = bench.stored();
  expect(password).toMatch(/^\S{20,}$/);
  expect(bench.stored()).toEqual({
    ...{ username: 'ada', password, ...ENDPOINT },
    ...{ ETCD_PASSWORD: password, ETCD_URL: ENDPOINT.endpoints },
  });
});

it('completes a Secret of an earlier release in one write, and keeps its password', async () => {
  await enableTls();
  bench.edit('ada-etcd', { username: 'ada', password: 'hush' }, OF_USER);
  expect(await bench.reconcile()).toEqual([NAME_RECORDED, 'CertificateIssued', 'UserReady']);
  expect(Object.keys(bench.stored()).sort().join()).toBe(
    'ca.crt,endpoints,host,hostPort,password,port,tls.crt,tls.key,username',
  );
  expect(bench.stored()).toMatchObject({
    password: 'hush',
    endpoints: 'https://main-client.db.svc:2379',
  });
});

it.each([
  [{ ignoreCommonName: true }, {}],
  [{ clientCertAuth: false }, {}],
  [{ enabled: false }, {}],
  [{}, { secretKeys: [{ name: 'pass', from: 'password' }] }],
])('adds a password to a certificate of 0.7.0 only with %j and %j', async (client, spec) => {
  await enableTls();
  await bench.reconcile();
  delete bench.object().data.username;
  delete bench.object().data.password;
  expect(await bench.reconcile()).toEqual(['UserReady']);
  bench.cluster.status = { clusterID: 'a', encrypted: ['client'] };
  bench.cluster.spec = { tls: { client: { auto: true, ...client } } };
  expect(await bench.reconcile(spec)).toEqual(UPDATED);
  expect(bench.stored().password).toMatch(/^\S{20,}$/);
});

it('does not add a user of 0.7.0 again just because it gets a Secret', async () => {
  await enableTls();
  bench.account = { ...bench.account, isLetIn: false, hasNoPassword: true };
  expect(await bench.reconcile()).toEqual([NAME_RECORDED, 'SecretCreated', 'UserReady']);
  expect(bench.stored()).not.toHaveProperty('password');
});

it('generates another password when the key is emptied', async () => {
  await enableTls();
  await bench.reconcile();
  const before = bench.stored();
  bench.edit('ada-etcd', { password: '' });
  expect(await bench.reconcile()).toEqual(UPDATED);
  expect(bench.stored()).toEqual({ ...before, password: expect.stringMatching(/^\S{20,}$/) });
  expect(bench.stored().password).not.toBe(before.password);
});

it.each([
  { password: 'two words ' },
  { password: 'two words \n' },
  { password: '\uFEFFtwo words \r\n' },
  { username: 'ada\n', password: 'two words ' },
])('copies and follows the password of the Secret %j', async (data) => {
  bench.edit('mine', data);
  expect(await bench.reconcile(GIVEN)).toEqual(['SecretCreated', 'UserReady']);
  expect(bench.stored().password).toBe('two words ');
  bench.edit('mine', { password: 'next' });
  const mine = bench.object('mine');
  expect(await bench.reconcile(GIVEN)).toEqual(UPDATED);
  expect(await bench.reconcile()).toEqual(['UserReady']);
  expect(bench.stored().password).toBe('next');
  expect(bench.object('mine')).toBe(mine);
});

it.each([
  [undefined, 'it does not exist'],
  [{ 'password.txt': 'hush' }, 'it needs the key password, and has password.txt'],
  [{ password: '\n' }, 'it has no password'],
  [{ password: 'x'.repeat(73) }, 'its password has more than 72 bytes'],
  [{ username: 'bob', password: 'hush' }, 'its username is bob, not ada'],
])('reports the Secret %j, keeps the last password, and goes on renewing', async (data, why) => {
  await enableTls();
  if (data !== undefined) bench.edit('mine', data);
  expect(await bench.reconcile(GIVEN)).toEqual(['SecretInvalid']);
  expect(bench.message).toBe(`Secret mine of spec.passwordSecret: ${why}`);
  expect(bench.object()).toBeUndefined();
  await bench.reconcile();
  const { password } = bench.stored();
  const later = Date.now() + 61 * DAY_MS;
  expect(await bench.reconcile(GIVEN, later)).toEqual(['CertificateIssued', 'SecretInvalid']);
  expect(bench.stored().password).toBe(password);
});

it('refuses its own Secret as the source of the password', () => {
  const user = bench.userOf({ passwordSecret: { name: 'ada-etcd' } });
  expect(validateUser(user)).toMatchObject([{ path: 'spec.passwordSecret' }]);
});

it('sets labels and annotations, and removes only those that it set', async () => {
  const labels = { team: 'a', 'app.kubernetes.io/name': 'other' };
  const annotations = { 'example.com/reload': '', 'etcd-ts.io/extra-keys': 'other' };
  const spec = { secretTemplate: { labels, annotations } };
  expect(await bench.reconcile(spec)).toEqual(['SecretCreated', 'UserReady']);
  const { metadata } = bench.object();
  expect(metadata.labels).toMatchObject({ team: 'a', 'app.kubernetes.io/name': 'etcd' });
  expect(metadata.annotations['example.com/reload']).toBe('');
  bench.edit('ada-etcd', {}, { labels: { ...metadata.labels, team: 'b', theirs: 'kept' } });
  expect(await bench.reconcile(spec)).toEqual(UPDATED);
  expect(bench.object().metadata.labels.team).toBe('a');
  expect(await bench.reconcile()).toEqual(UPDATED);
  expect(bench.object().metadata.labels).not.toHaveProperty('team');
  expect(bench.object().metadata.labels.theirs).toBe('kept');
  expect(Object.keys(bench.object().metadata.annotations)).toEqual(['etcd-ts.io/extra-keys']);
});

it('writes the copies together with a renewal', async () => {
  await enableTls();
  await bench.reconcile({ secretKeys: FILES });
  const first = bench.stored();
  const said = await bench.reconcile({ secretKeys: FILES }, Date.now() + 61 * DAY_MS);
  expect(said).toEqual(['CertificateIssued', 'UserReady']);
  const data = bench.stored();
  expect(data['client.crt']).not.toBe(first['client.crt']);
  for (const { name, from } of FILES) expect(data[name]).toBe(data[from]);
});

it("keeps the signer first in the CA's ca.crt, where Kamaji looks for it", async () => {
  const metadata = { name: 'main-client-ca', namespace: 'db' };
  const template = { metadata, commonName: 'ca', names: [], lifetimeMs: DAY_MS, uses: ['sign'] };
  const secrets = new TlsSecrets(bench.api);
  await secrets.issue({ template }, signal);
  await secrets.issue({ template, uid: bench.object(metadata.name).metadata.uid }, signal);
  const data = bench.stored(metadata.name);
  expect(data['ca.crt'].match(/BEGIN/g)).toHaveLength(2);
  expect(new X509Certificate(data['ca.crt']).toString()).toBe(data['tls.crt']);
});

it('corrects copies, and removes only those that it made', async () => {
  const spec = { secretKeys: [{ name: '.pass', from: 'password' }] };
  await bench.reconcile(spec);
  bench.edit('ada-etcd', { password: 'another', host: 'wrong', theirs: 'kept' });
  expect(await bench.reconcile(spec)).toEqual(UPDATED);
  const rest = { username: 'ada', password: 'another', theirs: 'kept', ...ENDPOINT };
  expect(bench.stored()).toEqual({ ...rest, '.pass': 'another' });
  expect(await bench.reconcile()).toEqual(UPDATED);
  expect(bench.stored()).toEqual(rest);
  const annotations = { 'etcd-ts.io/extra-keys': 'password,username=host' };
  bench.edit('ada-etcd', {}, { annotations });
  expect(await bench.reconcile()).toEqual(UPDATED);
  expect(bench.stored()).toEqual(rest);
});

it('reports a key that the Secret cannot have, and writes the others', async () => {
  const secretKeys = [...FILES, { name: 'user', from: 'username' }];
  expect(await bench.reconcile({ secretKeys })).toEqual(['SecretCreated', 'SecretKeyUnavailable']);
  expect(bench.stored()).toMatchObject({ user: 'ada' });
  expect(bench.stored()).not.toHaveProperty(['client.crt']);
});

it('does not write to a Secret of another owner', async () => {
  bench.edit('ada-etcd', { username: 'ada', password: 'hush' });
  expect(await bench.reconcile({ secretKeys: FILES })).toEqual(['SecretTaken']);
  const { api } = bench;
  const store = new UserSecretStore({ api, logins: new LoginSecrets(api) });
  const act = { metadata: { name: 'ada-etcd', namespace: 'db' }, login: { username: 'ada' } };
  await expect(store.write(bench.userOf({}), act, signal)).rejects.toThrow('has been replaced');
  expect(bench.stored()).toEqual({ username: 'ada', password: 'hush' });
});

it.each([
  ...['tls.key', 'host', 'former.crt', '', '.', '..a', 'a/b', 'a,b', 'a=b'].map((name) => [
    [{ name, from: 'password' }],
  ]),
  [[{ name: 'a', from: 'other' }]],
  [[FILES[0], FILES[0]]],
])('refuses the secretKeys %j', (secretKeys) => {
  const problems = validateUser(bench.userOf({ secretKeys }));
  expect(problems).toMatchObject([{ path: expect.stringMatching(/secretKeys/) }]);
});

it('a copy keeps the name hostPort', async () => {
  const spec = { secretKeys: [{ name: 'hostPort', from: 'port' }] };
  expect((await bench.reconcile(spec)).at(-1)).toBe('UserReady');
  expect(bench.stored().hostPort).toBe('2379');
});
