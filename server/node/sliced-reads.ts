// Runs reads that span several turns. They share one slice per turn, and users are served in
// rotation. A read whose client has disconnected is dropped at its next slice.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, readFailureOf } from '../../lib/base/errors.ts';
import { FairQueue } from '../../lib/base/fair-queue.ts';
import { type Owner, ROOT_OWNER } from '../../lib/base/fair-share.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import { USER_SLICE_MS } from '../apply/limits.ts';
import type { RevisionPin } from '../mvcc/revision-pins.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { BACKGROUND_SLICE_MS, ROOM_RETRY_MS } from './limits.ts';

/** The call that requested a read. */
export interface ReadCaller {
  /** True once the response is no longer needed. */
  readonly finished: boolean;
  readonly account?: { readonly owner: Owner } | undefined;
  /** Accounts for the bytes read so far. Returns false if the read must pause. */
  mayGrow?(gatheredBytes: number): boolean;
}

export type ReadDone<R> = (result: R | EtcdError) => void;

/** An incremental read whose steps are much shorter than a slice. */
export interface ReadJob<R> {
  /** Memory held by the read. */
  readonly heldBytes: number;
  /** The oldest revision that it reads. It is pinned until the callback has returned. */
  readonly revision?: number;
  /** Returns the result once complete. Throws EtcdError. */
  step(): R | undefined;
  /** Called once, on success or failure. */
  close(): void;
}

/** A job in progress. */
class SlicedRead<R> {
  readonly #job: ReadJob<R>;
  readonly #done: ReadDone<R>;
  readonly #caller: ReadCaller | undefined;
  readonly #epoch: number;
  readonly #pin: RevisionPin | undefined;

  constructor(
    job: ReadJob<R>,
    done: ReadDone<R>,
    caller: ReadCaller | undefined,
    store: MvccStore,
  ) {
    this.#job = job;
    this.#done = done;
    this.#caller = caller;
    this.#epoch = store.epoch;
    this.#pin = job.revision === undefined ? undefined : store.pin(job.revision);
  }

  get owner(): Owner {
    return this.#caller?.account?.owner;
  }

  get sliceMs(): number {
    return this.owner === undefined || this.owner === ROOT_OWNER
      ? BACKGROUND_SLICE_MS
      : USER_SLICE_MS;
  }

  /** Accounts for the rows read so far, even if the read has just started. */
  count(): boolean {
    return this.#caller?.mayGrow?.(this.#job.heldBytes) ?? true;
  }

  /**
   * False while there is no room for more rows. An abandoned read always proceeds, so that it can
   * end.
   */
  get mayGoOn(): boolean {
    return this.#caller?.finished === true || this.count();
  }

  /** Runs one slice. Returns true once the read has ended and its callback has run. */
  slice(store: MvccStore, clock: Clock): boolean {
    const result = this.#advance(store, clock);
    if (result === undefined) return false;
    this.#job.close();
    this.#done(result);
    this.#pin?.release();
    return true;
  }

  #advance(store: MvccStore, clock: Clock): R | EtcdError | undefined {
    if (this.#caller?.finished) return new EtcdError('canceled');
    // Rows found before the store was replaced are invalid.
    if (!store.isReady || store.epoch !== this.#epoch) return new EtcdError('timeout');
    if (this.#pin?.isLost === true) return new EtcdError('timeout');
    const endMs = clock.monotonicMs() + this.sliceMs;
    try {
      do {
        const result = this.#job.step();
        if (result !== undefined) return result;
      } while (clock.monotonicMs() < endMs);
      return undefined;
    } catch (error) {
      return readFailureOf(error);
    }
  }
}

/** The queue's view of a read, independent of its result type. */
type Waiting = Pick<SlicedRead<unknown>, 'count' | 'mayGoOn' | 'slice' | 'owner' | 'sliceMs'>;

export class SlicedReads {
  readonly #store: MvccStore;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #waiting: FairQueue<Waiting> = new FairQueue();
  /** Reads without room for more rows. They take no turns until the next retry. */
  #blocked: Waiting[] = [];
  #isTurnTaken = false;

  constructor(store: MvccStore, time: { readonly clock: Clock; readonly scheduler: Scheduler }) {
    this.#store = store;
    this.#clock = time.clock;
    this.#scheduler = time.scheduler;
  }

  /** Starts a read of the current state, immediately if this turn's slice is unused. */
  begin<R>(job: ReadJob<R>, done: ReadDone<R>, caller: ReadCaller | undefined): void {
    const read = new SlicedRead(job, done, caller, this.#store);
    if (this.#isTurnTaken) {
      read.count();
      this.#waiting.push(read.owner, read);
    } else {
      this.#takeTurn();
      this.#slice(read);
    }
  }

  #takeTurn(): void {
    this.#isTurnTaken = true;
    this.#scheduler.soon(() => this.#onTurn());
  }

  #onTurn(): void {
    this.#isTurnTaken = false;
    if (this.#waiting.size === 0) return;
    this.#takeTurn();
    const startMs = this.#clock.monotonicMs();
    for (let left = this.#waiting.size; left > 0; left--) {
      const read = this.#waiting.shift() as Waiting;
      this.#slice(read);
      if (this.#clock.monotonicMs() >= startMs + read.sliceMs) return;
    }
  }

  #slice(read: Waiting): void {
    if (!read.mayGoOn) this.#block(read);
    else if (!read.slice(this.#store, this.#clock)) this.#waiting.push(read.owner, read);
  }

  #block(read: Waiting): void {
    if (this.#blocked.push(read) === 1) this.#scheduler.after(ROOM_RETRY_MS, () => this.#retry());
  }

  #retry(): void {
    const blocked = this.#blocked;
    this.#blocked = [];
    for (const read of blocked) {
      if (read.mayGoOn) this.#waiting.push(read.owner, read);
      else this.#block(read);
    }
    if (!this.#isTurnTaken) this.#onTurn();
  }
}
