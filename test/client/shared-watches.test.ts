// Watchers share a stream without affecting each other. The member allows only six streams.
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { EtcdClient, type Watcher } from '../../client/index.ts';
import { useEtcd } from '../../server/testing/index.ts';

const etcd = useEtcd(
  { beforeAll, afterEach, afterAll },
  { flags: { 'max-concurrent-streams': 6, 'bcrypt-cost': 4 } },
);
const connect = (options = {}) => new EtcdClient({ endpoints: [etcd.url], ...options });
const next = async (watcher: Watcher) => (await watcher[Symbol.asyncIterator]().next()).value;
const nextKey = async (watcher: Watcher) => `${(await next(watcher))?.events[0]?.kv?.key}`;

it('serves 200 watchers and calls, while others are refused or canceled', async () => {
  await using client = connect();
  const refused = client.watches.open('z', { rangeEnd: 'a' });
  const canceled = client.watches.open('k0');
  const watchers = Array.from({ length: 200 }, (_, i) => client.watches.open(`k${i}`));
  await expect(refused.whenCreated()).rejects.toThrow('range is empty');
  await canceled.cancel();
  await Promise.all(watchers.map((watcher) => watcher.whenCreated()));
  await etcd.restart();
  await Promise.all(watchers.map((_, i) => client.kv.put(`k${i}`, '', { idempotent: true })));
  expect(await Promise.all(watchers.map(nextKey))).toEqual(watchers.map((_, i) => `k${i}`));
});

it('suspends a slow watcher alone, and loses none of its events', async () => {
  await using client = connect();
  const [slow, fast] = [client.watches.open('big'), client.watches.open('big')];
  await fast.whenCreated();
  const versions = [];
  for (let i = 0; i < 14; i++) {
    await client.kv.put('big', new Uint8Array(1 << 20));
    versions.push((await next(fast))?.events[0]?.kv?.version);
  }
  expect(fast.nextRevision - slow.nextRevision).toBe(6);
  const seen = [];
  for await (const { events } of slow) {
    if (seen.push(...events.map(({ kv }) => kv?.version)) >= 14) break;
  }
  expect(seen).toEqual(versions);
});

it('reports progress to the one who asks, though another starts in the future', async () => {
  await using client = connect();
  const asking = client.watches.open('a');
  await asking.whenCreated();
  const revision = (await client.kv.put('other', '')).header?.revision ?? 0;
  const future = client.watches.open('b', { startRevision: revision + 2 });
  await future.whenCreated();
  asking.requestProgress();
  expect(await next(asking)).toMatchObject({ header: { revision }, events: [] });
  for (const value of '12') await client.kv.put('b', value);
  expect((await next(future))?.events.map(({ kv }) => `${kv?.value}`)).toEqual(['2']);
});

it('fails only the watcher whose event is too large', async () => {
  await using client = connect({ receiveBytesMax: 1000 });
  const [large, small] = [client.watches.open('large'), client.watches.open('small')];
  await small.whenCreated();
  await client.kv.put('large', 'x'.repeat(2000));
  await expect(next(large)).rejects.toThrow('larger than max');
  await client.kv.put('small', '');
  expect(await nextKey(small)).toBe('small');
});

it('keeps quiet watchers through expired tokens and compactions', async () => {
  await using client = connect({ credentials: { user: 'root', password: 'secret' } });
  await client.auth.userAdd('root', 'secret');
  await client.auth.userGrantRole('root', 'root');
  await client.auth.enable();
  const watchers = [];
  for (let i = 0; i < 8; i++) {
    await client.kv.put('other', '');
    await client.kv.compact((await client.kv.put('other', '')).header?.revision ?? 0);
    await etcd.advance(600_000);
    watchers.push(client.watches.open('quiet'));
    await watchers[i]?.whenCreated();
    // Progress proves that a watcher which had to move has arrived.
    for (const watcher of watchers) {
      const asking = setInterval(() => watcher.requestProgress(), 20);
      await next(watcher).finally(() => clearInterval(asking));
    }
  }
  await client.kv.put('quiet', '');
  for (const watcher of watchers) await expect.poll(() => nextKey(watcher)).toBe('quiet');
});
