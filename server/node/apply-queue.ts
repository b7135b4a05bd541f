// Applies committed entries, usually at once, but over several turns if there are many or one must
// be applied in steps. Entries committed meanwhile, or while the store is being replaced, are
// queued in order. Raft, reads and health checks keep running.

import { assert } from '../../lib/base/assert.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { WatchHub } from '../mvcc/watch/watch-hub.ts';
import { type Entry, EntryType } from '../raft/types.ts';
import type { EntryApplier } from './entry-applier.ts';
import type { NodeMetrics } from './metrics.ts';
import type { SlowRequests } from './slow-requests.ts';

/** Apply time per turn. Log replay at startup and commands applied in steps take many turns. */
export const APPLY_SLICE_MS = 10;

export interface ApplyQueueDeps {
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly metrics: NodeMetrics;
  readonly slow: SlowRequests;
  readonly watchHub: Pick<WatchHub, 'together'>;
  /** Everything up to this index is applied. */
  readonly onApplied: (index: number) => void;
  /** Called after an apply outside the Ready loop, so that pending requests are served. */
  readonly onLateApplied: () => void;
}

export class ApplyQueue {
  readonly #entries: EntryApplier;
  readonly #deps: ApplyQueueDeps;
  #waiting: Entry[] = [];
  #waitingBytes = 0;
  /** True while a failpoint or a store replacement blocks applying. */
  #isHeld = false;
  #isTurnPlanned = false;
  #isStopped = false;
  /** The entry being applied in steps, and its start time. */
  #begun: Entry | undefined = undefined;
  #begunMs = 0;
  /** Called when that entry is applied. */
  #onStepsDone: (() => void) | undefined = undefined;
  /** Called when the queue becomes empty. */
  #onEmpty: (() => void) | undefined = undefined;

  constructor(entries: EntryApplier, deps: ApplyQueueDeps) {
    this.#entries = entries;
    this.#deps = deps;
  }

  /** The size of the queued entries. */
  get waitingBytes(): number {
    return this.#waitingBytes;
  }

  /** Applies or queues consecutive entries. */
  add(entries: readonly Entry[]): void {
    if (this.#isHeld || this.#isTurnPlanned) {
      for (const entry of entries) this.#waiting.push(entry);
      this.#waitingBytes += bytesOf(entries);
      this.#deps.metrics.entryTimes.onQueued(entries, this.#deps.clock.monotonicMs());
    } else if (!this.#isHeldByTest(entries)) {
      this.#apply(entries);
    }
  }

  /**
   * Prepares for replacing the store, and drops the queued entries because the new store includes
   * them. Calls back once no entry is partly applied. Later entries wait for `release`.
   */
  hold(done: () => void): void {
    this.#isHeld = true;
    this.#setWaiting([]);
    if (this.#begun === undefined) done();
    else this.#onStepsDone = done;
  }

  /** Resumes with the entries added since `hold`. */
  release(): void {
    this.#isHeld = false;
    this.#applyWaiting();
  }

  /** Calls back once the queue is empty, usually immediately. */
  whenEmpty(done: () => void): void {
    this.#onEmpty = done;
    this.#tellEmpty();
  }

  stop(): void {
    this.#isStopped = true;
  }

  #isHeldByTest(entries: readonly Entry[]): boolean {
    const { beforeApplyOneEntryNormal, beforeApplyOneConfChange } = FAILPOINTS;
    if (!beforeApplyOneEntryNormal.isSet && !beforeApplyOneConfChange.isSet) return false;
    const hasChange = entries.some(({ type }) => type === EntryType.confChange);
    const point = hasChange ? beforeApplyOneConfChange : beforeApplyOneEntryNormal;
    const waiting = [...entries];
    this.#isHeld = point.holds(() => {
      // A snapshot may have superseded the held entries.
      if (this.#isStopped || this.#waiting !== waiting) return;
      this.release();
      this.#deps.onLateApplied();
    });
    if (this.#isHeld) this.#setWaiting(waiting);
    return this.#isHeld;
  }

