// Runs reads that span several turns. They share one slice per turn, and users are served in
// rotation. A read whose client has disconnected is dropped at its next slice. A read waits
// while the rows of others fill their pool, except for the oldest, since one has to finish first.

import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, readFailureOf } from '../../lib/base/errors.ts';
import { FairQueue } from '../../lib/base/fair-queue.ts';
import { type Owner, ROOT_OWNER } from '../../lib/base/fair-share.ts';
import { SMALL_RESPONSE_BYTES, STEP_BYTES } from '../../lib/base/limits.ts';
import type { Hold } from '../../lib/base/memory-pool.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import { USER_SLICE_MS } from '../apply/limits.ts';
import type { RevisionPin } from '../mvcc/revision-pins.ts';
import type { MvccStore } from '../mvcc/store.ts';
import { BACKGROUND_SLICE_MS } from './limits.ts';

/** The call that requested a read. */
export interface ReadCaller {
  /** True once the response is no longer needed. */
  readonly finished: boolean;
  readonly account?: { readonly owner: Owner } | undefined;
  /** The largest response that may be loaded whole now. */
  readonly spareBytes?: number | undefined;
  /** Where a read counts its rows. */
  openRows?(): Hold | undefined;
  /** Is told the time that was spent on it, without that of waiting. */
  addWork?(tookMs: number): void;
}

/** The call that is charged for other work in slices. */
export type Payer = Pick<ReadCaller, 'addWork'>;

export type ReadDone<R> = (result: R | EtcdError) => void;

/** An incremental read whose steps are much shorter than a slice. */
export interface ReadJob<R> {
  /** Memory held by the read. */
  readonly heldBytes: number;
  /** The oldest revision that it reads. It is pinned until the callback has returned. */
  readonly revision?: number;
  /** Returns the result once complete. Throws EtcdError. */
  step(spareBytes?: number): R | undefined;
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
  readonly #hold: Hold | undefined;
  #isAdmitted = false;
  isWaiting = false;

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
    this.#hold = caller?.openRows?.();
  }

  get owner(): Owner {
    return this.#caller?.account?.owner;
  }

  get sliceMs(): number {
    return this.owner === undefined || this.owner === ROOT_OWNER
      ? BACKGROUND_SLICE_MS
      : USER_SLICE_MS;
  }

  /**
   * Runs one slice. Returns true once the read has ended and its callback has run. If it `isWaiting`
   * afterwards, `onRoom` will be called. Without `onRoom` it never waits.
   */
  slice(store: MvccStore, clock: Clock, onRoom: (() => void) | undefined): boolean {
    const startMs = clock.monotonicMs();
    const result = this.#advance(store, clock, startMs + this.sliceMs, onRoom);
    this.#caller?.addWork?.(clock.monotonicMs() - startMs);
    if (result === undefined) return false;
    this.#hold?.resize(0);
    this.#job.close();
    this.#done(result);
    this.#pin?.release();
    return true;
  }

  /** Lets it take one step without asking. */
  admit(): void {
    this.isWaiting = false;
    this.#isAdmitted = true;
    this.#hold?.resize(this.#job.heldBytes + STEP_BYTES);
  }

  /** Whether the read may continue. A read of few rows may, so it never waits for long ones. */
  #mayStep(onRoom: (() => void) | undefined): boolean {
    const hold = this.#hold;
    if (hold === undefined || onRoom === undefined || this.#isAdmitted) return true;
    const { heldBytes } = this.#job;
    if (heldBytes <= SMALL_RESPONSE_BYTES && !hold.pool.isOverdrawn) return true;
    return hold.take(heldBytes + STEP_BYTES, onRoom);
  }

  #advance(
    store: MvccStore,
    clock: Clock,
    endMs: number,
    onRoom: (() => void) | undefined,
  ): R | EtcdError | undefined {
    if (this.#caller?.finished) return new EtcdError('canceled');
    // Rows found before the store was replaced are invalid.
    if (!store.isReady || store.epoch !== this.#epoch) return new EtcdError('timeout');
    if (this.#pin?.isLost === true) return new EtcdError('timeout');
    try {
      do {
        this.isWaiting = !this.#mayStep(onRoom);
        if (this.isWaiting) return undefined;
        this.#isAdmitted = false;
        const result = this.#job.step(this.#caller?.spareBytes);
        if (result !== undefined) return result;
        this.#hold?.resize(this.#job.heldBytes);
      } while (clock.monotonicMs() < endMs);
      return undefined;
    } catch (error) {
      return readFailureOf(error);
    }
  }
}

/** The queue's view of a read, independent of its result type. */
type Waiting = Pick<SlicedRead<unknown>, 'admit' | 'isWaiting' | 'slice' | 'owner' | 'sliceMs'>;

export class SlicedReads {
  readonly #store: MvccStore;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #waiting: FairQueue<Waiting> = new FairQueue();
  /** All unfinished reads, oldest first. */
  readonly #reads: Set<Waiting> = new Set();
  #isTurnTaken = false;

  constructor(store: MvccStore, time: { readonly clock: Clock; readonly scheduler: Scheduler }) {
    this.#store = store;
    this.#clock = time.clock;
    this.#scheduler = time.scheduler;
  }

  /** Starts a read of the current state, immediately if this turn's slice is unused. */
  begin<R>(job: ReadJob<R>, done: ReadDone<R>, caller: ReadCaller | undefined): void {
    const read = new SlicedRead(job, done, caller, this.#store);
    this.#reads.add(read);
    if (this.#isTurnTaken) {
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
    const [oldest] = this.#reads;
    const onRoom = read === oldest ? undefined : (): void => this.#resume(read);
    if (!read.slice(this.#store, this.#clock, onRoom)) {
      if (!read.isWaiting) this.#waiting.push(read.owner, read);
      return;
    }
    this.#reads.delete(read);
    const [next] = this.#reads;
    if (next?.isWaiting) this.#resume(next);
  }

  #resume(read: Waiting): void {
    read.admit();
    this.#waiting.push(read.owner, read);
    if (!this.#isTurnTaken) this.#takeTurn();
  }
}
