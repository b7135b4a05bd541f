// An index checkpoint that is kept in memory instead of a file.

import { type IndexImage, readImage } from '../../server/mvcc/image-reader.ts';
import type { ImageJob } from '../../server/mvcc/index-image.ts';

export class MemoryImage {
  readonly pieces: Uint8Array[] = [];
  #next = 0;

  /** All pieces of a job; undefined when it came to nothing. */
  static of(job: ImageJob): MemoryImage | undefined {
    const image = new MemoryImage();
    for (let piece = job.next(); piece !== undefined; piece = job.next()) {
      image.pieces.push(piece.slice());
    }
    return job.isComplete ? image : undefined;
  }

  /** Reads it, as often as asked. */
  read(): IndexImage | undefined {
    this.#next = 0;
    return readImage({ next: () => this.pieces[this.#next++] });
  }

  /** True when all of it was read. */
  isSpent(): boolean {
    return this.#next === this.pieces.length;
  }
}
