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

const TABLE: Readonly<Record<MethodPath, MethodTraits>> = {
  '/etcdserverpb.KV/Range': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    describe: DESCRIBE.range,
    learner: 'serializable',
    isKeyTraffic: true,
  },
  '/etcdserverpb.KV/RangeStream': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    describe: DESCRIBE.rangeStream,
    learner: 'reads',
    isKeyTraffic: true,
  },
  '/etcdserverpb.KV/Put': {
    audit: 'write',
    schedule: 'write',
    proxy: 'own',
    describe: DESCRIBE.put,
    isKeyTraffic: true,
  },
  '/etcdserverpb.KV/DeleteRange': {
    audit: 'write',
    schedule: 'write',
    proxy: 'own',
    describe: DESCRIBE.deleteRange,
    isKeyTraffic: true,
  },
  '/etcdserverpb.KV/Txn': {
    audit: 'write',
    schedule: 'write',
    proxy: 'own',
    describe: DESCRIBE.txn,
    isKeyTraffic: true,
  },
  '/etcdserverpb.KV/Compact': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'own',
    describe: DESCRIBE.compact,
  },
  '/etcdserverpb.Watch/Watch': { audit: 'read', schedule: 'other', proxy: 'own', learner: 'reads' },
  '/etcdserverpb.Lease/LeaseGrant': {
    audit: 'write',
    schedule: 'write',
    proxy: 'forward',
    describe: DESCRIBE.leaseGrant,
    response: 'lease',
  },
  '/etcdserverpb.Lease/LeaseRevoke': {
    audit: 'write',
    schedule: 'write',
    proxy: 'forward',
    describe: DESCRIBE.leaseRevoke,
  },
  '/etcdserverpb.Lease/LeaseKeepAlive': { audit: 'write', schedule: 'renewal', proxy: 'own' },
  '/etcdserverpb.Lease/LeaseTimeToLive': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    describe: DESCRIBE.leaseTimeToLive,
  },
  '/etcdserverpb.Lease/LeaseLeases': { audit: 'read', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Cluster/MemberAdd': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.memberAdd,
  },
  '/etcdserverpb.Cluster/MemberRemove': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.memberRemove,
  },
  '/etcdserverpb.Cluster/MemberUpdate': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.memberUpdate,
  },
  '/etcdserverpb.Cluster/MemberList': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    learner: 'reads',
  },
  '/etcdserverpb.Cluster/MemberPromote': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.memberPromote,
  },
  '/etcdserverpb.Maintenance/Alarm': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.alarm,
  },
  '/etcdserverpb.Maintenance/Status': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    learner: 'always',
    inOutage: 'always',
  },
  '/etcdserverpb.Maintenance/Defragment': { audit: 'admin', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Maintenance/Hash': { audit: 'read', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Maintenance/HashKV': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    learner: 'reads',
  },
  '/etcdserverpb.Maintenance/Snapshot': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'own',
    learner: 'always',
  },
  '/etcdserverpb.Maintenance/MoveLeader': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.moveLeader,
  },
  '/etcdserverpb.Maintenance/Downgrade': { audit: 'admin', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Auth/AuthEnable': { audit: 'admin', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Auth/AuthDisable': { audit: 'admin', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Auth/AuthStatus': { audit: 'read', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Auth/Authenticate': {
    audit: 'login',
    schedule: 'login',
    proxy: 'forward',
    describe: DESCRIBE.authenticate,
    inOutage: 'damaged',
  },
  '/etcdserverpb.Auth/UserAdd': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.userAdd,
  },
  '/etcdserverpb.Auth/UserGet': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.userGet,
  },
  '/etcdserverpb.Auth/UserList': { audit: 'read', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Auth/UserDelete': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.userDelete,
  },
  '/etcdserverpb.Auth/UserChangePassword': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.userChangePassword,
  },
  '/etcdserverpb.Auth/UserGrantRole': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.userGrantRole,
  },
  '/etcdserverpb.Auth/UserRevokeRole': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.userRevokeRole,
  },
  '/etcdserverpb.Auth/RoleAdd': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.roleAdd,
  },
  '/etcdserverpb.Auth/RoleGet': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.roleGet,
  },
  '/etcdserverpb.Auth/RoleList': { audit: 'read', schedule: 'other', proxy: 'forward' },
  '/etcdserverpb.Auth/RoleDelete': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.roleDelete,
  },
  '/etcdserverpb.Auth/RoleGrantPermission': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.roleGrantPermission,
  },
  '/etcdserverpb.Auth/RoleRevokePermission': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.roleRevokePermission,
  },
  '/v3lockpb.Lock/Lock': {
    audit: 'write',
    schedule: 'idle',
    proxy: 'forward',
    describe: DESCRIBE.lock,
  },
  '/v3lockpb.Lock/Unlock': {
    audit: 'write',
    schedule: 'write',
    proxy: 'forward',
    describe: DESCRIBE.unlock,
  },
  '/v3electionpb.Election/Campaign': {
    audit: 'write',
    schedule: 'idle',
    proxy: 'forward',
    describe: DESCRIBE.campaign,
  },
  '/v3electionpb.Election/Proclaim': {
    audit: 'write',
    schedule: 'write',
    proxy: 'forward',
    describe: DESCRIBE.proclaim,
  },
  '/v3electionpb.Election/Leader': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.leader,
  },
  '/v3electionpb.Election/Observe': {
    audit: 'read',
    schedule: 'idle',
    proxy: 'own',
    describe: DESCRIBE.observe,
  },
  '/v3electionpb.Election/Resign': {
    audit: 'write',
    schedule: 'write',
    proxy: 'forward',
    describe: DESCRIBE.resign,
  },
  '/etcdtspb.Tenants/SetLimits': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.setLimits,
  },
  '/etcdtspb.Tenants/SetQuota': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'forward',
    describe: DESCRIBE.setQuota,
  },
  '/etcdtspb.Tenants/Settings': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    response: 'headerless',
  },
  '/etcdtspb.Tenants/Account': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    learner: 'always',
    response: 'headerless',
  },
  '/etcdtspb.Tenants/Usage': {
    audit: 'read',
    schedule: 'other',
    proxy: 'forward',
    learner: 'always',
    response: 'headerless',
  },
  '/etcdtspb.Top/HotKeys': {
    audit: 'read',
    schedule: 'idle',
    proxy: 'own',
    learner: 'always',
    response: 'headerless',
  },
  '/etcdtspb.Top/KeyBytes': {
    audit: 'read',
    schedule: 'idle',
    proxy: 'own',
    learner: 'always',
    response: 'headerless',
  },
  '/etcdtspb.Top/Clients': {
    audit: 'read',
    schedule: 'idle',
    proxy: 'own',
    learner: 'always',
    response: 'headerless',
  },
  '/etcdtspb.Top/History': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    response: 'headerless',
  },
  '/etcdtspb.Top/PrefixSizes': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    response: 'headerless',
  },
  '/etcdtspb.Disk/Status': {
    audit: 'read',
    schedule: 'other',
    proxy: 'none',
    learner: 'always',
    inOutage: 'always',
    response: 'headerless',
  },
  '/etcdtspb.Disk/Scrub': {
    audit: 'admin',
    schedule: 'other',
    proxy: 'none',
    learner: 'always',
    inOutage: 'always',
    response: 'headerless',
  },
  '/grpc.health.v1.Health/Check': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    inOutage: 'always',
    response: 'headerless',
  },
  '/grpc.health.v1.Health/List': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    inOutage: 'always',
    response: 'headerless',
  },
  '/grpc.health.v1.Health/Watch': {
    audit: 'read',
    schedule: 'other',
    proxy: 'own',
    inOutage: 'always',
    response: 'headerless',
  },
};

export const METHOD_TRAITS: ReadonlyMap<string, MethodTraits> = new Map(Object.entries(TABLE));

/** For the path of a registered method. */
export function traitsOf(path: string): MethodTraits {
  return METHOD_TRAITS.get(path) ?? broken(`${path} is not in the table of methods`);
}
