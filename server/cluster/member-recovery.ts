// Limits how often a diverged member is restored from the leader. etcd instead raises an alarm that
// stops all writes. Repeated divergence suggests faulty memory or a faulty disk, and needs an
// administrator.

/**
 * Automatic recoveries per day for a member whose data differs from the quorum's. One corruption
 * may be an accident, and a retry covers a snapshot lost in transit.
 */
export const RECOVERIES_MAX = 3;
export const RECOVERY_SPAN_MS: number = 24 * 60 * 60 * 1000;

export class MemberRecovery {
  /** The start times of each member's recoveries. */
  readonly #startsMs: Map<bigint, readonly number[]> = new Map();
  /** Members whose recovery is started but not yet verified. */
  readonly #open: Set<bigint> = new Set();

  /** Whether `id` may be recovered now; otherwise the alarm is due. */
  isAllowed(id: bigint, nowMs: number): boolean {
    return this.#recent(id, nowMs).length < RECOVERIES_MAX;
  }

  begun(id: bigint, nowMs: number): void {
    this.#startsMs.set(id, [...this.#recent(id, nowMs), nowMs]);
    this.#open.add(id);
  }

  /** Records that `id` has the quorum's data. Returns true if this completes a recovery. */
  isDone(id: bigint): boolean {
    return this.#open.delete(id);
  }

  #recent(id: bigint, nowMs: number): readonly number[] {
    const startsMs = this.#startsMs.get(id) ?? [];
    return startsMs.filter((startMs) => nowMs - startMs < RECOVERY_SPAN_MS);
  }
}
