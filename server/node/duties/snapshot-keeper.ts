// Decides when to compact the log. It takes a Raft snapshot every --snapshot-count entries and
// trims the in-memory log to the catch-up window, both sooner if entries exceed their memory
// budget, and purges old files. This order keeps the disk recoverable at every point:
//   store synced -> .snap file -> snapshot record in the WAL -> segments released.

import { assert } from '../../../lib/base/assert.ts';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { LogShares } from '../../../lib/base/memory-budget.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import type { ConfState, Snapshot } from '../../raft/types.ts';

/**
 * Entries beyond the catch-up window that accumulate before the in-memory log is compacted.
 * Retained entries are copied, so etcd's step of 100 would allocate as much per put as the put
 * itself.
 */
export const LOG_COMPACT_STEP = 1000;

/**
 * Maximum entries copied per entry dropped, so that a long log is not copied on every response from
 * a learner that is catching up.
 */
export const LOG_COMPACT_COPIES_MAX = 16;

/**
 * A log over its byte budget is compacted to this share of it, to avoid compacting on every commit.
 */
const LOG_KEPT_FRACTION = 0.75;

/**
 * Extra log that a leader retains beyond the catch-up window while a member is replicating it.
 * Compacting it would force that member to start over with a full snapshot.
 */
export const STREAMED_LOG_BYTES_MAX: number = 256 * 1024 * 1024;

/**
 * Caps --snapshot-catchup-entries in a single-member cluster. No peer needs the entries, and those
 * that outlive V8's young generation add collection work. A member that joins after compaction gets
 * a snapshot.
 */
export const LONE_CATCHUP_ENTRIES = 500;

/** The same in bytes: 500 large values would be memory that no follower ever reads. */
export const LONE_CATCHUP_BYTES: number = 1024 * 1024;

/** While entries are spilled, the log is cut in steps of a few megabytes, or milliseconds. */
const SPILLED_LOG_KEPT_FRACTION = 15 / 16;

/** Snapshot storage. The implementation treats disk failures as fatal. */
export interface SnapshotStore {
  /** Resolves once everything the store has committed is durable. */
  syncStore(): Promise<void>;
  /** Resolves once the .snap file is durable. */
  saveFile(snapshot: Snapshot): Promise<void>;
  /** Writes the WAL's snapshot record; `done` once it is durable. */
  saveRecord(record: { index: number; term: number; confState: ConfState }, done: () => void): void;
  /** Allows log entries up to `index` to be deleted. */
  release(index: number): void;
  /** Deletes released files beyond the retention count. */
  purge(): void;
}

/** The membership at the time of the capture. */
export interface SnapshotCapture {
  readonly confState: ConfState;
  /** The v2 store's JSON, which members of version 3.5 and 3.6 read. */
  readonly data: Uint8Array | Promise<Uint8Array>;
}

const UNLIMITED: LogShares = {
  raftLogBytes: Number.POSITIVE_INFINITY,
  catchUpBytes: Number.POSITIVE_INFINITY,
};

export class SnapshotKeeper {
  readonly #raft: RawNode;
  readonly #store: SnapshotStore;
  readonly #logger: Logger;
  readonly #entriesPerSnapshot: number;
  readonly #catchupEntries: number;
  readonly #loneCatchupEntries: number;
  /** Entries that are dropped together. */
  readonly #compactStep: number;
  readonly #capture: (index: number) => SnapshotCapture;
  /** Reports a fatal disk error. */
  readonly #onError: (error: unknown) => void;
  readonly #memory: LogShares;
  #lastIndex: number;
  /** Bytes of entries since the last snapshot, which a restart loads into memory. */
  #replayBytes: number;
  #isSaving = false;
  /** Existing entries must not be sent to new members; see `forgetHistory`. */
  #isForgetting = false;
  #isDueAtOnce = false;
  #isStopped = false;
  #holds = 0;
  /**
   * The log's size when compaction was first deferred for a lagging member; otherwise undefined.
   */
  #sparedFromBytes: number | undefined = undefined;

