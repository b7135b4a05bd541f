// Compacts one open database in place, and limits how much one step of a compaction reads.

import native, { type Columns, type External } from '@nxtedition/rocksdb/binding.js';
import { GenerationBuildError } from '../errors.ts';
import type { Generation } from './generation.ts';
import { canCompact, compactRange, requestFlush, setOptions } from './native-compaction.ts';
import { stepOptionsOf } from './tuning.ts';

export class Compactor {
  readonly #generation: Generation;
  readonly #db: External;
  readonly #columns: Columns;
  readonly #stopped: AbortController = new AbortController();
  /** Undefined until the steps of compactions are first limited. */
  #limiting: Promise<void> | undefined = undefined;

  constructor(generation: Generation, db: External, columns: Columns) {
    this.#generation = generation;
    this.#db = db;
    this.#columns = columns;
  }

  /** See compactRange, which must be available. */
  async compact(signal: AbortSignal): Promise<void> {
    await this.limitSteps();
    const either = AbortSignal.any([signal, this.#stopped.signal]);
    either.throwIfAborted();
    // RocksState answers nothing once the store is closing, which waits for this call.
    const isIdle = (): boolean =>
      ['flushes', 'compactions'].every(
        (jobs) => native.db_get_property(this.#db, `rocksdb.num-running-${jobs}`) === '0',
      );
    try {
      await this.#generation.borrowers.track(compactRange(this.#db, this.#columns, either, isIdle));
    } catch (error) {
      this.#generation.noteFailure(error);
      throw error;
    }
  }

  /** Requests a flush. False if the addon cannot, or the store is closing. */
  async flush(): Promise<boolean> {
    await this.limitSteps();
    if (this.#stopped.signal.aborted || !canCompact()) return false;
    await this.#generation.borrowers.track(requestFlush(this.#db, this.#columns));
    return true;
  }

  /** Sets the limit, the first time that it is called. */
  limitSteps(): Promise<void> {
    if (this.#stopped.signal.aborted || !canCompact()) return Promise.resolve();
    const { borrowers, flushBytes, stepBytes } = this.#generation;
    // The call fails if the options cannot be saved, but RocksDB applies them anyway.
    this.#limiting ??= borrowers
      .track(setOptions(this.#db, this.#columns, stepOptionsOf(flushBytes, stepBytes)))
      .catch(() => undefined);
    return this.#limiting;
  }

  /** Leaves the limit to the thread that owns the database. */
  skipLimit(): void {
    this.#limiting = Promise.resolve();
  }

  /** Aborts the running compactions and refuses new ones. */
  stop(): void {
    this.#stopped.abort(new GenerationBuildError('the store is closing'));
  }
}
