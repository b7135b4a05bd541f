// Goal: loosely typed calls mean what docs/client.md says, or are refused. Runs against a member in
// this process. A failure means validation that breaks programs.
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import * as api from '../../client/index.ts';
import { useEtcd } from '../../server/testing/index.ts';

const etcd = useEtcd({ beforeAll, afterEach, afterAll });
const loose = (value: unknown) => value as never;
const KEYS = ['k1', 'k2', 'k3'];

beforeEach(async () => {
  for (const key of KEYS) await etcd.client.kv.put(key, 'v');
});

it.each([7.5, 127.5, 16383.9])('rounds a TTL of %d down', async (ttlSeconds) => {
  const { leases, kv } = etcd.client;
  await using session = await api.Session.open(etcd.client, { ttlSeconds });
  await kv.put('a', '', { ttlSeconds });
  const { kvs } = await kv.get('a');
  for (const id of [(await leases.grant(ttlSeconds)).id, session.leaseId, kvs[0]?.lease ?? 0n]) {
    expect((await leases.timeToLive(id)).grantedTtl).toBe(Math.floor(ttlSeconds));
  }
});

it.each([
  [{ limit: Infinity }, 3],
  [{ limit: 2.5 }, 2],
  [{ maxModRevision: Infinity, maxCreateRevision: Infinity, minModRevision: -Infinity }, 3],
  [{ limits: { cpu: 1 }, tokens: 5, taken: true, tokenFile: '/t', revisionId: 'r1' }, 3],
])('reads with %o', async (options, count) => {
  expect((await etcd.client.kv.get('k', { prefix: true, ...options })).kvs).toHaveLength(count);
});

it('shares options between a list, a watch and a delete', async () => {
  const { kv, watches } = etcd.client;
  const { header } = await kv.get('k');
  const options = { prefix: true, revision: header?.revision ?? 0, limit: Infinity };
  expect((await kv.get('k', options)).count).toBe(3);
  await watches.open('k', options).cancel();
  expect((await kv.delete('k', options)).deleted).toBe(3);
});

it("shares a program's settings between the client, a call and a session", async () => {
  const settings = loose({ endpoints: [etcd.url], password: 'x', auth: 'oidc', lease: 0n });
  await using client = new api.EtcdClient(settings);
  await using session = await api.Session.open(client, settings);
  expect(session.leaseId).not.toBe(0n);
  expect((await client.maintenance.status(settings)).leader).not.toBe(0n);
});

it('refuses an index or a boolean in place of options', async () => {
  expect(() => KEYS.map(loose(api.getOp))).toThrow('options must be an object');
  expect(() => KEYS.map(loose(api.deleteOp))).toThrow('options must be an object');
  await expect(etcd.client.kv.get('k1', loose(false))).rejects.toThrow(TypeError);
  for (const tls of [loose(false), loose(true)]) {
    expect(() => new api.EtcdClient({ endpoints: [etcd.url], tls })).toThrow(
      'tls must be an object',
    );
  }
});

it("compares with a missing key's undefined fields as with 0", async () => {
  for (const compare of [api.compareMod, api.compareCreate, api.compareVersion]) {
    const holds = async (key: string) =>
      (await etcd.client.kv.txn({ compare: [compare(key, '=', undefined)] })).succeeded;
    expect([await holds('missing'), await holds('k1')]).toEqual([true, false]);
  }
  expect(api.compareLease('a', '=', undefined)).toEqual(api.compareLease('a', '=', 0n));
});
