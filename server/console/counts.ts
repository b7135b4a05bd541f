// Limits how many counts of requests run at once, and ends each after its duration.

import { EtcdError } from '../../lib/base/errors.ts';
import { FairShare } from '../../lib/base/fair-share.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import { HOT_COUNTS_MAX } from './limits.ts';
import { ownerOfViewer, type Viewer } from './viewer.ts';

export class Counts {
  readonly #scheduler: Scheduler;
  readonly #share: FairShare = new FairShare(HOT_COUNTS_MAX);

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  /**
   * Calls `start`, and the function that it returns after the duration or when the viewer is gone.
   * Rejects with tooManyRequests.
   */
  async run(viewer: Viewer, durationMs: number, start: () => () => unknown): Promise<void> {
    const { signal } = viewer;
    signal.throwIfAborted();
    if (!this.#share.take(ownerOfViewer(viewer))) throw new EtcdError('tooManyRequests');
    try {
      const end = start();
      await new Promise<void>((done) => {
        const cancel = this.#scheduler.after(durationMs, done);
        signal.addEventListener('abort', () => {
          cancel();
          done();
        });
      });
      await end();
    } finally {
      this.#share.release(ownerOfViewer(viewer));
    }
  }
}
