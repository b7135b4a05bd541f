// Runs a generator of steps as long work.

import { type EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { LongJob, LongWork } from '../../../lib/process/long-work.ts';
import type { Steps } from '../../apply/apply-job.ts';

export interface StepsOrder extends Pick<LongJob, 'owner' | 'payer'> {
  /** The first step is taken at once, so that work of one step never waits for other jobs. */
  readonly isUrgent?: boolean;
}

export function runSteps<T>(
  work: LongWork,
  steps: Steps<T>,
  done: (result: T | EtcdError) => void,
  { owner, payer, isUrgent = false }: StepsOrder = {},
): void {
  let result: T | EtcdError;
  const step = (): boolean => {
    try {
      const next = steps.next();
      if (next.done !== true) return true;
      result = next.value;
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      result = error;
    }
    return false;
  };
  const afterSlice = (hasMore: boolean): void => {
    if (!hasMore) done(result);
  };
  if (!isUrgent || step()) work.run({ owner, payer, step, afterSlice });
  else afterSlice(false);
}
