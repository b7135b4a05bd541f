// Goal: a watch ends with its user's access, at a member and behind the gRPC proxy, and no other
// watch misses an event. Method: access is taken away, and a secret is written at once. A failure
// is a leak, or a client that loses a watch to which it has the right.

import { once } from 'node:events';
import { Client, credentials, Metadata, status } from '@grpc/grpc-js';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import {
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeWatchRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { startEtcd } from '../../../server/testing/start.ts';
import { Proxies, proxyMetric } from '../../support/grpc-proxy.ts';
import { addTenants, b64, clientAs, rawConnection, sharedEtcd } from './shared-etcd.ts';

async function watching(client: EtcdClient, key: string) {
  const seen = { values: [] as string[], end: '' };
  const watcher = client.watches.open(key);
  await watcher.whenCreated();
  (async () => {
    for await (const { events } of watcher)
      seen.values.push(...events.map(({ kv }) => `${kv.value}`));
  })().catch((error) => {
    seen.end = error.message;
  });
  return seen;
}

async function proxyOf(url: string) {
  const proxies = new Proxies();
  onTestFinished(() => proxies.stop());
  return (await proxies.start(url)).address;
}

const WAYS = {
  'its user is deleted': ({ auth }) => auth.userDelete('noisy'),
  'its role is revoked': ({ auth }) => auth.userRevokeRole('noisy', 'noisy'),
  'its role is deleted': ({ auth }) => auth.roleDelete('noisy'),
  'its permission is revoked': ({ auth }) =>
    auth.roleRevokePermission('noisy', { key: '/noisy/', prefix: true }),
  'its password is changed': ({ auth }) => auth.userChangePassword('noisy', 'another'),
};

describe.each([
  ['at a member', async (url: string) => url],
  ['behind the proxy', proxyOf],
])('%s', (_, endpointOf) => {
  it.each(Object.keys(WAYS))('a watch ends when %s', async (way) => {
    const { etcd, root } = await sharedEtcd();
    const endpoint = await endpointOf(etcd.url);
    const permitted = await watching(clientAs('root', endpoint), '/noisy/a');
    const first = await watching(clientAs('noisy', endpoint), '/noisy/a');
    const second = await watching(clientAs('noisy', endpoint), '/noisy/a');
    await WAYS[way](root);
    await root.kv.put('/noisy/a', 'secret');
    for (const seen of [first, second]) {
      await expect.poll(() => seen.end).toMatch(/permission denied|authentication failed/);
      expect(seen.values).toEqual([]);
    }
    await expect.poll(() => permitted).toEqual({ values: ['secret'], end: '' });
  });

  it('the permitted watchers of the same stream go on', async () => {
    const { etcd, root } = await sharedEtcd();
    await root.auth.userGrantRole('noisy', 'quiet');
    const client = clientAs('noisy', await endpointOf(etcd.url));
    const [kept, revoked] = [
      await watching(client, '/noisy/a'),
      await watching(client, '/quiet/a'),
    ];
    await root.auth.userRevokeRole('noisy', 'quiet');
    for (const key of ['/quiet/a', '/noisy/a']) await root.kv.put(key, 'new');
    await expect.poll(() => kept).toEqual({ values: ['new'], end: '' });
    await expect.poll(() => revoked).toEqual({ values: [], end: 'etcdserver: permission denied' });
  });

  it('a client whose password is set again resumes, and misses nothing', async () => {
    const { etcd, root } = await sharedEtcd();
    const seen = await watching(clientAs('noisy', await endpointOf(etcd.url)), '/noisy/a');
    for (const value of ['1', '2', '3']) {
      await root.auth.userChangePassword('noisy', 'PASSWORD');
      await root.kv.put('/noisy/a', value);
    }
    await expect.poll(() => seen).toEqual({ values: ['1', '2', '3'], end: '' });
  });

  it('at auth enable only a client with a password resumes, also after a compaction', async () => {
    const etcd = await startEtcd({ flags: { 'bcrypt-cost': 4 } });
    onTestFinished(etcd.stop);
    const endpoint = await endpointOf(etcd.url);
    const stranger = new EtcdClient({ endpoints: [endpoint] });
    onTestFinished(() => stranger.close());
    const anonymous = await watching(stranger, '/noisy/a');
    const seen = await watching(clientAs('noisy', endpoint), '/noisy/a');
    for (const value of ['1', '2', '3']) await etcd.client.kv.put('other', value);
    await etcd.client.kv.compact((await etcd.client.kv.get('other')).header.revision);
    await addTenants(etcd.client);
    await clientAs('root', etcd.url).kv.put('/noisy/a', 'secret');
    await expect.poll(() => seen).toEqual({ values: ['secret'], end: '' });
    await expect
      .poll(() => anonymous)
      .toEqual({ values: [], end: 'etcdserver: user name is empty' });
  });

  it('a watch from a time without authentication ends when it is enabled again', async () => {
    const { etcd, root } = await sharedEtcd();
    const client = clientAs('noisy', await endpointOf(etcd.url));
    const own = await watching(client, '/noisy/a');
    await root.auth.disable();
    const foreign = await watching(client, '/quiet/a');
    await root.auth.enable();
    for (const key of ['/quiet/a', '/noisy/a']) await root.kv.put(key, 'new');
    await expect.poll(() => own).toEqual({ values: ['new'], end: '' });
    await expect.poll(() => foreign).toEqual({ values: [], end: 'etcdserver: permission denied' });
  });
});

it('the proxy reports no position before the start of a watch', async () => {
  const { etcd, root, login } = await sharedEtcd();
  const proxy = await proxyOf(etcd.url);
  const first = await watching(clientAs('noisy', proxy), '/noisy/a');
  const metadata = new Metadata();
  metadata.set('token', await login('noisy'));
  const client = new Client(proxy, credentials.createInsecure());
  onTestFinished(() => client.close());
  const encode = (request) => Buffer.from(encodeWatchRequest(createWatchRequest(request)));
  const path = '/etcdserverpb.Watch/Watch';
  const stream = client.makeBidiStreamRequest(path, encode, decodeWatchResponse, metadata);
  const responses = [];
  stream.on('data', (response) => responses.push(response));
  const ended = once(stream, 'error');
  const key = Buffer.from('/noisy/a');
  stream.write({ createRequest: createWatchCreateRequest({ key, startRevision: 100 }) });
  await expect.poll(() => responses).toHaveLength(1);
  await root.kv.put('/noisy/a', 'early');
  await expect.poll(() => first.values).toEqual(['early']);
  await root.auth.userChangePassword('noisy', 'PASSWORD');
  expect(await ended).toMatchObject([{ code: status.UNAVAILABLE }]);
  expect(responses).toHaveLength(1);
});

it('the proxy shares a watch among the clients of one user, and not among users', async () => {
  const { etcd } = await sharedEtcd();
  const proxy = await proxyOf(etcd.url);
  for (const user of ['noisy', 'root', 'noisy', 'noisy']) {
    await watching(clientAs(user, proxy), '/noisy/a');
  }
  expect(await proxyMetric(proxy, 'etcd_grpc_proxy_watchers_coalescing_total')).toBe(2);
});

it("changes that take nothing away leave a gateway's watch open, and a deletion ends it", async () => {
  const { etcd, root, login } = await sharedEtcd();
  let text = '';
  const headers = { 'content-type': 'application/json', authorization: await login('noisy') };
  rawConnection(etcd.url)('/v3/watch', headers)
    .on('data', (part) => {
      text += part;
    })
    .end(JSON.stringify({ create_request: { key: b64('/noisy/a') } }));
  await expect.poll(() => text).toContain('"created":true');
  await root.auth.userGrantRole('noisy', 'quiet');
  await root.auth.userChangePassword('quiet', 'another');
  await root.auth.userDelete('quiet');
  await root.auth.roleDelete('quiet');
  await root.kv.put('/noisy/a', 'permitted');
  await root.auth.userDelete('noisy');
  await root.kv.put('/noisy/a', 'secret');
  await expect.poll(() => text).toContain('permission denied');
  expect([text.includes(b64('permitted')), text.includes(b64('secret'))]).toEqual([true, false]);
});
