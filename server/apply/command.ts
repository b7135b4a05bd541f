// Decodes a log entry into a command. Common requests are read in one pass, without creating the
// forty-field InternalRaftRequest; the rest use the general decoder. Entries come from disk and
// peers, so malformed bytes throw DecodeError.

import { concatBytes, utf8Text } from '../../lib/base/bytes.ts';
import { decodeRequest, type Request } from '../../lib/proto/gen/etcdserver.ts';
import type {
  ClusterMemberAttrSetRequest,
  ClusterVersionSetRequest,
  DowngradeInfoSetRequest,
} from '../../lib/proto/gen/membership.ts';
import {
  type DowngradeVersionTestRequest,
  decodeInternalRaftRequest,
  type InternalRaftRequest,
  type RequestHeader,
  type RevisionRaiseRequest,
  readRequestHeader,
} from '../../lib/proto/gen/raft-internal.ts';
import type {
  AlarmRequest,
  CompactionRequest,
  DeleteRangeRequest,
  LeaseCheckpointRequest,
  LeaseGrantRequest,
  LeaseRevokeRequest,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import {
  readDeleteRangeRequest,
  readLeaseGrantRequest,
  readLeaseRevokeRequest,
  readPutRequest,
  readTxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import type { TenantChange } from '../../lib/proto/gen/tenants.ts';
import { DecodeError, Reader } from '../../lib/proto/reader.ts';
import type { Identity } from '../auth/types.ts';

/** A member's name and URLs, with the ID of the request, which no other history repeats. */
export type Publication = ClusterMemberAttrSetRequest & { readonly id?: bigint };

/** One command; `request` is the payload. */
export type CommandBody =
  | { readonly kind: 'range'; readonly request: RangeRequest }
  | { readonly kind: 'put'; readonly request: PutRequest }
  | { readonly kind: 'deleteRange'; readonly request: DeleteRangeRequest }
  | { readonly kind: 'txn'; readonly request: TxnRequest }
  | { readonly kind: 'compaction'; readonly request: CompactionRequest }
  | { readonly kind: 'leaseGrant'; readonly request: LeaseGrantRequest }
  | { readonly kind: 'leaseRevoke'; readonly request: LeaseRevokeRequest }
  | { readonly kind: 'leaseCheckpoint'; readonly request: LeaseCheckpointRequest }
  | { readonly kind: 'alarm'; readonly request: AlarmRequest }
  | { readonly kind: 'clusterVersionSet'; readonly request: ClusterVersionSetRequest }
  | { readonly kind: 'clusterMemberAttrSet'; readonly request: Publication }
  | { readonly kind: 'downgradeInfoSet'; readonly request: DowngradeInfoSetRequest }
  /** etcd: tests of downgrades put it into the log; it changes nothing. */
  | { readonly kind: 'downgradeVersionTest'; readonly request: DowngradeVersionTestRequest }
  /**
   * A request of etcd's old v2 store: members of 3.5 publish their names and the cluster version
   * this way.
   */
  | { readonly kind: 'v2'; readonly request: Request }
  | { readonly kind: 'tenantChange'; readonly request: TenantChange }
  | { readonly kind: 'revisionRaise'; readonly request: RevisionRaiseRequest }
  | AuthCommand
  /** A payload from a later version, which this server cannot apply. */
  | { readonly kind: 'other'; readonly request: InternalRaftRequest };

/** Users, roles, and authentication itself, by the names of their fields. */
type AuthKind = (typeof AUTH_KINDS)[number];

export type AuthCommand = {
  [K in AuthKind]: { readonly kind: K; readonly request: NonNullable<InternalRaftRequest[K]> };
}[AuthKind];

/** Excludes the caller, which `readIdentity` decodes only while authentication is enabled. */
export type Command = CommandBody;

const TAG_V2 = 18;
const TAG_PUT = 34;
const TAG_DELETE_RANGE = 42;
const TAG_TXN = 50;
const TAG_LEASE_GRANT = 66;
const TAG_LEASE_REVOKE = 74;
const TAG_HEADER = 802;

const HOT_TAGS: ReadonlySet<number> = new Set([
  TAG_PUT,
  TAG_DELETE_RANGE,
  TAG_TXN,
  TAG_LEASE_GRANT,
  TAG_LEASE_REVOKE,
]);

/** Decodes the data of a normal entry. */
export function decodeCommand(data: Uint8Array): Command {
  const reader = new Reader(data, 0, data.length);
  let command: Command | undefined;
  while (reader.pos < data.length) {
    const tag = reader.tag();
    if (tag === TAG_HEADER) {
      reader.skip(tag);
      continue;
    }
    const payload = readHotPayload(reader, tag);
    // Any other field needs the general decoder, even an unknown field next to a known payload.
    if (payload === undefined) return decodeColdCommand(data);
    if (command !== undefined) throw new DecodeError('entry with two payloads');
    command = payload;
  }
  if (command === undefined) throw new DecodeError('entry without a payload');
  return command;
}

/** A quick test that an entry is a key or lease operation. It may give false negatives. */
export function changesOnlyKeys(data: Uint8Array): boolean {
  return HOT_TAGS.has(data[0] ?? 0);
}

/** Whether the data of a normal entry has this payload. */
export function hasPayload(data: Uint8Array, field: number): boolean {
  const reader = new Reader(data, 0, data.length);
  while (reader.pos < data.length) {
    const tag = reader.tag();
    if (tag >>> 3 === field) return true;
    reader.skip(tag);
  }
  return false;
}

/** An empty auth_status field. */
const AUTH_STATUS: Uint8Array = Uint8Array.of(0xaa, 0x3f, 0);

/** Adds a no-op payload, because Go etcd stops on an entry without a payload that it knows. */
export function withEtcdPayload(data: Uint8Array): Uint8Array {
  return concatBytes([AUTH_STATUS, data]);
}

/** Returns the entry's header (user and request ID), if it has one. */
export function readCommandHeader(data: Uint8Array): RequestHeader | undefined {
  const reader = new Reader(data, 0, data.length);
  while (reader.pos < data.length) {
    const tag = reader.tag();
    if (tag === TAG_HEADER) return readRequestHeader(reader, reader.end());
    reader.skip(tag);
  }
  return undefined;
}

/** Returns the user that proposed the entry, or undefined if it has no header. */
export function readIdentity(data: Uint8Array): Identity | undefined {
  const header = readCommandHeader(data);
  return header && { name: header.username, revision: header.authRevision };
}

function readHotPayload(reader: Reader, tag: number): Command | undefined {
  switch (tag) {
    case TAG_PUT:
      return { kind: 'put', request: readPutRequest(reader, reader.end()) };
    case TAG_DELETE_RANGE:
      return { kind: 'deleteRange', request: readDeleteRangeRequest(reader, reader.end()) };
    case TAG_TXN:
      return { kind: 'txn', request: readTxnRequest(reader, reader.end()) };
    case TAG_LEASE_GRANT:
      return { kind: 'leaseGrant', request: readLeaseGrantRequest(reader, reader.end()) };
    case TAG_LEASE_REVOKE:
      return { kind: 'leaseRevoke', request: readLeaseRevokeRequest(reader, reader.end()) };
    default:
      return undefined;
  }
}

const AUTH_KINDS = [
  'authEnable',
  'authDisable',
  'authStatus',
  'authenticate',
  'authUserAdd',
  'authUserDelete',
  'authUserGet',
  'authUserChangePassword',
  'authUserGrantRole',
  'authUserRevokeRole',
  'authUserList',
  'authRoleAdd',
  'authRoleDelete',
  'authRoleGet',
  'authRoleGrantPermission',
  'authRoleRevokePermission',
  'authRoleList',
] as const;

/** Payloads by the name of their field, which is the kind of their command. */
const KINDS = [
  'range',
  'put',
  'deleteRange',
  'txn',
  'compaction',
  'leaseGrant',
  'leaseRevoke',
  'leaseCheckpoint',
  'alarm',
  'clusterVersionSet',
  'clusterMemberAttrSet',
  'downgradeInfoSet',
  'downgradeVersionTest',
  'revisionRaise',
  // Must precede authStatus, because its entry carries both.
  'tenantChange',
  ...AUTH_KINDS,
] as const;

function decodeColdCommand(data: Uint8Array): Command {
  if (isV2Request(data)) return { kind: 'v2', request: decodeRequest(data) };
  const message = decodeInternalRaftRequest(data);
  if (message.v2 !== undefined) return { kind: 'v2', request: message.v2 };
  for (const kind of KINDS) {
    if (kind === 'clusterMemberAttrSet' && message[kind] !== undefined) {
      return { kind, request: { ...message[kind], id: message.header?.id ?? message.id } };
    }
    const request = message[kind];
    // Each kind's request has the type of the field of that name: the compiler cannot follow the
    // pairs.
    if (request !== undefined) return { kind, request } as Command;
  }
  return { kind: 'other', request: message };
}

/** Methods of the v2 API. */
const V2_METHODS: ReadonlySet<string> = new Set(['PUT', 'POST', 'DELETE', 'QGET', 'SYNC']);

/**
 * A bare v2 request has its method in the field where InternalRaftRequest has a nested message. No
 * method name is valid as that message.
 */
function isV2Request(data: Uint8Array): boolean {
  const reader = new Reader(data, 0, data.length);
  while (reader.pos < data.length) {
    const tag = reader.tag();
    if (tag === TAG_V2) return V2_METHODS.has(utf8Text(reader.view()));
    reader.skip(tag);
  }
  return false;
}
