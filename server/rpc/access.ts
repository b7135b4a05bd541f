// Helpers for services to identify and authorize callers. Write permissions on keys are checked
// during apply instead. etcd: server/etcdserver/api/v3rpc/auth.go AuthAdmin, v3_server.go
// requireAuthInfo.

import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import type { RangeRequest, TxnRequest } from '../../lib/proto/gen/rpc.ts';
import type { ReadRules } from '../apply/request-access.ts';
import type { Identity } from '../auth/types.ts';
import type { GrpcCall } from './grpc/types.ts';

/** A restore raises the auth revision by this much for each second since the previous one. */
const AUTH_REVISION_GAP_MAX = 100_000;

type Credentials = Pick<GrpcCall, 'metadata' | 'peer'>;

export interface CallAccess {
  readonly rules: ReadRules;
  /**
   * Returns undefined for an anonymous call or while authentication is disabled. Throws
   * invalidAuthToken.
   */
  identityOf(call: Credentials): Identity | undefined;
}

/** Returns a token error instead of throwing it, for calls that validate the request first. */
export function callerOf(access: CallAccess, call: Credentials): Identity | EtcdError | undefined {
  if (!access.rules.isEnabled) return undefined;
  try {
    return access.identityOf(call);
  } catch (error) {
    if (isEtcdError(error)) return error;
    throw error;
  }
}

/**
 * Returns the caller if it may read the range or run the read-only transaction, otherwise the
 * error. Call only while authentication is enabled.
 */
export function readerOf(
  access: CallAccess,
  call: GrpcCall,
  request: Pick<RangeRequest, 'key' | 'rangeEnd'> | TxnRequest,
): Identity | EtcdError | undefined {
  try {
    const identity = access.identityOf(call);
    if ('key' in request) access.rules.checkRead(identity, request.key, request.rangeEnd);
    else access.rules.checkTxn(identity, request);
    return identity;
  } catch (error) {
    if (isEtcdError(error)) return error;
    throw error;
  }
}

/** Refuses to return a result if permissions changed during the read. */
export function refusalAfterRead(
  { rules }: CallAccess,
  identity: Identity | undefined,
): EtcdError | undefined {
  if (!rules.isEnabled || identity === undefined || identity.revision === 0) return undefined;
  return identity.revision === rules.revision ? undefined : new EtcdError('authOldRevision');
}

/** Requires an authenticated user. Throws userEmpty, invalidAuthToken or authOldRevision. */
export function requireUser(access: CallAccess, call: GrpcCall): Identity | undefined {
  if (!access.rules.isEnabled) return undefined;
  const identity = access.identityOf(call);
  if (identity === undefined) throw new EtcdError('userEmpty');
  // etcd accepts an outdated JWT for these calls, but one from before a restore has no rights.
  if (identity.revision < access.rules.revision - AUTH_REVISION_GAP_MAX)
    throw new EtcdError('authOldRevision');
  return identity;
}

/** Requires the root role. */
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
