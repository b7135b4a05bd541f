// Schedules and paces index checkpoints while a member serves and when it stops. A start, even
// after a crash, then reads the checkpoint and later records instead of all records. After such a
// start, this also fills the index's hash table in the background.
//
// With a million 40-byte keys, a checkpoint is 9 to 13 MB and takes 0.2 to 0.4 s of event loop time
// in total. See docs/adr/0009.

import type { Clock } from '../../../lib/base/clock.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { type Cancel, type Scheduler, wait } from '../../../lib/process/scheduler.ts';
import type { LeaseOf } from '../../mvcc/index-checkpoint.ts';
import type { RestoreJob } from '../../mvcc/restore-job.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import { StoreFatalError } from '../../storage/rocks/errors.ts';
import type { PendingCheckpoint } from '../../storage/rocks/generations/live-checkpoint.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';

/** Minimum records for an index checkpoint. A start reads fewer in a third of a second. */
export const CHECKPOINT_RECORDS_MIN = 100_000;

/**
 * A new index checkpoint is due when more than 1/N of all records follow the last one. Reading a
 * record at start takes about eight times as long as checkpointing it, so this is the break-even
 * point.
 */
const CHECKPOINT_RECORDS_FACTOR = 8;

/** Keys from an index checkpoint that are hashed per turn: about a millisecond. */
export const HASHED_KEYS_PER_TURN = 2000;

/** How often to check whether an index checkpoint is due. */
const CHECKPOINT_POLL_MS = 1000;

/**
 * Index checkpoints use 1/CHECKPOINT_BUSY_FACTOR of a core while running, by pausing after each
 * slice, and 1/CHECKPOINT_PAUSE_FACTOR overall, by delaying the next one.
 */
const CHECKPOINT_BUSY_FACTOR = 25;
const CHECKPOINT_PAUSE_FACTOR = 50;

/** With at most this many requests between checks, an index checkpoint runs without pauses. */
const IDLE_REQUESTS_MAX = 100;

/**
 * A shutdown that has already taken this long skips the index checkpoint. Millions of keys take
 * seconds, and many supervisors kill a process after ten. Skipping only slows the next start.
 */
export const CHECKPOINT_AT_STOP_WITHIN_MS = 3000;

/**
 * Shutdown abandons an index checkpoint after this long, to finish within two seconds at any size.
 */
export const CHECKPOINT_AT_STOP_MS_MAX = 1200;

/** Minimum interval between index checkpoints, because each one syncs the store. */
const CHECKPOINT_PAUSE_MS_MIN = 10_000;

export interface IndexKeeperDeps {
  readonly store: Pick<MvccStore, 'beginCheckpoint' | 'stats' | 'index' | 'compactRevision'>;
  readonly backend: Pick<RocksBackend, 'beginCheckpoint' | 'hasCheckpoint'> &
    Partial<Pick<RocksBackend, 'openReadCount'>>;
  /** The lease of a key, 0n for none. */
  readonly leaseOf: LeaseOf;
  /** Whether a checkpoint fits the disk beside the reserve. */
  readonly hasRoom?: () => Promise<boolean>;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
  /** The store cannot be synced. */
  readonly onFatal: (error: unknown) => void;
}

/** The checkpoint that the next start will use. */
interface Kept {
  readonly revision: number;
  /** The change count when it was started. */
  readonly changes: number;
}

export class IndexKeeper {
  readonly #deps: IndexKeeperDeps;
  #kept: Kept | undefined;
  #making: Promise<void> | undefined = undefined;
  /** When the last checkpoint started, and the event loop time it took. */
  #last = { startMs: Number.NEGATIVE_INFINITY, busyMs: 0 };
  #cancel: Cancel = () => undefined;
  #isStopping = false;
  /** The deadline for a checkpoint during shutdown. */
  #giveUpAtMs = Number.POSITIVE_INFINITY;
  /** The request count at the last check, and whether the preceding interval was idle. */
  #requests = 0;
  #isIdle = false;

  /** `restored` describes the startup restore, whose checkpoint remains valid. */
  constructor(
    deps: IndexKeeperDeps,
    restored: Pick<RestoreJob, 'checkpointRevision' | 'recordCount'>,
  ) {
    this.#deps = deps;
    const { checkpointRevision: revision, recordCount } = restored;
    this.#kept = revision === 0 ? undefined : { revision, changes: -recordCount };
  }

  start(): void {
    this.#cancel = this.#deps.scheduler.every(CHECKPOINT_POLL_MS, () => this.#poll());
    this.#hashKeys();
  }

