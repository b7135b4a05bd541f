// One member's Raft state and its four role transitions. follower.ts, candidate.ts and leader.ts
// operate on it; RawNode hides it from code outside this folder.
//
//             election timeout              won pre-vote                 won
//   follower ------------------> preCandidate ---------> candidate ------------> leader
//      ^  ^                          |   lost, leader seen   |                     |
//      |  +--------------------------+-----------------------+                     |
//      +---- higher term, quorum silent for an election timeout, removed ----------+

import { assert, broken } from '../../lib/base/assert.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { RaftConfig } from './config.ts';
import { FalseAlarms } from './false-alarms.ts';
import { HeldProposals } from './held-proposals.ts';
import type { RaftLog } from './log.ts';
import { Members } from './members.ts';
import { type Draft, isForwardedType, mustWait, newDraft } from './messages.ts';
import { Priorities } from './priorities.ts';
import { ReadOnly } from './read-only.ts';
import type { SpilledLog } from './spilled-log.ts';
import {
  type HardState,
  type MemberId,
  type Message,
  NO_MEMBER,
  type RaftRole,
  type ReadState,
} from './types.ts';

export class RaftCore {
  readonly config: RaftConfig;
  readonly id: MemberId;
  readonly logger: Logger;
  readonly log: RaftLog;
  readonly members: Members;
  readonly readOnly: ReadOnly;
  readonly heldProposals: HeldProposals;
  readonly falseAlarms: FalseAlarms;
  readonly priorities: Priorities = new Priorities();
  spill: SpilledLog | undefined = undefined;

  role: RaftRole;
  term: number;
  vote: MemberId;
  leader: MemberId;

  /**
   * Ticks since a leader was heard from, a vote was given or, on a leader, the last quorum check.
   */
  electionElapsed: number;
  heartbeatElapsed: number;
  /** In [electionTicks, 2 * electionTicks - 1], drawn anew with every role change. */
  electionTimeout: number;

  /**
   * The leader's address refuses connections, so the rest of the election timeout is skipped.
   * Cleared by a message from a leader.
   */
  isLeaderGone: boolean;
  /** The last term in which this member campaigned without waiting for a tick. */
  immediateCampaignTerm = 0;
  /** The last term that is known to have begun with a leadership transfer. */
  transferredTerm = 0;
  /**
   * The last pre-vote ignored because the leader seemed alive, kept until its sender would retry.
   * The sender may simply have been the first to notice that the leader is down.
   */
  earlyPreVote: { readonly message: Message; ticksLeft: number } | undefined = undefined;

  /** The target of a leadership transfer. */
  transferee: MemberId;
  /** No configuration change may be proposed until this index is applied. */
  pendingConfIndex: number;
  /** Bytes proposed in this term and not handed out as committed. */
  uncommittedBytes: number;
  /** Entries or a new commit index must be sent to the members with the next Ready. */
  owesAppends: boolean;
  /** The commit index is being withheld from some member: see flushAppends. */
  hasUnsentCommit: boolean;
  /** The next Ready must send the withheld commit index. */
  isNoticeDue: boolean;
  /** Commits up to this index are broadcast immediately. */
  urgentTo: number;

  /** On a follower: the last index acknowledged to this term's leader. */
  acknowledgedTo: number;

  /** Outgoing messages for the next Ready. */
  messages: Message[];
  readStates: ReadState[];

  /** The first entry that can still be sent. */
  get oldestIndex(): number {
    return Math.min(this.log.firstIndex, this.spill?.firstIndex ?? Number.POSITIVE_INFINITY);
  }

  constructor(config: RaftConfig, log: RaftLog, hardState: HardState) {
    this.config = config;
    this.id = config.id;
    this.logger = config.logger;
    this.log = log;
    this.members = new Members({
      messages: config.maxInflightMessages,
      bytes: config.maxInflightBytes,
    });
    this.readOnly = new ReadOnly();
    this.heldProposals = new HeldProposals();
    this.falseAlarms = new FalseAlarms(config.electionTicks);
    this.role = 'follower';
    this.term = hardState.term;
    this.vote = hardState.vote;
    this.leader = NO_MEMBER;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.electionTimeout = 0;
    this.isLeaderGone = false;
    this.transferee = NO_MEMBER;
    this.pendingConfIndex = 0;
    this.uncommittedBytes = 0;
    this.owesAppends = false;
    this.hasUnsentCommit = false;
    this.isNoticeDue = false;
    this.urgentTo = 0;
    this.acknowledgedTo = 0;
    this.messages = [];
    this.readStates = [];
    this.#drawElectionTimeout();
  }

