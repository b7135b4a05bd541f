// Goal: locks and elections of the server follow clientv3's keys and order, and a call that ends
// leaves nothing behind. Method: fake calls over a whole node in memory; what is left is read from
// the store. A failure means two owners of one lock, or a lock that nobody can get any more.
import { beforeEach, describe, expect, it } from 'vitest';
import { EMPTY_BYTES, utf8Bytes, utf8Text } from '../../../../lib/base/bytes.ts';
import {
  createLeaderKey,
  decodeCampaignResponse,
  decodeLeaderResponse,
  decodeProclaimResponse,
  decodeResignResponse,
  encodeCampaignRequest,
  encodeLeaderRequest,
  encodeProclaimRequest,
  encodeResignRequest,
  type LeaderKey,
} from '../../../../lib/proto/gen/election.ts';
import {
  decodeLockResponse,
  decodeUnlockResponse,
  encodeLockRequest,
  encodeUnlockRequest,
} from '../../../../lib/proto/gen/lock.ts';
import {
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
} from '../../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../../lib/proto/payload-field.ts';
import { CatchUpJob } from '../../../../server/node/work/catch-up-job.ts';
import type { ServiceTable } from '../../../../server/rpc/grpc/types.ts';
import { createElectionService } from '../../../../server/rpc/locks/election-service.ts';
import { LocalStore } from '../../../../server/rpc/locks/local-store.ts';
import { createLockService } from '../../../../server/rpc/locks/lock-service.ts';
import { Places } from '../../../../server/rpc/locks/places.ts';
import {
  callStream,
  callUnary,
  endOf,
  type FakeServerStream,
  type FakeUnary,
  takersOfGarbage,
} from '../../../support/fake-call.ts';
import { range } from '../../../support/mvcc-harness.ts';
import { RpcWorld } from '../../../support/rpc-harness.ts';

const LOCK = '/v3lockpb.Lock/';
const ELECTION = '/v3electionpb.Election/';

let world: RpcWorld;
let places: Places;
let table: ServiceTable;
let nextLease: bigint;

beforeEach(() => {
  world = new RpcWorld();
  world.start();
  const { node, access, reader, store, time, header } = world;
  new CatchUpJob(store.watchHub, { clock: time, scheduler: time }, () => undefined);
  nextLease = 1000n;
  places = new Places();
  const local = new LocalStore({
    proposer: node,
    access,
    reader,
    hub: store.watchHub,
    stats: store.stats,
    scheduler: time,
    nextLeaseId: () => nextLease++,
    txnOpsMax: 128,
  });
  const deps = { store: local, places, header };
  table = { ...createLockService(deps), ...createElectionService(deps) };
});

function grant(...ids: bigint[]): void {
  for (const id of ids)
    world.submit(PayloadField.leaseGrant, encodeLeaseGrantRequest({ id, ttl: 60 }));
  world.time.settle();
}

function revoke(id: bigint): void {
  world.submit(PayloadField.leaseRevoke, encodeLeaseRevokeRequest({ id }));
  world.time.settle();
}

function lock(lease: bigint, name = 'a'): FakeUnary {
  return world.call(table, `${LOCK}Lock`, encodeLockRequest({ name: utf8Bytes(name), lease }));
}

function unlock(key: string): void {
  const bytes = world.answer(table, `${LOCK}Unlock`, encodeUnlockRequest({ key: utf8Bytes(key) }));
  decodeUnlockResponse(bytes);
}

/** The key of a lock that is held, or how its call stands. */
function heldBy(call: FakeUnary): string {
  const [bytes] = call.sent;
  return bytes === undefined ? endOf(call) : utf8Text(decodeLockResponse(bytes).key);
}

function cancel(call: FakeUnary | FakeServerStream): void {
  call.cancel();
  world.time.settle();
}

/** All keys of the store. */
function keys(): string[] {
  return range(world.store, '\0', '\0').kvs.map(({ key }) => key);
}

/** No keys, no watchers, no calls. */
function expectNothingLeft(): void {
  expect(keys()).toEqual([]);
  expect(world.store.stats.watchers).toBe(0);
  expect(world.store.stats.pendingEvents).toBe(0);
  expect(places.callCount).toBe(0);
}

it('refuses what is no message', () => {
  expect(takersOfGarbage(table)).toEqual([]);
});

