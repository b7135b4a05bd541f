// Calls the Tenants service, which only etcd-ts has: limits, quotas and usage.

import {
  createAccountLimits,
  decodeTenantChangeResponse,
  decodeTenantSettingsResponse,
  decodeTenantUsageResponse,
  encodeAccountLimits,
  encodePrefixQuota,
  encodeTenantQuery,
  type TenantSettingsResponse,
  type TenantUsageResponse,
} from '../lib/proto/gen/tenants.ts';
import { BYTES, check, checkOptions, OBJECT, STRING } from './arguments.ts';
import type { Caller } from './caller.ts';
import { toBytes } from './key-range.ts';
import { type BytesLike, type CallOptions, reading, writing } from './method.ts';

const SERVICE = '/etcdtspb.Tenants';
const SET_LIMITS = writing(`${SERVICE}/SetLimits`, encodeAccountLimits, decodeTenantChangeResponse);
const SET_QUOTA = writing(`${SERVICE}/SetQuota`, encodePrefixQuota, decodeTenantChangeResponse);
const SETTINGS = reading(`${SERVICE}/Settings`, encodeTenantQuery, decodeTenantSettingsResponse);
const USAGE = reading(`${SERVICE}/Usage`, encodeTenantQuery, decodeTenantUsageResponse);

/** Limits of one user, or of each user with a role. Zero or absent means no limit. */
export interface TenantLimits {
  /** On each member. Messages of watches and lease renewals do not count. */
  readonly requestsPerSecond?: number;
  /** Of requests and their responses, on each member. */
  readonly bytesPerSecond?: number;
  /** On each member. */
  readonly watchers?: number;
  /** In the cluster. */
  readonly leases?: number;
}

/** What may be stored under a prefix. Zero or absent means no limit. */
export interface TenantQuota {
  /** Bytes of keys and their current values. */
  readonly maxBytes?: number;
  /** Number of keys. */
  readonly maxKeys?: number;
}

/** Options of {@link Tenants.settings} and {@link Tenants.usage}. */
export interface TenantOptions extends CallOptions {
  /** Only what concerns this user (default: all users for root, otherwise the caller). */
  readonly user?: string;
}

/**
 * Limits and quotas of a shared cluster. Only root may set them. Prefixes are those of the store: a
 * namespace does not apply. On Go etcd, calls reject with the status Unimplemented.
 *
 * @example
 * ```ts
 * await client.tenants.setQuota('/shop/', { maxKeys: 10_000 });
 * ```
 */
export class Tenants {
  readonly #caller: Caller;

  /** @internal */
  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /**
   * Replaces the limits of a user or a role. An empty object removes them.
   * @throws EtcdError `userNotFound`, `roleNotFound` or `invalidLimit`.
   * @example
   * ```ts
   * await client.tenants.setLimits({ role: 'shop' }, { requestsPerSecond: 500, leases: 100 });
   * ```
   */
  async setLimits(
    account: { readonly user: string } | { readonly role: string },
    limits: TenantLimits,
    options: CallOptions = {},
  ): Promise<void> {
    checkAmounts('limits', limits, ['requestsPerSecond', 'bytesPerSecond', 'watchers', 'leases']);
    checkOptions(account, { user: STRING, role: STRING }, 'account');
    await this.#caller.unary(SET_LIMITS, createAccountLimits({ ...account, ...limits }), options);
  }

  /**
   * Replaces the quota of a prefix. An empty object removes it.
   * @throws EtcdError `quotaUnsupported` or `invalidLimit`.
   * @example
   * ```ts
   * await client.tenants.setQuota('/shop/', { maxBytes: 100 * 2 ** 20 });
   * ```
   */
  async setQuota(prefix: BytesLike, quota: TenantQuota, options: CallOptions = {}): Promise<void> {
    check('prefix', prefix, BYTES);
    checkAmounts('quota', quota, ['maxBytes', 'maxKeys']);
    const { maxBytes = 0, maxKeys = 0 } = quota;
    await this.#caller.unary(SET_QUOTA, { prefix: toBytes(prefix), maxBytes, maxKeys }, options);
  }

  /**
   * Lists limits, and quotas with what is stored under them.
   * @example
   * ```ts
   * const { limits, quotas } = await client.tenants.settings();
   * ```
   */
  async settings(options: TenantOptions = {}): Promise<TenantSettingsResponse> {
    checkOptions(options, { user: STRING });
    return await this.#caller.unary(SETTINGS, { user: options.user ?? '' }, options);
  }

  /**
   * What each user has asked of one member since that member started.
   * @example
   * ```ts
   * const { users } = await client.tenants.usage('10.0.0.1:2379');
   * ```
   */
  async usage(endpoint: string, options: TenantOptions = {}): Promise<TenantUsageResponse> {
    checkOptions(options, { user: STRING });
    return await this.#caller.unaryAt(endpoint, USAGE, { user: options.user ?? '' }, options);
  }
}

/** Any unknown name is refused: ignoring it would remove the limit that was meant to be set. */
function checkAmounts(name: string, amounts: object, known: readonly string[]): void {
  check(name, amounts, OBJECT);
  for (const [field, value] of Object.entries(amounts)) {
    if (!known.includes(field))
      throw new TypeError(`${name}.${field} is unknown; use ${known.join(', ')}`);
    if (value !== undefined && !(Number.isSafeInteger(value) && value >= 0)) {
      throw new TypeError(`${name}.${field} must be an integer of at least 0`);
    }
  }
}
