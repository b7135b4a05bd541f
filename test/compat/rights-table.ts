// What is asked of both servers by everybody in turn: each kind of request for which etcd
// judges rights, with the cases in which the order of its questions shows. Nobody's answer depends
// on chance: ids and names are given, and what changes the store changes both stores alike.

import { keyRange } from '../../client/key-range.ts';
import {
  compareRange,
  compareVersion,
  deleteOp,
  deleteRequest,
  type GetOptions,
  getOp,
  type PutOptions,
  putOp,
  putRequest,
  rangeRequest,
  type TxnOptions,
  txnOp,
  txnRequest,
} from '../../client/op.ts';
import { PermissionType } from '../../lib/proto/gen/auth.ts';
import * as rpc from '../../lib/proto/gen/rpc.ts';

export interface Row {
  readonly name: string;
  /** Service and method. */
  readonly path: string;
  readonly request: Uint8Array;
  /** What a success answers moves with time or is each server's own. */
  readonly isVolatile?: boolean;
  /**
   * Who may in etcd's newest releases, where Debian's has a hole that they closed: ours has none.
   */
  readonly mayNow?: Rule;
}

/**
 * Everybody, also who does not say who they are; whoever has a user; only root; or those who could,
 * but for these.
 */
type Rule = 'everybody' | 'users' | 'root' | readonly string[];

/** A user and what the roles of this name may do. */
interface User {
  readonly name: string;
  readonly roles: readonly string[];
}

interface Grant {
  readonly role: string;
  readonly type: keyof typeof PermissionType;
  readonly key: string;
  readonly rangeEnd?: string;
}

export const USERS: readonly User[] = [
  { name: 'root', roles: ['root'] },
  { name: 'reader', roles: ['reads'] },
  { name: 'writer', roles: ['writes'] },
  { name: 'owner', roles: ['reads', 'writes', 'next'] },
  { name: 'starter', roles: ['start'] },
  { name: 'idle', roles: [] },
];

export const GRANTS: readonly Grant[] = [
  { role: 'reads', type: 'read', key: 'a', rangeEnd: 'c' },
  { role: 'writes', type: 'write', key: 'a', rangeEnd: 'c' },
  // With "reads" it makes one range.
  { role: 'next', type: 'readwrite', key: 'c', rangeEnd: 'e' },
  { role: 'next', type: 'read', key: 'x' },
  { role: 'start', type: 'readwrite', key: 'm', rangeEnd: '\0' },
];

/** A lease with the key aa, one with the key g, which only root may write, one without keys. */
export const LEASES = { shared: 101n, foreign: 102n, bare: 103n, absent: 999n } as const;

const { shared, foreign, bare, absent } = LEASES;
/** Nobody changed but root with an old token, who may now: that one is not asked. */
const OLD_ROOT: Rule = [];
const ALL = { fromKey: true };

/** Reading, writing and watching keys. */
const KEYS: readonly Row[] = [
  row('get a', 'KV/Range', rpc.encodeRangeRequest(rangeRequest('a'))),
  row('get a key of nobody', 'KV/Range', rpc.encodeRangeRequest(rangeRequest('f'))),
  row('get a to b', 'KV/Range', get('a', 'b')),
  row('get a to e: the roles touch', 'KV/Range', get('a', 'e')),
  row('get a to f', 'KV/Range', get('a', 'f')),
  row('get b to a: no range', 'KV/Range', get('b', 'a')),
  row('get from m on', 'KV/Range', rpc.encodeRangeRequest(rangeRequest('m', ALL))),
  row('get everything', 'KV/Range', rpc.encodeRangeRequest(rangeRequest('', { prefix: true }))),
  row('get without a key', 'KV/Range', rpc.encodeRangeRequest(rangeRequest(''))),
  row('get a from this member', 'KV/Range', get('a', '', { serializable: true })),
  row('count f to g', 'KV/Range', get('f', 'g', { countOnly: true })),
  row('get a compacted revision of f', 'KV/Range', get('f', '', { revision: 1 })),
  row('get a future revision of a', 'KV/Range', get('a', '', { revision: 9999 })),
  row('put a', 'KV/Put', put('a')),
  row('put f', 'KV/Put', put('f')),
  row('put a, tell what was there', 'KV/Put', put('a', { prevKv: true })),
  row('put x, tell what was there', 'KV/Put', put('x', { prevKv: true })),
  row('put without a key', 'KV/Put', put('')),
  row('put a with a lease of ours', 'KV/Put', put('a', { lease: shared })),
  row('put a with a lease of others', 'KV/Put', put('a', { lease: foreign })),
  row('put a with no such lease', 'KV/Put', put('a', { lease: absent })),
  row('put f with no such lease', 'KV/Put', put('f', { lease: absent })),
  row('put a, leave its lease', 'KV/Put', put('a', { ignoreLease: true })),
  row('put m, leave its value', 'KV/Put', put('m', { ignoreValue: true })),
  row('delete b', 'KV/DeleteRange', del('b')),
  row('delete a0 to a9, tell what was there', 'KV/DeleteRange', del('a0', 'a9', true)),
  row('delete f to g', 'KV/DeleteRange', del('f', 'g')),
  row('watch a to b', 'Watch/Watch', watch('a', 'b')),
  row('watch x, without an end', 'Watch/Watch', watch('x', '')),
  row('watch x to the end', 'Watch/Watch', watch('x', '\0'), ['owner']),
  row('watch everything', 'Watch/Watch', watch('', '\0')),
  row(
    'compact',
    'KV/Compact',
    rpc.encodeCompactionRequest({ revision: 1, physical: false }),
    'root',
  ),
];

