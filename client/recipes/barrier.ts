// Two barriers, following ZooKeeper's recipes: one blocks processes until it is released, and the
// other lets a group start and finish together.

import { EventType } from '../../lib/proto/gen/kv.ts';
import { BYTES, CLIENT, check, INTEGER, SESSION, STRING } from '../arguments.ts';
import { awaitChange } from '../await-change.ts';
import type { EtcdClient } from '../client.ts';
import { canceled } from '../client-error.ts';
import type { CallOptions } from '../method.ts';
import { compareCreate, getOp, putOp } from '../op.ts';
import { sessionExpired } from '../ownership.ts';
import {
  contenderKey,
  type TimedWaitOptions,
  timedWait,
  type WaitOptions,
  waitForFront,
} from '../queue-key.ts';
import type { Session } from '../session.ts';
import { isCompaction, needsRead } from '../watch.ts';

/**
 * Blocks processes while a key exists. Its methods throw as reads and writes do.
 * @example
 * ```ts
 * await new Barrier(client, 'migration').wait({ signal });
 * ```
 */
export class Barrier {
  readonly #client: EtcdClient;
  readonly #key: string;

  constructor(client: EtcdClient, key: string) {
    check('client', client, CLIENT);
    check('key', key, BYTES);
    this.#client = client;
    this.#key = key;
  }

  /**
   * Holds the barrier; returns false if it is already held. With a session, it is released when the
   * session ends.
   * @example
   * ```ts
   * if (await barrier.hold(session)) await migrate();
   * ```
   */
  async hold(session?: Session, options: CallOptions = {}): Promise<boolean> {
    if (session) check('session', session, SESSION);
    const txn = {
      compare: [compareCreate(this.#key, '=', 0)],
      success: [putOp(this.#key, '', { lease: session?.leaseId ?? 0n })],
    };
    return (await this.#client.kv.txn(txn, options)).succeeded;
  }

  /**
   * Lets all waiters continue, whoever holds the barrier.
   * @example
   * ```ts
   * await barrier.release({ timeoutMs: 2000 });
   * ```
   */
  async release(options: CallOptions = {}): Promise<void> {
    await this.#client.kv.delete(this.#key, options);
  }

  /**
   * Resolves when it is not held, or was released since this call, even if it is held again.
   * @example
   * ```ts
   * await barrier.wait({ signal: AbortSignal.timeout(60_000) });
   * ```
   */
  async wait(waiting: TimedWaitOptions = {}): Promise<void> {
    const options = timedWait(waiting);
    let heldSince: number | undefined;
    for (;;) {
      const { kvs, header } = await this.#client.kv.get(this.#key, options);
      heldSince ??= kvs[0]?.createRevision;
      if (kvs[0] === undefined || kvs[0].createRevision !== heldSince) return;
      const startRevision = (header?.revision ?? 0) + 1;
      await awaitChange(this.#client, this.#key, { ...options, startRevision, noPut: true });
    }
  }
}

/**
 * Lets `count` sessions start and finish together. It can be entered again after it was left.
 * @example
 * ```ts
 * const barrier = new DoubleBarrier(session, 'round', 3);
 * await barrier.enter();
 * await barrier.leave();
 * ```
 */
export class DoubleBarrier {
  readonly #session: Session;
  readonly #prefix: string;
  readonly #key: string;
  readonly #count: number;

  constructor(session: Session, name: string, count: number) {
    check('session', session, SESSION);
    check('name', name, STRING);
    check('count', count, INTEGER);
    this.#session = session;
    this.#prefix = `${name}/`;
    this.#key = contenderKey(this.#prefix, session);
    this.#count = count;
  }

  /**
   * Waits until `count` sessions have entered. Throws when the session is lost, the signal is
   * aborted or the events since entering were compacted; this session is not counted then.
   * @example
   * ```ts
   * await barrier.enter({ signal });
   * ```
   */
  async enter(waiting: TimedWaitOptions = {}): Promise<void> {
    const options = timedWait(waiting);
    try {
      await this.#enter(this.#session.until(options));
    } catch (error) {
      const isLost = this.#session.lost.aborted;
      await this.#session.release(this.#key);
      throw isLost ? sessionExpired('barrier', error) : error;
    }
  }

  /**
   * Waits until all have left, or have lost their sessions.
   * @throws ClientError when the signal is aborted; what reads and writes throw.
   * @example
   * ```ts
   * await barrier.leave({ signal });
   * ```
   */
  async leave(waiting: TimedWaitOptions = {}): Promise<void> {
    const options = timedWait(waiting);
    const { client } = this.#session;
    const { header } = await client.kv.delete(this.#key, options);
    await waitForFront(client, this.#prefix, header?.revision ?? 0, options);
  }

  /** Every session counts the same events, so no coordinator has to announce the start. */
  async #enter(options: WaitOptions): Promise<void> {
    const { client, leaseId } = this.#session;
    const { header, responses } = await client.kv.txn({
      success: [
        putOp(this.#key, '', { lease: leaseId }),
        getOp(this.#prefix, { prefix: true, countOnly: true }),
      ],
    });
    const count = responses[1]?.responseRange?.count ?? 0;
    const revision = header?.revision ?? 0;
    for (let isEntered = true; isEntered;) {
      try {
        return await this.#countEntries(count, revision, options);
      } catch (error) {
        if (!needsRead(error)) throw error;
        // A restore may have taken the entry back.
        const { kvs } = await client.kv.get(this.#key, options);
        isEntered = !isCompaction(error) && kvs[0]?.modRevision === revision;
      }
    }
    await this.#enter(options);
  }

  async #countEntries(count: number, revision: number, options: WaitOptions): Promise<void> {
    const { client } = this.#session;
    let entered = count;
    if (entered >= this.#count) return;
    const since = { ...options, prefix: true, startRevision: revision + 1 };
    for await (const { events } of client.watches.follow(this.#prefix, since)) {
      for (const { type, kv } of events) {
        if (type === EventType.delete) entered--;
        else if (kv?.version === 1) entered++;
        if (entered >= this.#count) return;
      }
    }
    throw canceled(options.signal?.reason);
  }
}
