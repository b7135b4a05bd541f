// Hands the walk of a compaction or a hash to a backend that can sweep. The event loop only lists
// the revisions to keep, from the index.

import type { Backend, Sweep, SweepRule } from '../../lib/base/backend.ts';
import type { KeyIndex } from './key-index.ts';

/** Index rows whose retained revisions are passed to a sweep per step: about 0.2 ms. */
const KEEP_SLICE_ROWS = 8192;

export class SweepRun {
  readonly #backend: Backend;
  readonly #index: KeyIndex;
  readonly #rule: SweepRule;
  /** A later record counts whether it is kept or not. */
  readonly #keptUpTo: number;
  #sweep: Sweep | undefined = undefined;
  #row = 1;
  #state: 'busy' | 'working' | 'pending' | 'done' = 'working';

  constructor(host: { readonly backend: Backend; readonly index: KeyIndex }, rule: SweepRule) {
    this.#backend = host.backend;
    this.#index = host.index;
    this.#rule = rule;
    this.#keptUpTo = rule.isCompaction ? rule.revision : rule.compactRevision;
    if (this.#keptUpTo <= 0) this.#row = Number.POSITIVE_INFINITY;
  }

  /** Undefined until the backend has opened it, and where it cannot sweep. */
  get sweep(): Sweep | undefined {
    return this.#sweep;
  }

  /** The last step could do nothing. */
  get isBlocked(): boolean {
    return this.#state === 'busy' || this.#state === 'pending';
  }

  get isOpen(): boolean {
    return this.#sweep !== undefined;
  }

  /** Calls back when an open sweep that is blocked can advance. */
  whenReady(wake: () => void): void {
    this.#sweep?.whenReady(wake);
  }

  close(): void {
    this.#sweep?.close();
  }

  /** Returns true when done. */
  step(): boolean {
    const sweep = this.#sweep ?? this.#backend.openSweep?.(this.#rule);
    if (typeof sweep !== 'object') {
      this.#state = sweep ?? 'done';
    } else {
      this.#sweep = sweep;
      this.#state = this.#listKept(sweep) ? 'working' : sweep.step();
      if (this.#state === 'done') sweep.close();
    }
    return this.#state === 'done';
  }

  /** False when all rows were listed before. */
  #listKept(sweep: Sweep): boolean {
    const index = this.#index;
    const { revision, isCompaction } = this.#rule;
    const end = Math.min(index.endId, this.#row + KEEP_SLICE_ROWS);
    if (this.#row >= end) return false;
    const kept = new Float64Array(2 * (end - this.#row));
    let length = 0;
    for (let row = this.#row; row < end; row++) {
      if (!index.isUsed(row) || !index.keepsAny(row, revision, isCompaction)) continue;
      if (index.main > this.#keptUpTo) continue;
      kept[length++] = index.main;
      kept[length++] = index.sub;
    }
    // Rows that are added later have only newer records.
    this.#row = end < index.endId ? end : Number.POSITIVE_INFINITY;
    sweep.keep(kept.subarray(0, length));
    return true;
  }
}
