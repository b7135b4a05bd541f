// Leader election among sessions: candidates queue up with a value each, and the first is the
// leader. etcd: client/v3/concurrency/election.go.

import { utf8Text } from '../lib/base/bytes.ts';
import { GrpcStatus } from '../lib/base/errors.ts';
import type { KeyValue } from '../lib/proto/gen/kv.ts';
import type { RangeResponse, ResponseHeader } from '../lib/proto/gen/rpc.ts';
import { BYTES, check, checkOptions, FUNCTION, SESSION, STRING } from './arguments.ts';
import { stampOf } from './await-change.ts';
import { ClientError } from './client-error.ts';
import type { CallOptions } from './method.ts';
import { compareCreate, putOp } from './op.ts';
import { CALL_OPTIONS, WAIT_OPTIONS } from './option-shapes.ts';
import { Ownership, sessionExpired } from './ownership.ts';
import {
  abandonPlace,
  isInFront,
  leavePlace,
  type TimedWaitOptions,
  takePlace,
  timedWait,
  type WaitOptions,
  waitForFront,
} from './queue-key.ts';
import { isRateRefusal } from './refusals.ts';
import type { Session } from './session.ts';
import { needsRead } from './watch.ts';

/** Identifies a leadership, in a form that can be passed to another process. */
export interface LeaderKey {
  readonly key: string;
  readonly createRevision: number;
}

/** The argument of the function that a leader runs. */
export interface Leading {
  /** Aborted when the leadership ends: stop working then. */
  readonly signal: AbortSignal;
  /** Larger for each later leader. */
  readonly fencingToken: number;
}

/**
 * Elects one leader among sessions, in the order of their arrival.
 * @throws ClientError from `campaign` and `lead` when the session is lost or the signal is aborted.
 * @example
 * ```ts
 * await new Election(session, 'scheduler').lead('node-a', ({ signal }) => schedule(signal));
 * ```
 */
export class Election {
  readonly #session: Session;
  readonly #prefix: string;
  #leader: LeaderKey | undefined;
  #header: ResponseHeader | undefined;
  #ownership: Ownership | undefined;

  constructor(session: Session, name: string) {
    check('session', session, SESSION);
    check('name', name, STRING);
    this.#session = session;
    this.#prefix = `${name}/`;
    this.#leader = undefined;
    this.#header = undefined;
  }

  /** This session's key while it is a candidate or the leader; undefined otherwise. */
  get leaderKey(): LeaderKey | undefined {
    return this.#leader;
  }

  /**
   * Aborted when this session no longer leads: its key was deleted, it was lost, or it resigned.
   * Each term has a new signal, so read it after `campaign`.
   */
  get lost(): AbortSignal {
    return this.#ownership?.lost ?? AbortSignal.abort();
  }

  /** The header of the last response that changed the election. */
  get header(): ResponseHeader | undefined {
    return this.#header;
  }

  /**
   * Waits until this session leads. When this throws, the candidacy is withdrawn.
   * @throws ClientError when the signal is aborted or the session is lost.
   * @example
   * ```ts
   * await election.campaign('10.0.0.1:80', { signal });
   * ```
   */
  async campaign(value: string, options: TimedWaitOptions = {}): Promise<void> {
    check('value', value, BYTES);
    const waiting = this.#session.until(timedWait(options));
    await this.#campaign(value, waiting).catch((error: unknown) => this.#explain(error));
  }

