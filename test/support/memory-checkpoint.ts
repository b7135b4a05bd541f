// An index checkpoint that is kept in memory instead of a file.

import { type IndexCheckpoint, readCheckpoint } from '../../server/mvcc/checkpoint-reader.ts';
import type { CheckpointJob } from '../../server/mvcc/index-checkpoint.ts';

export class MemoryCheckpoint {
  readonly pieces: Uint8Array[] = [];
  #next = 0;

  /** All pieces of a job; undefined when it came to nothing. */
  static of(job: CheckpointJob): MemoryCheckpoint | undefined {
    const checkpoint = new MemoryCheckpoint();
    for (let piece = job.next(); piece !== undefined; piece = job.next()) {
      checkpoint.pieces.push(piece.slice());
    }
    return job.isComplete ? checkpoint : undefined;
  }

  /** Reads it, as often as asked. */
  read(): IndexCheckpoint | undefined {
    this.#next = 0;
    return readCheckpoint({ next: () => this.pieces[this.#next++] });
  }

  /** True when all of it was read. */
  isSpent(): boolean {
    return this.#next === this.pieces.length;
  }
}
