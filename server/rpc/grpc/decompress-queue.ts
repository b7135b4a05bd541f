// Owns when compressed requests are opened. A kilobyte may become two megabytes, so one read of a
// socket can hold seconds of work: a turn has its share, and clients take turns at the rest.

import { FairQueue } from '../../../lib/base/fair-queue.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { MESSAGE_BYTES_PER_TURN } from './limits.ts';

/** Opens a request and runs it; answers the plain bytes that this took. */
export type Opening = () => number;

export class DecompressQueue {
  readonly #waiting: FairQueue<Opening> = new FairQueue();
  /** In this turn; while there are any, the turn's end is awaited. */
  #openedBytes = 0;

  add(opening: Opening, owner?: Owner): void {
    this.#waiting.push(owner, opening);
    this.#openShare();
  }

  #openShare(): void {
    const isTurnEndDue = this.#openedBytes > 0;
    while (this.#waiting.size > 0 && this.#openedBytes < MESSAGE_BYTES_PER_TURN) {
      this.#openedBytes += this.#waiting.shift()?.() ?? 0;
    }
    if (isTurnEndDue || this.#openedBytes === 0) return;
    setImmediate(() => {
      this.#openedBytes = 0;
      this.#openShare();
    });
  }
}