  #explain(error: unknown): never {
    throw this.#session.lost.aborted ? sessionExpired('election', error) : error;
  }

  async #campaign(value: string, waiting: WaitOptions): Promise<void> {
    const place = await takePlace(this.#session, this.#prefix, value, waiting);
    const { key, createRevision, existing } = place;
    if (this.#leader?.createRevision !== createRevision) this.#ownership?.end();
    this.#leader = { key, createRevision };
    this.#header = place.header;
    try {
      if (existing !== undefined && utf8Text(existing.value) !== value) {
        await this.proclaim(value, waiting);
      }
      const header = isInFront(place) ? place.header : await this.#wait(place, waiting);
      this.#session.lost.throwIfAborted();
      if (this.lost.aborted)
        this.#ownership = new Ownership(this.#session, place, header?.revision);
    } catch (error) {
      await this.#withdraw();
      throw error;
    }
  }

  async #wait(
    { key, createRevision }: LeaderKey,
    waiting: WaitOptions,
  ): Promise<ResponseHeader | undefined> {
    const { client, leaseId } = this.#session;
    await waitForFront(client, this.#prefix, createRevision - 1, waiting);
    // The session may have ended meanwhile. etcd: such a candidate believes that it leads.
    const { kvs, header } = await client.kv.get(key, waiting);
    if (kvs[0]?.createRevision === createRevision) return header;
    const { ttl } = await client.leases.timeToLive(leaseId, waiting);
    throw ttl < 0 ? sessionExpired('election') : notLeader();
  }

  /**
   * Campaigns, runs `work` as the leader, and resigns only after `work` has ended. Its signal is
   * aborted when the leader's key is deleted, the session is lost or `options.signal` is aborted.
   * `timeoutMs` limits only the campaign. To campaign again after a loss, use `runForLeader`.
   * @throws What `campaign` or `work` throws.
   * @example
   * ```ts
   * await election.lead('node-a', ({ signal }) => schedule(signal));
   * ```
   */
  async lead<Result>(
    value: string,
    work: (leading: Leading) => Promise<Result>,
    options: TimedWaitOptions = {},
  ): Promise<Result> {
    check('work', work, FUNCTION);
    const waiting = this.#session.until(timedWait(options));
    const endTurn = await this.#session.turns
      .take(this.#prefix, waiting.signal)
      .catch((error: unknown) => this.#explain(error));
    try {
      await this.campaign(value, waiting);
      const signal = options.signal ? AbortSignal.any([this.lost, options.signal]) : this.lost;
      signal.throwIfAborted();
      return await work({ signal, fencingToken: this.#leader?.createRevision ?? 0 });
    } finally {
      await this.#withdraw().finally(endTurn);
    }
  }

  /**
   * Changes the leader's value without a new election.
   * @throws ClientError when this session is no longer a candidate.
   * @example
   * ```ts
   * await election.proclaim('10.0.0.2:80');
   * ```
   */
  async proclaim(value: string, options: CallOptions = {}): Promise<void> {
    const leader = this.#leader;
    if (leader === undefined) throw notLeader();
    const txn = {
      compare: [compareCreate(leader.key, '=', leader.createRevision)],
      success: [putOp(leader.key, value, { lease: this.#session.leaseId })],
    };
    const response = await this.#session.client.kv.txn(txn, options);
    if (!response.succeeded) {
      this.#leader = undefined;
      this.#ownership?.end();
      throw notLeader();
    }
    this.#header = response.header;
  }

  /**
   * Resigns the leadership, or withdraws the candidacy.
   * @throws The errors of a write. The session is then orphaned, so that the key expires.
   * @example
   * ```ts
   * await election.resign({ timeoutMs: 2000 });
   * ```
   */
  async resign(options: CallOptions = {}): Promise<void> {
    checkOptions(options, CALL_OPTIONS);
    const leader = this.#leader;
    this.#leader = undefined;
    this.#ownership?.end();
    if (leader === undefined) return;
    try {
      this.#header = (await leavePlace(this.#session, leader, options)).header;
    } catch (error) {
      // The key is still there, and the caller may resign again.
      if (isRateRefusal(error)) this.#leader ??= leader;
      throw error;
    }
  }

  #withdraw(): Promise<void> {
    const leader = this.#leader;
    this.#leader = undefined;
    this.#ownership?.end();
    return abandonPlace(this.#session, leader);
  }

  /**
   * The leader's key and value.
   * @throws ClientError with the status `notFound` when there is none.
   * @example
   * ```ts
   * const [leader] = (await election.leader()).kvs;
   * ```
   */
  async leader(options: CallOptions = {}): Promise<RangeResponse> {
    checkOptions(options, CALL_OPTIONS);
    const response = await this.#front(options);
    if (response.kvs.length === 0) {
      throw new ClientError(GrpcStatus.notFound, 'election: no leader');
    }
    return response;
  }

  /**
   * The leader's value, and every change of value or leader from then on, until aborted.
   * @throws What reads and watches throw, except for a compaction.
   * @example
   * ```ts
   * for await (const { kvs } of election.observe({ signal })) follow(kvs[0]);
   * ```
   */
  async *observe(options: WaitOptions = {}): AsyncGenerator<RangeResponse, void, undefined> {
    checkOptions(options, WAIT_OPTIONS);
    let seen = '';
    for await (const response of this.#leaders(options)) {
      const stamp = stampOf(response.kvs[0]);
      if (stamp !== seen) yield response;
      seen = stamp;
    }
  }

  /** Repeats the current leader whenever it has to read it again. */
  async *#leaders(options: WaitOptions): AsyncGenerator<RangeResponse, void, undefined> {
    while (options.signal?.aborted !== true) {
      const current = await this.#front(options);
      try {
        const leader = current.kvs[0] ?? (await this.#nextCandidate(current, options));
        if (leader === undefined) return;
        const header = current.header;
        yield { header, kvs: [leader], more: false, count: 0 };
        // Not from the leader's last write, which may have been compacted long ago.
        yield* this.#follow(
          leader,
          Math.max(leader.modRevision, header?.revision ?? 0) + 1,
          options,
        );
      } catch (error) {
        if (!needsRead(error)) throw error;
      }
    }
  }

  /** Yields every value that the leader proclaims, until its key is deleted. */
  async *#follow(
    leader: KeyValue,
    startRevision: number,
    options: WaitOptions,
  ): AsyncGenerator<RangeResponse, void, undefined> {
    const watcher = this.#session.client.watches.follow(leader.key, {
      ...options,
      startRevision,
    });
    for await (const { header, events } of watcher) {
      for (const event of events) {
        if (event.type !== 0 || event.kv === undefined) return;
        yield { header, kvs: [event.kv], more: false, count: 0 };
      }
    }
  }

  /** Waits for a first candidate. */
  async #nextCandidate(empty: RangeResponse, options: WaitOptions): Promise<KeyValue | undefined> {
    const watcher = this.#session.client.watches.follow(this.#prefix, {
      ...options,
      prefix: true,
      startRevision: (empty.header?.revision ?? 0) + 1,
      noDelete: true,
    });
    for await (const { events } of watcher) {
      const [first] = events;
      if (first?.kv !== undefined) return first.kv;
    }
    return undefined;
  }

  #front(options: CallOptions): Promise<RangeResponse> {
    return this.#session.client.kv.get(this.#prefix, {
      ...options,
      prefix: true,
      sortTarget: 'create',
      sortOrder: 'ascend',
      limit: 1,
    });
  }
}

function notLeader(): ClientError {
  return new ClientError(GrpcStatus.failedPrecondition, 'election: not leader');
}
