// Responses of several times the memory limit, all at once. Nothing here is tried twice.

import { deepStrictEqual, ok, strictEqual } from 'node:assert';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { utf8Bytes } from '../../../lib/base/bytes.ts';
import { decodeEvent, decodeKeyValue, type KeyValue } from '../../../lib/proto/gen/kv.ts';
import {
  createRangeRequest,
  createWatchCreateRequest,
  createWatchRequest,
  encodeRangeRequest,
  encodeWatchRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { TLS_FILES } from '../../support/cluster-member.ts';
import { openSession, PacedCall } from '../../support/paced-call.ts';
import { SlowSession } from '../../support/slow-session.ts';
import { connect, type LimitedMember } from './limited-member.ts';

const ALL = { key: utf8Bytes('/data/'), rangeEnd: utf8Bytes('/data0') };
const LISTS = 8;
const SLOW_LISTS = 2;
/** The field numbers of `kvs` and `events`. */
const KVS = 2;
const EVENTS = 11;
const LEASE_SECONDS = 10;
const SUSPENDED_LISTS = 60;
/** What the kernel may hold for one of them, with its own overhead. */
const SOCKET_BYTES_MAX = 320 * 1024;

export interface StoredKeys {
  readonly count: number;
  keyOf(n: number): string;
  /** Throws unless the value is right. Returns the key. */
  checked(kv: KeyValue | undefined): string;
}

/**
 * Eight clients list all keys, two of them slowly. Meanwhile half of the keys are deleted, which a
 * watcher sees with their values, and a writer and a lease holder work.
 */
export async function listBesideDeletion(member: LimitedMember, keys: StoredKeys): Promise<void> {
  await using client = connect([member]);
  const { header } = await client.kv.put('/mark', '');
  const options = { ca: readFileSync(TLS_FILES.ca), settings: { initialWindowSize: 4 << 20 } };
  const sessions = Array.from({ length: LISTS + 1 }, () => openSession(member.url, options));
  const createRequest = createWatchCreateRequest({
    ...ALL,
    prevKv: true,
    startRevision: (header?.revision ?? 0) + 1,
  });
  const [watch, ...lists] = sessions.map((session, n) =>
    n === 0
      ? new PacedCall(
          session,
          'Watch/Watch',
          encodeWatchRequest(createWatchRequest({ createRequest })),
        )
      : new PacedCall(session, 'KV/Range', encodeRangeRequest(createRangeRequest(ALL))),
  );
  const begun = lists.map((call) => ({ call, fields: call.fields() }));
  await Promise.all(begun.map(({ fields }) => fields.next()));
  const half = Math.floor(keys.count / 2);
  let isOver = false;
  let fastLeft = LISTS - SLOW_LISTS;
  const reading = Promise.all([
    client.kv.delete(keys.keyOf(0), { rangeEnd: keys.keyOf(half) }),
    watch && readDeletion(watch, keys, half),
    ...begun.map(async ({ call, fields }, n) => {
      let count = 0;
      for await (const [number, value] of fields) {
        if (number !== KVS) continue;
        strictEqual(keys.checked(decodeKeyValue(value)), keys.keyOf(count++));
        if (n < SLOW_LISTS && fastLeft > 0) await sleep(200);
      }
      if (n >= SLOW_LISTS) fastLeft--;
      deepStrictEqual([count, await call.status()], [keys.count, '0']);
    }),
  ]).finally(() => {
    isOver = true;
    for (const session of sessions) session.destroy();
  });
  await Promise.all([reading, writeUntil(member, () => isOver), holdLease(member, () => isOver)]);
}

/** Clients begin a list and are suspended, one after the other. Another client lists meanwhile. */
export async function listBesideSuspended(member: LimitedMember): Promise<void> {
  await using client = connect([member]);
  const links: SlowSession[] = [];
  const before = member.cgroup.socketBytes;
  try {
    while (links.length < SUSPENDED_LISTS) {
      const link = new SlowSession(member.url, { ca: readFileSync(TLS_FILES.ca) });
      links.push(link);
      const call = new PacedCall(
        link.session,
        'KV/Range',
        encodeRangeRequest(createRangeRequest(ALL)),
      );
      await call.fields().next();
      link.readAt(0);
    }
    strictEqual((await client.kv.get('/data/', { prefix: true, limit: 8 })).kvs.length, 8);
    const socketBytes = member.cgroup.socketBytes - before;
    ok(socketBytes > 0, 'the cgroup counts sockets');
    ok(socketBytes < SUSPENDED_LISTS * SOCKET_BYTES_MAX, `sockets hold ${socketBytes} bytes`);
  } finally {
    for (const link of links) link.close();
  }
}

async function readDeletion(watch: PacedCall, keys: StoredKeys, expected: number): Promise<void> {
  for await (const [number] of watch.fields()) ok(number !== EVENTS, 'it is created first');
  let count = 0;
  for await (const [number, value] of watch.fields()) {
    if (number === EVENTS)
      strictEqual(keys.checked(decodeEvent(value).prevKv), keys.keyOf(count++));
  }
  strictEqual(count, expected);
}

async function writeUntil(member: LimitedMember, isOver: () => boolean): Promise<void> {
  await using client = connect([member]);
  const valueAt = (n: number) => Buffer.alloc(20_000, n);
  await client.kv.put('/writer', valueAt(0));
  for (let n = 1; !isOver(); n++, await sleep(20)) {
    const { prevKv } = await client.kv.put('/writer', valueAt(n), { prevKv: true });
    ok(valueAt(n - 1).equals(prevKv?.value ?? Buffer.of()), 'the previous value');
  }
}

async function holdLease(member: LimitedMember, isOver: () => boolean): Promise<void> {
  await using client = connect([member]);
  const { id } = await client.leases.grant(LEASE_SECONDS);
  while (!isOver()) {
    strictEqual((await client.leases.keepAliveOnce(id)).ttl, LEASE_SECONDS, 'the lease lives');
    await sleep(1000);
  }
}
