// Mutual exclusion between sessions. The lock lasts as long as the session's lease. An owner whose
// session has ended must stop its work, and writes under the lock should compare the key's revision
// in their transactions. etcd: client/v3/concurrency/mutex.go.

import type { Compare, ResponseHeader } from '../lib/proto/gen/rpc.ts';
import { check, checkOptions, SESSION, STRING } from './arguments.ts';
import type { CallOptions } from './method.ts';
import { compareCreate } from './op.ts';
import { CALL_OPTIONS } from './option-shapes.ts';
import { Ownership, sessionExpired } from './ownership.ts';
import {
  abandonPlace,
  contenderKey,
  isInFront,
  leavePlace,
  type Place,
  type TimedWaitOptions,
  takePlace,
  timedWait,
  type WaitOptions,
  waitForFront,
} from './queue-key.ts';
import { isRateRefusal } from './refusals.ts';
import type { Session } from './session.ts';

/**
 * A fair lock, shared with Go's clientv3 and `etcdctl lock`. It ends with its session, so guard
 * writes with `isOwner()` or `fencingToken`.
 * @example
 * ```ts
 * await using mutex = new Mutex(session, 'locks/report');
 * await mutex.lock({ signal: AbortSignal.timeout(5000) });
 * await client.kv.txn({ compare: [mutex.isOwner()], success: [putOp('report', text)] });
 * ```
 */
export class Mutex implements AsyncDisposable {
  readonly #session: Session;
  readonly #prefix: string;
  /** Set only while the lock is held, so that a waiter is never mistaken for the owner. */
  #place: (Place & { readonly endTurn: () => void }) | undefined;
  #header: ResponseHeader | undefined;
  #ownership: Ownership | undefined;

  constructor(session: Session, name: string) {
    check('session', session, SESSION);
    check('name', name, STRING);
    this.#session = session;
    this.#prefix = `${name}/`;
    this.#place = undefined;
    this.#header = undefined;
  }

  /** The key that represents ownership; empty when the lock is not held. */
  get key(): string {
    return this.#place?.key ?? '';
  }

  /**
   * Aborted when the lock is no longer held: its key was deleted, its session was lost, or it was
   * unlocked. Each acquisition has a new signal, so read it after `lock`.
   */
  get lost(): AbortSignal {
    return this.#ownership?.lost ?? AbortSignal.abort();
  }

  /** The header of the response with which the lock was acquired. */
  get header(): ResponseHeader | undefined {
    return this.#header;
  }

  /** Increases with each owner, so that other systems can refuse a former one. 0 when not held. */
  get fencingToken(): number {
    return this.#place?.createRevision ?? 0;
  }

  /**
   * A comparison for transactions that is true while the lock is held.
   * @example
   * ```ts
   * await client.kv.txn({ compare: [mutex.isOwner()], success: [putOp('report', text)] });
   * ```
   */
  isOwner(): Compare {
    return compareCreate(
      contenderKey(this.#prefix, this.#session),
      '=',
      this.#place?.createRevision ?? -1,
    );
  }

  /**
   * Waits for the lock, also for other tasks of the same session: it is not reentrant.
   * @throws ClientError when the signal is aborted or the session is lost. The caller then leaves
   * the queue.
   * @example
   * ```ts
   * await mutex.lock({ signal: AbortSignal.timeout(5000) });
   * ```
   */
  async lock(options: TimedWaitOptions = {}): Promise<void> {
    await this.#acquire('wait', this.#session.until(timedWait(options)));
  }

  /**
   * Takes the lock if it is free, and returns whether it did. Throws as `lock` does.
   * @example
   * ```ts
   * if (await mutex.tryLock()) await report().finally(() => mutex.unlock());
   * ```
   */
  async tryLock(options: TimedWaitOptions = {}): Promise<boolean> {
    if (this.#session.turns.isTaken(this.#prefix)) return false;
    return await this.#acquire('leave', this.#session.until(timedWait(options)));
  }

  /**
   * Releases the lock, if held. It waits for a rate limit; if `timeoutMs` ends that wait, the lock
   * is still held. After any other failure the session is orphaned and the lock expires.
   * @example
   * ```ts
   * await mutex.unlock({ timeoutMs: 2000 });
   * ```
   */
  async unlock(options: CallOptions = {}): Promise<void> {
    checkOptions(options, CALL_OPTIONS);
    const place = this.#place;
    this.#place = undefined;
    if (place === undefined) return;
    this.#ownership?.end();
    try {
      await leavePlace(this.#session, place, options);
    } catch (error) {
      if (isRateRefusal(error)) {
        this.#place = place;
        this.#ownership = new Ownership(this.#session, place);
      }
      throw error;
    } finally {
      if (this.#place === undefined) place.endTurn();
    }
  }

  /** As `unlock`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.unlock();
  }

  async #acquire(whenHeld: 'wait' | 'leave', options: Required<WaitOptions>): Promise<boolean> {
    const session = this.#session;
    const endTurn = await session.turns.take(this.#prefix, options.signal);
    let place: Place | undefined;
    try {
      place = await takePlace(session, this.#prefix, '', options);
      if (!isInFront(place) && whenHeld === 'leave') return false;
      this.#header = isInFront(place) ? place.header : await this.#wait(place, options);
      if (session.lost.aborted) throw sessionExpired('mutex');
      this.#place = { ...place, endTurn };
      this.#ownership = new Ownership(session, place, this.#header?.revision);
      return true;
    } catch (error) {
      throw session.lost.aborted ? sessionExpired('mutex', error) : error;
    } finally {
      if (this.#place === undefined) await abandonPlace(session, place).finally(endTurn);
    }
  }

  async #wait(place: Place, options: WaitOptions): Promise<ResponseHeader | undefined> {
    const { client } = this.#session;
    await waitForFront(client, this.#prefix, place.createRevision - 1, options);
    const { kvs, header } = await client.kv.get(place.key, options);
    if (kvs[0]?.createRevision !== place.createRevision) throw sessionExpired('mutex');
    return header;
  }
}
