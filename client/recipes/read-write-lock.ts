// A fair read-write lock, following ZooKeeper's recipe for shared locks. A reader waits for earlier
// writers, and a writer for all earlier contenders.

import { randomUUID } from 'node:crypto';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Compare } from '../../lib/proto/gen/rpc.ts';
import { check, SESSION, STRING } from '../arguments.ts';
import type { CallOptions } from '../method.ts';
import { compareCreate } from '../op.ts';
import { Ownership, sessionExpired } from '../ownership.ts';
import { type TimedWaitOptions, timedWait, waitForFront } from '../queue-key.ts';
import type { Session } from '../session.ts';

/** A lock that is held until it is released or its session is lost. */
export interface HeldLock extends AsyncDisposable {
  /** Larger than that of every holder that this one waited for. */
  readonly fencingToken: number;
  /** Aborted when the lock's key is deleted, its session is lost, or it is released. */
  readonly lost: AbortSignal;
  /** A comparison for transactions that is true while the lock is held. */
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
    check('session', session, SESSION);
    check('name', name, STRING);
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
  read(options: TimedWaitOptions = {}): Promise<HeldLock> {
    return this.#acquire('read', options);
  }

  /**
   * Waits for earlier readers and writers. Throws as `read` does.
   * @example
   * ```ts
   * await using held = await lock.write({ signal });
   * ```
   */
  write(options: TimedWaitOptions = {}): Promise<HeldLock> {
    return this.#acquire('write', options);
  }

  async #acquire(kind: 'read' | 'write', options: TimedWaitOptions): Promise<HeldLock> {
    const { client, leaseId } = this.#session;
    const key = `${this.#prefix}${kind}/${randomUUID()}`;
    const waiting = this.#session.until(timedWait(options));
    let ownership: Ownership | undefined;
    const release = (call?: CallOptions): Promise<void> => {
      ownership?.end();
      this.#session.released.add(key, Number.MAX_SAFE_INTEGER - 1);
      return this.#session.release(key, call);
    };
    try {
      // Not canceled: a put that arrived after the release would block the lock.
      const { header } = await client.kv.put(key, '', { lease: leaseId });
      const fencingToken = header?.revision ?? 0;
      const rivals = kind === 'read' ? `${this.#prefix}write/` : this.#prefix;
      await waitForFront(client, rivals, fencingToken - 1, waiting);
      const mine = await client.kv.get(key, waiting);
      if (mine.count === 0) throw new EtcdError('leaseNotFound');
      ownership = new Ownership(
        this.#session,
        { key, createRevision: fencingToken },
        mine.header?.revision,
      );
      const isOwner = (): Compare => compareCreate(key, '=', fencingToken);
      return {
        fencingToken,
        lost: ownership.lost,
        isOwner,
        release,
        [Symbol.asyncDispose]: release,
      };
    } catch (error) {
      const isLost = this.#session.lost.aborted && !(error instanceof EtcdError);
      await release();
      throw isLost ? sessionExpired('lock', error) : error;
    }
  }
}
