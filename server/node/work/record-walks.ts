// What compactions and hashes have in common: both walk over the records of the store.

import type { Clock } from '../../../lib/base/clock.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { RecordWalk } from '../../mvcc/background-jobs.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import type { NodeMetrics } from '../metrics.ts';

/** How often a sweep that waits for other bulk work asks the store again. */
const SWEEP_RETRY_MS = 20;

export interface BackgroundDeps {
  readonly store: MvccStore;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
  /** Commits all staged writes, including those of other components. */
  readonly commit: () => void;
}

/** Runs the next slice of a job as soon as it can advance. */
export function resumeWalk(
  scheduler: Scheduler,
  { sweepRun: run }: RecordWalk,
  slice: () => void,
): void {
  if (run?.isBlocked !== true) scheduler.soon(slice);
  else if (!run.isOpen) scheduler.after(SWEEP_RETRY_MS, slice);
  else run.whenReady(() => scheduler.soon(slice));
}
