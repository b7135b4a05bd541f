// Owns when a call of the gateway may begin: not before the member serves, and no more at a time
// than --max-concurrent-streams allows, which is what etcd's gateway has on its one connection.

import { FairShare, type Owner } from '../../../lib/base/fair-share.ts';
import { WAITING_CALLS_MAX } from './limits.ts';

/** Logins take no slot: root needs one first, and the queue of passwords bounds them. */
export const LOGIN_OWNER = 'login';

/** A call that waits for its turn. */
export interface WaitingCall {
  readonly owner: Owner;
  begin(): void;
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

  /** Lets calls in, from now on. */
  serve(): void {
    this.#isServing = true;
    this.#admit();
  }

  /** Begins the call now or in its turn; false when too many wait. */
  enter(call: WaitingCall): boolean {
    if (this.#isServing && this.#takeSlot(call)) {
      call.begin();
      return true;
    }
    if (!this.#places.take(call.owner)) return false;
    this.#waiting.add(call);
    return true;
  }

  /** Once for each call that has begun. */
  leave(call: WaitingCall): void {
    if (call.owner !== LOGIN_OWNER) this.#open.release(call.owner);
    if (this.#waiting.size > 0) this.#admit();
  }

  /** True for a call that had not begun, and will not. */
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
