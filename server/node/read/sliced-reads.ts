// Runs reads that span several turns. They share one slice per turn, and users are served in
// rotation. A read whose client has disconnected is dropped at its next slice. A read waits
// while the rows of others fill their pool, except for the oldest, since one has to finish first.

import { EtcdError, readFailureOf } from '../../../lib/base/errors.ts';
import { type Owner, ROOT_OWNER } from '../../../lib/base/fair-share.ts';
import { SMALL_RESPONSE_BYTES, STEP_BYTES } from '../../../lib/base/limits.ts';
import type { Hold } from '../../../lib/base/memory-pool.ts';
import { type LongJob, LongWork, type Payer, type Time } from '../../../lib/process/long-work.ts';
import type { RevisionPin } from '../../mvcc/revision-pins.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import { BACKGROUND_SLICE_MS } from '../limits.ts';

/** A slice of a user's large read. Other users wait for it several times in one request. */
const USER_SLICE_MS = 0.5;

/** The call that requested a read. */
export interface ReadCaller extends Payer {
  /** True once the response is no longer needed. */
  readonly finished: boolean;
  /** The largest response that may be loaded whole now. */
  readonly spareBytes?: number | undefined;
  /** Where a read counts its rows. */
  openRows?(): Hold | undefined;
}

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

/** What the reads of one kind share. */
interface Reads {
  readonly store: MvccStore;
  readonly work: LongWork;
  /** All unfinished reads, oldest first. */
  readonly open: Set<Pick<SlicedRead<unknown>, 'resume'>>;
}

/** A job in progress. */
class SlicedRead<R> implements LongJob {
  readonly payer: ReadCaller | undefined;
  readonly #job: ReadJob<R>;
  readonly #done: ReadDone<R>;
  readonly #reads: Reads;
  readonly #epoch: number;
  readonly #pin: RevisionPin | undefined;
  readonly #hold: Hold | undefined;
  #result: R | EtcdError | undefined = undefined;
  #isAdmitted = false;
  #isWaiting = false;

  constructor(job: ReadJob<R>, done: ReadDone<R>, caller: ReadCaller | undefined, reads: Reads) {
    this.payer = caller;
    this.#job = job;
    this.#done = done;
    this.#reads = reads;
    this.#epoch = reads.store.epoch;
    this.#pin = job.revision === undefined ? undefined : reads.store.pin(job.revision);
    this.#hold = caller?.openRows?.();
  }

  get owner(): Owner {
    return this.payer?.account?.owner;
  }

  get sliceMs(): number {
    return this.owner === undefined || this.owner === ROOT_OWNER
      ? BACKGROUND_SLICE_MS
      : USER_SLICE_MS;
  }

  step(): boolean {
    try {
      this.#result = this.#failure() ?? this.#advance();
    } catch (error) {
      this.#result = readFailureOf(error);
    }
    return this.#result === undefined && !this.#isWaiting;
  }

  afterSlice(): void {
    if (this.#result === undefined) return;
    this.#hold?.resize(0);
    this.#job.close();
    this.#done(this.#result);
    this.#pin?.release();
    this.#reads.open.delete(this);
    const [oldest] = this.#reads.open;
    oldest?.resume();
  }

  /** Lets a read that waits for memory take one step without asking. */
  readonly resume = (): void => {
    if (!this.#isWaiting) return;
    this.#isWaiting = false;
    this.#isAdmitted = true;
    this.#hold?.resize(this.#job.heldBytes + STEP_BYTES);
    this.#reads.work.runLater(this);
  };

  #failure(): EtcdError | undefined {
    const { store } = this.#reads;
    if (this.payer?.finished) return new EtcdError('canceled');
    // Rows found before the store was replaced are invalid.
    const isLost = !store.isReady || store.epoch !== this.#epoch || this.#pin?.isLost === true;
    return isLost ? new EtcdError('timeout') : undefined;
  }

  #advance(): R | undefined {
    this.#isWaiting = !this.#mayStep();
    if (this.#isWaiting) return undefined;
    this.#isAdmitted = false;
    const result = this.#job.step(this.payer?.spareBytes);
    if (result === undefined) this.#hold?.resize(this.#job.heldBytes);
    return result;
  }

  /** Whether the read may continue. A read of few rows may, so it never waits for long ones. */
  #mayStep(): boolean {
    const hold = this.#hold;
    const [oldest] = this.#reads.open;
    if (hold === undefined || oldest === this || this.#isAdmitted) return true;
    const { heldBytes } = this.#job;
    if (heldBytes <= SMALL_RESPONSE_BYTES && !hold.pool.isOverdrawn) return true;
    return hold.take(heldBytes + STEP_BYTES, this.resume);
  }
}

export class SlicedReads {
  readonly #reads: Reads;

  constructor(store: MvccStore, time: Time) {
    this.#reads = { store, work: new LongWork(time, BACKGROUND_SLICE_MS), open: new Set() };
  }

  /** Starts a read of the current state, immediately if this turn's slice is unused. */
  begin<R>(job: ReadJob<R>, done: ReadDone<R>, caller: ReadCaller | undefined): void {
    const read = new SlicedRead(job, done, caller, this.#reads);
    this.#reads.open.add(read);
    this.#reads.work.run(read);
  }
}
