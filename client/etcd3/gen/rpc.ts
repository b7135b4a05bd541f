// Made by scripts/gen-etcd3.ts from the files in lib/proto. Do not edit: change the source and run
// `npm run gen:etcd3`.
import type { CallOptions } from '@grpc/grpc-js';
import { type IDuplexStream, type IResponseStream, ServiceClient } from '../calls.ts';
import { enumOf } from '../enum.ts';

/** etcd's SortOrder. */
export const SortOrder: Readonly<{ None: 0, Ascend: 1, Descend: 2 }> = enumOf({ None: 0, Ascend: 1, Descend: 2 });
/** A value of etcd's SortOrder. */
export type SortOrder = (typeof SortOrder)[keyof typeof SortOrder];

/** etcd's SortTarget. */
export const SortTarget: Readonly<{ Key: 0, Version: 1, Create: 2, Mod: 3, Value: 4 }> = enumOf({ Key: 0, Version: 1, Create: 2, Mod: 3, Value: 4 });
/** A value of etcd's SortTarget. */
export type SortTarget = (typeof SortTarget)[keyof typeof SortTarget];

/** etcd's CompareResult. */
export const CompareResult: Readonly<{ Equal: 0, Greater: 1, Less: 2, NotEqual: 3 }> = enumOf({ Equal: 0, Greater: 1, Less: 2, NotEqual: 3 });
/** A value of etcd's CompareResult. */
export type CompareResult = (typeof CompareResult)[keyof typeof CompareResult];

/** etcd's CompareTarget. */
export const CompareTarget: Readonly<{ Version: 0, Create: 1, Mod: 2, Value: 3, Lease: 4 }> = enumOf({ Version: 0, Create: 1, Mod: 2, Value: 3, Lease: 4 });
/** A value of etcd's CompareTarget. */
export type CompareTarget = (typeof CompareTarget)[keyof typeof CompareTarget];

/** etcd's FilterType. */
export const FilterType: Readonly<{ Noput: 0, Nodelete: 1 }> = enumOf({ Noput: 0, Nodelete: 1 });
/** A value of etcd's FilterType. */
export type FilterType = (typeof FilterType)[keyof typeof FilterType];

/** etcd's EventType. */
export const EventType: Readonly<{ Put: 0, Delete: 1 }> = enumOf({ Put: 0, Delete: 1 });
/** A value of etcd's EventType. */
export type EventType = (typeof EventType)[keyof typeof EventType];

/** etcd's AlarmAction. */
export const AlarmAction: Readonly<{ Get: 0, Activate: 1, Deactivate: 2 }> = enumOf({ Get: 0, Activate: 1, Deactivate: 2 });
/** A value of etcd's AlarmAction. */
export type AlarmAction = (typeof AlarmAction)[keyof typeof AlarmAction];

/** etcd's AlarmType. */
export const AlarmType: Readonly<{ None: 0, Nospace: 1, Corrupt: 2 }> = enumOf({ None: 0, Nospace: 1, Corrupt: 2 });
/** A value of etcd's AlarmType. */
export type AlarmType = (typeof AlarmType)[keyof typeof AlarmType];

/** etcd's DowngradeAction. */
export const DowngradeAction: Readonly<{ Validate: 0, Enable: 1, Cancel: 2 }> = enumOf({ Validate: 0, Enable: 1, Cancel: 2 });
/** A value of etcd's DowngradeAction. */
export type DowngradeAction = (typeof DowngradeAction)[keyof typeof DowngradeAction];

/** etcd's PermissionType. */
export const Permission: Readonly<{ Read: 0, Write: 1, Readwrite: 2 }> = enumOf({ Read: 0, Write: 1, Readwrite: 2 });
/** A value of etcd's PermissionType. */
export type Permission = (typeof Permission)[keyof typeof Permission];

/** etcd's RangeRequest. */
export interface IRangeRequest {
  key?: Buffer | undefined;
  range_end?: Buffer | undefined;
  limit?: string | number | undefined;
  revision?: string | number | undefined;
  sort_order?: SortOrder | keyof typeof SortOrder | undefined;
  sort_target?: SortTarget | keyof typeof SortTarget | undefined;
  serializable?: boolean | undefined;
  keys_only?: boolean | undefined;
  count_only?: boolean | undefined;
  min_mod_revision?: string | number | undefined;
  max_mod_revision?: string | number | undefined;
  min_create_revision?: string | number | undefined;
  max_create_revision?: string | number | undefined;
}

