// The kinds of call that `call-costs` measures, in their order.

import { setTimeout as sleep } from 'node:timers/promises';
import * as rpc from '../../lib/proto/gen/rpc.ts';
import { makeValue } from '../load/keys.ts';
import { requireLogin, tokenOf } from '../load/login.ts';
import { Path } from '../load/task.ts';
import { statusOf } from '../runner/admin.ts';
import {
  type CallKind,
  HOT_KEY,
  KEY_COUNT,
  keyOf,
  LARGE_BYTES,
  LARGE_KEY,
  type Prepared,
  prefixed,
  SMALL_VALUE,
} from './call-kind.ts';
import { keptLeases, watchedOnMany, watchedOnOne } from './crowds.ts';
import { type MemberAddress, MemberClient } from './member-client.ts';

const ALL = prefixed('/a/');
const TTL_SECONDS = 600;
/** Reads keys in another order than they were written in. */
const READ_STEP = 31;
const NEWEST = { sortTarget: rpc.SortTarget.create, sortOrder: rpc.SortOrder.descend, limit: 1 };
const BY_VALUE = { sortTarget: rpc.SortTarget.value, sortOrder: rpc.SortOrder.ascend };
const JSON_PUT = { key: base64(HOT_KEY), value: base64(SMALL_VALUE) };
const JSON_LIST = { key: base64(ALL.key), range_end: base64(ALL.rangeEnd), limit: 500 };

type Call<T> = (client: MemberClient, argument: T) => Promise<unknown>;

export const CALL_KINDS: readonly CallKind[] = [
  put('put', 1500, 8, HOT_KEY, SMALL_VALUE.length),
  plain('get, at random', 2500, 8, (client, i) => read(client, { key: keyOf(i * READ_STEP) }, 1)),
  plain('get, serializable', 4000, 8, (client) =>
    read(client, { key: HOT_KEY, serializable: true }, 1),
  ),
  plain('compare and put', 1500, 8, compareAndPut),
  plain('txn of 100 puts, then their deletion', 75, 2, putAndDeleteHundred),
  plain('txn of 100 gets', 150, 2, (client, i) =>
    client.txn({ success: hundred((j) => getOp({ key: keyOf(READ_STEP * (100 * i + j)) })) }),
  ),
  range('get of 1 MB', 100, { key: LARGE_KEY }, 1),
  range('list of 10', 1500, prefixed('/a/0000'), 10),
  range('list of 1,000', 50, prefixed('/a/01'), 1000),
  range('list of 20,000', 4, ALL, KEY_COUNT),
  range('list, first 500 of 20,000', 75, { ...ALL, limit: 500 }, 500),
  range('list, count only', 150, { ...ALL, countOnly: true }, 0),
  range('list, keys only', 16, { ...ALL, keysOnly: true }, KEY_COUNT),
  range('list, newest key', 10, { ...ALL, ...NEWEST }, 1),
  range('list, changed since', 10, { ...ALL, minModRevision: KEY_COUNT + 2 - 100 }, 100),
  range('list, sorted by value', 4, { ...ALL, ...BY_VALUE, limit: 10 }, 10),
  plain('lease: grant, put, revoke', 500, 8, useLease),
  onLease('lease: renew', 1500, 8, (client, id) => client.renew(id)),
  onLease('lease: renew, 200 at once', 1500, 200, (client, id) => client.renew(id)),
  onLease('lease: time to live', 1500, 8, (client, id) =>
    client.call(
      '/etcdserverpb.Lease/LeaseTimeToLive',
      rpc.encodeLeaseTimeToLiveRequest({ id, keys: false }),
    ),
  ),
  plain('session and contended mutex', 150, 8, lockInSession),
  plain('watch: create and cancel', 1500, 1, ({ watches }) => watches.read({ key: HOT_KEY }, 0)),
  plain('watch: 20,000 past events', 1, 1, ({ watches }) =>
    watches.read({ ...ALL, startRevision: 1 }, KEY_COUNT),
  ),
  plain("watch: one key's past, 50 at once", 100, 50, ({ watches }, i) =>
    watches.read({ key: keyOf(KEY_COUNT - 1 - (i % KEY_COUNT)), startRevision: 1 }, 1),
  ),
  plain('member list', 1500, 8, (client) =>
    client.call(
      '/etcdserverpb.Cluster/MemberList',
      rpc.encodeMemberListRequest({ linearizable: true }),
    ),
  ),
  plain('new connection, status', 100, 4, async ({ address }) => {
    const client = await MemberClient.open(address);
    await statusOf(client.connection).finally(() => client.close());
  }),
  plain('HTTP /health', 750, 4, (client) => client.http('/health')),
  plain('HTTP /metrics', 50, 1, (client) => client.http('/metrics')),
  plain('JSON put', 750, 8, (client) => client.http('/v3/kv/put', JSON_PUT)),
  plain('JSON list of 500', 20, 2, (client) => client.http('/v3/kv/range', JSON_LIST)),
  put('put of 100 KB', 150, 4, Buffer.from('medium'), 100_000),
  put('put of 1 MB', 20, 2, LARGE_KEY, LARGE_BYTES),
  plain('idle second', 10, 1, () => sleep(1000)),
  { name: 'put, watched on 200 connections', count: 75, workers: 1, prepare: watchedOnMany },
  { name: 'put, watched 200 times on one', count: 100, workers: 1, prepare: watchedOnOne },
  { name: 'second with 2,000 leases kept alive', count: 5, workers: 1, prepare: keptLeases },
  // These come last, because authentication stays on.
  { name: 'login', count: 6, workers: 2, prepare: logins },
  { name: 'put as a user', count: 1500, workers: 8, prepare: putsAsUser },
];

