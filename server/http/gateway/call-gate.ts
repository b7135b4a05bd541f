// Queues gateway calls until the member is serving, and limits their concurrency to
// --max-concurrent-streams. etcd's gateway has the same limit on its single connection.

import { FairShare, type Owner } from '../../../lib/base/fair-share.ts';

/** Maximum queued calls. Each retains its body. */
const WAITING_CALLS_MAX = 1000;

/** Logins take no slot: root has to log in first, and the password queue already limits them. */
export const LOGIN_OWNER = 'login';

/** A queued call. */
export interface WaitingCall {
  readonly owner: Owner;
  begin(): void;
  onQueued?(): void;
}

export class CallGate {
  readonly #open: FairShare;
  readonly #places: FairShare;
  readonly #waiting: Set<WaitingCall> = new Set();
  #isServing = false;

  constructor(openMax: number, waitingMax: number = WAITING_CALLS_MAX) {
    this.#places = new FairShare(waitingMax);
    this.#open = new FairShare(openMax);
  }

  /** Starts admitting calls. */
  serve(): void {
    this.#isServing = true;
    this.#admit();
  }

  /** Starts or queues the call. Returns false if the queue is full. */
  enter(call: WaitingCall): boolean {
    if (this.#isServing && this.#takeSlot(call)) {
      call.begin();
      return true;
    }
    if (!this.#places.take(call.owner)) return false;
    this.#waiting.add(call);
    call.onQueued?.();
    return true;
  }

  /** Must be called once for each started call. */
  leave(call: WaitingCall): void {
    if (call.owner !== LOGIN_OWNER) this.#open.release(call.owner);
    if (this.#waiting.size > 0) this.#admit();
  }

  /** Removes a call from the queue. Returns false if it was not queued. */
  forget(call: WaitingCall): boolean {
    if (!this.#waiting.delete(call)) return false;
    this.#places.release(call.owner);
    return true;
  }

  #takeSlot({ owner }: WaitingCall): boolean {
    return owner === LOGIN_OWNER || this.#open.take(owner);
  }

  #admit(): void {
    for (const call of this.#waiting) {
      if (!this.#isServing || !this.#takeSlot(call)) continue;
      this.forget(call);
      call.begin();
    }
  }
}
