// Reports settings and usage, of one user or of all, to the Tenants service, the console and the
// metrics.

import { compareBytes, copyBytes, prefixRangeEnd } from '../../../lib/base/bytes.ts';
import type { Denial, TenantSettingsResponse, UserUsage } from '../../../lib/proto/gen/tenants.ts';
import {
  type AccountLimits,
  createAccountLimits,
  type QuotaUsage,
} from '../../../lib/proto/gen/tenants.ts';
import type { Quota } from '../../apply/prefix-quotas.ts';
import type { AccountKind, TenantStore } from '../../apply/tenant-store.ts';
import type { AuthStore } from '../../auth/auth-store.ts';
import type { Tenant } from './tenant.ts';

/** Enough to recognize a key, and small enough for the status of an EtcdUser. */
const DENIED_BYTES_MAX = 256;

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

  noteDenial(user: string, { key, rangeEnd, ...rest }: Denial): void {
    const tenant = this.#users.get(user);
    const cut = (bytes: Uint8Array): Uint8Array => copyBytes(bytes.subarray(0, DENIED_BYTES_MAX));
    if (tenant !== undefined) tenant.denial = { ...rest, key: cut(key), rangeEnd: cut(rangeEnd) };
  }

  denial(user: string): Denial | undefined {
    const [denial, rights] = [this.#users.get(user)?.denial, this.#auth.rightsOf(user)];
    if (denial === undefined || rights === undefined || rights.isRoot) return undefined;
    const ranges = denial.isWrite ? rights.write : rights.read;
    return ranges.covers(denial.key, denial.rangeEnd) ? undefined : denial;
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
