// Manages the index checkpoint of the live generation: whether it has one, and when a new one may
// be published. index-checkpoint.ts has the file format.

import type { Generation } from './generation.ts';
import { CheckpointFile, KeptCheckpoint, removeCheckpoint } from './index-checkpoint.ts';

/** An index checkpoint being written, one call at a time. All methods propagate I/O errors. */
export interface PendingCheckpoint {
  readonly sizeBytes: number;
  /** The bytes must not change before the promise resolves. */
  write(piece: Uint8Array): Promise<void>;
  /**
   * Syncs the store, then makes this the checkpoint for the next startup. Discards it and returns
   * false if its generation was replaced or writes remain staged. Throws StoreFatalError if the
   * store cannot be synced.
   */
  publish(): Promise<boolean>;
  abandon(): Promise<void>;
}

export interface CheckpointHost {
  live(): Generation;
  /** True while the database is being replaced. */
  isChanging(): boolean;
  isStaged(): boolean;
  /** Waits for a commit, for a limited time. */
  awaitCommit(): Promise<void>;
}

export class LiveCheckpoint {
  /** Whether the next startup will find a checkpoint. */
  exists = false;
  readonly #host: CheckpointHost;

  constructor(host: CheckpointHost) {
    this.#host = host;
  }

  /** Looks for the checkpoint of a generation that becomes the live one. */
  findIn(generation: Generation): void {
    this.exists = KeptCheckpoint.isKept(generation.path);
  }

  /** Deletes an unusable checkpoint and any partial one left by a crash. */
  drop(): void {
    this.exists = false;
    removeCheckpoint(this.#host.live().path);
  }

  /**
   * Starts a checkpoint, one at a time. The previous one remains until this is published. Returns
   * undefined during a replacement. Propagates I/O errors.
   */
  async begin(): Promise<PendingCheckpoint | undefined> {
    const generation = this.#host.live();
    if (this.#host.isChanging()) return undefined;
    const file = await CheckpointFile.begin(generation.path);
    return {
      get sizeBytes() {
        return file.sizeBytes;
      },
      write: (piece) => file.write(piece),
      publish: () => this.#publish(file, generation),
      abandon: () => file.abandon(),
    };
  }

  /**
   * Syncs the store before the rename, so a checkpoint never refers to records that a crash could
   * lose.
   */
  async #publish(file: CheckpointFile, generation: Generation): Promise<boolean> {
    const host = this.#host;
    await host.awaitCommit();
    const isKept = (): boolean => generation === host.live() && !host.isChanging();
    const isCommitted = !host.isStaged() && isKept();
    if (isCommitted) await generation.sync();
    if (!isCommitted || !isKept()) {
      await file.abandon();
      return false;
    }
    await file.publish();
    this.exists = generation === host.live();
    return this.exists;
  }
}