describe('lock', () => {
  it('is given in the order of the keys', () => {
    grant(0xan, 0xbn, 0xcn);
    const calls = [lock(0xan), lock(0xbn), lock(0xcn)];
    expect(calls.map(heldBy)).toEqual(['a/a', 'open after 0', 'open after 0']);
    unlock('a/a');
    expect(calls.map(heldBy)).toEqual(['a/a', 'a/b', 'open after 0']);
    unlock('a/b');
    expect(calls.map(heldBy)).toEqual(['a/a', 'a/b', 'a/c']);
    unlock('a/c');
    expectNothingLeft();
  });

  it('answers the revision at which the lock was seen to be free', () => {
    grant(1n, 2n);
    const [first, second] = [lock(1n), lock(2n)];
    unlock('a/1');
    const headers = [first, second].map(
      ({ sent: [bytes] }) => decodeLockResponse(bytes ?? EMPTY_BYTES).header,
    );
    expect(headers).toEqual([world.fullHeader(2), world.fullHeader(4)]);
  });

  it('is held again by the session that holds it', () => {
    grant(1n);
    lock(1n);
    const again = lock(1n);
    expect(heldBy(again)).toBe('a/1');
    expect(keys()).toEqual(['a/1']);
  });

  it('writes leases as Go does', () => {
    grant(-7n);
    expect(heldBy(lock(-7n))).toBe('a/-7');
  });

  it('makes a lease for those without one', () => {
    expect(heldBy(lock(0n))).toBe('a/3e8');
    expect(world.lessor.timeToLive(1000n, 0)?.grantedTtlSeconds).toBe(60);
  });

  it('needs a lease that lives', () => {
    expect(heldBy(lock(5n))).toBe('2 etcdserver: requested lease not found');
    expectNothingLeft();
  });

  it('is lost with the lease, also while it is waited for', () => {
    grant(1n, 2n, 3n);
    const calls = [lock(1n), lock(2n), lock(3n)];
    revoke(2n);
    expect(calls.map(heldBy)).toEqual(['a/1', 'open after 0', 'open after 0']);
    revoke(1n);
    expect(calls.map(heldBy)).toEqual(['a/1', '2 mutex: session is expired', 'a/3']);
  });

  it('leaves nothing behind when its call is cancelled', () => {
    grant(1n, 2n, 3n);
    const calls = [lock(1n), lock(2n), lock(3n)];
    cancel(calls[1] as FakeUnary);
    expect(keys()).toEqual(['a/1', 'a/3']);
    const own = lock(0n);
    cancel(own);
    expect(keys()).toEqual(['a/1', 'a/3']);
    expect(world.lessor.has(1000n)).toBe(false);
    unlock('a/1');
    expect(heldBy(calls[2] as FakeUnary)).toBe('a/3');
    unlock('a/3');
    expectNothingLeft();
  });

  it.each([0n, 1n])('undoes what is on its way when its call is cancelled: lease %s', (lease) => {
    grant(1n);
    const message = encodeLockRequest({ name: utf8Bytes('a'), lease });
    const call = callUnary(table, `${LOCK}Lock`, message);
    cancel(call);
    expectNothingLeft();
    expect(world.lessor.ids()).toEqual([1n]);
  });

  it('keeps the place of a session that asks again before its first call ends', () => {
    grant(1n, 2n);
    lock(1n);
    const [first, again] = [lock(2n), lock(2n)];
    cancel(first);
    unlock('a/1');
    expect(heldBy(again)).toBe('a/2');
  });

  it('stays with the session when another call of it is cancelled late', () => {
    grant(1n);
    lock(1n);
    const message = encodeLockRequest({ name: utf8Bytes('a'), lease: 1n });
    cancel(callUnary(table, `${LOCK}Lock`, message));
    expect(keys()).toEqual(['a/1']);
  });

  it('does not wait for locks whose names only begin alike', () => {
    grant(1n, 2n, 3n);
    lock(1n, 'a');
    expect(heldBy(lock(2n, 'a0'))).toBe('a0/2');
    expect(heldBy(lock(3n, ''))).toBe('/3');
  });

  it('refuses to unlock without a key', () => {
    const call = world.call(table, `${LOCK}Unlock`, EMPTY_BYTES);
    expect(endOf(call)).toBe('2 etcdserver: key is not provided');
  });
});