const TRANSACTIONS: readonly Row[] = [
  row('txn of nothing', 'KV/Txn', txn({})),
  row('txn that reads a', 'KV/Txn', txn({ success: [getOp('a')] })),
  row('txn that compares f', 'KV/Txn', txn({ compare: [compareVersion('f', '=', 1)] })),
  row(
    'txn that compares a to f',
    'KV/Txn',
    txn({ compare: [compareRange(compareVersion('a', '>', 0), { rangeEnd: 'f' })] }),
  ),
  row('txn that would write f', 'KV/Txn', txn({ failure: [putOp('f', '1')] })),
  row('txn that writes a', 'KV/Txn', txn({ success: [putOp('a', '2')] })),
  row('txn that writes and reads a', 'KV/Txn', txn({ success: [putOp('a', '3'), getOp('a')] })),
  row(
    'txn that writes a with a lease of others',
    'KV/Txn',
    txn({ success: [putOp('a', '4', { lease: foreign })] }),
    'root',
  ),
  row(
    'txn that writes a and tells what was there',
    'KV/Txn',
    txn({ success: [putOp('a', '5', { prevKv: true })] }),
    ['writer'],
  ),
  row(
    'txn that deletes a0 and tells what was there',
    'KV/Txn',
    txn({ success: [deleteOp('a0', { prevKv: true })] }),
  ),
  row(
    'txn in a txn that would read f',
    'KV/Txn',
    txn({ success: [txnOp({ failure: [getOp('f')] })] }),
    'root',
  ),
  row(
    'txn in a txn that writes f',
    'KV/Txn',
    txn({ success: [txnOp({ success: [putOp('f', '6')] })] }),
    'root',
  ),
  row('txn that writes f twice', 'KV/Txn', txn({ success: [putOp('f', '7'), putOp('f', '8')] })),
];

const LEASE_CALLS: readonly Row[] = [
  volatile('time of a lease', 'Lease/LeaseTimeToLive', timeToLive(foreign, false), 'users'),
  volatile('keys of a lease of ours', 'Lease/LeaseTimeToLive', timeToLive(shared, true), OLD_ROOT),
  volatile(
    'keys of a lease of others',
    'Lease/LeaseTimeToLive',
    timeToLive(foreign, true),
    OLD_ROOT,
  ),
  volatile('keys of no such lease', 'Lease/LeaseTimeToLive', timeToLive(absent, true)),
  row(
    'keep a lease alive',
    'Lease/LeaseKeepAlive',
    rpc.encodeLeaseKeepAliveRequest({ id: bare }),
    'users',
  ),
  row(
    'keep a lease of others alive',
    'Lease/LeaseKeepAlive',
    rpc.encodeLeaseKeepAliveRequest({ id: foreign }),
    'root',
  ),
  row(
    'keep no such lease alive',
    'Lease/LeaseKeepAlive',
    rpc.encodeLeaseKeepAliveRequest({ id: absent }),
    'users',
  ),
  row('list leases', 'Lease/LeaseLeases', rpc.encodeLeaseLeasesRequest({}), 'root'),
  row(
    'grant a lease twice',
    'Lease/LeaseGrant',
    rpc.encodeLeaseGrantRequest({ id: bare, ttl: 60 }),
    'users',
  ),
  row(
    'end no such lease',
    'Lease/LeaseRevoke',
    rpc.encodeLeaseRevokeRequest({ id: absent }),
    'users',
  ),
  row(
    'end a lease of others',
    'Lease/LeaseRevoke',
    rpc.encodeLeaseRevokeRequest({ id: foreign }),
    'users',
  ),
];

