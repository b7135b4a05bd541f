// Owns when compressed requests are opened. A kilobyte may become two megabytes, so one read of a
// socket can hold seconds of work: a turn has its share, and the other requests wait in order.

import { setImmediate } from '../../../lib/process/real-timers.ts';
import { MESSAGE_BYTES_PER_TURN } from './limits.ts';

/** Opens a request and runs it; answers the plain bytes that this took. */
export type Opening = () => number;

export class DecompressQueue {
  #waiting: Opening[] = [];
  #next = 0;
  /** In this turn; while there are any, the turn's end is awaited. */
  #openedBytes = 0;

  add(opening: Opening): void {
    this.#waiting.push(opening);
    this.#openShare();
  }

  #openShare(): void {
    const isTurnEndDue = this.#openedBytes > 0;
    while (this.#next < this.#waiting.length && this.#openedBytes < MESSAGE_BYTES_PER_TURN) {
      const opening = this.#waiting[this.#next++] as Opening;
      this.#openedBytes += opening();
    }
    if (2 * this.#next >= this.#waiting.length) {
      this.#waiting = this.#waiting.slice(this.#next);
      this.#next = 0;
    }
    if (isTurnEndDue || this.#openedBytes === 0) return;
    setImmediate(() => {
      this.#openedBytes = 0;
      this.#openShare();
    });
  }
}
