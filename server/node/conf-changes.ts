// Tracks pending membership changes: proposes each until Raft accepts it, and responds when it is
// applied. etcd: server/etcdserver/server.go configure.

import { EtcdError } from '../../lib/base/errors.ts';
import { encodeConfChange } from '../../lib/proto/gen/raft.ts';
import type { ConfChange, ProposeResult } from '../raft/types.ts';
import type { Caller } from './propose/proposals.ts';

/**
 * Pending membership changes. Raft accepts one at a time, and only administrators or an operator
 * make them.
 */
export const PENDING_CONF_CHANGES_MAX = 64;

export type ConfChangeDone = (error: EtcdError | undefined) => void;

interface Waiter {
  readonly data: Uint8Array;
  readonly deadlineMs: number;
  readonly done: ConfChangeDone;
  readonly caller: Caller | undefined;
  isProposed: boolean;
}

export class ConfChanges {
  readonly #propose: (data: Uint8Array) => ProposeResult;
  readonly #isLeaderless: () => boolean;
  readonly #waiters: Map<bigint, Waiter> = new Map();

  constructor(propose: (data: Uint8Array) => ProposeResult, isLeaderless: () => boolean) {
    this.#propose = propose;
    this.#isLeaderless = isLeaderless;
  }

  get pendingCount(): number {
    return this.#waiters.size;
  }

  /**
   * Queues a change with a fresh id. `done` is called once, when it is applied, refused or timed
   * out.
   */
  add(change: ConfChange, deadlineMs: number, done: ConfChangeDone, caller?: Caller): void {
    if (this.#waiters.size >= PENDING_CONF_CHANGES_MAX) {
      done(new EtcdError('tooManyRequests'));
      return;
    }
    const data = encodeConfChange(change);
    this.#waiters.set(change.id, { data, deadlineMs, done, caller, isProposed: false });
  }

  /**
   * Proposes the oldest change until Raft accepts it; called on every tick and new change. Only one
   * is proposed at a time, because Raft turns a second pending change into an empty entry and its
   * caller would time out.
   */
  proposeNext(): void {
    for (const [id, { isProposed, caller }] of this.#waiters) {
      if (!isProposed && caller?.finished === true) this.applied(id, new EtcdError('canceled'));
    }
    const [oldest] = this.#waiters.values();
    if (oldest === undefined || oldest.isProposed || this.#isLeaderless()) return;
    oldest.isProposed = this.#propose(oldest.data).kind === 'accepted';
  }

  /** Called for every applied change, whichever member proposed it. */
  applied(id: bigint, error: EtcdError | undefined): void {
    const waiter = this.#waiters.get(id);
    if (waiter === undefined) return;
    this.#waiters.delete(id);
    waiter.done(error);
  }

  expire(nowMs: number): void {
    for (const [id, waiter] of this.#waiters) {
      if (waiter.deadlineMs > nowMs) continue;
      this.#waiters.delete(id);
      const mayRepeat = !waiter.isProposed && this.#isLeaderless();
      waiter.done(new EtcdError(mayRepeat ? 'deadlineExceeded' : 'timeout'));
    }
  }

  failAll(error: EtcdError): void {
    const waiters = [...this.#waiters.values()];
    this.#waiters.clear();
    for (const waiter of waiters) waiter.done(error);
  }
}