/** etcd's RangeResponse. */
export interface IRangeResponse {
  header: IResponseHeader;
  kvs: Array<IKeyValue>;
  more: boolean;
  count: string;
}

/** etcd's PutRequest. */
export interface IPutRequest {
  key?: Buffer | undefined;
  value?: Buffer | undefined;
  lease?: string | number | undefined;
  prev_kv?: boolean | undefined;
  ignore_value?: boolean | undefined;
  ignore_lease?: boolean | undefined;
}

/** etcd's PutResponse. */
export interface IPutResponse {
  header: IResponseHeader;
  prev_kv: IKeyValue;
}

/** etcd's DeleteRangeRequest. */
export interface IDeleteRangeRequest {
  key?: Buffer | undefined;
  range_end?: Buffer | undefined;
  prev_kv?: boolean | undefined;
}

/** etcd's DeleteRangeResponse. */
export interface IDeleteRangeResponse {
  header: IResponseHeader;
  deleted: string;
  prev_kvs: Array<IKeyValue>;
}

/** etcd's TxnRequest. */
export interface ITxnRequest {
  compare?: Array<ICompare> | undefined;
  success?: Array<IRequestOp> | undefined;
  failure?: Array<IRequestOp> | undefined;
}

/** etcd's TxnResponse. */
export interface ITxnResponse {
  header: IResponseHeader;
  succeeded: boolean;
  responses: Array<IResponseOp>;
}

/** etcd's CompactionRequest. */
export interface ICompactionRequest {
  revision?: string | number | undefined;
  physical?: boolean | undefined;
}

/** etcd's CompactionResponse. */
export interface ICompactionResponse {
  header: IResponseHeader;
}

/** etcd's WatchRequest. */
export interface IWatchRequest {
  create_request?: IWatchCreateRequest | undefined;
  cancel_request?: IWatchCancelRequest | undefined;
  progress_request?: IWatchProgressRequest | undefined;
}

/** etcd's WatchResponse. */
export interface IWatchResponse {
  header: IResponseHeader;
  watch_id: string;
  created: boolean;
  canceled: boolean;
  compact_revision: string;
  cancel_reason: string;
  fragment: boolean;
  events: Array<IEvent>;
}

/** etcd's LeaseGrantRequest. */
export interface ILeaseGrantRequest {
  TTL?: string | number | undefined;
  ID?: string | number | undefined;
}

/** etcd's LeaseGrantResponse. */
export interface ILeaseGrantResponse {
  header: IResponseHeader;
  ID: string;
  TTL: string;
  error: string;
}

/** etcd's LeaseRevokeRequest. */
export interface ILeaseRevokeRequest {
  ID?: string | number | undefined;
}

/** etcd's LeaseRevokeResponse. */
export interface ILeaseRevokeResponse {
  header: IResponseHeader;
}

/** etcd's LeaseKeepAliveRequest. */
export interface ILeaseKeepAliveRequest {
  ID?: string | number | undefined;
}

/** etcd's LeaseKeepAliveResponse. */
export interface ILeaseKeepAliveResponse {
  header: IResponseHeader;
  ID: string;
  TTL: string;
}

/** etcd's LeaseTimeToLiveRequest. */
export interface ILeaseTimeToLiveRequest {
  ID?: string | number | undefined;
  keys?: boolean | undefined;
}

/** etcd's LeaseTimeToLiveResponse. */
export interface ILeaseTimeToLiveResponse {
  header: IResponseHeader;
  ID: string;
  TTL: string;
  grantedTTL: string;
  keys: Array<Buffer>;
}

/** etcd's LeaseLeasesRequest. */
export interface ILeaseLeasesRequest {
}

/** etcd's LeaseLeasesResponse. */
export interface ILeaseLeasesResponse {
  header: IResponseHeader;
  leases: Array<ILeaseStatus>;
}

/** etcd's MemberAddRequest. */
export interface IMemberAddRequest {
  peerURLs?: Array<string> | undefined;
  isLearner?: boolean | undefined;
}

/** etcd's MemberAddResponse. */
export interface IMemberAddResponse {
  header: IResponseHeader;
  member: IMember;
  members: Array<IMember>;
}

/** etcd's MemberRemoveRequest. */
export interface IMemberRemoveRequest {
  ID?: string | number | undefined;
}

/** etcd's MemberRemoveResponse. */
export interface IMemberRemoveResponse {
  header: IResponseHeader;
  members: Array<IMember>;
}