  /** This member may campaign: it votes, and its state is complete. */
  get isPromotable(): boolean {
    return this.members.isVoter(this.id) && !this.log.isInstalling;
  }

  /** True if other members' proposals can be appended here or forwarded to a leader. */
  get canPassProposals(): boolean {
    if (this.role === 'leader') return this.transferee === NO_MEMBER;
    return this.leader !== NO_MEMBER;
  }

  /**
   * Holds another member's proposal until `canPassProposals` is true or it expires. Returns false
   * if it was dropped.
   */
  holdProposal(message: Message): boolean {
    return this.heldProposals.add(message, 2 * this.config.electionTicks);
  }

  /** A quorum has an entry of this term: the commit index is as new as any earlier leader's. */
  get hasCommittedInTerm(): boolean {
    return this.log.term(this.log.committed) === this.term;
  }

  /**
   * Creates a message from this member. Forwarded requests carry no term, so they cannot change the
   * receiver's.
   */
  draft(type: number, to: MemberId): Draft {
    const term = isForwardedType(type) ? 0 : this.term;
    return newDraft(type, { to, from: this.id, term });
  }

  /** Sends `message` at once or, if it promises something, once that is durable. */
  send(message: Message): void {
    if (mustWait(message.type)) {
      this.log.durability.wait(message);
    } else {
      if (message.to === this.id) broken(`message of type ${message.type} to myself`);
      this.messages.push(message);
    }
  }

  becomeFollower(term: number, leader: MemberId): void {
    this.#reset(term);
    this.role = 'follower';
    this.leader = leader;
    this.#announce('became follower');
  }

  /** Starts a pre-vote, which changes neither term nor vote. */
  becomePreCandidate(): void {
    assert(this.role !== 'leader', 'a leader does not campaign');
    this.members.clearVotes();
    this.role = 'preCandidate';
    this.leader = NO_MEMBER;
    this.#announce('became pre-candidate');
  }

  becomeCandidate(): void {
    assert(this.role !== 'leader', 'a leader does not campaign');
    this.#reset(this.term + 1);
    this.vote = this.id;
    this.role = 'candidate';
    this.#announce('became candidate');
  }

  becomeLeader(): void {
    if (this.role !== 'candidate') broken(`${this.role} cannot become leader`);
    this.#reset(this.term);
    this.role = 'leader';
    this.leader = this.id;
    const self = this.members.find(this.id);
    if (self !== undefined) {
      self.becomeReplicate();
      self.recentActive = true;
      self.acknowledged(this.log.durability.durableTo);
    }
    // There may be a configuration change in the tail. Waiting for all of it is simpler than
    // looking.
    this.pendingConfIndex = this.log.lastIndex;
    this.#announce('became leader');
  }

  #reset(term: number): void {
    if (term !== this.term) {
      this.term = term;
      this.vote = NO_MEMBER;
    }
    this.leader = NO_MEMBER;
    this.electionElapsed = 0;
    this.heartbeatElapsed = 0;
    this.isLeaderGone = false;
    this.earlyPreVote = undefined;
    this.#drawElectionTimeout();
    this.transferee = NO_MEMBER;
    this.pendingConfIndex = 0;
    this.uncommittedBytes = 0;
    this.owesAppends = false;
    this.hasUnsentCommit = false;
    this.isNoticeDue = false;
    this.urgentTo = 0;
    this.acknowledgedTo = 0;
    this.readOnly.reset();
    this.members.clearVotes();
    const next = this.log.lastIndex + 1;
    for (const member of this.members.all) member.reset(next);
  }

  #drawElectionTimeout(): void {
    const ticks = this.config.electionTicks;
    this.electionTimeout = ticks + this.config.random(ticks);
  }

  #announce(what: string): void {
    this.logger.info(`${this.id.toString(16)} ${what} at term ${this.term}`);
  }
}
