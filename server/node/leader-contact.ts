// Tracks whether this member hears from a leader, and whether the other members can have one.
// Without a leader no proposal leaves this member, so the requests that arrive meanwhile are
// certain to have had no effect.

import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { RawNode } from '../raft/raw-node.ts';
import { type MemberId, type Message, MessageType } from '../raft/types.ts';

/**
 * A member counts as cut off after this many election timeouts without a leader. The count begins
 * half a timeout after the leader's last message, and an election begins within two.
 */
const CUT_OFF_ELECTION_TIMEOUTS = 2;

/**
 * A peer counts as leaderless for this many election timeouts after it has shown so. A voter
 * without a leader asks for votes at least once in two.
 */
const LEADERLESS_PEER_ELECTION_TIMEOUTS = 3;

/** One unbroken period without a leader. Each period is a new object. */
export interface LeaderAbsence {
  /** When the period began, on the monotonic clock. */
  readonly sinceMs: number;
  /** The period has lasted longer than an election. */
  readonly isLong: boolean;
  /**
   * The period is long, and the other members may have a leader. False while the quorum is known to
   * be lost, since no member could serve a client then.
   */
  readonly isCutOff: boolean;
}

interface TrackedAbsence extends LeaderAbsence {
  ticks: number;
  isLong: boolean;
  isCutOff: boolean;
  /** The tick at which each peer was last seen to be down or without a leader. */
  readonly leaderlessPeers: Map<MemberId, number>;
}

export interface LeaderContactDeps {
  readonly raft: Pick<RawNode, 'leader' | 'isLeaderSilent' | 'confState'>;
  readonly memberId: MemberId;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the member becomes cut off, with the time at which it lost its leader. */
  readonly onCutOff: (sinceMs: number) => void;
}

export class LeaderContact {
  readonly #deps: LeaderContactDeps;
  readonly #cutOffTicks: number;
  readonly #leaderlessPeerTicks: number;
  #absence: TrackedAbsence | undefined = undefined;

  constructor(deps: LeaderContactDeps, electionTicks: number) {
    this.#deps = deps;
    this.#cutOffTicks = Math.ceil(CUT_OFF_ELECTION_TIMEOUTS * electionTicks);
    this.#leaderlessPeerTicks = LEADERLESS_PEER_ELECTION_TIMEOUTS * electionTicks;
  }

  /** The current leaderless period, if any. Check it immediately before proposing to Raft. */
  absence(): LeaderAbsence | undefined {
    const { raft, clock, logger } = this.#deps;
    if (raft.leader === 0n || raft.isLeaderSilent) {
      this.#absence ??= {
        sinceMs: clock.monotonicMs(),
        ticks: 0,
        isLong: false,
        isCutOff: false,
        leaderlessPeers: new Map(),
      };
    } else if (this.#absence !== undefined) {
      if (this.#absence.isLong) logger.info('in contact with a leader again');
      this.#absence = undefined;
    }
    return this.#absence;
  }

  /** Notes a peer's message. A peer that asks for a vote or grants one has no leader. */
  onMessage({ type, from, reject }: Message): void {
    if (this.#absence === undefined) return;
    const isRequest = type === MessageType.preVote || type === MessageType.vote;
    const isResponse = type === MessageType.preVoteResp || type === MessageType.voteResp;
    if (isRequest || (isResponse && !reject)) this.onLeaderlessPeer(from);
  }

  /** Notes a peer that follows no leader, such as one that refuses connections. */
  onLeaderlessPeer(id: MemberId): void {
    this.#absence?.leaderlessPeers.set(id, this.#absence.ticks);
  }

  /** Updates `isCutOff`. It counts ticks, since a paused process cannot have heard a leader. */
  tick(): void {
    this.absence();
    const absence = this.#absence;
    if (absence === undefined || ++absence.ticks < this.#cutOffTicks) return;
    if (!absence.isLong) {
      absence.isLong = true;
      this.#deps.logger.warn('no contact with a leader; this member is cut off, or quorum is lost');
    }
    const wasCutOff = absence.isCutOff;
    absence.isCutOff = this.#mayOthersHaveQuorum(absence);
    if (absence.isCutOff && !wasCutOff) this.#deps.onCutOff(absence.sinceMs);
  }

  #mayOthersHaveQuorum({ ticks, leaderlessPeers }: TrackedAbsence): boolean {
    const { raft, memberId } = this.#deps;
    for (const [id, seenTick] of leaderlessPeers) {
      if (ticks - seenTick > this.#leaderlessPeerTicks) leaderlessPeers.delete(id);
    }
    const { voters } = raft.confState();
    const unknown = voters.filter((id) => id !== memberId && !leaderlessPeers.has(id));
    return 2 * unknown.length > voters.length;
  }
}