/** etcd's MemberUpdateRequest. */
export interface IMemberUpdateRequest {
  ID?: string | number | undefined;
  peerURLs?: Array<string> | undefined;
}

/** etcd's MemberUpdateResponse. */
export interface IMemberUpdateResponse {
  header: IResponseHeader;
  members: Array<IMember>;
}

/** etcd's MemberListRequest. */
export interface IMemberListRequest {
  linearizable?: boolean | undefined;
}

/** etcd's MemberListResponse. */
export interface IMemberListResponse {
  header: IResponseHeader;
  members: Array<IMember>;
}

/** etcd's MemberPromoteRequest. */
export interface IMemberPromoteRequest {
  ID?: string | number | undefined;
}

/** etcd's MemberPromoteResponse. */
export interface IMemberPromoteResponse {
  header: IResponseHeader;
  members: Array<IMember>;
}

/** etcd's AlarmRequest. */
export interface IAlarmRequest {
  action?: AlarmAction | keyof typeof AlarmAction | undefined;
  memberID?: string | number | undefined;
  alarm?: AlarmType | keyof typeof AlarmType | undefined;
}

/** etcd's AlarmResponse. */
export interface IAlarmResponse {
  header: IResponseHeader;
  alarms: Array<IAlarmMember>;
}

/** etcd's StatusRequest. */
export interface IStatusRequest {
}

/** etcd's StatusResponse. */
export interface IStatusResponse {
  header: IResponseHeader;
  version: string;
  dbSize: string;
  leader: string;
  raftIndex: string;
  raftTerm: string;
  raftAppliedIndex: string;
  errors: Array<string>;
  dbSizeInUse: string;
  isLearner: boolean;
  storageVersion: string;
  dbSizeQuota: string;
  downgradeInfo: IDowngradeInfo;
}

/** etcd's DefragmentRequest. */
export interface IDefragmentRequest {
}

/** etcd's DefragmentResponse. */
export interface IDefragmentResponse {
  header: IResponseHeader;
}

/** etcd's HashRequest. */
export interface IHashRequest {
}

/** etcd's HashResponse. */
export interface IHashResponse {
  header: IResponseHeader;
  hash: string;
}

/** etcd's HashKVRequest. */
export interface IHashKVRequest {
  revision?: string | number | undefined;
}

/** etcd's HashKVResponse. */
export interface IHashKVResponse {
  header: IResponseHeader;
  hash: string;
  compact_revision: string;
  hash_revision: string;
}

/** etcd's SnapshotRequest. */
export interface ISnapshotRequest {
}

/** etcd's SnapshotResponse. */
export interface ISnapshotResponse {
  header: IResponseHeader;
  remaining_bytes: string;
  blob: Buffer;
  version: string;
}

/** etcd's MoveLeaderRequest. */
export interface IMoveLeaderRequest {
  targetID?: string | number | undefined;
}

/** etcd's MoveLeaderResponse. */
export interface IMoveLeaderResponse {
  header: IResponseHeader;
}

/** etcd's DowngradeRequest. */
export interface IDowngradeRequest {
  action?: DowngradeAction | keyof typeof DowngradeAction | undefined;
  version?: string | undefined;
}

/** etcd's DowngradeResponse. */
export interface IDowngradeResponse {
  header: IResponseHeader;
  version: string;
}

/** etcd's AuthEnableRequest. */
export interface IAuthEnableRequest {
}

/** etcd's AuthEnableResponse. */
export interface IAuthEnableResponse {
  header: IResponseHeader;
}

/** etcd's AuthDisableRequest. */
export interface IAuthDisableRequest {
}

/** etcd's AuthDisableResponse. */
export interface IAuthDisableResponse {
  header: IResponseHeader;
}

/** etcd's AuthStatusRequest. */
export interface IAuthStatusRequest {
}

/** etcd's AuthStatusResponse. */
export interface IAuthStatusResponse {
  header: IResponseHeader;
  enabled: boolean;
  authRevision: string;
}

/** etcd's AuthenticateRequest. */
export interface IAuthenticateRequest {
  name?: string | undefined;
  password?: string | undefined;
}

/** etcd's AuthenticateResponse. */
export interface IAuthenticateResponse {
  header: IResponseHeader;
  token: string;
}

/** etcd's AuthUserAddRequest. */
export interface IAuthUserAddRequest {
  name?: string | undefined;
  password?: string | undefined;
  options?: IUserAddOptions | undefined;
  hashedPassword?: string | undefined;
}

