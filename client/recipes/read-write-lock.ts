// Owns a lock for many readers or one writer, first come, first served: a reader waits for the
// writers before it, a writer for everybody before it. After ZooKeeper's recipe for shared locks.
import { randomUUID } from 'node:crypto';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Compare } from '../../lib/proto/gen/rpc.ts';
import type { CallOptions } from '../method.ts';
import { compareCreate } from '../op.ts';
import { type WaitOptions, waitForFront } from '../queue-key.ts';
import type { Session } from '../session.ts';

/** A lock that is held until it is released or its session is lost. */
export interface HeldLock extends AsyncDisposable {
  /** Larger than that of every holder that this one waited for. */
  readonly fencingToken: number;
  /** Holds in transactions as long as the lock is held. */
  isOwner(): Compare;
  /** Releases the lock. Never throws: after a failure the session is orphaned. */
  release(options?: CallOptions): Promise<void>;
}

/**
 * A lock for many readers or one writer. Not reentrant: two calls of one session wait for each
 * other as those of two sessions do.
 * @example
 * ```ts
 * await using held = await new ReadWriteLock(session, 'locks/schema').read();
 * ```
 */
export class ReadWriteLock {
  readonly #session: Session;
  readonly #prefix: string;

  constructor(session: Session, name: string) {
    this.#session = session;
    this.#prefix = `${name}/`;
  }

  /**
   * Waits for earlier writers. Throws when the session is lost or the signal aborted.
   * @example
   * ```ts
   * await using held = await lock.read({ signal });
   * ```
   */
  read(options: WaitOptions = {}): Promise<HeldLock> {
    return this.#acquire('read', options);
  }

  /**
   * Waits for earlier readers and writers. Throws as `read` does.
   * @example
   * ```ts
   * await using held = await lock.write({ signal });
   * ```
   */
  write(options: WaitOptions = {}): Promise<HeldLock> {
    return this.#acquire('write', options);
  }

  async #acquire(kind: 'read' | 'write', options: WaitOptions): Promise<HeldLock> {
    const { client, leaseId } = this.#session;
    const key = `${this.#prefix}${kind}/${randomUUID()}`;
    const release = (call?: CallOptions): Promise<void> => this.#session.release(key, call);
    try {
      // Not canceled: a put that arrived after the release would block the lock.
      const { header } = await client.kv.put(key, '', { lease: leaseId });
      const fencingToken = header?.revision ?? 0;
      const waiting = this.#session.until(options);
      const rivals = kind === 'read' ? `${this.#prefix}write/` : this.#prefix;
      await waitForFront(client, rivals, fencingToken - 1, waiting);
      if ((await client.kv.get(key, waiting)).count === 0) throw new EtcdError('leaseNotFound');
      const isOwner = (): Compare => compareCreate(key, '=', fencingToken);
      return { fencingToken, isOwner, release, [Symbol.asyncDispose]: release };
    } catch (error) {
      await release();
      throw error;
    }
  }
}
