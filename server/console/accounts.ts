// The routes about users, roles, limits and quotas. As with UserGet and RoleGet, a user without the
// root role sees only itself and its own roles.

import { EtcdError } from '../../lib/base/errors.ts';
import type { QuotaUsage } from '../../lib/proto/gen/tenants.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { TenantReports } from '../rpc/tenants/tenant-reports.ts';
import type { Api, QuotaRow } from './api.ts';
import { text } from './fields.ts';
import { fullness } from './fullness.ts';
import { binaryOf } from './intervals.ts';
import { FULL_QUOTA_FRACTION, FULL_QUOTAS_MAX } from './limits.ts';
import { rolePermissions, userPermissions, type Viewer } from './viewer.ts';

type AccountRoutes = {
  readonly [Path in 'tenants' | 'accounts' | 'user' | 'role']: (
    viewer: Viewer,
    request: unknown,
  ) => Api[Path][1];
};

export function createAccountRoutes({
  auth,
  reports,
}: {
  readonly auth: AuthStore;
  readonly reports: TenantReports;
}): AccountRoutes {
  return {
    tenants: ({ isAdmin, user }) => ({
      users: reports.usage(isAdmin ? '' : user),
      quotas: reports.quotas(user).map(quotaRow),
    }),
    accounts: ({ isAdmin, user }) =>
      isAdmin
        ? { users: auth.userNames(), roles: auth.roleNames() }
        : { users: [user], roles: auth.rolesOf(user) },
    user: ({ isAdmin, user }, request) => {
      const name = text(request, 'name');
      if (!isAdmin && name !== user) throw new EtcdError('permissionDenied');
      return {
        ...userPermissions(auth, name),
        roles: auth.rolesOf(name),
        hasPassword: !auth.hasNoPassword(name),
        limits: reports.ownLimits('user', name),
        effectiveLimits: reports.effectiveLimits(name),
      };
    },
    role: ({ isAdmin, user }, request) => {
      const name = text(request, 'name');
      if (!isAdmin && !auth.hasRole(user, name)) throw new EtcdError('permissionDenied');
      // The root role needs no grants, and users can hold it without its being created.
      const grants = (name === 'root' ? [] : auth.permissionsOf(name)).map(
        ({ key, rangeEnd, permType }) => ({
          key: binaryOf(key),
          rangeEnd: binaryOf(rangeEnd),
          permType,
        }),
      );
      const users = isAdmin ? auth.userNames().filter((one) => auth.hasRole(one, name)) : [];
      const limits = reports.ownLimits('role', name);
      return { ...rolePermissions(auth, name), grants, users, limits };
    },
  };
}

export function fullQuotas(reports: TenantReports, user: string): QuotaRow[] {
  return reports
    .quotas(user)
    .filter((quota) => fullness(quota) >= FULL_QUOTA_FRACTION)
    .sort((a, b) => fullness(b) - fullness(a))
    .slice(0, FULL_QUOTAS_MAX)
    .map(quotaRow);
}

function quotaRow(quota: QuotaUsage): QuotaRow {
  return { ...quota, prefix: binaryOf(quota.prefix) };
}