/** etcd's AuthUserAddResponse. */
export interface IAuthUserAddResponse {
  header: IResponseHeader;
}

/** etcd's AuthUserGetRequest. */
export interface IAuthUserGetRequest {
  name?: string | undefined;
}

/** etcd's AuthUserGetResponse. */
export interface IAuthUserGetResponse {
  header: IResponseHeader;
  roles: Array<string>;
}

/** etcd's AuthUserListRequest. */
export interface IAuthUserListRequest {
}

/** etcd's AuthUserListResponse. */
export interface IAuthUserListResponse {
  header: IResponseHeader;
  users: Array<string>;
}

/** etcd's AuthUserDeleteRequest. */
export interface IAuthUserDeleteRequest {
  name?: string | undefined;
}

/** etcd's AuthUserDeleteResponse. */
export interface IAuthUserDeleteResponse {
  header: IResponseHeader;
}

/** etcd's AuthUserChangePasswordRequest. */
export interface IAuthUserChangePasswordRequest {
  name?: string | undefined;
  password?: string | undefined;
  hashedPassword?: string | undefined;
}

/** etcd's AuthUserChangePasswordResponse. */
export interface IAuthUserChangePasswordResponse {
  header: IResponseHeader;
}

/** etcd's AuthUserGrantRoleRequest. */
export interface IAuthUserGrantRoleRequest {
  user?: string | undefined;
  role?: string | undefined;
}

/** etcd's AuthUserGrantRoleResponse. */
export interface IAuthUserGrantRoleResponse {
  header: IResponseHeader;
}

/** etcd's AuthUserRevokeRoleRequest. */
export interface IAuthUserRevokeRoleRequest {
  name?: string | undefined;
  role?: string | undefined;
}

/** etcd's AuthUserRevokeRoleResponse. */
export interface IAuthUserRevokeRoleResponse {
  header: IResponseHeader;
}

/** etcd's AuthRoleAddRequest. */
export interface IAuthRoleAddRequest {
  name?: string | undefined;
}

/** etcd's AuthRoleAddResponse. */
export interface IAuthRoleAddResponse {
  header: IResponseHeader;
}

/** etcd's AuthRoleGetRequest. */
export interface IAuthRoleGetRequest {
  role?: string | undefined;
}

/** etcd's AuthRoleGetResponse. */
export interface IAuthRoleGetResponse {
  header: IResponseHeader;
  perm: Array<IPermission>;
}

/** etcd's AuthRoleListRequest. */
export interface IAuthRoleListRequest {
}

/** etcd's AuthRoleListResponse. */
export interface IAuthRoleListResponse {
  header: IResponseHeader;
  roles: Array<string>;
}

/** etcd's AuthRoleDeleteRequest. */
export interface IAuthRoleDeleteRequest {
  role?: string | undefined;
}

/** etcd's AuthRoleDeleteResponse. */
export interface IAuthRoleDeleteResponse {
  header: IResponseHeader;
}

/** etcd's AuthRoleGrantPermissionRequest. */
export interface IAuthRoleGrantPermissionRequest {
  name?: string | undefined;
  perm?: IPermission | undefined;
}

/** etcd's AuthRoleGrantPermissionResponse. */
export interface IAuthRoleGrantPermissionResponse {
  header: IResponseHeader;
}

/** etcd's AuthRoleRevokePermissionRequest. */
export interface IAuthRoleRevokePermissionRequest {
  role?: string | undefined;
  key?: Buffer | undefined;
  range_end?: Buffer | undefined;
}

/** etcd's AuthRoleRevokePermissionResponse. */
export interface IAuthRoleRevokePermissionResponse {
  header: IResponseHeader;
}

/** etcd's ResponseHeader. */
export interface IResponseHeader {
  cluster_id: string;
  member_id: string;
  revision: string;
  raft_term: string;
}

/** etcd's KeyValue. */
export interface IKeyValue {
  key: Buffer;
  create_revision: string;
  mod_revision: string;
  version: string;
  value: Buffer;
  lease: string;
}

/** etcd's Compare. */
export interface ICompare {
  result?: CompareResult | keyof typeof CompareResult | undefined;
  target?: CompareTarget | keyof typeof CompareTarget | undefined;
  key?: Buffer | undefined;
  version?: string | number | undefined;
  create_revision?: string | number | undefined;
  mod_revision?: string | number | undefined;
  value?: Buffer | undefined;
  lease?: string | number | undefined;
  range_end?: Buffer | undefined;
}

