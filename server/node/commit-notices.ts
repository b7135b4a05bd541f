// Decides when to send a commit index without entries. When writes are rare it is sent at once, so
// that followers' watchers are not delayed. Otherwise it is held briefly, because the next write
// will carry it.

import type { Clock } from '../../lib/base/clock.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { RawNode } from '../raft/raw-node.ts';

/**
 * How long a commit index waits for entries to carry it: longer than the gap between a client's
 * sequential writes, but negligible next to network latency for watchers on other members.
 */
export const COMMIT_NOTICE_HOLD_MS = 1;

type Raft = Pick<RawNode, 'lastIndex' | 'committed' | 'hasUnsentCommit' | 'sendCommit'>;

export class CommitNotices {
  readonly #raft: Raft;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #wake: () => void;
  #lastIndex = 0;
  #committed = 0;
  #committedMs = Number.NEGATIVE_INFINITY;
  /** The newest entries followed a commit closely enough to carry its index. */
  #isBusy = false;
  #heldSinceMs: number | undefined = undefined;
  #isPlanned = false;

  constructor(
    raft: Raft,
    time: { readonly clock: Clock; readonly scheduler: Scheduler },
    wake: () => void,
  ) {
    this.#raft = raft;
    this.#clock = time.clock;
    this.#scheduler = time.scheduler;
    this.#wake = wake;
  }

  /** Called after each turn. Returns true if the held commit index must be sent now. */
  afterTurn(): boolean {
    const { lastIndex, committed, hasUnsentCommit } = this.#raft;
    if (!hasUnsentCommit) this.#heldSinceMs = undefined;
    const hasMoved = lastIndex !== this.#lastIndex || committed !== this.#committed;
    if (!hasMoved && !hasUnsentCommit) return false;
    const nowMs = this.#clock.monotonicMs();
    if (lastIndex !== this.#lastIndex) {
      this.#isBusy = nowMs - this.#committedMs <= COMMIT_NOTICE_HOLD_MS;
      this.#lastIndex = lastIndex;
    }
    if (committed !== this.#committed) {
      this.#committedMs = nowMs;
      this.#committed = committed;
    }
    return hasUnsentCommit && this.#isDue(nowMs);
  }

  #isDue(nowMs: number): boolean {
    this.#heldSinceMs ??= nowMs;
    if (!this.#isBusy || nowMs - this.#heldSinceMs >= COMMIT_NOTICE_HOLD_MS) return true;
    this.#plan();
    return false;
  }

  #plan(): void {
    if (this.#isPlanned) return;
    this.#isPlanned = true;
    this.#scheduler.after(COMMIT_NOTICE_HOLD_MS, () => {
      this.#isPlanned = false;
      if (!this.#raft.hasUnsentCommit || this.#heldSinceMs === undefined) return;
      // Usually, entries have already carried the index that this timer was set for.
      if (this.#clock.monotonicMs() - this.#heldSinceMs < COMMIT_NOTICE_HOLD_MS) this.#plan();
      else this.#wake();
    });
  }
}
