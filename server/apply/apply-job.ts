// Applies a command in steps so that it does not block the event loop. Reads between steps see the
// store as it was before the command. No other command may be applied until it finishes.

import { must } from '../../lib/base/assert.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { ResponseJob } from './response-job.ts';
import type { ApplyOutcome } from './result.ts';

/** Work that can pause at each `yield`. A step takes about a millisecond. */
export type Steps<T> = Generator<undefined, T, undefined>;

/** The result of a finished job. */
export interface Applied {
  readonly outcome: ApplyOutcome;
  /** Reads the ranges missing from the outcome. If set, the client gets this job's response. */
  readonly response: ResponseJob | undefined;
}

export class ApplyJob {
  readonly #store: MvccStore;
  readonly #steps: Steps<Applied>;
  #applied: Applied | undefined = undefined;

  constructor(store: MvccStore, steps: Steps<Applied>) {
    this.#store = store;
    this.#steps = steps;
  }

  /** The result. Valid only after the last step. */
  get applied(): Applied {
    return must(this.#applied, 'the command is applied');
  }

  /** Runs one step. Returns true once the command is applied. */
  step(): boolean {
    this.#store.resumeWrite();
    const { done, value } = this.#steps.next();
    if (done === true) this.#applied = value;
    else this.#store.pauseWrite();
    return done === true;
  }
}
