// Goal: `etcd grpc-proxy start` stands between clients and a cluster without their noticing, but
// for what its page says. Method: the command itself in front of a member, used through our client.
// A failure means that a deployment with proxies breaks when it moves here.
import { hostname } from 'node:os';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EtcdClient } from '../../../client/client.ts';
import { Election } from '../../../client/election.ts';
import { putOp } from '../../../client/op.ts';
import { Session } from '../../../client/session.ts';
import { utf8Text } from '../../../lib/base/bytes.ts';
import { EventType } from '../../../lib/proto/gen/kv.ts';
import type { RangeResponse, WatchResponse } from '../../../lib/proto/gen/rpc.ts';
import { EtcdCommand } from '../../support/etcd-command.ts';
import { freePort } from '../../support/free-ports.ts';
import { Proxies, type ProxyProcess, proxyMetric } from '../../support/grpc-proxy.ts';
import { PATIENT, ServerProcess } from '../../support/server-process.ts';

let member: ServerProcess;
let direct: EtcdClient;
const proxies = new Proxies();

beforeAll(async () => {
  member = await ServerProcess.start();
  direct = new EtcdClient({ endpoints: [member.endpoint], ...PATIENT });
});

afterAll(async () => {
  await proxies.stop();
  direct.close();
  await member.remove();
});

function startProxy(args?: readonly string[]): Promise<ProxyProcess> {
  return proxies.start(member.endpoint, args);
}

function texts({ kvs }: RangeResponse): readonly string[] {
  return kvs.map(({ key, value }) => `${utf8Text(key)}=${utf8Text(value)}`);
}

function eventTexts({ events }: WatchResponse): readonly string[] {
  return events.map(({ kv }) => (kv === undefined ? '' : `${utf8Text(kv.key)}@${kv.modRevision}`));
}

describe('calls through the proxy', () => {
  let proxy: ProxyProcess;
  beforeAll(async () => {
    proxy = await startProxy();
  });

  it('read, write, compare and compact as at the member', async () => {
    const { kv } = proxy.client;
    await kv.put('kv/a', '1');
    expect((await kv.txn({ success: [putOp('kv/b', '2')] })).succeeded).toBe(true);
    expect(texts(await kv.get('kv/', { prefix: true }))).toEqual(['kv/a=1', 'kv/b=2']);
    expect((await kv.delete('kv/', { prefix: true })).deleted).toBe(2);
    await expect(kv.compact(1_000_000)).rejects.toMatchObject({ code: 'futureRev' });
  });

  it('answer serializable reads from the cache until a write comes by', async () => {
    const { kv } = proxy.client;
    await kv.put('cache/a', '1');
    const read = (): Promise<RangeResponse> => kv.get('cache/a', { serializable: true });
    const hits = await proxyMetric(proxy.address, 'etcd_grpc_proxy_cache_hits_total');
    await read();
    await read();
    expect(await proxyMetric(proxy.address, 'etcd_grpc_proxy_cache_hits_total')).toBeGreaterThan(
      hits,
    );
    await kv.put('cache/a', '2');
    expect(texts(await read())).toEqual(['cache/a=2']);
  });

  it('keep leases and hold elections', async () => {
    await using session = await Session.open(proxy.client, { ttlSeconds: 60 });
    const { ttl } = await proxy.client.leases.keepAliveOnce(session.leaseId);
    expect(ttl).toBe(60);
    const election = new Election(session, 'election');
    await election.campaign('me');
    const { id } = await proxy.client.leases.timeToLive(session.leaseId, { keys: true });
    expect(id).toBe(session.leaseId);
    await election.resign();
  });

  it('bring a snapshot and the state of the member', async () => {
    const ids = [proxy.client, direct].map(async (client) => {
      const { header } = await client.maintenance.status();
      return header?.memberId;
    });
    const [throughProxy, atMember] = await Promise.all(ids);
    expect(throughProxy).toBe(atMember);
    let bytes = 0;
    for await (const part of proxy.client.maintenance.snapshot()) bytes += part.blob.length;
    expect(bytes).toBeGreaterThan(10_000);
  });

  it('set a quota, and name it in a refusal', async () => {
    const { kv, tenants } = proxy.client;
    await tenants.setQuota('quota/', { maxKeys: 1 });
    await kv.put('quota/a', '');
    await expect(kv.put('quota/b', '')).rejects.toThrow('is limited to 1 keys');
  });

  it('name the proxy when they ask for members', async () => {
    const { members } = await proxy.client.cluster.memberList();
    expect(members.map(({ clientUrls }) => clientUrls)).toEqual([[proxy.address]]);
    await startProxy(['--advertise-client-url=']).then(async ({ client }) => {
      const own = await client.cluster.memberList();
      expect(own.members[0]?.clientUrls).toEqual([`http://${member.endpoint}`]);
    });
  });
});