const CLUSTER_CALLS: readonly Row[] = [
  volatile(
    'list members',
    'Cluster/MemberList',
    rpc.encodeMemberListRequest({ linearizable: true }),
    'users',
  ),
  row(
    'add a member without an address',
    'Cluster/MemberAdd',
    rpc.encodeMemberAddRequest({ peerUrls: [':'], isLearner: false }),
  ),
  row('remove no such member', 'Cluster/MemberRemove', rpc.encodeMemberRemoveRequest({ id: 1n })),
  row(
    'update no such member',
    'Cluster/MemberUpdate',
    rpc.encodeMemberUpdateRequest({ id: 1n, peerUrls: ['http://127.0.0.1:1'] }),
  ),
  row(
    'promote no such member',
    'Cluster/MemberPromote',
    rpc.encodeMemberPromoteRequest({ id: 1n }),
  ),
  row('list alarms', 'Maintenance/Alarm', alarm(rpc.AlarmAction.get), 'users'),
  row('end no alarm', 'Maintenance/Alarm', alarm(rpc.AlarmAction.deactivate), 'root'),
  volatile('status', 'Maintenance/Status', new Uint8Array(), 'users'),
  volatile('defragment', 'Maintenance/Defragment', new Uint8Array(), 'root'),
  volatile('hash', 'Maintenance/Hash', new Uint8Array(), 'root'),
  volatile(
    'hash of the keys',
    'Maintenance/HashKV',
    rpc.encodeHashKVRequest({ revision: 0 }),
    'root',
  ),
  volatile('snapshot', 'Maintenance/Snapshot', new Uint8Array(), 'root'),
  row(
    'move the lead',
    'Maintenance/MoveLeader',
    rpc.encodeMoveLeaderRequest({ targetId: 1n }),
    'root',
  ),
  row(
    'ask for a wrong downgrade',
    'Maintenance/Downgrade',
    rpc.encodeDowngradeRequest({ action: rpc.DowngradeAction.validate, version: 'x' }),
    'root',
  ),
];

const NOBODY_NEW = { name: 'new', password: '', hashedPassword: '', options: { noPassword: true } };

/** Users, roles and the switch itself. Whoever may, does it: then it is done, or is there. */
const ACCOUNTS: readonly Row[] = [
  row('is authentication on', 'Auth/AuthStatus', new Uint8Array(), 'everybody'),
  row('switch it on', 'Auth/AuthEnable', new Uint8Array()),
  row('list users', 'Auth/UserList', new Uint8Array()),
  row('list roles', 'Auth/RoleList', new Uint8Array()),
  row('look at reader', 'Auth/UserGet', rpc.encodeAuthUserGetRequest({ name: 'reader' })),
  row('look at nobody', 'Auth/UserGet', rpc.encodeAuthUserGetRequest({ name: '' })),
  row('look at no such user', 'Auth/UserGet', rpc.encodeAuthUserGetRequest({ name: 'who' })),
  row('look at reads', 'Auth/RoleGet', rpc.encodeAuthRoleGetRequest({ role: 'reads' })),
  row('look at root', 'Auth/RoleGet', rpc.encodeAuthRoleGetRequest({ role: 'root' })),
  row('look at no such role', 'Auth/RoleGet', rpc.encodeAuthRoleGetRequest({ role: 'what' })),
  row('add a user', 'Auth/UserAdd', rpc.encodeAuthUserAddRequest(NOBODY_NEW)),
  row('add one again', 'Auth/UserAdd', rpc.encodeAuthUserAddRequest(NOBODY_NEW)),
  row(
    'add one without a name',
    'Auth/UserAdd',
    rpc.encodeAuthUserAddRequest({ ...NOBODY_NEW, name: '' }),
  ),
  row(
    'change the password of who has none',
    'Auth/UserChangePassword',
    rpc.encodeAuthUserChangePasswordRequest({ name: 'new', password: '', hashedPassword: '' }),
  ),
  row(
    'change the password of no such user',
    'Auth/UserChangePassword',
    rpc.encodeAuthUserChangePasswordRequest({ name: 'who', password: '1', hashedPassword: '' }),
  ),
  row('add a role', 'Auth/RoleAdd', rpc.encodeAuthRoleAddRequest({ name: 'made' })),
  row('add one again', 'Auth/RoleAdd', rpc.encodeAuthRoleAddRequest({ name: 'made' })),
  row('add a role without a name', 'Auth/RoleAdd', rpc.encodeAuthRoleAddRequest({ name: '' })),
  row('grant a to b', 'Auth/RoleGrantPermission', grant('made', 'a', 'b')),
  row('grant b to a', 'Auth/RoleGrantPermission', grant('made', 'b', 'a')),
  row('grant no key', 'Auth/RoleGrantPermission', grant('made', '', '')),
  row('grant to no such role', 'Auth/RoleGrantPermission', grant('what', 'a', '')),
  row(
    'grant nothing',
    'Auth/RoleGrantPermission',
    rpc.encodeAuthRoleGrantPermissionRequest({ name: 'made', perm: undefined }),
  ),
  row('revoke a', 'Auth/RoleRevokePermission', revoke('made', 'a', '')),
  row('revoke a to b', 'Auth/RoleRevokePermission', revoke('made', 'a', 'b')),
  row('give the role', 'Auth/UserGrantRole', giveRole('new', 'made')),
  row('give it again', 'Auth/UserGrantRole', giveRole('new', 'made')),
  row('give no such role', 'Auth/UserGrantRole', giveRole('new', 'what')),
  row('give it to no such user', 'Auth/UserGrantRole', giveRole('who', 'made')),
  row('take a role they do not have', 'Auth/UserRevokeRole', takeRole('new', 'reads')),
  row('take the role', 'Auth/UserRevokeRole', takeRole('new', 'made')),
  row('take root from root', 'Auth/UserRevokeRole', takeRole('root', 'root')),
  row('delete the role', 'Auth/RoleDelete', rpc.encodeAuthRoleDeleteRequest({ role: 'made' })),
  row('delete the role root', 'Auth/RoleDelete', rpc.encodeAuthRoleDeleteRequest({ role: 'root' })),
  row('delete no such role', 'Auth/RoleDelete', rpc.encodeAuthRoleDeleteRequest({ role: 'what' })),
  row('delete the user', 'Auth/UserDelete', rpc.encodeAuthUserDeleteRequest({ name: 'new' })),
  row('delete root', 'Auth/UserDelete', rpc.encodeAuthUserDeleteRequest({ name: 'root' })),
  row('delete no such user', 'Auth/UserDelete', rpc.encodeAuthUserDeleteRequest({ name: 'who' })),
  row('log in with a wrong password', 'Auth/Authenticate', login('reader', 'wrong')),
  row('log in as no such user', 'Auth/Authenticate', login('who', 'who')),
  row('is authentication still on', 'Auth/AuthStatus', new Uint8Array(), 'everybody'),
];

