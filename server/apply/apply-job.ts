// Owns a command that is applied in steps, because it would hold the event loop for too long in one
// go. Others may read between two steps: they see the store as it was before the command. Nothing
// else may be applied meanwhile.

import { must } from '../../lib/base/assert.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { AnswerJob } from './answer-job.ts';
import type { ApplyOutcome } from './result.ts';

/**
 * Work that can be left at each `yield`: what lies between two of them takes about a millisecond.
 */
export type Steps<T> = Generator<undefined, T, undefined>;

/** The command is applied. */
export interface Applied {
  readonly outcome: ApplyOutcome;
  /** Ranges that the outcome lacks: its client gets the answer of this job instead. */
  readonly answer: AnswerJob | undefined;
}

export class ApplyJob {
  readonly #store: MvccStore;
  readonly #steps: Steps<Applied>;
  #applied: Applied | undefined = undefined;

  constructor(store: MvccStore, steps: Steps<Applied>) {
    this.#store = store;
    this.#steps = steps;
  }

  /** What came of it; to be asked for once it is done. */
  get applied(): Applied {
    return must(this.#applied, 'the command is applied');
  }

  /** Does a little; true when the command is applied. */
  step(): boolean {
    this.#store.resumeWrite();
    const { done, value } = this.#steps.next();
    if (done === true) this.#applied = value;
    else this.#store.pauseWrite();
    return done === true;
  }
}
