// Reports settings and usage, of one user or of all, to the Tenants service, the console and the
// metrics.

import { compareBytes, prefixRangeEnd } from '../../../lib/base/bytes.ts';
import type { TenantSettingsResponse, UserUsage } from '../../../lib/proto/gen/tenants.ts';
import {
  type AccountLimits,
  createAccountLimits,
  type QuotaUsage,
} from '../../../lib/proto/gen/tenants.ts';
import type { Quota } from '../../apply/prefix-quotas.ts';
import type { AccountKind, TenantStore } from '../../apply/tenant-store.ts';
import type { AuthStore } from '../../auth/auth-store.ts';
import type { Tenant } from './tenant.ts';

export class TenantReports {
  readonly #auth: AuthStore;
  readonly #settings: TenantStore;
  readonly #users: ReadonlyMap<string, Tenant>;

  constructor(auth: AuthStore, settings: TenantStore, users: ReadonlyMap<string, Tenant>) {
    this.#auth = auth;
    this.#settings = settings;
    this.#users = users;
  }

  /** For a user: its limits, those of its roles, and the prefixes that it may use entirely. */
  settings(user = ''): TenantSettingsResponse {
    const quotas = this.quotas(user);
    const { isRoot = false, roles = [] } = this.#auth.rightsOf(user) ?? {};
    if (user === '' || isRoot) return { limits: this.#settings.allLimits(), quotas };
    const ofRoles = [...roles].sort().map((role) => this.#settings.ownLimits('role', role));
    const limits = [this.#settings.ownLimits('user', user), ...ofRoles];
    return { limits: limits.filter((one) => one !== undefined), quotas };
  }

  /** The quotas of prefixes that the user can fully access, or all quotas for an empty name. */
  quotas(user: string): QuotaUsage[] {
    const { quotas } = this.#settings;
    const rights = this.#auth.rightsOf(user);
    if (user === '' || rights?.isRoot === true) return quotas.all.map(usageOf);
    const usable = (rights === undefined ? [] : [rights.read, rights.write]).flatMap((ranges) =>
      ranges
        .list()
        .flatMap(([begin, end]) => quotas.between(begin, end))
        .filter(({ prefix }) => ranges.covers(prefix, prefixRangeEnd(prefix))),
    );
    return [...new Set(usable)].sort((a, b) => compareBytes(a.prefix, b.prefix)).map(usageOf);
  }

  ownLimits(kind: AccountKind, name: string): AccountLimits {
    return this.#settings.ownLimits(kind, name) ?? createAccountLimits({ [kind]: name });
  }

  effectiveLimits(user: string): AccountLimits {
    return this.#settings.limitsOf(user);
  }

  /** The usage of users that have called this member since it started. */
  usage(only = ''): UserUsage[] {
    return [...this.#users.values()]
      .filter(({ user }) => only === '' || user === only)
      .map(({ user, requests, refused, receivedBytes, sentBytes, watchers, queue }) => ({
        user,
        requests,
        refused,
        receivedBytes,
        sentBytes,
        watchers,
        leases: this.#settings.leases.countOf(user),
        queued: queue.length,
      }));
  }
}

function usageOf({ prefix, maxBytes, maxKeys, usedBytes, usedKeys }: Quota): QuotaUsage {
  return { prefix, maxBytes, maxKeys, usedBytes, usedKeys };
}
