// A session: a lease that is renewed while its owner runs, and to which locks and leaderships are
// tied. etcd: client/v3/concurrency/session.go.

import { setMaxListeners } from 'node:events';
import { isEtcdError } from '../lib/base/errors.ts';
import { BYTES, CLIENT, check, checkOptions } from './arguments.ts';
import type { EtcdClient } from './client.ts';
import type { CallFailure } from './client-error.ts';
import type { LeaseKeeper, LeasePromise } from './keep-alive.ts';
import { SESSION_TTL_SECONDS } from './limits.ts';
import type { CallOptions } from './method.ts';
import { CALL_OPTIONS, SESSION_OPTIONS, WAIT_OPTIONS } from './option-shapes.ts';
import { despiteRateLimit } from './refusals.ts';
import { ReleasedKeys } from './released-keys.ts';
import { Turns } from './turns.ts';

/** The lease of a session (default: a new one). `signal` and `timeoutMs` apply to its grant. */
export interface SessionOptions extends Pick<CallOptions, 'signal' | 'timeoutMs'> {
  /** How long locks outlive an owner that vanished, in seconds (default: 60). */
  readonly ttlSeconds?: number;
  /** An existing lease to use; it is not granted again. */
  readonly leaseId?: bigint;
}

/**
 * A lease that is renewed until it is closed or lost. Locks and elections are tied to one.
 * @example
 * ```ts
 * await using session = await Session.open(client, { ttlSeconds: 10 });
 * await work({ signal: session.lost });
 * ```
 */
export class Session implements AsyncDisposable {
  /** The client that renews the lease. */
  readonly client: EtcdClient;
  /** Pass it as the `lease` of a put to tie a key to this session. */
  readonly leaseId: bigint;
  /** Resolves when renewal stops, with the failure if the lease was lost. */
  readonly done: Promise<CallFailure | undefined>;
  /**
   * Aborted when renewal stops. If the cluster is unreachable, this happens before the server can
   * expire the lease. A paused process learns of it late, so protect its writes with a fencing
   * token.
   */
  readonly lost: AbortSignal;
  /** @internal */
  readonly turns: Turns = new Turns();
  /** @internal */
  readonly released: ReleasedKeys;
  readonly #keeper: LeaseKeeper;

  private constructor(client: EtcdClient, leaseId: bigint, granted?: LeasePromise) {
    this.client = client;
    this.leaseId = leaseId;
    this.#keeper = client.leases.keepAlive(leaseId, granted);
    this.done = this.#keeper.done;
    this.released = new ReleasedKeys(client, this.#keeper);
    const losing = new AbortController();
    this.lost = losing.signal;
    setMaxListeners(0, this.lost);
    void this.done.then((failure) => losing.abort(failure));
  }

  /**
   * Grants a lease and starts to renew it. Throws as `leases.grant` does.
   * @example
   * ```ts
   * await using session = await Session.open(client, { ttlSeconds: 10 });
   * ```
   */
  static async open(client: EtcdClient, options: SessionOptions = {}): Promise<Session> {
    check('client', client, CLIENT);
    checkOptions(options, SESSION_OPTIONS);
    if (options.leaseId !== undefined) return new Session(client, options.leaseId);
    const ttlSeconds = options.ttlSeconds ?? SESSION_TTL_SECONDS;
    const askedMs = performance.now();
    const { id, ttl } = await client.leases.grant(ttlSeconds, options);
    return new Session(client, id, { ttl, askedMs });
  }

  /**
   * Options for a wait that ends with `signal` or with this session.
   * @example
   * ```ts
   * const job = await jobs.pop(session.until({ signal }));
   * ```
   */
  until(options: { readonly signal?: AbortSignal }): { readonly signal: AbortSignal } {
    checkOptions(options, WAIT_OPTIONS);
    const { signal } = options;
    return { signal: signal === undefined ? this.lost : AbortSignal.any([this.lost, signal]) };
  }

  /**
   * Deletes a key of this session. If that fails the session is orphaned, so that the key expires
   * and does not block others for ever. Throws only for a wrong argument.
   * @example
   * ```ts
   * await session.release('workers/a');
   * ```
   */
  async release(key: string, options: CallOptions = {}): Promise<void> {
    check('key', key, BYTES);
    checkOptions(options, CALL_OPTIONS);
    if (this.lost.aborted) return;
    // Nobody would learn of a rate refusal, so it is waited out even past the timeout.
    await despiteRateLimit({ signal: this.lost }, () => this.client.kv.delete(key, options)).catch(
      () => this.orphan(),
    );
  }

  /**
   * Stops renewing the lease, which then expires after its TTL.
   * @example
   * ```ts
   * process.once('SIGTERM', () => session.orphan());
   * ```
   */
  orphan(): void {
    this.#keeper.stop();
  }

  /**
   * Revokes the lease now, which deletes its keys and releases its locks.
   * @throws EtcdError `leaseNotFound`.
   * @example
   * ```ts
   * await session.close({ timeoutMs: 2000 });
   * ```
   */
  async close(options: CallOptions = {}): Promise<void> {
    checkOptions(options, CALL_OPTIONS);
    this.orphan();
    const call = { ...options, idempotent: true };
    await despiteRateLimit(call, () => this.client.leases.revoke(this.leaseId, call));
  }

  /** As `close`, but a lease that is gone already is no error. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.close().catch((error: unknown) => {
      if (!isEtcdError(error) || error.code !== 'leaseNotFound') throw error;
    });
  }
}
