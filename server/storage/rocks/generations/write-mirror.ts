// Repeats the writes of the live generation in a clone of it. They are held back while the clone
// opens, and go to both once it has caught up. Its failures do not affect the live generation.

import type { External } from '@nxtedition/rocksdb/binding.js';
import { noteBuffers } from '../../../../lib/process/garbage.ts';
import { GenerationBuildError } from '../errors.ts';
import { ECHO_BYTES_MAX, SLICE_BYTES } from '../limits.ts';
import type { Generation } from './generation.ts';
import { Pacer } from './pacer.ts';

export class Echo {
  /** The first write that failed, or undefined. */
  failure: unknown = undefined;
  readonly #held: { readonly batch: External; readonly sizeBytes: number }[] = [];
  #heldBytes = 0;
  #clone: Generation | undefined = undefined;

  /** Returns true if it keeps the batch, which the live generation has just written. */
  take(batch: External, sizeBytes: number): boolean {
    if (this.failure !== undefined) return false;
    if (this.#clone !== undefined) {
      this.#write(this.#clone, batch, sizeBytes);
      return false;
    }
    this.#held.push({ batch, sizeBytes });
    this.#heldBytes += sizeBytes;
    if (this.#heldBytes > ECHO_BYTES_MAX) {
      this.#held.length = 0;
      this.failure = new GenerationBuildError('writes arrive too fast');
    }
    return true;
  }

  async catchUp(clone: Generation, signal: AbortSignal): Promise<void> {
    const pacer = new Pacer();
    // Slices grow so that it eventually outpaces any write rate.
    for (let sliceBytes = SLICE_BYTES; this.#held.length > 0; sliceBytes += SLICE_BYTES) {
      await pacer.pauseFor(clone);
      signal.throwIfAborted();
      const restBytes = this.#heldBytes - sliceBytes;
      for (let next = this.#held.shift(); next !== undefined; next = this.#held.shift()) {
        this.#write(clone, next.batch, next.sizeBytes);
        this.#heldBytes -= next.sizeBytes;
        // Only the garbage collector frees a batch.
        noteBuffers(next.sizeBytes);
        if (this.#heldBytes <= restBytes) break;
      }
    }
    this.#clone = clone;
  }

  /** Syncs; a failure is noted, not thrown. */
  async sync(): Promise<void> {
    try {
      await this.#clone?.sync();
    } catch (error) {
      this.failure ??= error;
    }
  }

  #write(clone: Generation, batch: External, sizeBytes: number): void {
    try {
      if (this.failure === undefined) clone.writeBatch(batch, sizeBytes);
    } catch (error) {
      this.failure = error;
    }
  }
}
