// The Tenants service: root sets limits and quotas, and every user can see its own.

import { createHash } from 'node:crypto';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import {
  decodeAccountLimits,
  decodePrefixQuota,
  decodeTenantQuery,
  encodeAccountResponse,
  encodeTenantChange,
  encodeTenantSettingsResponse,
  encodeTenantUsageResponse,
  type TenantChange,
} from '../../../lib/proto/gen/tenants.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { TenantStore } from '../../apply/tenant-store.ts';
import type { PasswordSource } from '../../auth/types.ts';
import type { Proposer } from '../../node/api.ts';
import { type CallAccess, requireAdmin, requireUser } from '../access.ts';
import type { ServiceTable, UnaryCall } from '../grpc/types.ts';
import { attempt, failCall, unary } from '../status.ts';
import { MEASURED_POLL_MS } from './limits.ts';
import type { TenantReports } from './tenant-reports.ts';

export interface TenantServiceDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly passwords: PasswordSource;
  readonly settings: TenantStore;
  readonly reports: TenantReports;
  readonly scheduler: Scheduler;
  /** Describes the members that are not known to support quotas. */
  readonly unsupportedMembers: () => readonly string[];
}

export function createTenantService(deps: TenantServiceDeps): ServiceTable {
  return {
    '/etcdtspb.Tenants/SetLimits': unary((call) =>
      change(deps, call, { limits: decodeAccountLimits(call.message), quota: undefined }),
    ),
    '/etcdtspb.Tenants/SetQuota': unary((call) =>
      change(deps, call, { limits: undefined, quota: decodePrefixQuota(call.message) }),
    ),
    '/etcdtspb.Tenants/Settings': unary((call) => {
      const user = queriedUser(deps, call);
      whenCurrent(deps, call, () => listSettings(deps, call, user));
    }),
    '/etcdtspb.Tenants/Usage': unary((call) => {
      const user = queriedUser(deps, call);
      const [users, denial] = [deps.reports.usage(user), deps.reports.denial(user)];
      call.respondBytes(encodeTenantUsageResponse({ users, denial }));
    }),
    '/etcdtspb.Tenants/Account': unary((call) => {
      call.respondBytes(encodeAccountResponse({ id: accountIdOf(deps, call) }));
    }),
  };
}

/** The salt in the password's hash makes the ID tell nothing about the name or the password. */
function accountIdOf({ access, passwords }: TenantServiceDeps, call: UnaryCall): string {
  const identity = requireUser(access, call);
  if (identity === undefined) return '';
  const { hash, revision } = passwords.passwordOf(identity.name);
  // A JWT of another revision may belong to another password.
  if (identity.revision !== revision) throw new EtcdError('authOldRevision');
  return createHash('sha256').update(`${hash} ${identity.name}`).digest('base64');
}

function whenCurrent({ proposer }: TenantServiceDeps, call: UnaryCall, act: () => void): void {
  proposer.readIndex({
    caller: call,
    onReadable: (error) => (error === undefined ? attempt(call, act) : failCall(call, error)),
  });
}

function change(deps: TenantServiceDeps, call: UnaryCall, request: TenantChange): void {
  const { proposer, access, settings } = deps;
  const raw = encodeTenantChange(request);
  const setsQuota =
    request.quota !== undefined && request.quota.maxBytes + request.quota.maxKeys > 0;
  // The membership must be current, too.
  whenCurrent(deps, call, () => {
    requireAdmin(access, call);
    const unsupported = setsQuota && settings.quotas.isEmpty ? deps.unsupportedMembers() : [];
    if (unsupported.length > 0) {
      throw new EtcdError('quotaUnsupported', { detail: unsupported.join(', ') });
    }
    proposer.submit(proposer.prepare(PayloadField.tenantChange, raw, access.identityOf(call)), {
      caller: call,
      onOutcome: (outcome) =>
        isEtcdError(outcome) ? failCall(call, outcome) : call.respondBytes(EMPTY_BYTES),
    });
  });
}

/** The user whose data the caller gets; empty for all. */
function queriedUser({ access }: TenantServiceDeps, call: UnaryCall): string {
  const { user } = decodeTenantQuery(call.message);
  const identity = requireUser(access, call);
  if (identity === undefined) return user;
  if (identity.revision < access.rules.revision) throw new EtcdError('authOldRevision');
  if (access.rules.isAdmin(identity)) return user;
  if (identity.name === '' || (user !== '' && user !== identity.name)) {
    throw new EtcdError('permissionDenied');
  }
  return identity.name;
}

function listSettings(deps: TenantServiceDeps, call: UnaryCall, user: string): void {
  if (call.finished) return;
  if (deps.settings.quotas.isMeasured) {
    call.respondBytes(encodeTenantSettingsResponse(deps.reports.settings(user)));
  } else {
    deps.scheduler.after(MEASURED_POLL_MS, () => listSettings(deps, call, user));
  }
}
