// The console's API on real members: over HTTPS with a client certificate, with both kinds of
// tokens, after a restore, and with a bad disk or archive. A failure means that the page admits the
// wrong person, or says something false.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { request as plainRequest } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { archive, availability } from '../../../console/member-notices.ts';
import { bundleConsole } from '../../../scripts/bundle-console.ts';
import { makeCa, makeLeaf } from '../../support/certificates.ts';
import { type ClusterOptions, TestCluster } from '../../support/cluster.ts';
import { freePort } from '../../support/free-ports.ts';
import { ROOT } from '../../support/paths.ts';
import { Tool } from '../../support/tool-process.ts';
import { retried } from '../../support/until.ts';

const WAIT = { timeout: 60_000 };
const ALL = { prefix: '', separator: '/', depth: 1, limit: 10 };
const folder = fs.mkdtempSync(join(tmpdir(), 'console-'));
beforeAll(() => bundleConsole(ROOT));
afterAll(() => fs.rmSync(folder, { recursive: true }));

function write(name: string, text: string): string {
  fs.writeFileSync(join(folder, name), text);
  return join(folder, name);
}

/** Starts one member with a console. `post` calls it as the page does. */
async function start({ args = [], ...options }: ClusterOptions, tls?: RequestOptions) {
  const url = `${tls ? 'https' : 'http'}://127.0.0.1:${await freePort()}`;
  const flags = [...args, '--bcrypt-cost=4', `--listen-console-urls=${url}`];
  const cluster = await TestCluster.start({ size: 1, ...options, args: flags });
  onTestFinished(() => cluster.close());
  const post = async (path: string, body = {}, token = '', more: RequestOptions = {}) => {
    const headers = { 'x-etcd-console': 'read', ...(token && { authorization: token }) };
    const settings = { method: 'POST', headers, agent: false, ...tls, ...more };
    const request = (tls ? secureRequest : plainRequest)(`${url}/${path}`, settings);
    const [response] = await once(request.end(JSON.stringify(body)), 'response');
    return { status: response.statusCode, body: await json(response) };
  };
  const signIn = async (name: string): Promise<string> =>
    (await post('v3/auth/authenticate', { name, password: name })).body.token;
  const ready = () => retried('the console', () => post('api/sign-in'));
  await ready();
  return { cluster, member: cluster.member('a'), post, signIn, ready };
}

describe('over HTTPS', () => {
  const ca = makeCa();
  const [own, root] = [makeLeaf(ca), makeLeaf(ca, { name: 'root' })];
  const args = [
    `--cert-file=${write('own.crt', own.cert)}`,
    `--key-file=${write('own.key', own.key)}`,
    `--trusted-ca-file=${write('ca.crt', ca.cert)}`,
    '--client-cert-auth',
  ];
  const tls = { ca: ca.cert, cert: root.cert, key: root.key };

  it('needs a certificate of the CA, which does not stand in for a password', async () => {
    const { post, signIn } = await start({ args, users: { root: 'root' } }, tls);
    const token = await signIn('root');
    expect(await post('api/session', {}, token)).toMatchObject({ body: { user: 'root' } });
    expect((await post('api/session')).status).toBe(401);
    expect((await post('v3/kv/range', { key: 'aw==' })).status).toBeGreaterThanOrEqual(400);
    const stranger = makeLeaf(makeCa(), { name: 'root' });
    for (const { cert, key } of [stranger, { cert: undefined, key: undefined }])
      await expect(post('api/session', {}, token, { cert, key })).rejects.toThrow();
  });

  it('takes a JWT, which outlasts a sign-out but not a change of users', async () => {
    const key = write('jwt.key', randomBytes(32).toString('hex'));
    const jwt = `--auth-token=jwt,sign-method=HS256,priv-key=${key}`;
    const users = { root: 'root' };
    const { member, post, signIn } = await start({ args: [...args, jwt], users }, tls);
    const token = await signIn('root');
    expect(token.split('.')).toHaveLength(3);
    expect((await post('api/sign-out', {}, token)).status).toBe(200);
    expect(await post('api/session', {}, token)).toMatchObject({ body: { user: 'root' } });
    expect((await post('api/session', {}, `${token}x`)).status).toBe(401);
    await member.client.auth.userAdd('ada', 'ada');
    expect((await post('api/session', {}, token)).status).toBe(401);
  });
});

