// Compacts and flushes one open database in place, and changes its options.

import native, { type Columns, type External } from '@nxtedition/rocksdb/binding.js';
import { GenerationBuildError } from '../errors.ts';
import type { Generation } from './generation.ts';
import { callsOn, canCompact, compactRange } from './native-compaction.ts';
import { stepOptionsOf } from './tuning.ts';

export class Compactor {
  readonly #generation: Generation;
  readonly #db: External;
  readonly #columns: Columns;
  readonly #stopped: AbortController = new AbortController();
  /** Undefined until the steps of compactions are first limited. */
  #limiting: Promise<unknown> | undefined = undefined;
  #isOwner = true;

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
    if (!this.#mayCall) return false;
    await this.#requestFlush('default');
    if (this.#mayCall) await this.#requestFlush('meta');
    return true;
  }

  /** The same for the meta column alone. A failure also fails the next write, which reports it. */
  flushMeta(): boolean {
    if (!this.#mayCall) return false;
    this.#requestFlush('meta').catch(() => undefined);
    return true;
  }

  /** Limits how much one step of a compaction reads, the first time that it is called. */
  limitSteps(): Promise<unknown> {
    const { flushBytes, stepBytes } = this.#generation;
    this.#limiting ??= this.setOptions(stepOptionsOf(flushBytes, stepBytes));
    return this.#limiting;
  }

  /** Changes options of the revisions. False if the addon cannot, or the store is closing. */
  async setOptions(text: string): Promise<boolean> {
    if (!this.#mayCall) return false;
    const setting = callsOn(this.#db, this.#columns, 'default').setOptions(text);
    // The call fails if the options cannot be saved, but RocksDB applies them anyway.
    await this.#generation.borrowers.track(setting).catch(() => undefined);
    return true;
  }

  /** For a thread that has attached. It may be terminated, so it must leave no call running. */
  leaveToOwner(): void {
    this.#isOwner = false;
  }

  /** Aborts the running compactions and refuses new ones. */
  stop(): void {
    this.#stopped.abort(new GenerationBuildError('the store is closing'));
  }

  get #mayCall(): boolean {
    return this.#isOwner && !this.#stopped.signal.aborted && canCompact();
  }

  #requestFlush(column: keyof Columns): Promise<void> {
    return this.#generation.borrowers.track(callsOn(this.#db, this.#columns, column).flush());
  }
}