/** etcd's RequestOp. */
export interface IRequestOp {
  request_range?: IRangeRequest | undefined;
  request_put?: IPutRequest | undefined;
  request_delete_range?: IDeleteRangeRequest | undefined;
  request_txn?: ITxnRequest | undefined;
}

/** etcd's ResponseOp. */
export interface IResponseOp {
  response_range: IRangeResponse;
  response_put: IPutResponse;
  response_delete_range: IDeleteRangeResponse;
  response_txn: ITxnResponse;
}

/** etcd's WatchCreateRequest. */
export interface IWatchCreateRequest {
  key?: Buffer | undefined;
  range_end?: Buffer | undefined;
  start_revision?: string | number | undefined;
  progress_notify?: boolean | undefined;
  filters?: Array<FilterType | keyof typeof FilterType> | undefined;
  prev_kv?: boolean | undefined;
  watch_id?: string | number | undefined;
  fragment?: boolean | undefined;
}

/** etcd's WatchCancelRequest. */
export interface IWatchCancelRequest {
  watch_id?: string | number | undefined;
}

/** etcd's WatchProgressRequest. */
export interface IWatchProgressRequest {
}

/** etcd's Event. */
export interface IEvent {
  type: keyof typeof EventType;
  kv: IKeyValue;
  prev_kv: IKeyValue;
}

/** etcd's LeaseStatus. */
export interface ILeaseStatus {
  ID: string;
}

/** etcd's Member. */
export interface IMember {
  ID: string;
  name: string;
  peerURLs: Array<string>;
  clientURLs: Array<string>;
  isLearner: boolean;
}

/** etcd's AlarmMember. */
export interface IAlarmMember {
  memberID: string;
  alarm: keyof typeof AlarmType;
}

/** etcd's DowngradeInfo. */
export interface IDowngradeInfo {
  enabled: boolean;
  targetVersion: string;
}

/** etcd's UserAddOptions. */
export interface IUserAddOptions {
  no_password?: boolean | undefined;
}

/** etcd's Permission. */
export interface IPermission {
  permType: keyof typeof Permission;
  key: Buffer;
  range_end: Buffer;
}

/** etcd's KV service, without namespaces. */
export class KVClient extends ServiceClient {
  /** Calls /etcdserverpb.KV/Range. */
  range(req: IRangeRequest, options?: CallOptions): Promise<IRangeResponse> {
    return this.calls.exec('KV', 'range', req, options);
  }
  /** Calls /etcdserverpb.KV/Put. */
  put(req: IPutRequest, options?: CallOptions): Promise<IPutResponse> {
    return this.calls.exec('KV', 'put', req, options);
  }
  /** Calls /etcdserverpb.KV/DeleteRange. */
  deleteRange(req: IDeleteRangeRequest, options?: CallOptions): Promise<IDeleteRangeResponse> {
    return this.calls.exec('KV', 'deleteRange', req, options);
  }
  /** Calls /etcdserverpb.KV/Txn. */
  txn(req: ITxnRequest, options?: CallOptions): Promise<ITxnResponse> {
    return this.calls.exec('KV', 'txn', req, options);
  }
  /** Calls /etcdserverpb.KV/Compact. */
  compact(req: ICompactionRequest, options?: CallOptions): Promise<ICompactionResponse> {
    return this.calls.exec('KV', 'compact', req, options);
  }
}

/** etcd's Watch service, without namespaces. */
export class WatchClient extends ServiceClient {
  /** Calls /etcdserverpb.Watch/Watch. */
  watch(options?: CallOptions): Promise<IDuplexStream<IWatchRequest, IWatchResponse>> {
    return this.calls.open('Watch', 'watch', options);
  }
}

/** etcd's Lease service, without namespaces. */
export class LeaseClient extends ServiceClient {
  /** Calls /etcdserverpb.Lease/LeaseGrant. */
  leaseGrant(req: ILeaseGrantRequest, options?: CallOptions): Promise<ILeaseGrantResponse> {
    return this.calls.exec('Lease', 'leaseGrant', req, options);
  }
  /** Calls /etcdserverpb.Lease/LeaseRevoke. */
  leaseRevoke(req: ILeaseRevokeRequest, options?: CallOptions): Promise<ILeaseRevokeResponse> {
    return this.calls.exec('Lease', 'leaseRevoke', req, options);
  }
  /** Calls /etcdserverpb.Lease/LeaseKeepAlive. */
  leaseKeepAlive(options?: CallOptions): Promise<IDuplexStream<ILeaseKeepAliveRequest, ILeaseKeepAliveResponse>> {
    return this.calls.open('Lease', 'leaseKeepAlive', options);
  }
  /** Calls /etcdserverpb.Lease/LeaseTimeToLive. */
  leaseTimeToLive(req: ILeaseTimeToLiveRequest, options?: CallOptions): Promise<ILeaseTimeToLiveResponse> {
    return this.calls.exec('Lease', 'leaseTimeToLive', req, options);
  }
  /** Calls /etcdserverpb.Lease/LeaseLeases. */
  leaseLeases(options?: CallOptions): Promise<ILeaseLeasesResponse> {
    return this.calls.exec('Lease', 'leaseLeases', {}, options);
  }
}

