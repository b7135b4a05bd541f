// How each gRPC method is treated outside its handler: by the gate, the fair scheduler, the audit
// log, `top keys` and the proxy. A method of lib/proto without a row here does not compile.

import { broken } from '../../lib/base/assert.ts';
import type { MethodPath } from '../../lib/proto/gen/method-path.ts';
import type { AuditKind } from './audit/audit-event.ts';
import { DESCRIBE, type Describe } from './audit/request-subjects.ts';

export interface MethodTraits {
  readonly audit: AuditKind;
  /** An `idle` call may wait for long without doing work. */
  readonly schedule: 'write' | 'idle' | 'login' | 'renewal' | 'other';
  /** The gRPC proxy forwards it unchanged, has its own handler, or does not offer it. */
  readonly proxy: 'forward' | 'own' | 'none';
  /** Reads the keys or the target of a request. */
  readonly describe?: Describe;
  /**
   * When a learner serves it: `reads` with --learner-serve-reads, `serializable` also without that
   * flag if the request is. etcd: v3rpc/util.go isRPCSupportedForLearner.
   */
  readonly learner?: 'always' | 'reads' | 'serializable';
  /** Whether it is served during a disk outage. Methods that need the log cannot run in a stall. */
  readonly inOutage?: 'always' | 'damaged';
  /** By default a response begins with etcd's header; `lease` also names a new lease. */
  readonly response?: 'headerless' | 'lease';
  /** Its keys are counted by `top keys`. */
  readonly isKeyTraffic?: boolean;
}

function method(
  audit: MethodTraits['audit'],
  schedule: MethodTraits['schedule'],
  proxy: MethodTraits['proxy'],
  more: Partial<MethodTraits> = {},
): MethodTraits {
  return { audit, schedule, proxy, ...more };
}

