// Yields to the event loop during a long job, which calls `pause` between steps.

import { nextTurn, sleep } from '../../../../lib/process/real-timers.ts';
import { FLUSH_POLL_MS } from '../limits.ts';
import type { Generation } from './generation.ts';

/** A long job yields to the event loop after running this long. */
const SLICE_MS = 2;

export class Pacer {
  #startedAt: number;

  constructor() {
    this.#startedAt = performance.now();
  }

  /** Yields to the event loop if the slice's time is used up. */
  async pause(): Promise<void> {
    if (performance.now() - this.#startedAt < SLICE_MS) return;
    await nextTurn();
    this.#startedAt = performance.now();
  }

  /**
   * Like `pause`, and waits until the generation can take more bulk writes without blocking the
   * thread.
   */
  async pauseFor(generation: Generation): Promise<void> {
    await generation.files.logs.whenCaughtUp();
    while (generation.state.isBehind()) {
      await sleep(FLUSH_POLL_MS);
      this.#startedAt = performance.now();
    }
    await this.pause();
  }
}