/** etcd's Cluster service, without namespaces. */
export class ClusterClient extends ServiceClient {
  /** Calls /etcdserverpb.Cluster/MemberAdd. */
  memberAdd(req: IMemberAddRequest, options?: CallOptions): Promise<IMemberAddResponse> {
    return this.calls.exec('Cluster', 'memberAdd', req, options);
  }
  /** Calls /etcdserverpb.Cluster/MemberRemove. */
  memberRemove(req: IMemberRemoveRequest, options?: CallOptions): Promise<IMemberRemoveResponse> {
    return this.calls.exec('Cluster', 'memberRemove', req, options);
  }
  /** Calls /etcdserverpb.Cluster/MemberUpdate. */
  memberUpdate(req: IMemberUpdateRequest, options?: CallOptions): Promise<IMemberUpdateResponse> {
    return this.calls.exec('Cluster', 'memberUpdate', req, options);
  }
  /** Calls /etcdserverpb.Cluster/MemberList. */
  memberList(req: IMemberListRequest, options?: CallOptions): Promise<IMemberListResponse> {
    return this.calls.exec('Cluster', 'memberList', req, options);
  }
  /** Calls /etcdserverpb.Cluster/MemberPromote. */
  memberPromote(req: IMemberPromoteRequest, options?: CallOptions): Promise<IMemberPromoteResponse> {
    return this.calls.exec('Cluster', 'memberPromote', req, options);
  }
}

/** etcd's Maintenance service, without namespaces. */
export class MaintenanceClient extends ServiceClient {
  /** Calls /etcdserverpb.Maintenance/Alarm. */
  alarm(req: IAlarmRequest, options?: CallOptions): Promise<IAlarmResponse> {
    return this.calls.exec('Maintenance', 'alarm', req, options);
  }
  /** Calls /etcdserverpb.Maintenance/Status. */
  status(options?: CallOptions): Promise<IStatusResponse> {
    return this.calls.exec('Maintenance', 'status', {}, options);
  }
  /** Calls /etcdserverpb.Maintenance/Defragment. */
  defragment(options?: CallOptions): Promise<IDefragmentResponse> {
    return this.calls.exec('Maintenance', 'defragment', {}, options);
  }
  /** Calls /etcdserverpb.Maintenance/Hash. */
  hash(options?: CallOptions): Promise<IHashResponse> {
    return this.calls.exec('Maintenance', 'hash', {}, options);
  }
  /** Calls /etcdserverpb.Maintenance/HashKV. */
  hashKV(req: IHashKVRequest, options?: CallOptions): Promise<IHashKVResponse> {
    return this.calls.exec('Maintenance', 'hashKV', req, options);
  }
  /** Calls /etcdserverpb.Maintenance/Snapshot. */
  snapshot(options?: CallOptions): Promise<IResponseStream<ISnapshotResponse>> {
    return this.calls.open('Maintenance', 'snapshot', options);
  }
  /** Calls /etcdserverpb.Maintenance/MoveLeader. */
  moveLeader(req: IMoveLeaderRequest, options?: CallOptions): Promise<IMoveLeaderResponse> {
    return this.calls.exec('Maintenance', 'moveLeader', req, options);
  }
  /** Calls /etcdserverpb.Maintenance/Downgrade. */
  downgrade(req: IDowngradeRequest, options?: CallOptions): Promise<IDowngradeResponse> {
    return this.calls.exec('Maintenance', 'downgrade', req, options);
  }
}

