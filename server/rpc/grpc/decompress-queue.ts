// Schedules the decompression of requests. A kilobyte can expand to two megabytes, so one socket
// read can hold seconds of work. Each turn has a budget, and the rest is queued fairly between
// clients.

import { FairQueue } from '../../../lib/base/fair-queue.ts';
import type { Owner } from '../../../lib/base/fair-share.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { MESSAGE_BYTES_PER_TURN } from './limits.ts';

/** Decompresses and runs a request. Returns its uncompressed size. */
export type Opening = () => number;

export class DecompressQueue {
  readonly #waiting: FairQueue<Opening> = new FairQueue();
  /** Bytes decompressed in this turn. If nonzero, a reset is scheduled. */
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
