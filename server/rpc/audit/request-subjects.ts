// Reads from each gRPC request what the audit log may say of it. Fields are picked by name, so a
// value or a password cannot get in.

import { EMPTY_BYTES, prefixRangeEnd } from '../../../lib/base/bytes.ts';
import {
  decodeCampaignRequest,
  decodeLeaderRequest,
  decodeProclaimRequest,
  decodeResignRequest,
} from '../../../lib/proto/gen/election.ts';
import { decodeLockRequest, decodeUnlockRequest } from '../../../lib/proto/gen/lock.ts';
import {
  AlarmAction,
  decodeAlarmRequest,
  decodeAuthenticateRequest,
  decodeAuthRoleAddRequest,
  decodeAuthRoleDeleteRequest,
  decodeAuthRoleGetRequest,
  decodeAuthRoleGrantPermissionRequest,
  decodeAuthRoleRevokePermissionRequest,
  decodeAuthUserAddRequest,
  decodeAuthUserChangePasswordRequest,
  decodeAuthUserDeleteRequest,
  decodeAuthUserGetRequest,
  decodeAuthUserGrantRoleRequest,
  decodeAuthUserRevokeRoleRequest,
  decodeCompactionRequest,
  decodeDeleteRangeRequest,
  decodeLeaseGrantRequest,
  decodeLeaseRevokeRequest,
  decodeLeaseTimeToLiveRequest,
  decodeMemberAddRequest,
  decodeMemberPromoteRequest,
  decodeMemberRemoveRequest,
  decodeMemberUpdateRequest,
  decodeMoveLeaderRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  type RequestOp,
  type TxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { decodeAccountLimits, decodePrefixQuota } from '../../../lib/proto/gen/tenants.ts';
import { DecodeError, Reader } from '../../../lib/proto/reader.ts';
import { TXN_OPS_IN_ALL_MAX } from '../limits.ts';
import { queueRange } from '../queue/requests.ts';
import { hasMoreOps } from '../txn-size.ts';
import type { AuditKind, AuditRange, AuditSubject } from './audit-event.ts';

type Details = Partial<AuditSubject>;

export interface AuditedMethod {
  readonly kind: AuditKind;
  readonly describe?: (message: Uint8Array) => Details;
}

const TAG_PUT_KEY = 10;
const NO_RANGES: readonly AuditRange[] = [];

function method<T>(
  kind: AuditKind,
  decode: (message: Uint8Array) => T,
  pick: (request: T) => Details,
): AuditedMethod {
  return { kind, describe: (message) => pick(decode(message)) };
}

const range = (request: AuditRange): Details => ({ ranges: [request] });
const queue = ({ name }: { name: Uint8Array }): Details => range(queueRange(name));
const leader = (request: { leader: AuditRange | undefined }): Details =>
  request.leader === undefined ? {} : range(request.leader);
const user = ({ name }: { name: string }): Details => ({ target: { user: name } });
const role = (request: { role: string }): Details => ({ target: { role: request.role } });
const lease = ({ id }: { id: bigint }): Details => ({ target: { lease: hexId(id) } });
const member = ({ id }: { id: bigint }): Details => ({ target: { member: hexId(id) } });

const METHODS: Readonly<Record<string, AuditedMethod>> = {
  Range: method('read', decodeRangeRequest, range),
  RangeStream: method('read', decodeRangeRequest, range),
  Put: { kind: 'write', describe: describePut },
  DeleteRange: method('write', decodeDeleteRangeRequest, range),
  Txn: { kind: 'write', describe: describeTxn },
  Compact: method('admin', decodeCompactionRequest, ({ revision }) => ({ target: { revision } })),
  LeaseGrant: method('write', decodeLeaseGrantRequest, ({ ttl }) => ({ target: { ttl } })),
  LeaseRevoke: method('write', decodeLeaseRevokeRequest, lease),
  LeaseTimeToLive: method('read', decodeLeaseTimeToLiveRequest, lease),
  Lock: method('write', decodeLockRequest, queue),
  Unlock: method('write', decodeUnlockRequest, range),
  Campaign: method('write', decodeCampaignRequest, queue),
  Proclaim: method('write', decodeProclaimRequest, leader),
  Resign: method('write', decodeResignRequest, leader),
  Leader: method('read', decodeLeaderRequest, queue),
  Observe: method('read', decodeLeaderRequest, queue),
  Authenticate: method('login', decodeAuthenticateRequest, user),
  UserAdd: method('admin', decodeAuthUserAddRequest, user),
  UserGet: method('read', decodeAuthUserGetRequest, user),
  UserDelete: method('admin', decodeAuthUserDeleteRequest, user),
  UserChangePassword: method('admin', decodeAuthUserChangePasswordRequest, user),
  UserGrantRole: method('admin', decodeAuthUserGrantRoleRequest, (grant) => ({
    target: { user: grant.user, role: grant.role },
  })),
  UserRevokeRole: method('admin', decodeAuthUserRevokeRoleRequest, (grant) => ({
    target: { user: grant.name, role: grant.role },
  })),
  RoleAdd: method('admin', decodeAuthRoleAddRequest, ({ name }) => role({ role: name })),
  RoleGet: method('read', decodeAuthRoleGetRequest, role),
  RoleDelete: method('admin', decodeAuthRoleDeleteRequest, role),
  RoleGrantPermission: method('admin', decodeAuthRoleGrantPermissionRequest, ({ name, perm }) => ({
    ...(perm && range(perm)),
    target: { role: name, access: ['read', 'write', 'readwrite'][perm?.permType ?? 0] ?? '' },
  })),
  RoleRevokePermission: method('admin', decodeAuthRoleRevokePermissionRequest, (request) => ({
    ...range(request),
    ...role(request),
  })),
  MemberAdd: method('admin', decodeMemberAddRequest, ({ peerUrls }) => ({
    target: { peerUrls: peerUrls.join(',') },
  })),
  MemberRemove: method('admin', decodeMemberRemoveRequest, member),
  MemberUpdate: method('admin', decodeMemberUpdateRequest, member),
  MemberPromote: method('admin', decodeMemberPromoteRequest, member),
  MoveLeader: method('admin', decodeMoveLeaderRequest, ({ targetId }) => member({ id: targetId })),
  Alarm: method('admin', decodeAlarmRequest, ({ action, alarm }) =>
    action === AlarmAction.get ? { kind: 'read' } : { target: { action, alarm } },
  ),
  SetLimits: method('admin', decodeAccountLimits, (limits) => ({ target: { ...limits } })),
  SetQuota: method('admin', decodePrefixQuota, ({ prefix, ...target }) => ({
    ...range({ key: prefix, rangeEnd: prefixRangeEnd(prefix) }),
    target,
  })),
};

const OTHER_READS = /(?:Status|List|Leases|Hash|HashKV|HotKeys|PrefixSizes|Settings|Usage)$/;

/** A method that is not known to be harmless counts as administration. */
export function auditedMethod(name: string): AuditedMethod {
  return METHODS[name] ?? { kind: OTHER_READS.test(name) ? 'read' : 'admin' };
}

/** Its keys are views of the message. */
export function subjectOf({ kind, describe }: AuditedMethod, message: Uint8Array): AuditSubject {
  try {
    const details = describe?.(message);
    return {
      kind: details?.kind ?? kind,
      ranges: details?.ranges ?? NO_RANGES,
      target: details?.target,
    };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    // The handler refuses it.
    return { kind, ranges: NO_RANGES };
  }
}

export function hexId(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}

/** Reads only the key, for speed. Of several the last counts, as it does for the handler. */
function describePut(message: Uint8Array): AuditSubject {
  const reader = new Reader(message, 0, message.length);
  let key = EMPTY_BYTES;
  while (reader.pos < message.length) {
    const tag = reader.tag();
    if (tag === TAG_PUT_KEY) key = reader.view();
    else reader.skip(tag);
  }
  return { kind: 'write', ranges: [{ key }] };
}

/** Writes come first, so that a line that is cut keeps them. */
function describeTxn(message: Uint8Array): Details {
  // Too large to decode twice: it counts as a write of any key.
  if (hasMoreOps(message, TXN_OPS_IN_ALL_MAX)) {
    return range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) });
  }
  const writes: AuditRange[] = [];
  const reads: AuditRange[] = [];
  const visit = ({ compare, success, failure }: TxnRequest, branch?: string): void => {
    for (const { key, rangeEnd } of compare) reads.push({ op: 'compare', key, rangeEnd });
    for (const op of success) add(op, branch ?? 'success');
    for (const op of failure) add(op, branch ?? 'failure');
  };
  const add = (
    { requestPut: put, requestDeleteRange: del, requestRange: get, requestTxn }: RequestOp,
    branch: string,
  ): void => {
    if (put) writes.push({ op: `${branch} put`, key: put.key });
    if (del) writes.push({ op: `${branch} delete`, key: del.key, rangeEnd: del.rangeEnd });
    if (get) reads.push({ op: `${branch} range`, key: get.key, rangeEnd: get.rangeEnd });
    if (requestTxn) visit(requestTxn, branch);
  };
  visit(decodeTxnRequest(message));
  return { kind: writes.length > 0 ? 'write' : 'read', ranges: writes.concat(reads) };
}