describe('watches through the proxy', () => {
  let proxy: ProxyProcess;
  beforeAll(async () => {
    proxy = await startProxy();
  });

  it('of the same keys are one watch at the member', async () => {
    const name = 'etcd_debugging_mvcc_watcher_total';
    const atMember = async (): Promise<number> => {
      const page = await (await fetch(`http://${member.endpoint}/metrics`)).text();
      return Number(new RegExp(`^${name} (.*)$`, 'm').exec(page)?.[1]);
    };
    const before = await atMember();
    const watchers = Array.from({ length: 20 }, () =>
      proxy.client.watches.open('many/', { prefix: true }),
    );
    await Promise.all(watchers.map((watcher) => watcher.whenCreated()));
    expect((await atMember()) - before).toBe(1);
    const coalescing = 'etcd_grpc_proxy_watchers_coalescing_total';
    expect(await proxyMetric(proxy.address, coalescing)).toBe(19);
    const revision = (await direct.kv.put('many/a', 'x')).header?.revision;
    for (const watcher of watchers) {
      const { value } = await watcher[Symbol.asyncIterator]().next();
      expect(value && eventTexts(value)).toEqual([`many/a@${revision}`]);
      await watcher.cancel();
    }
    await expect.poll(atMember).toBe(before);
  });

  it('begin where they ask to, and join the others once they have caught up', async () => {
    const first = (await direct.kv.put('old/a', '1')).header?.revision ?? 0;
    await direct.kv.put('old/b', '1');
    const now = proxy.client.watches.open('old/', { prefix: true });
    await now.whenCreated();
    const past = proxy.client.watches.open('old/', { prefix: true, startRevision: first });
    const events = past[Symbol.asyncIterator]();
    expect(eventTexts((await events.next()).value as WatchResponse)).toEqual([
      `old/a@${first}`,
      `old/b@${first + 1}`,
    ]);
    await direct.kv.put('old/c', '1');
    expect(eventTexts((await events.next()).value as WatchResponse)).toEqual([
      `old/c@${first + 2}`,
    ]);
    await direct.kv.put('old/d', '1');
    expect(eventTexts((await events.next()).value as WatchResponse)).toEqual([
      `old/d@${first + 3}`,
    ]);
    expect(await proxyMetric(proxy.address, 'etcd_grpc_proxy_watchers_coalescing_total')).toBe(1);
    await past.cancel();
    await now.cancel();
  });

  it('get the events and values they asked for, whatever others see', async () => {
    await direct.kv.put('choice', 'old');
    const all = proxy.client.watches.open('choice', { prevKv: true });
    const deletions = proxy.client.watches.open('choice', { noPut: true });
    await Promise.all([all.whenCreated(), deletions.whenCreated()]);
    await direct.kv.put('choice', 'new');
    await direct.kv.delete('choice');
    const [seen] = ((await all[Symbol.asyncIterator]().next()).value as WatchResponse).events;
    expect(utf8Text(seen?.prevKv?.value ?? new Uint8Array())).toBe('old');
    const [deletion] = ((await deletions[Symbol.asyncIterator]().next()).value as WatchResponse)
      .events;
    expect([deletion?.type, deletion?.prevKv]).toEqual([EventType.delete, undefined]);
    await all.cancel();
    await deletions.cancel();
  });

  it('tell how far they are when asked', async () => {
    const watcher = proxy.client.watches.open('silent');
    await watcher.whenCreated();
    const revision = (await direct.kv.put('other', 'x')).header?.revision ?? 0;
    watcher.requestProgress();
    const { value } = await watcher[Symbol.asyncIterator]().next();
    expect(value?.events).toEqual([]);
    expect(value?.header?.revision).toBeGreaterThanOrEqual(revision);
    await watcher.cancel();
  });

  it('are refused as the member refuses them', async () => {
    const revision = (await direct.kv.put('gone', 'x')).header?.revision ?? 0;
    await direct.kv.put('gone', 'y');
    await direct.kv.compact(revision + 1);
    const watcher = proxy.client.watches.open('gone', { startRevision: revision });
    await expect(watcher[Symbol.asyncIterator]().next()).rejects.toMatchObject({
      compactRevision: revision + 1,
    });
  });
});

