// Holds the replicated settings of tenants: limits of users and roles, and quotas of prefixes.

import { utf8Bytes, utf8Text } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import {
  type AccountLimits,
  createAccountLimits,
  decodeAccountLimits,
  decodePrefixQuota,
  encodeAccountLimits,
  encodePrefixQuota,
  type PrefixQuota,
  type TenantChange,
} from '../../lib/proto/gen/tenants.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import { readTenantRecords, writeTenantRecord } from '../auth/tenant-records.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { AuthCommand } from './command.ts';
import { LeaseOwners } from './lease-owners.ts';
import { PrefixQuotas } from './prefix-quotas.ts';

/** Quotas of a cluster. Setting one visits them all, and one response lists them. */
const QUOTAS_MAX = 10_000;

/** A prefix appears in errors and in labels of metrics. */
const QUOTA_PREFIX_BYTES_MAX = 256;

export type AccountKind = 'user' | 'role';

const LIMIT_FIELDS = ['requestsPerSecond', 'bytesPerSecond', 'watchers', 'leases'] as const;

export class TenantStore {
  readonly quotas: PrefixQuotas;
  leases: LeaseOwners;
  /** Called after users, roles or limits changed, before the next entry is applied. */
  onAccountsChanged: () => void = () => undefined;
  readonly #store: MvccStore;
  readonly #lessor: Lessor;
  readonly #auth: AuthStore;
  readonly #limits: Record<AccountKind, Map<string, AccountLimits>> = {
    user: new Map(),
    role: new Map(),
  };

  constructor(store: MvccStore, lessor: Lessor, auth: AuthStore) {
    this.#store = store;
    this.#lessor = lessor;
    this.#auth = auth;
    this.quotas = new PrefixQuotas(store);
    this.leases = new LeaseOwners(store.backend, lessor);
  }

  /** Reads the settings from the backend. */
  restore(): void {
    const { backend } = this.#store;
    for (const kind of ['user', 'role'] as const) {
      const records = readTenantRecords(backend, kind);
      this.#limits[kind] = new Map(
        records.map(([name, value]) => [utf8Text(name), decodeAccountLimits(value)]),
      );
    }
    this.quotas.reset(
      readTenantRecords(backend, 'quota').map(([, value]) => decodePrefixQuota(value)),
    );
    this.leases = new LeaseOwners(backend, this.#lessor);
    this.onAccountsChanged();
  }

  /** Users first, then roles, each sorted by name. */
  allLimits(): AccountLimits[] {
    return [this.#limits.user, this.#limits.role].flatMap((byName) =>
      [...byName].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, limits]) => limits),
    );
  }

  ownLimits(kind: AccountKind, name: string): AccountLimits | undefined {
    return this.#limits[kind].get(name);
  }

  /** For each field the user's own limit, or else the highest that one of its roles sets. */
  limitsOf(user: string): AccountLimits {
    const limits = { ...createAccountLimits({ user }) };
    const rights = this.#auth.rightsOf(user);
    if (rights === undefined || rights.isRoot) return limits;
    for (const field of LIMIT_FIELDS) {
      const ofRoles = rights.roles.map((role) => this.#limits.role.get(role)?.[field] ?? 0);
      limits[field] = this.#limits.user.get(user)?.[field] || Math.max(0, ...ofRoles);
    }
    return limits;
  }

  /** Throws EtcdError before anything changed. */
  change({ limits, quota }: TenantChange): void {
    if (limits !== undefined) this.#setLimits(limits);
    else if (quota !== undefined) this.#setQuota(quota);
  }

  /** Limits are deleted with their user or role. */
  afterAuthChange({ kind, request }: AuthCommand): void {
    if (kind === 'authUserDelete') this.#writeLimits('user', request.name, undefined);
    if (kind === 'authRoleDelete') this.#writeLimits('role', request.role, undefined);
    this.onAccountsChanged();
  }

  afterGrant(id: bigint, user: string): void {
    // A cluster without limits stores exactly what etcd stores.
    this.leases.add(id, user, this.#limits.user.size + this.#limits.role.size > 0);
  }

  #setLimits(limits: AccountLimits): void {
    if ((limits.user === '') === (limits.role === ''))
      throw invalid('name either a user or a role');
    const kind = limits.user === '' ? 'role' : 'user';
    const name = limits[kind];
    const isSet = hasLimit(LIMIT_FIELDS.map((field) => limits[field]));
    // Both throw for an unknown name.
    if (kind === 'user') this.#auth.rolesOf(name);
    else this.#auth.permissionsOf(name);
    if (isSet && (name === 'root' || this.#auth.hasRole(limits.user, 'root'))) {
      throw invalid('the root role and its users cannot be limited');
    }
    this.#writeLimits(kind, name, isSet ? limits : undefined);
    this.onAccountsChanged();
  }

  #writeLimits(kind: AccountKind, name: string, limits: AccountLimits | undefined): void {
    if (limits === undefined) this.#limits[kind].delete(name);
    else this.#limits[kind].set(name, limits);
    writeTenantRecord(
      this.#store.backend,
      kind,
      utf8Bytes(name),
      limits && encodeAccountLimits(limits),
    );
  }

  #setQuota(quota: PrefixQuota): void {
    const { prefix, maxBytes, maxKeys } = quota;
    if (prefix.length === 0 || prefix.length > QUOTA_PREFIX_BYTES_MAX) {
      throw invalid(`a prefix must have 1 to ${QUOTA_PREFIX_BYTES_MAX} bytes`);
    }
    const isSet = hasLimit([maxBytes, maxKeys]);
    if (isSet && this.quotas.all.length >= QUOTAS_MAX && this.quotas.get(prefix) === undefined) {
      throw invalid(`a cluster can have at most ${QUOTAS_MAX} quotas`);
    }
    if (isSet) this.quotas.set(quota);
    else this.quotas.remove(prefix);
    writeTenantRecord(
      this.#store.backend,
      'quota',
      prefix,
      isSet ? encodePrefixQuota(quota) : undefined,
    );
  }
}

function hasLimit(values: readonly number[]): boolean {
  if (values.some((value) => !Number.isSafeInteger(value) || value < 0)) {
    throw invalid('a value must be between 0 and 2^53 - 1');
  }
  return values.some((value) => value > 0);
}

function invalid(detail: string): EtcdError {
  return new EtcdError('invalidLimit', { detail });
}
