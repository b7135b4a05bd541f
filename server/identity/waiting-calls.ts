// Holds calls that arrive before their token's log entry is applied, as when a client logs in on
// one member and calls another that lags slightly, and calls that are paced. etcd: simple_token.go
// isValidSimpleToken, which has no limits.

import { FairShare, type Owner } from '../../lib/base/fair-share.ts';
import type { Cancel, Scheduler } from '../../lib/process/scheduler.ts';
import {
  WAITING_BYTES_MAX,
  WAITING_CALLS_MAX,
  WAITING_CHECK_MS,
  WAITING_MS_MAX,
} from './limits.ts';

export interface WaitingCall {
  /** The log index to wait for. */
  readonly index: number;
  /** The least time to wait. */
  readonly delayMs?: number;
  readonly owner?: Owner;
  /** Memory that the call holds while waiting. */
  readonly heldBytes: number;
  /**
   * The call, if it is a stream. A stream keeps waiting until the member has caught up with a
   * leader, because its token may be valid, and clientv3 never resumes a refused watch.
   */
  readonly stream?: { readonly finished: boolean };
  readonly proceed: () => void;
}

interface TimedCall extends WaitingCall {
  readonly addedMs: number;
  readonly startMs: number;
  readonly endMs: number;
}

/** Waits until the member has applied every committed entry, or for a timeout. */
export type CatchUp = (done: (isCaughtUp: boolean) => void) => void;

export class WaitingCalls {
  /** 0 while the member cannot judge any token. */
  readonly #appliedIndex: () => number;
  readonly #scheduler: Scheduler;
  readonly #nowMs: () => number;
  readonly #catchUp: CatchUp;
  #isCatchingUp = false;
  /** All logins before this time are applied. */
  #caughtUpMs: number = Number.NEGATIVE_INFINITY;
  #calls: TimedCall[] = [];
  readonly #slots: FairShare = new FairShare(WAITING_CALLS_MAX);
  readonly #bytes: FairShare = new FairShare(WAITING_BYTES_MAX);
  #cancel: Cancel | undefined = undefined;

  constructor(
    appliedIndex: () => number,
    scheduler: Scheduler,
    nowMs: () => number,
    catchUp: CatchUp,
  ) {
    this.#appliedIndex = appliedIndex;
    this.#scheduler = scheduler;
    this.#nowMs = nowMs;
    this.#catchUp = catchUp;
  }

  /** Returns false if there is no need to wait or the queue is full. */
  add(call: WaitingCall): boolean {
    const { index, delayMs = 0 } = call;
    if (index <= this.#appliedIndex() && delayMs <= 0) return false;
    if (!this.#bytes.fits(call.owner, call.heldBytes) || !this.#slots.take(call.owner))
      return false;
    this.#bytes.add(call.owner, call.heldBytes);
    const nowMs = this.#nowMs();
    this.#calls.push({
      ...call,
      addedMs: nowMs,
      startMs: nowMs + delayMs,
      endMs: nowMs + WAITING_MS_MAX,
    });
    this.#cancel ??= this.#scheduler.every(WAITING_CHECK_MS, () => this.#check());
    return true;
  }

  #check(): void {
    const applied = this.#appliedIndex();
    const nowMs = this.#nowMs();
    // After a restore, a token has an index that the log may never reach.
    const isKnown = ({ index, addedMs }: TimedCall): boolean =>
      index <= applied || (applied > 0 && addedMs < this.#caughtUpMs);
    if (!this.#isCatchingUp && applied > 0 && !this.#calls.every(isKnown)) {
      this.#isCatchingUp = true;
      this.#catchUp((isCaughtUp) => {
        this.#isCatchingUp = false;
        if (isCaughtUp) this.#caughtUpMs = nowMs;
      });
    }
    const isDue = (call: TimedCall): boolean =>
      (isKnown(call) && call.startMs <= nowMs) ||
      (call.endMs <= nowMs && call.stream?.finished !== false);
    const due = this.#calls.filter(isDue);
    if (due.length === 0) return;
    this.#calls = this.#calls.filter((call) => !isDue(call));
    if (this.#calls.length === 0) {
      this.#cancel?.();
      this.#cancel = undefined;
    }
    for (const call of due) {
      this.#slots.release(call.owner);
      this.#bytes.release(call.owner, call.heldBytes);
      call.proceed();
    }
  }
}
