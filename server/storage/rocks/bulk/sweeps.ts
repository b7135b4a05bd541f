// Admits the sweeps of a store: one compaction and one hash at a time, and no compaction while the
// database is being replaced.

import type { Sweep, SweepRule } from '../../../../lib/base/backend.ts';
import { sleep } from '../../../../lib/process/real-timers.ts';
import { COMMIT_POLL_MS } from '../limits.ts';
import type { BlockLayout } from '../records/block-layout.ts';
import { BlockSweep, type SweepHost } from './block-sweep.ts';
import { isWorthThread } from './store-thread.ts';

/** A smaller budget for flushes means under 384 MiB of memory, too little for a sweep's thread. */
const SWEEP_THREAD_FLUSH_BYTES_MIN = 12 * 1024 * 1024;

/** A defragmentation waits this long for a compaction to start first; it retries far more often. */
const COMPACTION_TURN_WAIT_MS = 1000;

export class Sweeps {
  readonly #mayUseThread: boolean;
  readonly #isReplacing: () => boolean;
  readonly #latest: { compaction?: BlockSweep; hash?: BlockSweep } = {};
  /** True if a compaction was refused because the database was being replaced. */
  #isCompactionWaiting = false;

  constructor(flushBytes: number, isReplacing: () => boolean) {
    this.#mayUseThread = flushBytes >= SWEEP_THREAD_FLUSH_BYTES_MIN;
    this.#isReplacing = isReplacing;
  }

  open(layout: BlockLayout, rule: SweepRule, host: SweepHost, inUseBytes: number): Sweep | 'busy' {
    const kind = kindOf(rule);
    if (this.#latest[kind]?.isClosed === false) return 'busy';
    // A successor would miss the compaction's deletions.
    if (rule.isCompaction) {
      this.#isCompactionWaiting = this.#isReplacing();
      if (this.#isCompactionWaiting) return 'busy';
    }
    const inThread = this.#mayUseThread && isWorthThread(inUseBytes);
    this.#latest[kind] = new BlockSweep(layout, rule, host, inThread);
    return this.#latest[kind];
  }

  /** Resolves when the latest compaction has ended. Undefined if there was none. */
  get whenCompacted(): Promise<void> | undefined {
    return this.#latest.compaction?.whenClosed;
  }

  /** Lets a refused compaction start, so that successive defragmentations cannot starve it. */
  async yieldToCompaction(): Promise<void> {
    const endMs = performance.now() + COMPACTION_TURN_WAIT_MS;
    while (this.#isCompactionWaiting && !this.#isReplacing() && performance.now() < endMs) {
      await sleep(COMMIT_POLL_MS);
    }
  }
}

export function kindOf(rule: SweepRule): 'compaction' | 'hash' {
  return rule.isCompaction ? 'compaction' : 'hash';
}