describe('a proxy with a namespace', () => {
  it('shows the keys below it, and no others', async () => {
    const { client } = await startProxy(['--namespace', 'team/']);
    const watcher = client.watches.open('', { prefix: true });
    await watcher.whenCreated();
    await direct.kv.put('outside', '1');
    const { id } = await client.leases.grant(60);
    await client.kv.put('a', '1', { lease: id });
    expect(texts(await client.kv.get('', { prefix: true }))).toEqual(['a=1']);
    expect(texts(await direct.kv.get('team/', { prefix: true }))).toEqual(['team/a=1']);
    const { value } = await watcher[Symbol.asyncIterator]().next();
    expect(value?.events.map(({ kv }) => utf8Text(kv?.key ?? new Uint8Array()))).toEqual(['a']);
    const { keys } = await client.leases.timeToLive(id, { keys: true });
    expect(keys.map(utf8Text)).toEqual(['a']);
    await watcher.cancel();
  });
});

describe('proxies with a resolver', () => {
  it('know each other, and forget one that stops', async () => {
    const args = ['--resolver-prefix', 'proxies', '--resolver-ttl', '60'];
    const [one, other] = [await startProxy(args), await startProxy(args)];
    const known = async (): Promise<readonly string[]> => {
      const { members } = await one.client.cluster.memberList();
      return members.flatMap(({ clientUrls }) => clientUrls).sort();
    };
    await expect.poll(known).toEqual([one.address, other.address].sort());
    const entry = await direct.kv.get(`proxies/${one.address}`);
    expect(JSON.parse(utf8Text(entry.kvs[0]?.value ?? new Uint8Array()))).toEqual({
      Op: 0,
      Addr: one.address,
      Metadata: JSON.stringify({ name: hostname() }),
    });
    await other.command.stop('SIGTERM');
    await expect.poll(known).toEqual([one.address]);
  });
});

describe('the HTTP side of the proxy', () => {
  it('has metrics and health of its own and of the cluster', async () => {
    const port = await freePort();
    const { address } = await startProxy(['--metrics-addr', `http://127.0.0.1:${port}`]);
    for (const base of [`http://${address}`, `http://127.0.0.1:${port}`]) {
      const page = async (path: string): Promise<string> => (await fetch(base + path)).text();
      expect(await page('/health')).toBe('{"health":"true","reason":""}');
      expect(await page('/proxy/health')).toBe('{"health":"true","reason":""}');
      expect(await page('/metrics')).toContain('etcd_server_has_leader 1');
      expect(await page('/proxy/metrics')).toContain('etcd_grpc_proxy_cache_keys_total');
      expect(await page('/')).toBe('404 page not found\n');
    }
  });

  it('says that the cluster is away', async () => {
    const address = `127.0.0.1:${await freePort()}`;
    const endpoint = `127.0.0.1:${await freePort()}`;
    const args = ['start', `--listen-addr=${address}`, `--endpoints=${endpoint}`];
    const command = new EtcdCommand(['grpc-proxy', ...args]);
    await command.whenShown('started gRPC proxy');
    const response = await fetch(`http://${address}/health`);
    expect(response.status).toBe(503);
    expect(await response.text()).toContain('{"health":"false","reason":"GET ERROR:');
    expect((await fetch(`http://${address}/metrics`)).status).toBe(500);
    await command.stop();
  });
});

describe('a proxy that cannot start', () => {
  it.each([
    [['--resolver-prefix=a'], 'invalid resolver-ttl 0'],
    [['--cert-file=c', '--client-crl-file=crl'], '--client-crl-file would refuse nobody'],
    [['--resolver-ttl=3'], 'invalid resolver-prefix ""'],
    [
      ['--resolver-ttl=3', '--resolver-prefix=a', '--advertise-client-url='],
      'invalid advertise-client-url ""',
    ],
    [
      ['--tls-min-version=TLS1.3', '--tls-max-version=TLS1.2'],
      'min version (TLS1.3) is greater than max version (TLS1.2)',
    ],
    [['--listen-addr=foo'], 'missing port in address'],
    [['--cacert=/missing'], 'no such file or directory'],
  ])('says why: %j', async (args, message) => {
    const { status, output } = await new EtcdCommand(['grpc-proxy', 'start', ...args]).ended;
    expect(output).toContain(message);
    expect(status).toBe(1);
  });
});