export const ROWS: readonly Row[] = [
  ...KEYS,
  ...TRANSACTIONS,
  ...LEASE_CALLS,
  ...CLUSTER_CALLS,
  ...ACCOUNTS,
];

function row(name: string, path: string, request: Uint8Array, mayNow?: Rule): Row {
  return { name, path, request, ...(mayNow === undefined ? {} : { mayNow }) };
}

function volatile(name: string, path: string, request: Uint8Array, mayNow?: Rule): Row {
  return { ...row(name, path, request, mayNow), isVolatile: true };
}

function get(key: string, rangeEnd: string, options: GetOptions = {}): Uint8Array {
  return rpc.encodeRangeRequest(rangeRequest(key, { rangeEnd, ...options }));
}

function put(key: string, options: PutOptions = {}): Uint8Array {
  return rpc.encodePutRequest(putRequest(key, 'value', options));
}

function del(key: string, rangeEnd = '', prevKv = false): Uint8Array {
  return rpc.encodeDeleteRangeRequest(deleteRequest(key, { rangeEnd, prevKv }));
}

function txn(options: TxnOptions): Uint8Array {
  return rpc.encodeTxnRequest(txnRequest(options));
}

function watch(key: string, rangeEnd: string): Uint8Array {
  const createRequest = rpc.createWatchCreateRequest(keyRange(key, { rangeEnd }));
  return rpc.encodeWatchRequest(rpc.createWatchRequest({ createRequest }));
}

function timeToLive(id: bigint, keys: boolean): Uint8Array {
  return rpc.encodeLeaseTimeToLiveRequest({ id, keys });
}

function alarm(action: rpc.AlarmRequest['action']): Uint8Array {
  return rpc.encodeAlarmRequest({ action, memberId: 0n, alarm: rpc.AlarmType.nospace });
}

function grant(name: string, key: string, rangeEnd: string): Uint8Array {
  const perm = { permType: PermissionType.read, ...keyRange(key, { rangeEnd }) };
  return rpc.encodeAuthRoleGrantPermissionRequest({ name, perm });
}

function revoke(role: string, key: string, rangeEnd: string): Uint8Array {
  return rpc.encodeAuthRoleRevokePermissionRequest({ role, ...keyRange(key, { rangeEnd }) });
}

function giveRole(user: string, role: string): Uint8Array {
  return rpc.encodeAuthUserGrantRoleRequest({ user, role });
}

function takeRole(name: string, role: string): Uint8Array {
  return rpc.encodeAuthUserRevokeRoleRequest({ name, role });
}

function login(name: string, password: string): Uint8Array {
  return rpc.encodeAuthenticateRequest({ name, password });
}
