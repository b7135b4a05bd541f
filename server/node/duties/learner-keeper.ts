// Decides, on the leader, to promote caught-up learners and to replace failed voters with standby
// learners. In etcd both are manual. The caller executes one decision at a time.
//
// This extension is off by default. Its only state is how long each condition has lasted, so a new
// leader reaches the same decisions and finishes an interrupted replacement:
//
//   voters A B C, learner D; C silent for the time set -> promote D -> voters A B C D, C silent, an even number of voters
//                                                       -> remove C  -> voters A B D

export interface LearnerKeeperOptions {
  /** A learner at most this many entries behind the leader's log counts as caught up. */
  readonly lagEntriesMax: number;
  /** Promote a learner that has been caught up for this long; 0: never. */
  readonly promoteAfterMs: number;
  /** Replace a voter that has been silent for this long; 0: never. */
  readonly replaceAfterMs: number;
}

/** The leader's view of one member. */
export interface MemberView {
  readonly id: bigint;
  readonly isLearner: boolean;
  /** Last entry known to be on its disk. */
  readonly match: number;
  /** The member is currently responding. */
  readonly isActive: boolean;
}

export type LearnerDecision =
  | { readonly kind: 'promote'; readonly id: bigint; readonly reason: 'caughtUp' | 'standby' }
  | { readonly kind: 'remove'; readonly id: bigint };

export class LearnerKeeper {
  readonly #options: LearnerKeeperOptions;
  /** Since when a learner has been caught up. */
  readonly #caughtUpSinceMs: Map<bigint, number> = new Map();
  /** Since when a voter has been silent. */
  readonly #silentSinceMs: Map<bigint, number> = new Map();

  constructor(options: LearnerKeeperOptions) {
    this.#options = options;
  }

  get isOff(): boolean {
    return this.#options.promoteAfterMs === 0 && this.#options.replaceAfterMs === 0;
  }

  /** Discards observations, which become stale while this member is not the leader. */
  reset(): void {
    this.#caughtUpSinceMs.clear();
    this.#silentSinceMs.clear();
  }

  /** The next action, if any. `members` includes the leader. */
  decide(
    nowMs: number,
    lastIndex: number,
    members: readonly MemberView[],
  ): LearnerDecision | undefined {
    this.#observe(nowMs, lastIndex, members);
    return this.#replace(nowMs, members) ?? this.#promote(nowMs, members);
  }

  #observe(nowMs: number, lastIndex: number, members: readonly MemberView[]): void {
    const learners = new Set<bigint>();
    const silent = new Set<bigint>();
    for (const { id, isLearner, match, isActive } of members) {
      const isCaughtUp = isActive && lastIndex - match <= this.#options.lagEntriesMax;
      if (isLearner && isCaughtUp) learners.add(id);
      if (!isLearner && !isActive) silent.add(id);
    }
    track(this.#caughtUpSinceMs, learners, nowMs);
    track(this.#silentSinceMs, silent, nowMs);
  }

  #replace(nowMs: number, members: readonly MemberView[]): LearnerDecision | undefined {
    const { replaceAfterMs } = this.#options;
    if (replaceAfterMs === 0) return undefined;
    const failed = longest(this.#silentSinceMs, nowMs, replaceAfterMs);
    if (failed === undefined) return undefined;
    const voters = members.filter((member) => !member.isLearner);
    const healthy = voters.filter((member) => member.isActive).length;
    // With an even number of voters, remove the silent one if the rest form a quorum.
    if (voters.length % 2 === 0) {
      return healthy >= quorum(voters.length - 1) ? { kind: 'remove', id: failed } : undefined;
    }
    const standby = longest(this.#caughtUpSinceMs, nowMs, 0);
    if (standby === undefined || healthy + 1 < quorum(voters.length + 1)) return undefined;
    return { kind: 'promote', id: standby, reason: 'standby' };
  }

  #promote(nowMs: number, members: readonly MemberView[]): LearnerDecision | undefined {
    const { promoteAfterMs } = this.#options;
    if (promoteAfterMs === 0) return undefined;
    const id = longest(this.#caughtUpSinceMs, nowMs, promoteAfterMs);
    if (id === undefined) return undefined;
    const voters = members.filter((member) => !member.isLearner);
    const healthy = voters.filter((member) => member.isActive).length;
    if (healthy + 1 < quorum(voters.length + 1)) return undefined;
    return { kind: 'promote', id, reason: 'caughtUp' };
  }
}

function quorum(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/** Records the start time of new ids and deletes absent ones. */
function track(since: Map<bigint, number>, present: ReadonlySet<bigint>, nowMs: number): void {
  for (const id of since.keys()) if (!present.has(id)) since.delete(id);
  for (const id of present) if (!since.has(id)) since.set(id, nowMs);
}

/** The id tracked longest, if for at least `atLeastMs`. */
function longest(
  since: ReadonlyMap<bigint, number>,
  nowMs: number,
  atLeastMs: number,
): bigint | undefined {
  let found: bigint | undefined;
  let foundMs = Number.POSITIVE_INFINITY;
  for (const [id, sinceMs] of since) {
    if (nowMs - sinceMs >= atLeastMs && sinceMs < foundMs) {
      found = id;
      foundMs = sinceMs;
    }
  }
  return found;
}