  #apply(entries: readonly Entry[]): void {
    assert(!this.#isHeld, 'entries are applied while a snapshot is installed');
    assert(!this.#entries.isBusy, 'entries are applied before the one in steps has ended');
    const { clock, metrics, slow } = this.#deps;
    const startMs = clock.monotonicMs();
    this.#entries.batchMs = startMs;
    const next = this.#deps.watchHub.together(() => this.#applySlice(entries, startMs));
    this.#deps.onApplied(this.#entries.appliedIndex);
    const tookMs = clock.monotonicMs() - startMs;
    metrics.applySeconds.observe(tookMs / 1000);
    const outcome = this.#entries.takeLastOutcome();
    if (tookMs > slow.warningMs) slow.applied(entries.slice(0, next), outcome, tookMs);
    if (next < entries.length) this.#waitAt(entries, next, startMs);
  }

  /** Returns the position of the first unapplied entry. */
  #applySlice(entries: readonly Entry[], startMs: number): number {
    let next = this.#entries.apply(entries, 0);
    while (next < entries.length && !this.#entries.isBusy) {
      if (this.#deps.clock.monotonicMs() - startMs >= APPLY_SLICE_MS) break;
      next = this.#entries.apply(entries, next);
    }
    return next;
  }

  /** Defers the remaining entries to a later turn. */
  #waitAt(entries: readonly Entry[], next: number, startMs: number): void {
    if (this.#entries.isBusy) {
      this.#begun = entries[next];
      this.#begunMs = startMs;
    }
    this.#setWaiting(entries.slice(this.#begun === undefined ? next : next + 1));
    this.#deps.metrics.entryTimes.onQueued(this.#waiting, startMs);
    this.#planTurn();
  }

  #setWaiting(entries: Entry[]): void {
    this.#waiting = entries;
    this.#waitingBytes = bytesOf(entries);
  }

  #planTurn(): void {
    this.#isTurnPlanned = true;
    this.#deps.scheduler.soon(this.#onTurn);
  }

  readonly #onTurn = (): void => {
    this.#isTurnPlanned = false;
    if (this.#isStopped) return;
    if (this.#begun !== undefined && !this.#step(this.#begun)) {
      this.#planTurn();
      return;
    }
    if (!this.#isHeld) this.#applyWaiting();
    this.#deps.onLateApplied();
  };

  /** Continues the current entry for one slice. Returns true once it is applied. */
  #step(entry: Entry): boolean {
    const { clock, metrics, slow } = this.#deps;
    const endMs = clock.monotonicMs() + APPLY_SLICE_MS;
    while (!this.#entries.step()) {
      if (clock.monotonicMs() >= endMs) return false;
    }
    this.#begun = undefined;
    this.#deps.onApplied(this.#entries.appliedIndex);
    const tookMs = clock.monotonicMs() - this.#begunMs;
    metrics.applySeconds.observe(tookMs / 1000);
    const outcome = this.#entries.takeLastOutcome();
    if (tookMs > slow.warningMs) slow.applied([entry], outcome, tookMs, this.#entries.stepsMs);
    const done = this.#onStepsDone;
    this.#onStepsDone = undefined;
    done?.();
    return true;
  }

  #applyWaiting(): void {
    const waiting = this.#waiting;
    this.#setWaiting([]);
    if (waiting.length > 0) this.#apply(waiting);
    this.#tellEmpty();
  }

  #tellEmpty(): void {
    if (this.#isHeld || this.#isTurnPlanned || this.#onEmpty === undefined) return;
    const done = this.#onEmpty;
    this.#onEmpty = undefined;
    done();
  }
}

function bytesOf(entries: readonly Entry[]): number {
  let sizeBytes = 0;
  for (const { data } of entries) sizeBytes += data.length;
  return sizeBytes;
}
