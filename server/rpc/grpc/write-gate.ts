// Limits the bytes of the writes in progress. Further writes wait, and keep their part of the
// connection's receive window meanwhile, so that a burst slows its client down and is not refused.

import { FairQueue } from '../../../lib/base/fair-queue.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';

export interface WaitingWrite {
  /** Its turn has come. Unless its call has ended, it calls `enter`. */
  onWriteTurn(): void;
}

export class WriteGate {
  readonly #limitBytes: number;
  readonly #waiting: FairQueue<WaitingWrite> = new FairQueue();
  #heldBytes = 0;
  #isScheduled = false;

  /** The last write that enters may exceed the limit, so none is too large. */
  constructor(limitBytes: number) {
    this.#limitBytes = limitBytes;
  }

  get isOpen(): boolean {
    return this.#heldBytes < this.#limitBytes && this.#waiting.size === 0;
  }

  enter(sizeBytes: number): void {
    this.#heldBytes += sizeBytes;
  }

  /** To be called while it is not open. */
  wait(owner: Owner, write: WaitingWrite): void {
    this.#waiting.push(owner, write);
  }

  /** A write ends while entries are applied, which is no time to start the next. */
  leave(sizeBytes: number): void {
    this.#heldBytes -= sizeBytes;
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    setImmediate(() => this.#admit());
  }

  #admit(): void {
    this.#isScheduled = false;
    while (this.#waiting.size > 0 && this.#heldBytes < this.#limitBytes) {
      this.#waiting.shift()?.onWriteTurn();
    }
  }
}
