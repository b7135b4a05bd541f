// Grants, revokes, inspects and renews leases.

import { EtcdError } from '../lib/base/errors.ts';
import {
  decodeLeaseGrantResponse,
  decodeLeaseLeasesResponse,
  decodeLeaseRevokeResponse,
  decodeLeaseTimeToLiveResponse,
  encodeLeaseGrantRequest,
  encodeLeaseLeasesRequest,
  encodeLeaseRevokeRequest,
  encodeLeaseTimeToLiveRequest,
  type LeaseGrantResponse,
  type LeaseKeepAliveResponse,
  type LeaseLeasesResponse,
  type LeaseRevokeResponse,
  type LeaseTimeToLiveResponse,
} from '../lib/proto/gen/rpc.ts';
import { BOOLEAN, check, checkOptions, FINITE, ID, NUMBER } from './arguments.ts';
import type { Caller } from './caller.ts';
import { KeepAliveStream, type LeaseKeeper, type LeasePromise } from './keep-alive.ts';
import type { KeySpace } from './key-space.ts';
import { type CallOptions, reading, writing } from './method.ts';
import { printable } from './printable.ts';

const SERVICE = '/etcdserverpb.Lease';
const GRANT = writing(`${SERVICE}/LeaseGrant`, encodeLeaseGrantRequest, decodeLeaseGrantResponse);
const REVOKE = writing(
  `${SERVICE}/LeaseRevoke`,
  encodeLeaseRevokeRequest,
  decodeLeaseRevokeResponse,
);
const TIME_TO_LIVE = reading(
  `${SERVICE}/LeaseTimeToLive`,
  encodeLeaseTimeToLiveRequest,
  decodeLeaseTimeToLiveResponse,
);
const LEASES = reading(
  `${SERVICE}/LeaseLeases`,
  encodeLeaseLeasesRequest,
  decodeLeaseLeasesResponse,
);

/** Grants, renews and revokes leases: `client.leases`. TTLs are in seconds. */
export class Leases {
  readonly #caller: Caller;
  readonly #space: KeySpace | undefined;
  readonly #keepAlives: KeepAliveStream;

  constructor(caller: Caller, space?: KeySpace) {
    this.#space = space;
    this.#caller = caller;
    this.#keepAlives = new KeepAliveStream(caller);
  }

  /**
   * Grants a lease. The server chooses the ID unless `id` is set, and raises the TTL to its
   * minimum.
   * @throws EtcdError `leaseExist`.
   * @example
   * ```ts
   * const { id } = await client.leases.grant(60);
   * ```
   */
  async grant(
    ttlSeconds: number,
    options: CallOptions & { readonly id?: bigint } = {},
  ): Promise<LeaseGrantResponse> {
    check('ttlSeconds', ttlSeconds, FINITE);
    checkOptions(options, { id: ID });
    const { id = 0n } = options;
    // Safe to retry: a duplicate lease has no keys, and expires.
    return this.#caller.unary(
      GRANT,
      { ttl: ttlSeconds, id },
      { idempotent: id === 0n, ...options },
    );
  }

  /**
   * Revokes a lease, and deletes its keys.
   * @throws EtcdError `leaseNotFound`.
   * @example
   * ```ts
   * await client.leases.revoke(id);
   * ```
   */
  async revoke(id: bigint, options: CallOptions = {}): Promise<LeaseRevokeResponse> {
    check('id', id, ID);
    return this.#caller.unary(REVOKE, { id }, options);
  }

  /**
   * Returns the remaining TTL of a lease; -1 if it does not exist.
   * @example
   * ```ts
   * const { ttl, keys } = await client.leases.timeToLive(id, { keys: true });
   * ```
   */
  async timeToLive(
    id: bigint,
    options: CallOptions & { readonly keys?: boolean } = {},
  ): Promise<LeaseTimeToLiveResponse> {
    check('id', id, ID);
    checkOptions(options, { keys: BOOLEAN });
    const request = { id, keys: options.keys ?? false };
    const response = await this.#caller.unary(TIME_TO_LIVE, request, options);
    return printable({
      ...response,
      keys: this.#space?.visibleKeys(response.keys) ?? response.keys,
    });
  }

  /**
   * Lists the IDs of all leases of the cluster.
   * @example
   * ```ts
   * const { leases } = await client.leases.list();
   * ```
   */
  list(options: CallOptions = {}): Promise<LeaseLeasesResponse> {
    return this.#caller.unary(LEASES, {}, options);
  }

  /**
   * Renews once. Throws leaseNotFound for a lease that is gone.
   * @example
   * ```ts
   * const { ttl } = await client.leases.keepAliveOnce(id);
   * ```
   */
  async keepAliveOnce(id: bigint, options: CallOptions = {}): Promise<LeaseKeepAliveResponse> {
    check('id', id, ID);
    const response = await this.#keepAlives.once(id, options);
    if (response.ttl <= 0) throw new EtcdError('leaseNotFound');
    return response;
  }

  /**
   * Renews the lease whenever a third of its TTL has passed, until it is stopped or lost. Without
   * `granted`, a TTL of 5 s is assumed until the first renewal succeeds.
   * @example
   * ```ts
   * using keeper = client.leases.keepAlive(id);
   * ```
   */
  keepAlive(id: bigint, granted?: LeasePromise): LeaseKeeper {
    check('id', id, ID);
    if (granted) {
      check('granted.ttl', granted.ttl, NUMBER);
      check('granted.askedMs', granted.askedMs, NUMBER);
    }
    return this.#keepAlives.keep(id, granted);
  }

  /** Stops all renewals; the leases expire after their TTLs. */
  close(): void {
    this.#keepAlives.close();
  }
}
