// A fixed-window rate limit shared by many processes. One key's version counts the permits, and its
// lease ends the window, so no client clock is involved.

import { BYTES, CLIENT, check, OBJECT } from '../arguments.ts';
import { awaitChange } from '../await-change.ts';
import type { EtcdClient } from '../client.ts';
import { compareVersion, getOp, putOp } from '../op.ts';
import { type TimedWaitOptions, timedWait, type WaitOptions } from '../queue-key.ts';

/** How many permits there are in how many seconds. */
export interface RateLimit {
  /** Permits in a window; an integer, at least 1. */
  readonly permits: number;
  /** An integer. The server raises it to its shortest lease (default: 2 s). */
  readonly windowSeconds: number;
}

/**
 * A rate limit in fixed windows that processes share. Its methods throw as writes do.
 * @example
 * ```ts
 * await new RateLimiter(client, 'limits/mail', { permits: 100, windowSeconds: 60 }).acquire();
 * ```
 */
export class RateLimiter {
  readonly #client: EtcdClient;
  readonly #key: string;
  readonly #limit: RateLimit;

  /** Throws RangeError for a limit that is not made of positive integers. */
  constructor(client: EtcdClient, key: string, limit: RateLimit) {
    check('client', client, CLIENT);
    check('key', key, BYTES);
    check('limit', limit, OBJECT);
    if (![limit.permits, limit.windowSeconds].every((each) => Number.isInteger(each) && each > 0)) {
      throw new RangeError('permits and windowSeconds must be positive integers');
    }
    this.#client = client;
    this.#key = key;
    this.#limit = limit;
  }

  /**
   * Takes a permit; returns false if this window has none left. Each call is a write to the
   * cluster.
   * @example
   * ```ts
   * if (!(await limiter.tryAcquire())) response.writeHead(429).end();
   * ```
   */
  async tryAcquire(options: WaitOptions = {}): Promise<boolean> {
    return (await this.#take(options)) === undefined;
  }

  /**
   * Waits for a permit. Waiters are served in no particular order.
   * @example
   * ```ts
   * await limiter.acquire({ signal: AbortSignal.timeout(5000) });
   * ```
   */
  async acquire(waiting: TimedWaitOptions = {}): Promise<void> {
    const options = timedWait(waiting);
    for (;;) {
      const refusedAt = await this.#take(options);
      if (refusedAt === undefined) return;
      await awaitChange(this.#client, this.#key, {
        ...options,
        startRevision: refusedAt + 1,
        noPut: true,
      });
    }
  }

  /** Undefined with a permit; otherwise the revision at which there was none. */
  async #take(options: WaitOptions): Promise<number | undefined> {
    const key = this.#key;
    const counting = {
      compare: [compareVersion(key, '>', 0), compareVersion(key, '<', this.#limit.permits)],
      success: [putOp(key, '', { ignoreLease: true })],
      failure: [getOp(key, { countOnly: true })],
    };
    for (;;) {
      const { succeeded, responses, header } = await this.#client.kv.txn(counting, options);
      if (succeeded) return undefined;
      if (responses[0]?.responseRange?.count === 1) return header?.revision ?? 0;
      if (await this.#openWindow(options)) return undefined;
    }
  }

  /** Takes the first permit, unless another process was faster. */
  async #openWindow(options: WaitOptions): Promise<boolean> {
    const { kv, leases } = this.#client;
    const { id } = await leases.grant(this.#limit.windowSeconds, options);
    const { succeeded } = await kv.txn(
      {
        compare: [compareVersion(this.#key, '=', 0)],
        success: [putOp(this.#key, '', { lease: id })],
      },
      options,
    );
    // If this fails it expires.
    if (!succeeded) await leases.revoke(id, options).catch(() => undefined);
    return succeeded;
  }
}