function plain(name: string, count: number, workers: number, call: Call<number>): CallKind {
  return { name, count, workers, prepare: (client) => ({ call: (i) => call(client, i) }) };
}

function put(name: string, count: number, workers: number, key: Buffer, bytes: number): CallKind {
  const prepare = (client: MemberClient): Prepared => {
    const value = makeValue(bytes, 1);
    return { call: () => client.put(key, value) };
  };
  return { name, count, workers, prepare };
}

function range(
  name: string,
  count: number,
  request: Partial<rpc.RangeRequest>,
  keyCount: number,
): CallKind {
  return plain(name, count, 2, (client) => read(client, request, keyCount));
}

function onLease(name: string, count: number, workers: number, call: Call<bigint>): CallKind {
  const prepare = async (client: MemberClient): Promise<Prepared> => {
    const id = await client.grant(TTL_SECONDS);
    return { call: () => call(client, id), finish: () => client.revoke(id) };
  };
  return { name, count, workers, prepare };
}

async function read(
  client: MemberClient,
  request: Partial<rpc.RangeRequest>,
  keyCount: number,
): Promise<void> {
  const { kvs } = await client.range(request);
  if (kvs.length !== keyCount) throw new Error(`got ${kvs.length} keys instead of ${keyCount}`);
}

async function compareAndPut(client: MemberClient): Promise<void> {
  const exists = { key: HOT_KEY, target: rpc.CompareTarget.mod, result: rpc.CompareResult.greater };
  await client.txn({
    compare: [rpc.createCompare(exists)],
    success: [putOp(HOT_KEY)],
    failure: [getOp({ key: HOT_KEY })],
  });
}

async function putAndDeleteHundred(client: MemberClient, number: number): Promise<void> {
  await client.txn({ success: hundred((i) => putOp(Buffer.from(`/t/${number}/${i}`))) });
  const request = rpc.createDeleteRangeRequest(prefixed(`/t/${number}/`));
  await client.call(Path.deleteRange, rpc.encodeDeleteRangeRequest(request));
}

async function useLease(client: MemberClient, number: number): Promise<void> {
  const id = await client.grant(TTL_SECONDS);
  await client.put(Buffer.from(`/l/${number}`), SMALL_VALUE, id);
  await client.revoke(id);
}

/** Queues a key, and waits for the deletion of each earlier one, as clientv3's mutex does. */
async function lockInSession(client: MemberClient): Promise<void> {
  const id = await client.grant(TTL_SECONDS);
  await client.renew(id);
  const [key, newest] = [Buffer.from(`/lock/${id}`), { ...prefixed('/lock/'), ...NEWEST }];
  const queued = await client.txn({
    compare: [rpc.createCompare({ key, target: rpc.CompareTarget.create })],
    success: [putOp(key, id), getOp({ ...newest, sortOrder: rpc.SortOrder.ascend })],
  });
  const maxCreateRevision = (queued.header?.revision ?? 0) - 1;
  for (;;) {
    const { kvs, header } = await client.range({ ...newest, maxCreateRevision });
    if (kvs[0] === undefined) break;
    await client.watches.read({ key: kvs[0].key, startRevision: (header?.revision ?? 0) + 1 }, 1);
  }
  await read(client, { key }, 1);
  await client.revoke(id);
}

const users: WeakMap<MemberAddress, string> = new WeakMap();

/** Turns authentication on at the first call for a cluster. */
async function userOf({ address }: MemberClient): Promise<string> {
  const user = users.get(address) ?? (await requireLogin(address.plainEndpoint)).replace(/:.*/, '');
  users.set(address, user);
  return user;
}

async function logins(client: MemberClient): Promise<Prepared> {
  const user = await userOf(client);
  return { call: () => tokenOf(client.connection, user) };
}

async function putsAsUser(client: MemberClient): Promise<Prepared> {
  const token = await tokenOf(client.connection, await userOf(client));
  const user = await MemberClient.open(client.address, token);
  return { call: () => user.put(HOT_KEY, SMALL_VALUE), finish: () => user.close() };
}

function hundred(opOf: (number: number) => rpc.RequestOp): rpc.RequestOp[] {
  return Array.from({ length: 100 }, (_, number) => opOf(number));
}

function getOp(request: Partial<rpc.RangeRequest>): rpc.RequestOp {
  return rpc.createRequestOp({ requestRange: rpc.createRangeRequest(request) });
}

function putOp(key: Uint8Array, lease = 0n): rpc.RequestOp {
  const requestPut = rpc.createPutRequest({ key, value: SMALL_VALUE, lease });
  return rpc.createRequestOp({ requestPut });
}

function base64(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('base64');
}
