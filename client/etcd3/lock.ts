// etcd3's lock: one key with a lease, and no queue. It excludes programs that still use etcd3, but
// not our Mutex or `etcdctl lock`, which use other keys.
import type { CallOptions } from '@grpc/grpc-js';
import { EtcdLockFailedError } from './errors.ts';
import type { Lease } from './lease.ts';
import { LOCK_TTL_SECONDS } from './limits.ts';
import type { Namespace } from './namespace.ts';

/** A lock that fails rather than waits: `await client.lock('migration').do(migrate)`. */
export class Lock {
  readonly #keys: Namespace;
  readonly #key: string | Buffer;
  #ttlSeconds: number = LOCK_TTL_SECONDS;
  #options: CallOptions | undefined;
  #lease: Lease | undefined;

  constructor(keys: Namespace, key: string | Buffer) {
    this.#keys = keys;
    this.#key = key;
  }

  /** Sets how many seconds the lock outlives a crashed holder (default: 30). Before `acquire`. */
  ttl(seconds: number): this {
    if (this.#lease !== undefined)
      throw new Error('Cannot set a lock TTL after acquiring the lock');
    this.#ttlSeconds = seconds;
    return this;
  }

  /** Sets the gRPC options for acquiring and releasing. */
  options(options: CallOptions): this {
    this.#options = options;
    return this;
  }

  /** Takes the lock. Throws EtcdLockFailedError when it is held. */
  async acquire(): Promise<this> {
    const lease = this.#keys.lease(this.#ttlSeconds, this.#options);
    // A second attempt that fails must leave the holder able to release.
    if (this.#lease?.revoked() !== false) this.#lease = lease;
    try {
      const { succeeded } = await this.#keys
        .if(this.#key, 'Create', '==', 0)
        .then(lease.put(this.#key).value(''))
        .options(this.#options)
        .commit();
      if (!succeeded) throw new EtcdLockFailedError(`Failed to acquire a lock on ${this.#key}`);
    } catch (error) {
      // The key may have been written although the call failed. Unrevoked, the lease expires.
      await lease.revoke(this.#options).catch(() => undefined);
      throw error;
    }
    this.#lease = lease;
    return this;
  }

  /** The ID of the lock's lease; null before `acquire`. */
  async leaseId(): Promise<string | null> {
    return this.#lease?.grant() ?? null;
  }

  /** Releases the lock. Throws synchronously before `acquire`. */
  release(): Promise<void> {
    if (this.#lease === undefined)
      throw new Error('Attempted to release a lock which was not acquired');
    return this.#lease.revoke(this.#options);
  }

  /** Acquires the lock, runs `work`, and releases the lock even if that throws. */
  async do<Result>(work: () => Result | Promise<Result>): Promise<Result> {
    await this.acquire();
    try {
      return await work();
    } finally {
      await this.release();
    }
  }
}