it('refuses a simple token after its sign-out, also after a restart', async () => {
  const { cluster, member, post, signIn, ready } = await start({ users: { root: 'root' } });
  const [ended, other] = [await signIn('root'), await signIn('root')];
  const statuses = async (token: string) => [
    (await post('api/session', {}, token)).status,
    (await post('v3/kv/range', { key: 'aw==' }, token)).status,
  ];
  expect(await statuses(ended)).toEqual([200, 200]);
  await post('api/sign-out', {}, ended);
  expect([...(await statuses(ended)), ...(await statuses(other))]).toEqual([401, 401, 200, 200]);
  await member.stop();
  await cluster.restart(member);
  await ready();
  expect([...(await statuses(ended)), ...(await statuses(other))]).toEqual([401, 401, 200, 200]);
});

it('finds the client that only renews its leases', async () => {
  const { member, post } = await start({});
  const { leases } = member.client;
  const granted = await Promise.all(Array.from({ length: 20 }, () => leases.grant(600)));
  let isCounted = false;
  const query = { durationMs: 1000, limit: 5, sortBy: 'leases', byPort: false };
  const counted = expect
    .poll(() => post('api/clients', query), WAIT)
    .toMatchObject({ body: { clients: [{ leases: 20, leaseSeconds: 12_000 }] } })
    .finally(() => {
      isCounted = true;
    });
  while (!isCounted) await Promise.all(granted.map(({ id }) => leases.keepAliveOnce(id)));
  await counted;
});

it('shows the same keys after a restore that raises the revision', async () => {
  const { cluster, member, post, ready } = await start({});
  for (const key of ['/app/a', '\0']) await member.client.kv.put(key, '');
  const seen = async () => {
    const { revision } = (await post('api/session')).body;
    const { keyCount } = (await post('api/sizes', ALL)).body;
    const { rowCount } = (await post('api/outline', { ...ALL, expanded: [], revision })).body;
    const search = { prefix: '', text: 'a', from: '', inValues: false };
    return [keyCount, rowCount, (await post('api/search', search)).body.totalKeys];
  };
  expect(await seen()).toEqual([2, 2, 2]);
  const file = join(folder, 'backup.db');
  await fs.promises.writeFile(
    file,
    (await Array.fromAsync(member.client.maintenance.snapshot())).map(({ blob }) => blob),
  );
  await member.stop();
  member.wipe();
  const etcdutl = await Tool.make('etcdutl');
  onTestFinished(() => etcdutl.remove());
  const { status, stderr } = await etcdutl.run([
    ...['snapshot', 'restore', file, `--data-dir=${member.dataDir}`, '--name=a'],
    ...[`--initial-cluster=a=${member.peerUrl}`, `--initial-advertise-peer-urls=${member.peerUrl}`],
    ...['--bump-revision=auto', '--mark-compacted'],
  ]);
  expect(status, stderr).toBe(0);
  await cluster.restart(member);
  await ready();
  expect(await seen()).toEqual([2, 2, 2]);
});

describe('the banners', () => {
  const textOf = (post) => async () => {
    const { health } = (await post('api/session')).body;
    return [...availability(health), ...archive(health)].flatMap(Object.values).join(' ');
  };

  it.runIf(process.platform === 'linux')('name a hung disk until it responds', async () => {
    const { member, post } = await start({ hasFaultyDisk: true });
    const release = member.disk.hang('pool');
    const puts = Array.from({ length: 20 }, () => member.client.kv.put('k', 'v').catch(String));
    await expect.poll(textOf(post), WAIT).toMatch(/writes fail.*a: Its disk has not responded/s);
    release();
    await Promise.all(puts);
    await expect.poll(textOf(post), WAIT).toBe('');
  });

  it('name a failing archive until it works', async () => {
    const path = join(folder, 'archive');
    const args = [`--archive-url=file://${path}`, '--archive-interval=500ms'];
    const { member, post } = await start({ args });
    await retried('a file in place of the archive', async () => {
      fs.rmSync(`${path}.away`, { recursive: true, force: true });
      fs.renameSync(path, `${path}.away`);
      fs.writeFileSync(path, '');
    });
    await member.client.kv.put('unarchived', '');
    await expect.poll(textOf(post), WAIT).toMatch(/The archive is failing a: it cannot write/);
    fs.rmSync(path);
    fs.renameSync(`${path}.away`, path);
    await expect.poll(textOf(post), WAIT).toBe('');
  });
});