  /**
   * Writes a final checkpoint if one is due and the shutdown, which began at `stoppingSinceMs`, has
   * been quick so far. Writes to the store must have stopped.
   */
  async stop(stoppingSinceMs: number): Promise<void> {
    this.#cancel();
    this.#isStopping = true;
    const nowMs = this.#deps.clock.monotonicMs();
    const isQuick = nowMs - stoppingSinceMs <= CHECKPOINT_AT_STOP_WITHIN_MS;
    this.#giveUpAtMs = isQuick ? nowMs + CHECKPOINT_AT_STOP_MS_MAX : nowMs;
    await this.#making;
    if (!this.#isDue()) return;
    if (this.#isLate) this.#deps.logger.info('skipped saving the index checkpoint');
    else await this.#make();
  }

  get #isLate(): boolean {
    return this.#deps.clock.monotonicMs() >= this.#giveUpAtMs;
  }

  #hashKeys(): void {
    const { store, scheduler } = this.#deps;
    if (this.#isStopping || !store.index.hasUnhashed) return;
    scheduler.soon(() => {
      store.index.hashAppended(HASHED_KEYS_PER_TURN);
      this.#hashKeys();
    });
  }

  #poll(): void {
    const requests = this.#changes() + this.#deps.store.stats.ranges;
    this.#isIdle = requests - this.#requests <= IDLE_REQUESTS_MAX;
    this.#requests = requests;
    const pauseMs = Math.max(
      CHECKPOINT_PAUSE_MS_MIN,
      this.#isIdle ? 0 : this.#last.busyMs * CHECKPOINT_PAUSE_FACTOR,
    );
    const isPaused = this.#deps.clock.monotonicMs() < this.#last.startMs + pauseMs;
    if (this.#making !== undefined || isPaused || !this.#isDue()) return;
    this.#making = this.#make().finally(() => {
      this.#making = undefined;
    });
  }

  #isDue(): boolean {
    if (this.#records() < CHECKPOINT_RECORDS_MIN) return false;
    const kept = this.#deps.backend.hasCheckpoint ? this.#kept : undefined;
    if (kept === undefined || this.#deps.store.compactRevision > kept.revision) return true;
    return this.#isMuchSince(kept.changes);
  }

  /** Whether too many records follow a checkpoint that started at this change count. */
  #isMuchSince(changes: number): boolean {
    return (this.#changes() - changes) * CHECKPOINT_RECORDS_FACTOR > this.#records();
  }

  /**
   * Whether shutdown should abandon a checkpoint that started at this change count. The next start
   * must read all later records, no matter when it finishes.
   */
  #isGivenUp(changes: number): boolean {
    return this.#isLate || (this.#isStopping && this.#isMuchSince(changes));
  }

  #records(): number {
    const { index } = this.#deps.store;
    return index.size + index.historyCount;
  }

  /** Records written since the process began. */
  #changes(): number {
    const { puts, deletes } = this.#deps.store.stats;
    return puts + deletes;
  }

  async #make(): Promise<void> {
    const { clock, logger, onFatal } = this.#deps;
    const startMs = clock.monotonicMs();
    let busyMs = 0;
    try {
      busyMs = await this.#write();
    } catch (error) {
      // A missing checkpoint only slows down the next start.
      logger.warn('failed to save the index checkpoint', { error });
      if (error instanceof StoreFatalError) onFatal(error);
    }
    this.#last = { startMs, busyMs };
  }

  /** Returns the event loop time it took. */
  async #write(): Promise<number> {
    const { store, backend, leaseOf, clock, logger } = this.#deps;
    const startMs = clock.monotonicMs();
    const changes = this.#changes();
    const job = store.beginCheckpoint(leaseOf);
    if ((await this.#deps.hasRoom?.()) === false) return 0;
    const file = job && (await backend.beginCheckpoint());
    if (job === undefined || file === undefined) return 0;
    let busyMs = 0;
    try {
      for (;;) {
        const sliceMs = clock.monotonicMs();
        const piece = job.next();
        const tookMs = clock.monotonicMs() - sliceMs;
        busyMs += tookMs;
        if (piece === undefined || this.#isGivenUp(changes)) break;
        await file.write(piece);
        // Snapshots and compactions take priority, because callers wait for them.
        const isBusy = !this.#isIdle || (backend.openReadCount?.() ?? 0) > 0;
        if (!this.#isStopping && isBusy)
          await wait(this.#deps.scheduler, tookMs * (CHECKPOINT_BUSY_FACTOR - 1));
      }
    } catch (error) {
      await file.abandon().catch(() => undefined);
      throw error;
    }
    const isKept = await this.#settle(job.isComplete && !this.#isGivenUp(changes), file);
    if (isKept) this.#kept = { revision: job.revision, changes };
    logger.info(isKept ? 'saved the index checkpoint' : 'canceled the index checkpoint', {
      revision: job.revision,
      'size-bytes': file.sizeBytes,
      took: `${(clock.monotonicMs() - startMs).toFixed(0)}ms`,
      busy: `${busyMs.toFixed(0)}ms`,
    });
    return busyMs;
  }

  async #settle(isComplete: boolean, file: PendingCheckpoint): Promise<boolean> {
    if (isComplete) return file.publish();
    await file.abandon();
    return false;
  }
}
