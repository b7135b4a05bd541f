// Goal: a proxy outlives the restart of the cluster behind it, and clients that mean it no good.
// Method: a member that is killed and started again under watches and leases; clients that do not
// read, do not end, or speak nonsense. A failure means that one application, or one bad moment of
// the cluster, takes all others with it.
import { once } from 'node:events';
import { connect } from 'node:net';
import { Client, type ClientDuplexStream, credentials } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import {
  createWatchCreateRequest,
  createWatchRequest,
  encodeWatchRequest,
  type WatchResponse,
} from '../../../lib/proto/gen/rpc.ts';
import { Proxies, type ProxyProcess, proxyMetric } from '../../support/grpc-proxy.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

const MEGABYTE = 1024 * 1024;
const VALUE = 'x'.repeat(MEGABYTE);

let member: ServerProcess;
let direct: EtcdClient;
let proxy: ProxyProcess;
const proxies = new Proxies();

beforeAll(async () => {
  member = await ServerProcess.start();
  direct = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
  proxy = await proxies.start(member.endpoint);
});

afterAll(async () => {
  await proxies.stop();
  direct.close();
  await member.remove();
});

type Bytes = ClientDuplexStream<Buffer, Buffer>;

function same(bytes: Buffer): Buffer {
  return bytes;
}

function openWatch(client: Client, ...keys: readonly string[]): Bytes {
  const stream: Bytes = client.makeBidiStreamRequest('/etcdserverpb.Watch/Watch', same, same);
  stream.on('error', () => undefined);
  for (const key of keys) {
    const createRequest = createWatchCreateRequest({ key: Buffer.from(key) });
    stream.write(Buffer.from(encodeWatchRequest(createWatchRequest({ createRequest }))));
  }
  return stream;
}

async function watchersAtMember(): Promise<number> {
  const page = await (await fetch(`http://${member.endpoint}/metrics`)).text();
  return Number(/^etcd_debugging_mvcc_watcher_total (.*)$/m.exec(page)?.[1]);
}

describe('when the cluster is started again', () => {
  it('watches go on without a loss, leases are kept, and calls are answered', async () => {
    const watcher = proxy.client.watches.open('again/', { prefix: true });
    await watcher.whenCreated();
    const { id } = await proxy.client.leases.grant(600);
    await proxy.client.kv.put('again/1', 'x', { lease: id });
    await member.kill();
    await member.restart();
    await direct.kv.put('again/2', 'x');
    await proxy.client.kv.put('again/3', 'x');
    const keys: string[] = [];
    for await (const { events } of watcher) {
      keys.push(...events.map(({ kv }) => Buffer.from(kv?.key ?? []).toString()));
      if (keys.length >= 3) break;
    }
    expect(keys).toEqual(['again/1', 'again/2', 'again/3']);
    expect((await proxy.client.leases.keepAliveOnce(id)).ttl).toBe(600);
  });
});

describe('a client', () => {
  it('that does not read takes little memory, holds up nobody, and loses nothing', async () => {
    const before = await proxyMetric(proxy.address, 'process_resident_memory_bytes');
    const slow = new Client(proxy.address, credentials.createInsecure());
    const stream = openWatch(slow, 'large');
    await once(stream, 'data');
    const quick = proxy.client.watches.open('large');
    await quick.whenCreated();
    stream.pause();
    const seen = quick[Symbol.asyncIterator]();
    for (let count = 0; count < 60; count++) {
      await direct.kv.put('large', VALUE);
      const { value } = await seen.next();
      expect((value as WatchResponse).events).toHaveLength(1);
    }
    await quick.cancel();
    const after = await proxyMetric(proxy.address, 'process_resident_memory_bytes');
    expect(after - before).toBeLessThan(150 * MEGABYTE);
    let bytes = 0;
    stream.on('data', (part: Buffer) => {
      bytes += part.length;
    });
    stream.resume();
    await expect.poll(() => bytes).toBeGreaterThan(60 * MEGABYTE);
    slow.close();
  });

  it('that is gone leaves no watch behind', async () => {
    const before = await watchersAtMember();
    const client = new Client(proxy.address, credentials.createInsecure());
    const keys = Array.from({ length: 500 }, (_, index) => `many/${index}`);
    const stream = openWatch(client, ...keys);
    await expect.poll(watchersAtMember).toBe(before + keys.length);
    stream.cancel();
    client.close();
    await expect.poll(watchersAtMember).toBe(before);
  });

  it('that speaks nonsense hears so, and nobody else notices', async () => {
    const client = new Client(proxy.address, credentials.createInsecure());
    for (const method of ['KV/Range', 'KV/Put', 'KV/Txn', 'KV/DeleteRange', 'Lease/LeaseGrant']) {
      const answer = new Promise((resolve) => {
        const garbage = Buffer.from([0x0a, 0xff, 0xff, 0xff, 0x7f, 1]);
        client.makeUnaryRequest(`/etcdserverpb.${method}`, same, same, garbage, resolve);
      });
      expect(await answer).toMatchObject({ code: 13 });
    }
    const stream: Bytes = client.makeBidiStreamRequest('/etcdserverpb.Watch/Watch', same, same);
    const refused = new Promise((resolve) => stream.on('error', resolve));
    stream.write(Buffer.from([0x0a, 0xff]));
    expect(await refused).toMatchObject({ code: 13 });
    client.close();
    const [host = '', port] = proxy.address.split(':');
    const socket = connect({ host, port: Number(port) });
    socket.on('error', () => undefined);
    socket.end(`PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\xff'.repeat(1000)}`);
    socket.resume();
    await new Promise((closed) => socket.once('close', closed));
    expect((await proxy.client.kv.get('a')).header?.revision).toBeGreaterThan(0);
  });
});