const TABLE: Readonly<Record<MethodPath, MethodTraits>> = {
  '/etcdserverpb.KV/Range': method('read', 'other', 'own', {
    describe: DESCRIBE.range,
    learner: 'serializable',
    isKeyTraffic: true,
  }),
  '/etcdserverpb.KV/RangeStream': method('read', 'other', 'own', {
    describe: DESCRIBE.rangeStream,
    learner: 'reads',
    isKeyTraffic: true,
  }),
  '/etcdserverpb.KV/Put': method('write', 'write', 'own', {
    describe: DESCRIBE.put,
    isKeyTraffic: true,
  }),
  '/etcdserverpb.KV/DeleteRange': method('write', 'write', 'own', {
    describe: DESCRIBE.deleteRange,
    isKeyTraffic: true,
  }),
  '/etcdserverpb.KV/Txn': method('write', 'write', 'own', {
    describe: DESCRIBE.txn,
    isKeyTraffic: true,
  }),
  '/etcdserverpb.KV/Compact': method('admin', 'other', 'own', { describe: DESCRIBE.compact }),
  '/etcdserverpb.Watch/Watch': method('read', 'other', 'own', { learner: 'reads' }),
  '/etcdserverpb.Lease/LeaseGrant': method('write', 'write', 'forward', {
    describe: DESCRIBE.leaseGrant,
    response: 'lease',
  }),
  '/etcdserverpb.Lease/LeaseRevoke': method('write', 'write', 'forward', {
    describe: DESCRIBE.leaseRevoke,
  }),
  '/etcdserverpb.Lease/LeaseKeepAlive': method('write', 'renewal', 'own'),
  '/etcdserverpb.Lease/LeaseTimeToLive': method('read', 'other', 'own', {
    describe: DESCRIBE.leaseTimeToLive,
  }),
  '/etcdserverpb.Lease/LeaseLeases': method('read', 'other', 'forward'),
  '/etcdserverpb.Cluster/MemberAdd': method('admin', 'other', 'forward', {
    describe: DESCRIBE.memberAdd,
  }),
  '/etcdserverpb.Cluster/MemberRemove': method('admin', 'other', 'forward', {
    describe: DESCRIBE.memberRemove,
  }),
  '/etcdserverpb.Cluster/MemberUpdate': method('admin', 'other', 'forward', {
    describe: DESCRIBE.memberUpdate,
  }),
  '/etcdserverpb.Cluster/MemberList': method('read', 'other', 'own', { learner: 'reads' }),
  '/etcdserverpb.Cluster/MemberPromote': method('admin', 'other', 'forward', {
    describe: DESCRIBE.memberPromote,
  }),
  '/etcdserverpb.Maintenance/Alarm': method('admin', 'other', 'forward', {
    describe: DESCRIBE.alarm,
  }),
  '/etcdserverpb.Maintenance/Status': method('read', 'other', 'forward', {
    learner: 'always',
    inOutage: 'always',
  }),
  '/etcdserverpb.Maintenance/Defragment': method('admin', 'other', 'forward'),
  '/etcdserverpb.Maintenance/Hash': method('read', 'other', 'forward'),
  '/etcdserverpb.Maintenance/HashKV': method('read', 'other', 'forward', { learner: 'reads' }),
  '/etcdserverpb.Maintenance/Snapshot': method('admin', 'other', 'own', { learner: 'always' }),
  '/etcdserverpb.Maintenance/MoveLeader': method('admin', 'other', 'forward', {
    describe: DESCRIBE.moveLeader,
  }),
  '/etcdserverpb.Maintenance/Downgrade': method('admin', 'other', 'forward'),
  '/etcdserverpb.Auth/AuthEnable': method('admin', 'other', 'forward'),
  '/etcdserverpb.Auth/AuthDisable': method('admin', 'other', 'forward'),
  '/etcdserverpb.Auth/AuthStatus': method('read', 'other', 'forward'),
  '/etcdserverpb.Auth/Authenticate': method('login', 'login', 'forward', {
    describe: DESCRIBE.authenticate,
    inOutage: 'damaged',
  }),
  '/etcdserverpb.Auth/UserAdd': method('admin', 'other', 'forward', { describe: DESCRIBE.userAdd }),
  '/etcdserverpb.Auth/UserGet': method('read', 'other', 'forward', { describe: DESCRIBE.userGet }),
  '/etcdserverpb.Auth/UserList': method('read', 'other', 'forward'),
  '/etcdserverpb.Auth/UserDelete': method('admin', 'other', 'forward', {
    describe: DESCRIBE.userDelete,
  }),
  '/etcdserverpb.Auth/UserChangePassword': method('admin', 'other', 'forward', {
    describe: DESCRIBE.userChangePassword,
  }),
  '/etcdserverpb.Auth/UserGrantRole': method('admin', 'other', 'forward', {
    describe: DESCRIBE.userGrantRole,
  }),
  '/etcdserverpb.Auth/UserRevokeRole': method('admin', 'other', 'forward', {
    describe: DESCRIBE.userRevokeRole,
  }),
  '/etcdserverpb.Auth/RoleAdd': method('admin', 'other', 'forward', { describe: DESCRIBE.roleAdd }),
  '/etcdserverpb.Auth/RoleGet': method('read', 'other', 'forward', { describe: DESCRIBE.roleGet }),
  '/etcdserverpb.Auth/RoleList': method('read', 'other', 'forward'),
  '/etcdserverpb.Auth/RoleDelete': method('admin', 'other', 'forward', {
    describe: DESCRIBE.roleDelete,
  }),
  '/etcdserverpb.Auth/RoleGrantPermission': method('admin', 'other', 'forward', {
    describe: DESCRIBE.roleGrantPermission,
  }),
  '/etcdserverpb.Auth/RoleRevokePermission': method('admin', 'other', 'forward', {
    describe: DESCRIBE.roleRevokePermission,
  }),
  '/v3lockpb.Lock/Lock': method('write', 'idle', 'forward', { describe: DESCRIBE.lock }),
  '/v3lockpb.Lock/Unlock': method('write', 'other', 'forward', { describe: DESCRIBE.unlock }),
  '/v3electionpb.Election/Campaign': method('write', 'idle', 'forward', {
    describe: DESCRIBE.campaign,
  }),
  '/v3electionpb.Election/Proclaim': method('write', 'other', 'forward', {
    describe: DESCRIBE.proclaim,
  }),
  '/v3electionpb.Election/Leader': method('read', 'other', 'forward', {
    describe: DESCRIBE.leader,
  }),
  '/v3electionpb.Election/Observe': method('read', 'idle', 'own', { describe: DESCRIBE.observe }),
  '/v3electionpb.Election/Resign': method('write', 'other', 'forward', {
    describe: DESCRIBE.resign,
  }),
  '/etcdtspb.Tenants/SetLimits': method('admin', 'other', 'forward', {
    describe: DESCRIBE.setLimits,
  }),
  '/etcdtspb.Tenants/SetQuota': method('admin', 'other', 'forward', {
    describe: DESCRIBE.setQuota,
  }),
  '/etcdtspb.Tenants/Settings': method('read', 'other', 'forward', { response: 'headerless' }),
  '/etcdtspb.Tenants/Usage': method('read', 'other', 'forward', { response: 'headerless' }),
  '/etcdtspb.Top/HotKeys': method('read', 'idle', 'none', { response: 'headerless' }),
  '/etcdtspb.Top/PrefixSizes': method('read', 'other', 'none', { response: 'headerless' }),
  '/etcdtspb.Disk/Status': method('read', 'other', 'none', {
    learner: 'always',
    inOutage: 'always',
    response: 'headerless',
  }),
  '/etcdtspb.Disk/Scrub': method('admin', 'other', 'none', {
    learner: 'always',
    inOutage: 'always',
    response: 'headerless',
  }),
  '/grpc.health.v1.Health/Check': method('read', 'other', 'own', {
    inOutage: 'always',
    response: 'headerless',
  }),
  '/grpc.health.v1.Health/List': method('read', 'other', 'own', {
    inOutage: 'always',
    response: 'headerless',
  }),
  '/grpc.health.v1.Health/Watch': method('read', 'other', 'own', {
    inOutage: 'always',
    response: 'headerless',
  }),
};

export const METHOD_TRAITS: ReadonlyMap<string, MethodTraits> = new Map(Object.entries(TABLE));

/** For the path of a registered method. */
export function traitsOf(path: string): MethodTraits {
  return METHOD_TRAITS.get(path) ?? broken(`${path} is not in the table of methods`);
}