/** etcd's Auth service, without namespaces. */
export class AuthClient extends ServiceClient {
  /** Calls /etcdserverpb.Auth/AuthEnable. */
  authEnable(options?: CallOptions): Promise<IAuthEnableResponse> {
    return this.calls.exec('Auth', 'authEnable', {}, options);
  }
  /** Calls /etcdserverpb.Auth/AuthDisable. */
  authDisable(options?: CallOptions): Promise<IAuthDisableResponse> {
    return this.calls.exec('Auth', 'authDisable', {}, options);
  }
  /** Calls /etcdserverpb.Auth/AuthStatus. */
  authStatus(options?: CallOptions): Promise<IAuthStatusResponse> {
    return this.calls.exec('Auth', 'authStatus', {}, options);
  }
  /** Calls /etcdserverpb.Auth/Authenticate. */
  authenticate(req: IAuthenticateRequest, options?: CallOptions): Promise<IAuthenticateResponse> {
    return this.calls.exec('Auth', 'authenticate', req, options);
  }
  /** Calls /etcdserverpb.Auth/UserAdd. */
  userAdd(req: IAuthUserAddRequest, options?: CallOptions): Promise<IAuthUserAddResponse> {
    return this.calls.exec('Auth', 'userAdd', req, options);
  }
  /** Calls /etcdserverpb.Auth/UserGet. */
  userGet(req: IAuthUserGetRequest, options?: CallOptions): Promise<IAuthUserGetResponse> {
    return this.calls.exec('Auth', 'userGet', req, options);
  }
  /** Calls /etcdserverpb.Auth/UserList. */
  userList(options?: CallOptions): Promise<IAuthUserListResponse> {
    return this.calls.exec('Auth', 'userList', {}, options);
  }
  /** Calls /etcdserverpb.Auth/UserDelete. */
  userDelete(req: IAuthUserDeleteRequest, options?: CallOptions): Promise<IAuthUserDeleteResponse> {
    return this.calls.exec('Auth', 'userDelete', req, options);
  }
  /** Calls /etcdserverpb.Auth/UserChangePassword. */
  userChangePassword(req: IAuthUserChangePasswordRequest, options?: CallOptions): Promise<IAuthUserChangePasswordResponse> {
    return this.calls.exec('Auth', 'userChangePassword', req, options);
  }
  /** Calls /etcdserverpb.Auth/UserGrantRole. */
  userGrantRole(req: IAuthUserGrantRoleRequest, options?: CallOptions): Promise<IAuthUserGrantRoleResponse> {
    return this.calls.exec('Auth', 'userGrantRole', req, options);
  }
  /** Calls /etcdserverpb.Auth/UserRevokeRole. */
  userRevokeRole(req: IAuthUserRevokeRoleRequest, options?: CallOptions): Promise<IAuthUserRevokeRoleResponse> {
    return this.calls.exec('Auth', 'userRevokeRole', req, options);
  }
  /** Calls /etcdserverpb.Auth/RoleAdd. */
  roleAdd(req: IAuthRoleAddRequest, options?: CallOptions): Promise<IAuthRoleAddResponse> {
    return this.calls.exec('Auth', 'roleAdd', req, options);
  }
  /** Calls /etcdserverpb.Auth/RoleGet. */
  roleGet(req: IAuthRoleGetRequest, options?: CallOptions): Promise<IAuthRoleGetResponse> {
    return this.calls.exec('Auth', 'roleGet', req, options);
  }
  /** Calls /etcdserverpb.Auth/RoleList. */
  roleList(options?: CallOptions): Promise<IAuthRoleListResponse> {
    return this.calls.exec('Auth', 'roleList', {}, options);
  }
  /** Calls /etcdserverpb.Auth/RoleDelete. */
  roleDelete(req: IAuthRoleDeleteRequest, options?: CallOptions): Promise<IAuthRoleDeleteResponse> {
    return this.calls.exec('Auth', 'roleDelete', req, options);
  }
  /** Calls /etcdserverpb.Auth/RoleGrantPermission. */
  roleGrantPermission(req: IAuthRoleGrantPermissionRequest, options?: CallOptions): Promise<IAuthRoleGrantPermissionResponse> {
    return this.calls.exec('Auth', 'roleGrantPermission', req, options);
  }
  /** Calls /etcdserverpb.Auth/RoleRevokePermission. */
  roleRevokePermission(req: IAuthRoleRevokePermissionRequest, options?: CallOptions): Promise<IAuthRoleRevokePermissionResponse> {
    return this.calls.exec('Auth', 'roleRevokePermission', req, options);
  }
}

