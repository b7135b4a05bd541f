// Owns elections between sessions: a queue of candidates, each with a value, of which the first is
// the leader. etcd: client/v3/concurrency/election.go.

import { utf8Text } from '../lib/base/bytes.ts';
import { GrpcStatus } from '../lib/base/errors.ts';
import type { KeyValue } from '../lib/proto/gen/kv.ts';
import type { RangeResponse, ResponseHeader } from '../lib/proto/gen/rpc.ts';
import { ClientError } from './client-error.ts';
import type { CallOptions } from './method.ts';
import { compareCreate, putOp } from './op.ts';
import {
  abandonPlace,
  isInFront,
  leavePlace,
  takePlace,
  type WaitOptions,
  waitForFront,
} from './queue-key.ts';
import type { Session } from './session.ts';
import { isCompaction } from './watch.ts';

/** A leadership as it can be handed to another process. */
export interface LeaderKey {
  readonly key: string;
  readonly createRevision: number;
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

  constructor(session: Session, name: string) {
    this.#session = session;
    this.#prefix = `${name}/`;
    this.#leader = undefined;
    this.#header = undefined;
  }

  /** This session's candidacy while it stands; undefined otherwise. */
  get leaderKey(): LeaderKey | undefined {
    return this.#leader;
  }

  /** The header of the last answer that changed something. */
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
  async campaign(value: string, options: WaitOptions = {}): Promise<void> {
    const waiting = this.#session.until(options);
    const place = await takePlace(this.#session, this.#prefix, value, waiting);
    const { key, createRevision, existing } = place;
    this.#leader = { key, createRevision };
    this.#header = place.header;
    try {
      if (existing !== undefined && utf8Text(existing.value) !== value) {
        await this.proclaim(value, waiting);
      }
      if (isInFront(place)) return;
      await waitForFront(this.#session.client, this.#prefix, createRevision - 1, waiting);
      // The session may have ended meanwhile. etcd: such a candidate believes that it leads.
      const mine = await this.#session.client.kv.get(key, waiting);
      if (mine.kvs[0]?.createRevision !== createRevision) throw notLeader();
    } catch (error) {
      await this.#withdraw();
      throw error;
    }
  }

  /**
   * Campaigns, runs `work` as the leader, and resigns only after `work` has ended. Its signal is
   * aborted when the session is lost or `options.signal` is; its fencing token is larger for each
   * later leader.
   * @throws What `campaign` or `work` throws.
   * @example
   * ```ts
   * await election.lead('node-a', ({ signal }) => schedule(signal));
   * ```
   */
  async lead<Result>(
    value: string,
    work: (leading: {
      readonly signal: AbortSignal;
      readonly fencingToken: number;
    }) => Promise<Result>,
    options: WaitOptions = {},
  ): Promise<Result> {
    const { signal } = this.#session.until(options);
    const endTurn = await this.#session.turns.take(this.#prefix, signal);
    try {
      await this.campaign(value, { signal });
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
      throw notLeader();
    }
    this.#header = response.header;
  }

  /**
   * Gives the leadership, or the place in the queue, to the next.
   * @throws What a write throws. The session is orphaned then, so that the key expires.
   * @example
   * ```ts
   * await election.resign({ timeoutMs: 2000 });
   * ```
   */
  async resign(options: CallOptions = {}): Promise<void> {
    const leader = this.#leader;
    this.#leader = undefined;
    if (leader === undefined) return;
    this.#header = (await leavePlace(this.#session, leader, options)).header;
  }

  #withdraw(): Promise<void> {
    const leader = this.#leader;
    this.#leader = undefined;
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
        if (!isCompaction(error)) throw error;
      }
    }
  }

  /** Every value the leader proclaims, until its key goes. */
  async *#follow(
    leader: KeyValue,
    startRevision: number,
    options: WaitOptions,
  ): AsyncGenerator<RangeResponse, void, undefined> {
    const watcher = this.#session.client.watches.open(leader.key, {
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
    const watcher = this.#session.client.watches.open(this.#prefix, {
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
