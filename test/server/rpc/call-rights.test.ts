// Goal: every call asks who makes it, and refuses as etcd does: the holes that etcd closed in 2026
// (lists of members, alarms, leases and compactions for anybody, what a transaction hides in
// another one, watches beyond a single key) are closed here. Method: each call by nobody, by a
// forged token, by a user with few rights and by root. A failure lets somebody in.
import { beforeEach, describe, expect, it } from 'vitest';
import { EMPTY_BYTES, utf8Bytes } from '../../../lib/base/bytes.ts';
import {
  encodeCampaignRequest,
  encodeLeaderRequest,
  encodeProclaimRequest,
  encodeResignRequest,
} from '../../../lib/proto/gen/election.ts';
import { encodeLockRequest, encodeUnlockRequest } from '../../../lib/proto/gen/lock.ts';
import {
  type AlarmRequest,
  createCompare,
  createDeleteRangeRequest,
  createMember,
  createPutRequest,
  createRangeRequest,
  createStatusResponse,
  createWatchCreateRequest,
  createWatchRequest,
  decodeWatchResponse,
  encodeAlarmRequest,
  encodeCompactionRequest,
  encodeDeleteRangeRequest,
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  encodeMemberAddRequest,
  encodeMemberListRequest,
  encodePutRequest,
  encodeRangeRequest,
  encodeTxnRequest,
  encodeWatchRequest,
  type RequestOp,
  type TxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { createClusterService } from '../../../server/rpc/cluster-service.ts';
import type { ServiceTable } from '../../../server/rpc/grpc/types.ts';
import { createLeaseService } from '../../../server/rpc/lease-service.ts';
import { createElectionService } from '../../../server/rpc/locks/election-service.ts';
import { LocalStore } from '../../../server/rpc/locks/local-store.ts';
import { createLockService } from '../../../server/rpc/locks/lock-service.ts';
import { Places } from '../../../server/rpc/locks/places.ts';
import { createMaintenanceService } from '../../../server/rpc/maintenance-service.ts';
import { createWatchService } from '../../../server/rpc/watch-service.ts';
import { NO_PASSWORD, permissionOf } from '../../support/auth-harness.ts';
import { callStream, callUnary, endOf, openBidi } from '../../support/fake-call.ts';
import { RpcWorld } from '../../support/rpc-harness.ts';

const key = utf8Bytes;
/** A lease with a key that ada may write, and one with a key that she may not. */
const ADAS_LEASE = 1n;
const ROOTS_LEASE = 2n;

let world: RpcWorld;
let table: ServiceTable;
let tokens: Readonly<Record<string, string>>;

beforeEach(() => {
  world = new RpcWorld();
  world.start();
  table = services(world);
  for (const id of [ADAS_LEASE, ROOTS_LEASE]) {
    call('Lease/LeaseGrant', encodeLeaseGrantRequest({ id, ttl: 60 }), 'nobody');
  }
  put('a', ADAS_LEASE);
  put('b', ROOTS_LEASE);
  const { auth } = world;
  auth.addRole('few');
  auth.grantPermission('few', permissionOf('readWrite', 'a'));
  for (const name of ['root', 'ada']) auth.addUser(name, NO_PASSWORD, undefined);
  auth.grantRole('root', 'root');
  auth.grantRole('ada', 'few');
  auth.enable();
  const login = (name: string): string =>
    world.tokens.assign({ name, simpleToken: name, index: 1, revision: auth.revision });
  tokens = { forged: 'ada.2', ada: login('ada'), root: login('root') };
});

function put(name: string, lease: bigint): void {
  const request = createPutRequest({ key: key(name), lease });
  call('KV/Put', encodePutRequest(request), 'nobody');
}

function services({
  node,
  access,
  header,
  store,
  time,
  reader,
  leaseRights,
}: RpcWorld): ServiceTable {
  const shared = { proposer: node, access, header };
  const refused = (): never => {
    throw new Error('this went too far');
  };
  const local = new LocalStore({
    ...shared,
    reader,
    hub: store.watchHub,
    stats: store.stats,
    scheduler: time,
    nextLeaseId: () => 99n,
    txnOpsMax: 128,
  });
  return {
    ...world.kv,
    ...createLockService({ store: local, places: new Places(), header }),
    ...createElectionService({ store: local, places: new Places(), header }),
    ...createLeaseService({
      ...shared,
      rights: leaseRights,
      revision: () => store.revision,
      leases: {
        nextLeaseId: () => 98n,
        renew: (_id, done) => done(60),
        timeToLive: (_id, _keys, done) => done({ ttlSeconds: 60, grantedTtlSeconds: 60, keys: [] }),
        list: (done) => done([ADAS_LEASE, ROOTS_LEASE]),
      },
    }),
    ...createWatchService({
      ...shared,
      hub: store.watchHub,
      stats: store.stats,
      fragmentBytes: 1000,
      clock: { monotonicMs: () => 0 },
      everyProgressInterval: () => () => undefined,
    }),
    ...createClusterService({
      ...shared,
      cluster: {
        members: () => [],
        checkUrls: () => undefined,
        add: (_urls, _isLearner, done) => done({ member: createMember(), members: [] }),
        remove: refused,
        update: refused,
        promote: refused,
      },
    }),
    ...createMaintenanceService({
      ...shared,
      scheduler: time,
      port: {
        status: () => createStatusResponse({}),
        revision: () => store.revision,
        defragment: (done) => done(),
        hash: (done) => done(1),
        hashKv: (_revision, done) =>
          done({ hash: 1, compactRevision: 0, hashRevision: 1, currentRevision: 1 }),
        moveLeader: (_id, done) => done(),
        downgrade: (_request, done) => done('3.7'),
        openSnapshot: (done) => {
          done(new Error('opened'));
          return () => undefined;
        },
        storageVersion: () => '3.7.0',
      },
    }),
  };
}

/** "ok", or the text of the refusal without its first word. */
function call(method: string, message: Uint8Array, caller: string): string {
  const path = Object.keys(table).find((known) => known.endsWith(`.${method}`)) ?? method;
  const token = tokens?.[caller];
  const options = token === undefined ? {} : { metadata: { token } };
  const run = table[path]?.kind === 'unary' ? callUnary : callStream;
  const made = run(table, path, message, options);
  world.time.settle();
  return endOf(made).replace(/^\d+ (?:etcdserver: )?/, '');
}

const EMPTY = 'user name is empty';
const DENIED = 'permission denied';

function txn(request: Partial<TxnRequest>): Uint8Array {
  return encodeTxnRequest({ compare: [], success: [], failure: [], ...request });
}

function inside(op: Partial<RequestOp>): Partial<TxnRequest> {
  return { failure: [op as RequestOp] };
}

const rangeOf = (from: string, rangeEnd = ''): ReturnType<typeof createRangeRequest> =>
  createRangeRequest({ key: key(from), rangeEnd: key(rangeEnd) });
const alarm = (action: AlarmRequest['action']): Uint8Array =>
  encodeAlarmRequest({ action, memberId: 1n, alarm: 0 });

const OFFICE = { name: key('b'), lease: ADAS_LEASE, value: key('v') };
const leader = { name: key('b'), key: key('b/1'), rev: 1, lease: ADAS_LEASE };

/** A call, and what ada hears. Nobody hears that the name is empty. */
const CALLS: readonly (readonly [
  what: string,
  method: string,
  message: Uint8Array,
  ada: string,
])[] = [
  ['read', 'KV/Range', encodeRangeRequest(rangeOf('a')), 'ok'],
  ['read of another key', 'KV/Range', encodeRangeRequest(rangeOf('b')), DENIED],
  ['read from a key on', 'KV/Range', encodeRangeRequest(rangeOf('a', '\0')), DENIED],
  ['read as a stream', 'KV/RangeStream', encodeRangeRequest(rangeOf('b')), DENIED],
  ['write', 'KV/Put', encodePutRequest(createPutRequest({ key: key('a') })), 'ok'],
  ['write of another key', 'KV/Put', encodePutRequest(createPutRequest({ key: key('b') })), DENIED],
  [
    'write with the lease of another key',
    'KV/Put',
    encodePutRequest(createPutRequest({ key: key('a'), lease: ROOTS_LEASE })),
    DENIED,
  ],
  [
    'deletion of a range',
    'KV/DeleteRange',
    encodeDeleteRangeRequest(createDeleteRangeRequest({ key: key('a'), rangeEnd: key('c') })),
    DENIED,
  ],
  ['comparison', 'KV/Txn', txn({ compare: [createCompare({ key: key('b') })] }), DENIED],
  ['read in a transaction', 'KV/Txn', txn(inside({ requestRange: rangeOf('b') })), DENIED],
  [
    'read in a transaction of a transaction',
    'KV/Txn',
    txn(
      inside({
        requestTxn: {
          compare: [],
          success: [],
          failure: [],
          ...inside({ requestRange: rangeOf('b') }),
        },
      }),
    ),
    DENIED,
  ],
  [
    'write in a transaction of a transaction',
    'KV/Txn',
    txn(
      inside({
        requestTxn: {
          compare: [],
          success: [],
          failure: [],
          ...inside({ requestPut: createPutRequest({ key: key('b') }) }),
        },
      }),
    ),
    DENIED,
  ],
  ['compaction', 'KV/Compact', encodeCompactionRequest({ revision: 1, physical: false }), DENIED],
  ['new lease', 'Lease/LeaseGrant', encodeLeaseGrantRequest({ id: 5n, ttl: 60 }), 'ok'],
  ['end of a lease', 'Lease/LeaseRevoke', encodeLeaseRevokeRequest({ id: ADAS_LEASE }), 'ok'],
  [
    'end of the lease of another key',
    'Lease/LeaseRevoke',
    encodeLeaseRevokeRequest({ id: ROOTS_LEASE }),
    DENIED,
  ],
  [
    'look at a lease',
    'Lease/LeaseTimeToLive',
    encodeLeaseTimeToLiveRequest({ id: ROOTS_LEASE, keys: false }),
    'ok',
  ],
  [
    'look at the keys of a lease',
    'Lease/LeaseTimeToLive',
    encodeLeaseTimeToLiveRequest({ id: ROOTS_LEASE, keys: true }),
    DENIED,
  ],
  ['list of leases', 'Lease/LeaseLeases', EMPTY_BYTES, DENIED],
  ['list of members', 'Cluster/MemberList', encodeMemberListRequest({ linearizable: false }), 'ok'],
  [
    'new member',
    'Cluster/MemberAdd',
    encodeMemberAddRequest({ peerUrls: ['http://a:1'], isLearner: false }),
    DENIED,
  ],
  ['list of alarms', 'Maintenance/Alarm', alarm(0), 'ok'],
  ['end of an alarm', 'Maintenance/Alarm', alarm(2), DENIED],
  ['status', 'Maintenance/Status', EMPTY_BYTES, 'ok'],
  ['defragmentation', 'Maintenance/Defragment', EMPTY_BYTES, DENIED],
  ['hash', 'Maintenance/Hash', EMPTY_BYTES, DENIED],
  ['hash of keys', 'Maintenance/HashKV', EMPTY_BYTES, DENIED],
  ['snapshot', 'Maintenance/Snapshot', EMPTY_BYTES, DENIED],
  ['move of the leader', 'Maintenance/MoveLeader', EMPTY_BYTES, DENIED],
  ['lock', 'Lock/Lock', encodeLockRequest({ name: key('b'), lease: ADAS_LEASE }), DENIED],
  ['end of a lock', 'Lock/Unlock', encodeUnlockRequest({ key: key('b/1') }), DENIED],
  ['campaign', 'Election/Campaign', encodeCampaignRequest(OFFICE), DENIED],
  ['proclamation', 'Election/Proclaim', encodeProclaimRequest({ leader, value: key('v') }), DENIED],
  ['look at the elected', 'Election/Leader', encodeLeaderRequest(OFFICE), DENIED],
  ['watch of the elected', 'Election/Observe', encodeLeaderRequest(OFFICE), DENIED],
  ['resignation', 'Election/Resign', encodeResignRequest({ leader }), DENIED],
];

describe('a call for a', () => {
  it.each(CALLS)('%s', (_what, method, message, ada) => {
    expect(call(method, message, 'nobody')).toBe(EMPTY);
    expect(call(method, message, 'forged')).toBe('invalid auth token');
    expect(call(method, message, 'ada')).toBe(ada);
    // Whatever else it comes to, nobody keeps root from it.
    expect([EMPTY, DENIED, 'invalid auth token']).not.toContain(call(method, message, 'root'));
  });
});

describe('a watch', () => {
  const watch = (from: string, rangeEnd: string, caller: string): string => {
    const token = tokens[caller];
    const metadata = token === undefined ? {} : { token };
    const stream = openBidi(table, '/etcdserverpb.Watch/Watch', { metadata });
    const createRequest = createWatchCreateRequest({ key: key(from), rangeEnd: key(rangeEnd) });
    stream.listener?.onMessage(stream, encodeWatchRequest(createWatchRequest({ createRequest })));
    world.time.settle();
    const { canceled, cancelReason } = decodeWatchResponse(stream.sent[0] ?? EMPTY_BYTES);
    return canceled ? cancelReason : 'runs';
  };

  it('is for keys that the caller may read', () => {
    const refused = 'rpc error: code = PermissionDenied desc = etcdserver: permission denied';
    expect(watch('a', '', 'ada')).toBe('runs');
    expect(watch('a', '\0', 'ada')).toBe(refused);
    expect(watch('a', 'c', 'ada')).toBe(refused);
    expect(watch('', '', 'ada')).toBe(refused);
    expect(watch('a', '\0', 'root')).toBe('runs');
    expect(watch('a', '', 'nobody')).toContain(EMPTY);
    expect(watch('a', '', 'forged')).toContain('invalid auth token');
  });
});