describe('election', () => {
  function campaign(lease: bigint, value: string): FakeUnary {
    const message = encodeCampaignRequest({ name: utf8Bytes('e'), lease, value: utf8Bytes(value) });
    return world.call(table, `${ELECTION}Campaign`, message);
  }

  function leaderKeyOf(call: FakeUnary): LeaderKey {
    const [bytes] = call.sent;
    if (bytes === undefined) throw new Error(endOf(call));
    return decodeCampaignResponse(bytes).leader ?? createLeaderKey();
  }

  function proclaim(leader: LeaderKey | undefined, value: string): FakeUnary {
    const message = encodeProclaimRequest({ leader, value: utf8Bytes(value) });
    return world.call(table, `${ELECTION}Proclaim`, message);
  }

  function resign(leader: LeaderKey | undefined): FakeUnary {
    return world.call(table, `${ELECTION}Resign`, encodeResignRequest({ leader }));
  }

  const nameMessage = encodeLeaderRequest({ name: utf8Bytes('e') });

  function leader(): string {
    const call = world.call(table, `${ELECTION}Leader`, nameMessage);
    const [bytes] = call.sent;
    return bytes === undefined ? endOf(call) : leaderValue(bytes);
  }

  function observe(room?: number): FakeServerStream {
    const options = room === undefined ? {} : { room };
    const call = callStream(table, `${ELECTION}Observe`, nameMessage, options);
    world.time.settle();
    return call;
  }

  function leaderValue(bytes: Uint8Array): string {
    return utf8Text(decodeLeaderResponse(bytes).kv?.value ?? EMPTY_BYTES);
  }

  it('is won in the order of the candidates', () => {
    grant(1n, 2n);
    expect(leader()).toBe('2 election: no leader');
    const [first, second] = [campaign(1n, 'one'), campaign(2n, 'two')];
    expect(leaderKeyOf(first)).toEqual({
      name: utf8Bytes('e'),
      key: utf8Bytes('e/1'),
      rev: 2,
      lease: 1n,
    });
    expect(leader()).toBe('one');
    expect(endOf(second)).toBe('open after 0');
    const [bytes] = resign(leaderKeyOf(first)).sent;
    expect(decodeResignResponse(bytes ?? EMPTY_BYTES).header).toEqual(world.fullHeader(4));
    expect(leaderKeyOf(second)).toMatchObject({ rev: 3, lease: 2n });
    expect(leader()).toBe('two');
  });

  it('takes values of the leader and of nobody else', () => {
    grant(1n, 2n);
    const key = leaderKeyOf(campaign(1n, 'one'));
    const [bytes] = proclaim(key, 'uno').sent;
    expect(decodeProclaimResponse(bytes ?? EMPTY_BYTES).header).toEqual(world.fullHeader(3));
    expect(leader()).toBe('uno');
    resign(key);
    expect(endOf(proclaim(key, 'eins'))).toBe('2 election: not leader');
    expect(endOf(resign(key))).toBe('ok');
  });

  it('wants to be told the leader', () => {
    expect(endOf(proclaim(undefined, ''))).toBe('2 "leader" field must be provided');
    expect(endOf(resign(undefined))).toBe('2 "leader" field must be provided');
  });

  it('changes the value of a candidate who comes again', () => {
    grant(1n);
    campaign(1n, 'one');
    expect(leaderKeyOf(campaign(1n, 'uno')).rev).toBe(2);
    expect(leader()).toBe('uno');
  });

  it('is not won by a candidate whose lease ended', () => {
    grant(1n, 2n);
    campaign(1n, 'one');
    const late = campaign(2n, 'two');
    revoke(2n);
    revoke(1n);
    expect(endOf(late)).toBe('2 election: not leader');
    expectNothingLeft();
  });

  it('is left by a candidate whose call is cancelled', () => {
    grant(1n, 2n);
    const key = leaderKeyOf(campaign(1n, 'one'));
    cancel(campaign(2n, 'two'));
    resign(key);
    expectNothingLeft();
  });

  it('shows observers every value and every leader', () => {
    grant(1n, 2n);
    const early = observe();
    const key = leaderKeyOf(campaign(1n, 'one'));
    campaign(2n, 'two');
    const late = observe();
    proclaim(key, 'uno');
    resign(key);
    expect(early.sent.map(leaderValue)).toEqual(['one', 'uno', 'two']);
    expect(late.sent.map(leaderValue)).toEqual(['one', 'uno', 'two']);
    revoke(2n);
    for (const call of [early, late]) cancel(call);
    expectNothingLeft();
  });

  it('shows a slow observer what is new once it reads', () => {
    grant(1n);
    const key = leaderKeyOf(campaign(1n, 'one'));
    const slow = observe(1);
    for (const value of ['2', '3', '4']) proclaim(key, value);
    expect(slow.sent.map(leaderValue)).toEqual(['one']);
    slow.drain();
    world.time.settle();
    expect(slow.sent.map(leaderValue)).toEqual(['one', '2', '3', '4']);
  });
});