/** The client class of each service. */
export const Services: {
  KV: typeof KVClient,
  Watch: typeof WatchClient,
  Lease: typeof LeaseClient,
  Cluster: typeof ClusterClient,
  Maintenance: typeof MaintenanceClient,
  Auth: typeof AuthClient,
} = {
  KV: KVClient,
  Watch: WatchClient,
  Lease: LeaseClient,
  Cluster: ClusterClient,
  Maintenance: MaintenanceClient,
  Auth: AuthClient,
};

/** The call that options are chosen for. */
export type CallContext =
  | { service: 'KV'; method: 'range'; isStream: false; params: IRangeRequest }
  | { service: 'KV'; method: 'put'; isStream: false; params: IPutRequest }
  | { service: 'KV'; method: 'deleteRange'; isStream: false; params: IDeleteRangeRequest }
  | { service: 'KV'; method: 'txn'; isStream: false; params: ITxnRequest }
  | { service: 'KV'; method: 'compact'; isStream: false; params: ICompactionRequest }
  | { service: 'Watch'; method: 'watch'; isStream: true }
  | { service: 'Lease'; method: 'leaseGrant'; isStream: false; params: ILeaseGrantRequest }
  | { service: 'Lease'; method: 'leaseRevoke'; isStream: false; params: ILeaseRevokeRequest }
  | { service: 'Lease'; method: 'leaseKeepAlive'; isStream: true }
  | { service: 'Lease'; method: 'leaseTimeToLive'; isStream: false; params: ILeaseTimeToLiveRequest }
  | { service: 'Lease'; method: 'leaseLeases'; isStream: false }
  | { service: 'Cluster'; method: 'memberAdd'; isStream: false; params: IMemberAddRequest }
  | { service: 'Cluster'; method: 'memberRemove'; isStream: false; params: IMemberRemoveRequest }
  | { service: 'Cluster'; method: 'memberUpdate'; isStream: false; params: IMemberUpdateRequest }
  | { service: 'Cluster'; method: 'memberList'; isStream: false; params: IMemberListRequest }
  | { service: 'Cluster'; method: 'memberPromote'; isStream: false; params: IMemberPromoteRequest }
  | { service: 'Maintenance'; method: 'alarm'; isStream: false; params: IAlarmRequest }
  | { service: 'Maintenance'; method: 'status'; isStream: false }
  | { service: 'Maintenance'; method: 'defragment'; isStream: false }
  | { service: 'Maintenance'; method: 'hash'; isStream: false }
  | { service: 'Maintenance'; method: 'hashKV'; isStream: false; params: IHashKVRequest }
  | { service: 'Maintenance'; method: 'snapshot'; isStream: true }
  | { service: 'Maintenance'; method: 'moveLeader'; isStream: false; params: IMoveLeaderRequest }
  | { service: 'Maintenance'; method: 'downgrade'; isStream: false; params: IDowngradeRequest }
  | { service: 'Auth'; method: 'authEnable'; isStream: false }
  | { service: 'Auth'; method: 'authDisable'; isStream: false }
  | { service: 'Auth'; method: 'authStatus'; isStream: false }
  | { service: 'Auth'; method: 'authenticate'; isStream: false; params: IAuthenticateRequest }
  | { service: 'Auth'; method: 'userAdd'; isStream: false; params: IAuthUserAddRequest }
  | { service: 'Auth'; method: 'userGet'; isStream: false; params: IAuthUserGetRequest }
  | { service: 'Auth'; method: 'userList'; isStream: false }
  | { service: 'Auth'; method: 'userDelete'; isStream: false; params: IAuthUserDeleteRequest }
  | { service: 'Auth'; method: 'userChangePassword'; isStream: false; params: IAuthUserChangePasswordRequest }
  | { service: 'Auth'; method: 'userGrantRole'; isStream: false; params: IAuthUserGrantRoleRequest }
  | { service: 'Auth'; method: 'userRevokeRole'; isStream: false; params: IAuthUserRevokeRoleRequest }
  | { service: 'Auth'; method: 'roleAdd'; isStream: false; params: IAuthRoleAddRequest }
  | { service: 'Auth'; method: 'roleGet'; isStream: false; params: IAuthRoleGetRequest }
  | { service: 'Auth'; method: 'roleList'; isStream: false }
  | { service: 'Auth'; method: 'roleDelete'; isStream: false; params: IAuthRoleDeleteRequest }
  | { service: 'Auth'; method: 'roleGrantPermission'; isStream: false; params: IAuthRoleGrantPermissionRequest }
  | { service: 'Auth'; method: 'roleRevokePermission'; isStream: false; params: IAuthRoleRevokePermissionRequest };
