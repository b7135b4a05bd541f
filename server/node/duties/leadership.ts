// Starts every transfer of leadership that no client has asked for. An unwell leader hands over.
// A voter with a higher --leader-priority asks for leadership, which a Go leader grants too.
// Members that announce no priority never ask, so a leader below their default hands over to them.

import type { Clock } from '../../../lib/base/clock.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import type { ReadListener } from '../read/read-index.ts';
import { type Candidate, chooseSuccessor, type TransferReason } from './successor.ts';

/** Election timeouts for which a member must be current before priority makes it the leader. */
const PRIORITY_STEADY_POLLS = 10;
/**
 * Lets a better candidate finish its transfer first, although members look at different moments.
 */
const PRIORITY_POLLS_PER_RANK = 3;
/**
 * Priority leaves a deliberate transfer alone for this long: enough to defragment or stop a member.
 */
const PRIORITY_YIELD_MS = 5 * 60_000;

/**
 * The first and the longest wait before a transfer is repeated. The wait doubles, since a transfer
 * pauses writes and extends all leases. A link that keeps failing, or a load that slows down
 * whoever leads, then costs one election an hour.
 */
const TRANSFER_BACKOFF_MS = {
  leaving: [0, 0],
  stalled: [0, 0],
  damaged: [1000, 30_000],
  short: [5000, 30_000],
  slow: [300_000, 3_600_000],
  priority: [60_000, 3_600_000],
} as const;

const MESSAGES: Readonly<Record<TransferReason, string>> = {
  leaving: 'leadership transfer starting',
  stalled: 'handing over leadership because the disk is stalled',
  damaged: 'handing over leadership because the store is damaged',
  short: 'handing over leadership because the disk is nearly full',
  slow: 'handing over leadership because the disk is slow',
  priority: 'moving leadership to a member of higher priority',
};

export interface LeadershipDeps {
  readonly memberId: bigint;
  readonly raft: RawNode;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly readIndex: (listener: ReadListener) => void;
}

export class Leadership {
  readonly #deps: LeadershipDeps;
  /** For each candidate, the consecutive polls of this term at which it was current. */
  #steadyPolls: Map<bigint, number> = new Map();
  /** The last transfer for each reason and member, and the wait before another. */
  readonly #attempts: Map<string, { readonly atMs: number; readonly waitMs: number }> = new Map();
  #term = 0;
  /** The last leader that this member knew of. */
  #leader = 0n;
  #yieldUntilMs = Number.NEGATIVE_INFINITY;
  /** The commit index at the previous poll. */
  #committed = 0;
  #read = { isAnswered: false };

  constructor(deps: LeadershipDeps) {
    this.#deps = deps;
  }

  /** `leader` is 0n while there is none. */
  onLeaderChanged(leader: bigint): void {
    if (leader === 0n) return;
    const { raft, clock } = this.#deps;
    const before = this.#leader;
    this.#leader = leader;
    if (!raft.isTransferredTerm) this.#yieldUntilMs = Number.NEGATIVE_INFINITY;
    // Somebody chose this leader: move-leader, a roll, or a leader whose disk hangs. A move to a
    // higher priority is no such choice, and must not hold up a still higher one.
    else if (before !== 0n && raft.priorities.of(leader) <= raft.priorities.of(before)) {
      this.#yieldUntilMs = clock.monotonicMs() + PRIORITY_YIELD_MS;
    }
  }

  /** Returns the successor, if a transfer has started. */
  transfer(reason: TransferReason, candidates: readonly Candidate[]): bigint | undefined {
    const { memberId, raft, logger } = this.#deps;
    const id = chooseSuccessor(reason, candidates);
    if (id === undefined) return undefined;
    if (!this.#takeAttempt(reason, reason === 'priority' ? id : memberId)) return undefined;
    logger[reason === 'priority' || reason === 'leaving' ? 'info' : 'warn'](MESSAGES[reason], {
      'current-leader-member-id': raft.leader.toString(16),
      'transferee-member-id': id.toString(16),
    });
    return raft.transferLeadership(id) ? id : undefined;
  }

  /** To be called once per election timeout. `isFit`: this member's fitness is the best. */
  followPriority(isFit: boolean): void {
    const { raft, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (raft.currentTerm !== this.#term) {
      this.#term = raft.currentTerm;
      this.#steadyPolls.clear();
    }
    const current = raft.role === 'leader' ? this.#currentPeers() : this.#currentSelf(isFit);
    this.#committed = raft.committed;
    this.#steadyPolls = new Map(current.map((id) => [id, (this.#steadyPolls.get(id) ?? 0) + 1]));
    if (nowMs < this.#yieldUntilMs) return;
    for (const [id, polls] of this.#steadyPolls) {
      // Better candidates go first, so that leadership moves once.
      if (polls < PRIORITY_STEADY_POLLS + PRIORITY_POLLS_PER_RANK * raft.rankOf(id)) continue;
      const steady = { id, priority: raft.priorities.of(id), isCurrent: true, lagCount: 0 };
      if (this.transfer('priority', [{ ...steady, fitness: 'fit' }]) !== undefined) return;
    }
  }

  /**
   * Whether a peer's request for leadership may proceed. The leader backs off too, because a member
   * that crashes whenever it leads forgets its own attempts.
   */
  admits(id: bigint): boolean {
    const { raft } = this.#deps;
    if (raft.role !== 'leader' || !this.#outranksLeader(id)) return true;
    // The request would cancel a transfer that is under way.
    return raft.leadingTerm !== 0 && this.#takeAttempt('priority', id);
  }

  /**
   * A linearizable read proves that this member has caught up, and that its link works both ways.
   */
  #currentSelf(isFit: boolean): readonly bigint[] {
    const { memberId, raft, readIndex } = this.#deps;
    const { isAnswered } = this.#read;
    const read = { isAnswered: false };
    this.#read = read;
    if (!isFit || raft.leader === 0n || !this.#outranksLeader(memberId)) return [];
    readIndex({
      onReadable: (error) => {
        read.isAnswered = error === undefined;
      },
    });
    return isAnswered ? [memberId] : [];
  }

  #currentPeers(): readonly bigint[] {
    const { raft } = this.#deps;
    if (raft.leadingTerm === 0) return [];
    return raft
      .status()
      .members.filter(({ state, match }) => state === 'replicate' && match >= this.#committed)
      .map(({ id }) => id)
      .filter((id) => !raft.priorities.has(id) && this.#outranksLeader(id));
  }

  #outranksLeader(id: bigint): boolean {
    const { priorities, leader } = this.#deps.raft;
    if (priorities.of(id) <= priorities.of(leader)) return false;
    return this.#deps.raft.confState().voters.includes(id);
  }

  /** Records an attempt, or returns false during the backoff for this reason and member. */
  #takeAttempt(reason: TransferReason, id: bigint): boolean {
    const [firstMs, longestMs] = TRANSFER_BACKOFF_MS[reason];
    const nowMs = this.#deps.clock.monotonicMs();
    const { atMs = -Infinity, waitMs = 0 } = this.#attempts.get(`${reason} ${id}`) ?? {};
    if (nowMs - atMs < waitMs) return false;
    const nextMs = nowMs - atMs > waitMs + longestMs ? firstMs : Math.min(2 * waitMs, longestMs);
    this.#attempts.set(`${reason} ${id}`, { atMs: nowMs, waitMs: nextMs });
    return true;
  }
}
