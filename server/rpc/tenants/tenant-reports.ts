// Reports settings and usage, of one user or of all, to the Tenants service, the console and the
// metrics.

import { prefixRangeEnd } from '../../../lib/base/bytes.ts';
import type { TenantSettingsResponse, UserUsage } from '../../../lib/proto/gen/tenants.ts';
import type { TenantStore } from '../../apply/tenant-store.ts';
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
    const limits = this.#settings.allLimits();
    const quotas = this.#settings.quotas.all.map(
      ({ prefix, maxBytes, maxKeys, usedBytes, usedKeys }) => ({
        prefix,
        maxBytes,
        maxKeys,
        usedBytes,
        usedKeys,
      }),
    );
    const rights = this.#auth.rightsOf(user);
    if (user === '' || rights?.isRoot === true) return { limits, quotas };
    const granted = rights === undefined ? [] : [rights.read, rights.write];
    return {
      limits: limits.filter((one) => one.user === user || rights?.roles.includes(one.role)),
      quotas: quotas.filter(({ prefix }) =>
        granted.some((ranges) => ranges.covers(prefix, prefixRangeEnd(prefix))),
      ),
    };
  }

  /** Of users who called this member since it started. */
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
