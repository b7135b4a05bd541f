// History, bytes by key and load by client are exact, and tell a tenant nothing about others.
import { expect, it } from 'vitest';
import { clientsPrinter, historyPrinter } from '../../../ctl/print/top.ts';
import { createClientsResponse } from '../../../lib/proto/gen/top.ts';
import { until } from '../../support/until.ts';
import { sharedEtcd } from './shared-etcd.ts';

const COUNT = { durationMs: 500, limit: 10 };

async function during<T>(count: Promise<T>, act: () => Promise<unknown>): Promise<T> {
  let isDone = false;
  const result = count.finally(() => {
    isDone = true;
  });
  while (!isDone) await act();
  return await result;
}

it('sums replaced values and deletions until they are compacted', async () => {
  const { root, quiet } = await sharedEtcd();
  // One more than a scan takes from the index at once.
  for (let batch = 0; batch < 41; batch++) {
    await Promise.all(Array.from({ length: 25 }, () => root.kv.put('/noisy/a', 'vv')));
  }
  await root.kv.put('/quiet/\x1b', 'v'.repeat(50_000));
  await root.kv.delete('/quiet/\x1b');
  const rewritten = { sizeBytes: 10, revisions: 1024, historyBytes: 10_240 };
  const deleted = { sizeBytes: 0, revisions: 2, historyBytes: 50_016 };
  const all = await root.top.history({ limit: 10 });
  expect(all).toMatchObject({ prefixes: [deleted, rewritten], keys: [deleted, rewritten] });
  expect(historyPrinter(true, 'bytes').simple(all, false).join('')).toContain('"/quiet/\\x1b"');
  expect(await root.top.history({ limit: 1, sortBy: 'revisions' })).toMatchObject({
    keys: [rewritten],
    revisions: 1026,
  });
  expect(await quiet.top.history({ limit: 10 })).toMatchObject({
    ...deleted,
    keys: [deleted],
    database: undefined,
  });
  expect(all.database?.inUseBytes).toBeGreaterThan(all.historyBytes);
  const { header } = await root.kv.put('/other', '');
  await Promise.all([
    root.top.history({ limit: 1 }),
    root.kv.compact(header.revision, { physical: true }),
  ]);
  expect(await root.top.history({ limit: 10 })).toMatchObject({ keys: [], historyBytes: 0 });
});

it('shows a tenant only its own clients, and a stranger none', async () => {
  const { etcd, root, noisy, quiet } = await sharedEtcd();
  for (const key of ['a', 'b', 'c']) noisy.watches.open(`/noisy/${key}`);
  const watchers = () => root.top.clients(etcd.url, { ...COUNT, sortBy: 'watchers' });
  await expect
    .poll(async () => (await watchers()).clients[0])
    .toMatchObject({ address: '127.0.0.1', user: 'noisy', watchers: 3 });
  const own = await during(quiet.top.clients(etcd.url, COUNT), () => noisy.kv.get('/noisy/a'));
  expect(own).toEqual(createClientsResponse({}));
  expect(await noisy.top.clients(etcd.url, COUNT)).toMatchObject({ watchers: 3 });
  await expect(etcd.client.top.clients(etcd.url, COUNT)).rejects.toThrow('user name is empty');
  await expect(root.top.clients(etcd.url, { ...COUNT, sortBy: 'x' })).rejects.toThrow('sortBy');
});

it("hides the size of a range that leaves the tenant's keys", async () => {
  const { etcd, root, noisy } = await sharedEtcd();
  await root.kv.put('/quiet/large', 'v'.repeat(10_000));
  const read = () =>
    Promise.all([root.kv.get('/noisy/', { fromKey: true }), root.kv.get('/noisy/a')]);
  const keysOf = ({ top }: typeof root) =>
    until('requests are counted', async () => {
      const { keys, requests } = await during(top.keyBytes(etcd.url, COUNT), read);
      return requests > 5 && keys.map(({ key }) => Buffer.from(key).toString());
    });
  expect(await keysOf(root)).toEqual(['/noisy/', '/noisy/a']);
  expect(await keysOf(noisy)).toEqual(['/noisy/a']);
});

it('prints the names of clients as text', () => {
  const load = { requests: 1, receivedBytes: 1, sentBytes: 1, watchers: 1 };
  const clients = [{ address: '@', certificate: '\x1b[2J', user: 'a\nb', ...load }];
  const text = clientsPrinter('bytes')
    .simple([{ endpoint: 'e', clients, ...load }], false)
    .join('');
  expect(text).toMatch(/"\\x1b\[2J" .* "a\\nb"/);
});
