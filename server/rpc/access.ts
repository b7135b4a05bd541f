// Owns what services ask before they let a call do something: who makes it, and what that one may
// do. Rights to keys that are written are judged when the log is applied, not here. etcd:
// server/etcdserver/api/v3rpc/auth.go AuthAdmin, v3_server.go requireAuthInfo.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import type { RangeRequest, TxnRequest } from '../../lib/proto/gen/rpc.ts';
import type { ReadRules } from '../apply/request-access.ts';
import type { Identity } from '../auth/types.ts';
import type { GrpcCall } from './grpc/types.ts';

export interface CallAccess {
  readonly rules: ReadRules;
  /**
   * Undefined when the call does not say who makes it, and while authentication is disabled. Throws
   * invalidAuthToken.
   */
  identityOf(call: GrpcCall): Identity | undefined;
}

/** For calls whose request is judged before the token: the token's error comes as a value. */
export function callerOf(access: CallAccess, call: GrpcCall): Identity | EtcdError | undefined {
  if (!access.rules.isEnabled) return undefined;
  try {
    return access.identityOf(call);
  } catch (error) {
    if (isEtcdError(error)) return error;
    throw error;
  }
}

/** Who reads a range, or why they may not. To be asked while authentication is on. */
export function rangeReaderOf(
  access: CallAccess,
  call: GrpcCall,
  { key, rangeEnd }: Pick<RangeRequest, 'key' | 'rangeEnd'>,
): Identity | EtcdError | undefined {
  try {
    const identity = access.identityOf(call);
    access.rules.checkRead(identity, key, rangeEnd);
    return identity;
  } catch (error) {
    if (isEtcdError(error)) return error;
    throw error;
  }
}

/** The same for a transaction that only reads. */
export function txnReaderOf(
  access: CallAccess,
  call: GrpcCall,
  request: TxnRequest,
): Identity | EtcdError | undefined {
  try {
    const identity = access.identityOf(call);
    access.rules.checkTxn(identity, request);
    return identity;
  } catch (error) {
    if (isEtcdError(error)) return error;
    throw error;
  }
}

/** What was read is not told when rights changed meanwhile. */
export function refusalAfterRead(
  { rules }: CallAccess,
  identity: Identity | undefined,
): EtcdError | undefined {
  if (!rules.isEnabled || identity === undefined || identity.revision === 0) return undefined;
  return identity.revision === rules.revision ? undefined : new EtcdError('authOldRevision');
}

/** Any user may go on. Throws userEmpty or invalidAuthToken. */
export function requireUser(access: CallAccess, call: GrpcCall): Identity | undefined {
  if (!access.rules.isEnabled) return undefined;
  const identity = access.identityOf(call);
  if (identity === undefined) throw new EtcdError('userEmpty');
  return identity;
}

/** Users with the role root may go on. */
export function requireAdmin(access: CallAccess, call: GrpcCall): void {
  if (access.rules.isEnabled)
    access.rules.checkAdmin(unlessOutdated(access, access.identityOf(call)));
}

/**
 * Throws authOldRevision for an administrator whose JWT is older than the last change of users or
 * roles; its password may have changed since. etcd accepts such a token, so this is checked before
 * a request is proposed: apply must give the same result as on a Go member.
 */
export function unlessOutdated(
  { rules }: CallAccess,
  identity: Identity | undefined,
): Identity | undefined {
  if (identity !== undefined && identity.revision < rules.revision && rules.isAdmin(identity)) {
    throw new EtcdError('authOldRevision');
  }
  return identity;
}