  constructor(
    deps: {
      readonly raft: RawNode;
      readonly store: SnapshotStore;
      readonly logger: Logger;
      readonly capture: (index: number) => SnapshotCapture;
    },
    options: {
      readonly entriesPerSnapshot: number;
      readonly catchupEntries: number;
      /** Index of the snapshot this member started from. */
      readonly lastIndex: number;
      /** The Raft log's shares of memory, which may change while the member runs. */
      readonly memory?: LogShares;
    },
    onError: (error: unknown) => void,
  ) {
    this.#raft = deps.raft;
    this.#store = deps.store;
    this.#logger = deps.logger;
    this.#capture = deps.capture;
    this.#entriesPerSnapshot = options.entriesPerSnapshot;
    this.#catchupEntries = options.catchupEntries;
    this.#loneCatchupEntries = Math.min(options.catchupEntries, LONE_CATCHUP_ENTRIES);
    // Cap the step so that a small configured window stays small.
    this.#compactStep = Math.max(1, Math.min(options.catchupEntries, LOG_COMPACT_STEP));
    this.#lastIndex = options.lastIndex;
    this.#memory = options.memory ?? UNLIMITED;
    this.#replayBytes = deps.raft.logBytes;
    this.#onError = onError;
  }

  /** After each batch of applied entries, of `sizeBytes`, has been committed to the store. */
  afterCommit(index: number, term: number, sizeBytes: number = 0): void {
    this.#replayBytes += sizeBytes;
    if (this.#isForgetting) this.#forget(index);
    this.#compactLog(index);
    if (this.#isStopped || this.#isSaving || !this.#isDue(index)) return;
    this.#isDueAtOnce = false;
    this.#isSaving = true;
    this.#replayBytes = 0;
    this.#save(index, term).then(
      () => {
        this.#isSaving = false;
      },
      (error: unknown) => {
        // Errors after `stop` are caused by the shutdown.
        if (!this.#isStopped) this.#onError(error);
      },
    );
  }

  /**
   * Starts no further work, because storage is about to close. Startup handles a partly saved
   * snapshot.
   */
  stop(): void {
    this.#isStopped = true;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Records a snapshot at `index`. One from the leader may be newer than the one being saved. */
  recordSnapshot(index: number): void {
    this.#lastIndex = Math.max(this.#lastIndex, index);
  }

  /**
   * Retains the log while a snapshot is being sent, since its receiver needs the following entries.
   * What exceeds the memory budget is spilled to the disk, if that has room.
   */
  hold(): void {
    this.#holds++;
  }

  release(): void {
    assert(this.#holds > 0, 'the raft log is released more often than held');
    this.#holds--;
    if (this.#holds === 0) this.#raft.spill?.clear();
  }

  /**
   * Called when the cluster version is lowered. A member joining with that version would crash on
   * entries that mention the higher one, so it must get a snapshot, even after this member
   * restarts. etcd: apply/backend.go ClusterVersionSet, ForceSnapshot.
   */
  forgetHistory(): void {
    this.#isForgetting = true;
    this.#isDueAtOnce = true;
  }

  /** Takes a snapshot after the next commit. */
  saveSoon(): void {
    this.#isDueAtOnce = true;
  }

  #forget(index: number): void {
    if (this.#holds > 0) return;
    this.#isForgetting = false;
    this.#raft.compact(index);
  }

  #isDue(index: number): boolean {
    if (this.#isDueAtOnce || index - this.#lastIndex > this.#entriesPerSnapshot) return true;
    return this.#replayBytes > this.#memory.raftLogBytes && index > this.#lastIndex;
  }

  /** Drops entries from memory that no member within the catch-up window needs. */
  #compactLog(index: number): void {
    const { logBytes, firstIndex, lastIndex } = this.#raft;
    const { raftLogBytes, catchUpBytes } = this.#memory;
    if (this.#holds > 0) {
      if (logBytes <= raftLogBytes || this.#spill(index)) return;
      // Past this, the member that gets a snapshot will need another one.
      if (logBytes <= raftLogBytes + catchUpBytes) return;
    }
    const isLone = this.#isLone();
    const window = isLone ? this.#loneCatchupEntries : this.#catchupEntries;
    const bytesMax = isLone ? Math.min(raftLogBytes, LONE_CATCHUP_BYTES) : raftLogBytes;
    const isTooLarge = logBytes > bytesMax;
    const fitting = ((lastIndex - firstIndex + 1) * LOG_KEPT_FRACTION * bytesMax) / logBytes;
    const byBytes = isTooLarge ? Math.min(index, lastIndex - Math.floor(fitting)) : 0;
    const target = this.#retainForFollowers(Math.max(index - window, byBytes));
    const stepMin = isTooLarge ? 0 : this.#compactStep;
    if (target - firstIndex < Math.max(stepMin, (index - target) / LOG_COMPACT_COPIES_MAX)) return;
    assert(target <= index, `raft log cut at ${target}, beyond the store's batch at ${index}`);
    this.#raft.compact(target);
    // `fitting` assumed entries of one size.
    if (isTooLarge) this.#compactLog(index);
  }

  /** Moves the oldest entries to the disk. False if that cannot take them. */
  #spill(index: number): boolean {
    const { logBytes, firstIndex, lastIndex, spill } = this.#raft;
    if (spill?.hasRoom() !== true) return false;
    const keptShare = (SPILLED_LOG_KEPT_FRACTION * this.#memory.raftLogBytes) / logBytes;
    const keptCount = Math.floor((lastIndex - firstIndex + 1) * keptShare);
    this.#raft.compact(Math.min(index, lastIndex - keptCount), true);
    return true;
  }

  /** Lowers `target` to retain entries that a member is still replicating, up to a memory limit. */
  #retainForFollowers(target: number): number {
    const { streamedIndex, firstIndex, logBytes } = this.#raft;
    if (streamedIndex >= target || streamedIndex + 1 < firstIndex) {
      this.#sparedFromBytes = undefined;
      return target;
    }
    this.#sparedFromBytes ??= logBytes;
    const sparedBytesMax = Math.min(STREAMED_LOG_BYTES_MAX, this.#memory.catchUpBytes);
    return logBytes - this.#sparedFromBytes > sparedBytesMax ? target : streamedIndex;
  }

  /** True when there is no other member. */
  #isLone(): boolean {
    const { voters, learners } = this.#raft.confState();
    return voters.length + learners.length === 1;
  }

  async #save(index: number, term: number): Promise<void> {
    const { confState, data: written } = this.#capture(index);
    this.#logger.info('triggering snapshot', {
      'local-member-applied-index': index,
      'local-member-snapshot-index': this.#lastIndex,
      'local-member-snapshot-count': this.#entriesPerSnapshot,
    });
    // Only v2 API data is asynchronous. Without it the save starts immediately.
    const data = written instanceof Promise ? await written : written;
    await this.#store.syncStore();
    if (this.#isStopped) return;
    await FAILPOINTS.ownSnapshotBeforeSave.passed();
    await this.#store.saveFile({ data, metadata: { confState, index, term } });
    if (this.#isStopped) return;
    await new Promise<void>((resolve) => {
      this.#store.saveRecord({ index, term, confState }, resolve);
    });
    if (this.#isStopped) return;
    await FAILPOINTS.ownSnapshotAfterSave.passed();
    this.#store.release(index);
    this.#store.purge();
    await FAILPOINTS.ownSnapshotAfterRelease.passed();
    this.recordSnapshot(index);
    this.#logger.info('saved snapshot to disk', { 'snapshot-index': index });
  }
}
