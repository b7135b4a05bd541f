// Implements group commit. One fsync is in flight at a time, and appends made meanwhile share the
// next. Callbacks run in order. The caller does the I/O in `startSync`.
//
//   append A -> sync 1 starts                      A waits for sync 1
//   append B, append C (while 1 is in flight)      B, C wait for sync 2
//   sync 1 done -> A called -> sync 2 starts
//   sync 2 done -> B, C called
import { assert } from '../../../lib/base/assert.ts';

/** Called when the appended records are durable. */
export type DurableDone = () => void;

export class SyncQueue {
  readonly #startSync: () => void;
  /** Waiters of the sync in flight. */
  #covered: DurableDone[] = [];
  /** Waiters of the next one. */
  #next: DurableDone[] = [];
  /** The number of waiters at the head of #next that need only ordering, not an fsync. */
  #freeCount = 0;
  #isNeeded = false;
  #isInFlight = false;
  #isDelivering = false;
  #isStopped = false;

  constructor(startSync: () => void) {
    this.#startSync = startSync;
  }

  /** True if there are no waiters and no fsync is in flight or requested. */
  get isIdle(): boolean {
    return !this.#isInFlight && !this.#isDelivering && !this.#isNeeded && this.#next.length === 0;
  }

  /** Calls `done` once everything written before this call is durable. */
  waitDurable(done: DurableDone | undefined): void {
    if (this.#isStopped) return;
    if (done !== undefined) this.#next.push(done);
    this.#isNeeded = true;
    this.#maybeStart();
  }

  /** Calls `done` after all earlier waiters, or at once if there are none. */
  waitTurn(done: DurableDone | undefined): void {
    if (done === undefined || this.#isStopped) return;
    if (this.isIdle) {
      done();
      return;
    }
    if (!this.#isNeeded) this.#freeCount++;
    this.#next.push(done);
  }

  /** The sync in flight succeeded. */
  finishSync(): void {
    assert(this.#isInFlight, 'a WAL sync ended that had not begun');
    this.#isInFlight = false;
    this.#isDelivering = true;
    const covered = this.#covered;
    for (const done of covered) done();
    covered.length = 0;
    // Waiters may append and so add to #next while they are called; the count is read anew each
    // time.
    while (this.#freeCount > 0) {
      this.#freeCount--;
      this.#next.shift()?.();
    }
    this.#isDelivering = false;
    this.#maybeStart();
  }

  /** Drops all waiters, whose writes will never become durable. */
  stop(): void {
    this.#isStopped = true;
    this.#covered.length = 0;
    this.#next.length = 0;
    this.#freeCount = 0;
    this.#isNeeded = false;
  }

  #maybeStart(): void {
    if (this.#isInFlight || this.#isDelivering || !this.#isNeeded || this.#isStopped) return;
    assert(this.#covered.length === 0, 'a WAL sync begins before the last one is acknowledged');
    const waiting = this.#next;
    this.#next = this.#covered;
    this.#covered = waiting;
    this.#freeCount = 0;
    this.#isNeeded = false;
    this.#isInFlight = true;
    this.#startSync();
  }
}
