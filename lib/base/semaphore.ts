// A semaphore with a bounded FIFO queue.

import { EtcdError } from './errors.ts';

/** Releases the slot. Safe to call twice. */
export type ReleasePlace = () => void;

export class PlaceQueue {
  #freeCount: number;
  readonly #waitingMax: number;
  /** Waiters' callbacks, oldest first. */
  readonly #waiting: Set<() => void> = new Set();

  constructor(placesMax: number, waitingMax: number) {
    this.#freeCount = placesMax;
    this.#waitingMax = waitingMax;
  }

  /**
   * Resolves once a slot is free. Rejects with the signal's reason, or with tooManyRequests if the
   * queue is full.
   */
  take(signal?: AbortSignal): Promise<ReleasePlace> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted) {
        reject(signal.reason);
      } else if (this.#freeCount > 0) {
        this.#freeCount--;
        resolve(this.#place());
      } else if (this.#waiting.size >= this.#waitingMax) {
        reject(new EtcdError('tooManyRequests'));
      } else {
        const leave = (): void => {
          this.#waiting.delete(enter);
          reject(signal?.reason);
        };
        const enter = (): void => {
          signal?.removeEventListener('abort', leave);
          resolve(this.#place());
        };
        signal?.addEventListener('abort', leave, { once: true });
        this.#waiting.add(enter);
      }
    });
  }

  #place(): ReleasePlace {
    let isTaken = true;
    return () => {
      if (isTaken) this.#passOn();
      isTaken = false;
    };
  }

  #passOn(): void {
    const [next] = this.#waiting;
    if (next === undefined) {
      this.#freeCount++;
      return;
    }
    this.#waiting.delete(next);
    next();
  }
}
