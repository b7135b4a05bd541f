// The generation that a defragmentation fills. Until the copy catches up it only records deletions;
// afterwards it mirrors every write. Its failures do not affect the live generation.

import type { Generation } from '../generations/generation.ts';
import { STAT_KEY } from '../own-keys.ts';
import { Accounting } from '../records/accounting.ts';
import type { Layout, RecordName } from '../records/layout.ts';
import type { StagedRevisions } from '../records/staged-revisions.ts';

export class Successor {
  readonly generation: Generation;
  readonly accounting: Accounting = new Accounting(0, 0);
  /** Records that were deleted during the copy, which may have them. */
  readonly deletions: RecordName[] = [];
  #layout: Layout | undefined = undefined;
  #failure: unknown = undefined;

  constructor(generation: Generation) {
    this.generation = generation;
  }

  /** The first write that failed, or undefined. */
  get failure(): unknown {
    return this.#failure;
  }

  /** The generation, once it takes every write. */
  get mirror(): Generation | undefined {
    return this.#layout && this.generation;
  }

  /** `layout` has the same records as the live generation now. */
  follow(layout: Layout): void {
    this.#layout = layout;
  }

  /** `inUseBytes` is that of the live generation. */
  putSizes(inUseBytes: number): void {
    this.accounting.follow(inUseBytes);
    this.mirror?.putMeta(STAT_KEY, this.accounting.settle());
  }

  write(staged: StagedRevisions): void {
    if (this.#layout === undefined) {
      for (const name of staged.deletions) this.deletions.push(name);
      return;
    }
    try {
      if (this.#failure === undefined) staged.writeTo(this.#layout);
    } catch (error) {
      this.#failure = error;
    }
  }

  /** Syncs; a failure is noted, not thrown. */
  async sync(): Promise<void> {
    try {
      await this.mirror?.sync();
    } catch (error) {
      this.#failure ??= error;
    }
  }
}
