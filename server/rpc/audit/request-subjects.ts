// Extracts the audited fields of each gRPC request. Fields are selected by name, so values and
// passwords cannot leak into the log.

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
} from '../../../lib/proto/gen/rpc.ts';
import { decodeAccountLimits, decodePrefixQuota } from '../../../lib/proto/gen/tenants.ts';
import { DecodeError, Reader } from '../../../lib/proto/reader.ts';
import { TXN_OPS_IN_ALL_MAX } from '../limits.ts';
import { queueRange } from '../locks/requests.ts';
import type { AuditKind, AuditRange, AuditSubject } from './audit-event.ts';
import { ANY_KEY, describeTxn, revokedKeys } from './operations.ts';

type Details = Partial<AuditSubject>;

/** A transaction with more than `opsMax` operations is not decoded. */
export type Describe = (message: Uint8Array, opsMax: number) => Details;

const TAG_PUT_KEY = 10;
const TAG_PUT_PREV_KV = 32;
const NO_RANGES: readonly AuditRange[] = [];

function method<T>(decode: (message: Uint8Array) => T, pick: (request: T) => Details): Describe {
  return (message) => pick(decode(message));
}

const range = (request: AuditRange): Details => ({ ranges: [request] });
const queue = ({ name }: { name: Uint8Array }): Details => range(queueRange(name));
const leader = (request: { leader: AuditRange | undefined }): Details =>
  request.leader === undefined ? {} : range(request.leader);
const user = ({ name }: { name: string }): Details => ({ target: { user: name } });
const role = (request: { role: string }): Details => ({ target: { role: request.role } });
const lease = ({ id }: { id: bigint }): Details => ({ target: { lease: hexId(id) } });
const member = ({ id }: { id: bigint }): Details => ({ target: { member: hexId(id) } });

type Described =
  | 'range'
  | 'rangeStream'
  | 'put'
  | 'deleteRange'
  | 'txn'
  | 'compact'
  | 'leaseGrant'
  | 'leaseRevoke'
  | 'leaseTimeToLive'
  | 'memberAdd'
  | 'memberRemove'
  | 'memberUpdate'
  | 'memberPromote'
  | 'alarm'
  | 'moveLeader'
  | 'authenticate'
  | 'userAdd'
  | 'userGet'
  | 'userDelete'
  | 'userChangePassword'
  | 'userGrantRole'
  | 'userRevokeRole'
  | 'roleAdd'
  | 'roleGet'
  | 'roleDelete'
  | 'roleGrantPermission'
  | 'roleRevokePermission'
  | 'lock'
  | 'unlock'
  | 'campaign'
  | 'proclaim'
  | 'leader'
  | 'observe'
  | 'resign'
  | 'setLimits'
  | 'setQuota';

export const DESCRIBE: Readonly<Record<Described, Describe>> = {
  range: method(decodeRangeRequest, range),
  rangeStream: method(decodeRangeRequest, range),
  put: describePut,
  deleteRange: method(decodeDeleteRangeRequest, range),
  txn: describeTxn,
  compact: method(decodeCompactionRequest, ({ revision }) => ({ target: { revision } })),
  leaseGrant: method(decodeLeaseGrantRequest, ({ ttl }) => ({ target: { ttl } })),
  leaseRevoke: method(decodeLeaseRevokeRequest, (request) => ({
    ...lease(request),
    selectAs: [ANY_KEY],
    refine: revokedKeys,
  })),
  leaseTimeToLive: method(decodeLeaseTimeToLiveRequest, lease),
  memberAdd: method(decodeMemberAddRequest, ({ peerUrls }) => ({
    target: { peerUrls: peerUrls.join(',') },
  })),
  memberRemove: method(decodeMemberRemoveRequest, member),
  memberUpdate: method(decodeMemberUpdateRequest, member),
  memberPromote: method(decodeMemberPromoteRequest, member),
  alarm: method(decodeAlarmRequest, ({ action, alarm }) =>
    action === AlarmAction.get ? { kind: 'read' } : { target: { action, alarm } },
  ),
  moveLeader: method(decodeMoveLeaderRequest, ({ targetId }) => member({ id: targetId })),
  authenticate: method(decodeAuthenticateRequest, user),
  userAdd: method(decodeAuthUserAddRequest, user),
  userGet: method(decodeAuthUserGetRequest, user),
  userDelete: method(decodeAuthUserDeleteRequest, user),
  userChangePassword: method(decodeAuthUserChangePasswordRequest, user),
  userGrantRole: method(decodeAuthUserGrantRoleRequest, (grant) => ({
    target: { user: grant.user, role: grant.role },
  })),
  userRevokeRole: method(decodeAuthUserRevokeRoleRequest, (grant) => ({
    target: { user: grant.name, role: grant.role },
  })),
  roleAdd: method(decodeAuthRoleAddRequest, ({ name }) => role({ role: name })),
  roleGet: method(decodeAuthRoleGetRequest, role),
  roleDelete: method(decodeAuthRoleDeleteRequest, role),
  roleGrantPermission: method(decodeAuthRoleGrantPermissionRequest, ({ name, perm }) => ({
    ...(perm && range(perm)),
    target: { role: name, access: ['read', 'write', 'readwrite'][perm?.permType ?? 0] ?? '' },
  })),
  roleRevokePermission: method(decodeAuthRoleRevokePermissionRequest, (request) => ({
    ...range(request),
    ...role(request),
  })),
  lock: method(decodeLockRequest, queue),
  unlock: method(decodeUnlockRequest, range),
  campaign: method(decodeCampaignRequest, queue),
  proclaim: method(decodeProclaimRequest, leader),
  leader: method(decodeLeaderRequest, queue),
  observe: method(decodeLeaderRequest, queue),
  resign: method(decodeResignRequest, leader),
  setLimits: method(decodeAccountLimits, (limits) => ({ target: { ...limits } })),
  setQuota: method(decodePrefixQuota, ({ prefix, ...target }) => ({
    ...range({ key: prefix, rangeEnd: prefixRangeEnd(prefix) }),
    target,
  })),
};

/** Its keys are views of the message. */
export function subjectOf(
  kind: AuditKind,
  describe: Describe | undefined,
  message: Uint8Array,
  opsMax: number = TXN_OPS_IN_ALL_MAX,
): AuditSubject {
  try {
    const details = describe?.(message, opsMax);
    return {
      kind: details?.kind ?? kind,
      ranges: details?.ranges ?? NO_RANGES,
      target: details?.target,
      selectAs: details?.selectAs,
      refine: details?.refine,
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

/** Skips the value, for speed. If a field repeats, the last one wins, as in the handler. */
function describePut(message: Uint8Array): AuditSubject {
  const reader = new Reader(message, 0, message.length);
  let key = EMPTY_BYTES;
  let prevKv = false;
  while (reader.pos < message.length) {
    const tag = reader.tag();
    if (tag === TAG_PUT_KEY) key = reader.view();
    else if (tag === TAG_PUT_PREV_KV) prevKv = reader.bool();
    else reader.skip(tag);
  }
  return { kind: 'write', ranges: [{ key, prevKv }] };
}
