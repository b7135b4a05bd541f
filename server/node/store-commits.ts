// Decides when to commit applied entries to the store. The log is already durable and is replayed
// at startup, so commits can be batched. A sequential writer then pays for a commit (18 us on a
// leader, twice that on a follower with cold caches) per batch instead of per put. etcd:
// server/storage/backend/backend.go, its batch interval and limit.

import { assert } from '../../lib/base/assert.ts';
import type { Backend } from '../../lib/base/backend.ts';
import type { Clock } from '../../lib/base/clock.ts';
import type { Cancel, Scheduler } from '../../lib/process/scheduler.ts';
import type { SnapshotKeeper } from './duties/snapshot-keeper.ts';
import type { EntryApplier } from './entry-applier.ts';
import type { NodeMetrics } from './metrics.ts';

/**
 * Entries per store batch. Committing this many small entries blocks the event loop for 0.1 to 0.2
 * ms, a negligible cost per entry.
 */
export const COMMIT_ENTRIES_MAX = 64;

/** Bytes of entries in one batch: their values stay in memory until they are committed. */
export const COMMIT_BYTES_MAX: number = 256 * 1024;

export interface StoreCommitOptions {
  /** Maximum delay between applying a change and committing it. etcd: --backend-batch-interval. */
  readonly commitIntervalMs: number;
  /**
   * Entries that trigger an immediate commit, capped at COMMIT_ENTRIES_MAX. etcd:
   * --backend-batch-limit.
   */
  readonly commitEntriesMax: number;
}

export class StoreCommits {
  readonly #entries: EntryApplier;
  readonly #backend: Backend;
  readonly #snapshots: SnapshotKeeper;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #metrics: NodeMetrics;
  readonly #intervalMs: number;
  readonly #entriesMax: number;
  #cancelPlanned: Cancel | undefined = undefined;

  constructor(
    entries: EntryApplier,
    deps: {
      readonly backend: Backend;
      readonly snapshots: SnapshotKeeper;
      readonly clock: Clock;
      readonly scheduler: Scheduler;
      readonly metrics: NodeMetrics;
    },
    options: StoreCommitOptions,
  ) {
    this.#entries = entries;
    this.#backend = deps.backend;
    this.#snapshots = deps.snapshots;
    this.#clock = deps.clock;
    this.#scheduler = deps.scheduler;
    this.#metrics = deps.metrics;
    this.#intervalMs = options.commitIntervalMs;
    this.#entriesMax = Math.min(options.commitEntriesMax, COMMIT_ENTRIES_MAX);
  }

  /** Called after each turn's responses are sent. */
  afterTurn(): void {
    const { stagedCount, stagedBytes } = this.#entries;
    if (stagedCount === 0) return;
    const isFull = stagedCount >= this.#entriesMax || stagedBytes >= COMMIT_BYTES_MAX;
    if (isFull || this.#backend.isCommitAwaited) this.commit();
    else this.#cancelPlanned ??= this.#scheduler.after(this.#intervalMs, () => this.#planned());
  }

  /** Commits background work together with the applied entries and their consistent index. */
  commitAll(): void {
    // A partly applied entry must not be committed.
    if (this.#entries.isBusy) return;
    if (this.#entries.stagedCount > 0) this.commit();
    else this.#backend.commit();
  }

  /** Commits the applied entries now. */
  commit(): void {
    const startMs = this.#clock.monotonicMs();
    const { stagedBytes } = this.#entries;
    if (!this.#entries.commit()) return;
    assert(!this.#entries.isBusy, 'a batch of the store holds half an entry');
    // etcd: a commit includes the sync that makes it durable. Here that is the log's sync.
    const writeSeconds = (this.#clock.monotonicMs() - startMs) / 1000;
    this.#metrics.backendCommitSeconds.observe(writeSeconds + this.#metrics.lastSyncSeconds);
    this.#snapshots.afterCommit(this.#entries.appliedIndex, this.#entries.appliedTerm, stagedBytes);
  }

  /** Makes the final commit. */
  stop(): void {
    this.#cancelPlanned?.();
    this.#entries.commit();
  }

  #planned(): void {
    this.#cancelPlanned = undefined;
    this.commit();
  }
}
