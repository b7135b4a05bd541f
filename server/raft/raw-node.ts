// The interface of the consensus core: inputs are method calls, and all output is a `Ready`. It has
// no clock, disk, network or randomness of its own, so the same calls produce the same Readys.
//
// The cycle and its order are described at `Ready` in types.ts. Idea: etcd-io/raft, RawNode with
// asynchronous writes.

import { broken } from '../../lib/base/assert.ts';
import { applyChange } from './conf-change.ts';
import { type RaftConfig, type RaftOptions, resolveConfig } from './config.ts';
import { RaftCore } from './core.ts';
import { leaderGone, maybeCampaign, recordVote, turnOf } from './election.ts';
import {
  configurationChanged,
  handleSnapshotStatus,
  handleUnreachable,
  proposeCommands,
  proposeEntries,
  selfPersisted,
  transferTo,
} from './leader.ts';
import { ENTRY_OVERHEAD_BYTES } from './limits.ts';
import { RaftLog } from './log.ts';
import type { MemoryLog } from './memory-log.ts';
import { unplacedEntry } from './messages.ts';
import type { Priorities } from './priorities.ts';
import { takeRead } from './reads.ts';
import { renewMember } from './renewal.ts';
import { broadcastHeartbeat, flushAppends, streamedIndex } from './replication.ts';
import { type InitialState, recoverHardState } from './restart.ts';
import type { SpilledLog } from './spilled-log.ts';
import { type RaftStatus, statusOf } from './status.ts';
import { stepMessage } from './step.ts';
import type { StepResult } from './step-result.ts';
import { tickCore } from './tick.ts';
import {
  type ConfChange,
  type ConfState,
  type Entry,
  EntryType,
  type HardState,
  type MemberId,
  type Message,
  MessageType,
  NO_MEMBER,
  type ProposeResult,
  type ReadIndexResult,
  type ReadState,
  type Ready,
  type SoftState,
} from './types.ts';

/** Memory per entry excluding its data: the object, its byte view and its slot in the log. */
export const ENTRY_MEMORY_BYTES = 200;

const NO_LEADER: ProposeResult & ReadIndexResult = { kind: 'dropped', reason: 'noLeader' };
const TOO_MANY_READS: ReadIndexResult = { kind: 'dropped', reason: 'tooManyReads' };
const ACCEPTED: ProposeResult & ReadIndexResult = { kind: 'accepted' };
const NO_MESSAGES: readonly Message[] = [];
const NO_READ_STATES: readonly ReadState[] = [];

export class RawNode {
  readonly #core: RaftCore;
  #softState: SoftState;
  /** As of the last Ready that carried one. */
  #hardState: HardState;
  /** The commit index as of the last Ready with `mustSync`. */
  #syncedCommit: number;
  #lastToken: number;
  #persistedToken: number;

  /**
   * `log` is the member's log as read from disk. From now on Raft appends to it and truncates it.
   */
  constructor(options: RaftOptions, log: MemoryLog, initial: InitialState) {
    const config: RaftConfig = resolveConfig(options);
    const hardState = recoverHardState(log, initial);
    const position = { committed: hardState.commit, applied: initial.applied };
    this.#core = new RaftCore(config, new RaftLog(log, position), hardState);
    this.#core.members.restore(initial.confState, log.lastIndex + 1);
    this.#softState = { leader: NO_MEMBER, role: 'follower' };
    this.#hardState = initial.hardState;
    this.#syncedCommit = initial.hardState.commit;
    this.#lastToken = 0;
    this.#persistedToken = 0;
  }

  // ---- inputs

  /** One tick of time has passed. */
  tick(): void {
    tickCore(this.#core);
  }

  /** Handles a message from another member. Invalid messages are ignored. */
  step(message: Message): StepResult {
    return stepMessage(this.#core, message);
  }

  /** Proposes a batch of commands, which is accepted, forwarded or dropped as a whole. */
  propose(batch: readonly Uint8Array[]): ProposeResult {
    if (batch.length === 0) return ACCEPTED;
    if (this.#core.role === 'leader') return proposeCommands(this.#core, batch);
    return this.#passOnProposal(batch.map((data) => unplacedEntry(EntryType.normal, data)));
  }

  /**
   * Proposes a configuration change in its encoded form. With another one pending it becomes an
   * empty entry.
   */
  proposeConfChange(data: Uint8Array): ProposeResult {
    const entries = [unplacedEntry(EntryType.confChange, data)];
    if (this.#core.role === 'leader') return proposeEntries(this.#core, entries);
    return this.#passOnProposal(entries);
  }

  /** Starts an election now, if this member may. */
  campaign(): void {
    maybeCampaign(this.#core, this.#core.config.preVote ? 'preElection' : 'election');
  }

  /**
   * Asks for an index from which reads are linearizable; the answer is a ReadState with the same
   * context.
   */
  readIndex(context: Uint8Array): ReadIndexResult {
    const core = this.#core;
    const entries = [unplacedEntry(EntryType.normal, context)];
    if (core.role === 'leader') {
      return takeRead(core, { from: core.id, entries }) ? ACCEPTED : TOO_MANY_READS;
    }
    if (core.leader === NO_MEMBER) return NO_LEADER;
    const message = core.draft(MessageType.readIndex, core.leader);
    message.entries = entries;
    core.send(message);
    return ACCEPTED;
  }

  /** Hands leadership to `to`, or asks the leader to. False when that cannot be tried. */
  transferLeadership(to: MemberId): boolean {
    const core = this.#core;
    if (core.role === 'leader') {
      const member = core.members.find(to);
      if (member === undefined || member.isLearner) return false;
      transferTo(core, member);
      return true;
    }
    if (core.leader === NO_MEMBER) return false;
    const message = core.draft(MessageType.transferLeader, core.leader);
    // The wire format carries the transferee in `from`.
    message.from = to;
    core.send(message);
    return true;
  }

  /**
   * Replaces the state of member `id`, which is corrupt despite a correct log, with the leader's.
   * Returns false if that cannot be attempted now.
   */
  resendSnapshot(id: MemberId): boolean {
    return renewMember(this.#core, id);
  }

  /**
   * Applies a committed configuration change (node id 0 if it was refused) and returns the new
   * configuration.
   */
  applyConfChange(change: ConfChange): ConfState {
    const core = this.#core;
    applyChange(core.members, change, Math.max(core.log.lastIndex, 1));
    if (core.role === 'leader') configurationChanged(core);
    return core.members.confState();
  }

  /** True while a commit index is held to be piggybacked on entries. `sendCommit` sends it. */
  get hasUnsentCommit(): boolean {
    return this.#core.hasUnsentCommit;
  }

  /** Sends the held commit index without entries. Called when proposals pause. */
  sendCommit(): void {
    if (!this.#core.hasUnsentCommit) return;
    this.#core.isNoticeDue = true;
    this.#core.owesAppends = true;
  }

  /** Messages to `id` are being lost. */
  reportUnreachable(id: MemberId): void {
    handleUnreachable(this.#core, id);
  }

  /** Reports that `id` is not listening: its process has exited or its host refuses connections. */
  reportGone(id: MemberId): void {
    leaderGone(this.#core, id);
  }

  /** A connection to `id` was established. `incarnation` identifies its process, or is empty. */
  reportConnected(id: MemberId, incarnation: string): void {
    if (!this.#core.falseAlarms.connected(id, incarnation)) return;
    this.#core.logger.warn(
      `${id.toString(16)} refused connections but is still running; suspending fast failover`,
    );
  }

  /** The snapshot sent to `id` was delivered, or not. */
  reportSnapshot(id: MemberId, delivered: boolean): void {
    handleSnapshotStatus(this.#core, id, delivered);
  }

  // ---- the Ready cycle

  /** True if `ready` would return any work. */
  hasReady(): boolean {
    const core = this.#core;
    const log = core.log;
    return (
      core.messages.length > 0 ||
      this.#canReleaseProposals() ||
      log.hasNewEntries ||
      log.hasNewCommitted ||
      core.owesAppends ||
      core.readStates.length > 0 ||
      core.readOnly.needsRound ||
      log.durability.hasWaiting ||
      log.hasNewSnapshot ||
      this.#isHardStateNew() ||
      core.role !== this.#softState.role ||
      core.leader !== this.#softState.leader
    );
  }

  /** Takes everything that became due since the last call. */
  ready(): Ready {
    const core = this.#core;
    const log = core.log;
    if (this.#canReleaseProposals()) {
      for (const message of core.heldProposals.takeAll()) stepMessage(core, message);
    }
    if (core.role === 'leader') {
      flushAppends(core);
      if (core.readOnly.needsRound) broadcastHeartbeat(core);
    }
    const token = ++this.#lastToken;
    const softState = this.#takeSoftState();
    const hardState = this.#isHardStateNew() ? this.#currentHardState() : undefined;
    const snapshot = log.takeSnapshot();
    const entries = log.newEntries();
    const committed = log.takeCommitted();
    const mustSync =
      entries.length > 0 ||
      snapshot !== undefined ||
      core.term !== this.#hardState.term ||
      core.vote !== this.#hardState.vote ||
      // In a two-member cluster the removed member soon stops, so the other could not relearn this
      // commit from it.
      (core.log.committed > this.#syncedCommit && committed.some(isConfChange));
    if (mustSync) this.#syncedCommit = core.log.committed;
    const free = log.durability.handOut(token, log.lastIndex, mustSync);
    for (const message of free) this.#release(message);
    this.#reduceUncommitted(committed);
    if (hardState !== undefined) this.#hardState = hardState;
    // What a Ready holds must not change after it was handed out, so the lists raft fills are never
    // shared.
    let messages = NO_MESSAGES;
    if (core.messages.length > 0) {
      messages = core.messages;
      core.messages = [];
    }
    let readStates = NO_READ_STATES;
    if (core.readStates.length > 0) {
      readStates = core.readStates;
      core.readStates = [];
    }
    return {
      token,
      softState,
      hardState,
      entries,
      snapshot,
      messages,
      committed,
      readStates,
      mustSync,
    };
  }

  /**
   * Everything handed out by Readys up to `token` is durable. Readys without mustSync may be left
   * out.
   */
  persisted(token: number): void {
    if (token < this.#persistedToken || token > this.#lastToken) {
      broken(`persisted(${token}) after ${this.#persistedToken}, handed out ${this.#lastToken}`);
    }
    this.#persistedToken = token;
    const core = this.#core;
    const freed = core.log.durability.persisted(token);
    for (const message of freed) this.#release(message);
    if (core.role === 'leader') selfPersisted(core, core.log.durability.durableTo);
  }

  /** The state machine has everything up to `index`; for a snapshot: it is installed. */
  applied(index: number): void {
    this.#core.log.appliedTo(index);
  }

  // ---- the log

  /**
   * Deletes entries up to `index`, which must be applied. Members that still need them get a
   * snapshot, unless they are `spilled`.
   */
  compact(index: number, spilled: boolean = false): void {
    const { log, spill } = this.#core;
    if (index > log.applied) broken(`compact to ${index}, applied ${log.applied}`);
    if (!spilled) spill?.clear();
    else if (index >= log.firstIndex) {
      spill?.add(log.term(log.firstIndex - 1), log.memory.slice(log.firstIndex, index + 1));
    }
    log.memory.compact(index);
  }

  get spill(): SpilledLog | undefined {
    return this.#core.spill;
  }

  set spill(spill: SpilledLog | undefined) {
    this.#core.spill = spill;
  }

  /** Like `firstIndex`, with the spilled entries. */
  get oldestIndex(): number {
    return this.#core.oldestIndex;
  }

  get firstIndex(): number {
    return this.#core.log.firstIndex;
  }

  /** Memory of the entries that cannot be handed out for applying until a snapshot is installed. */
  get blockedBytes(): number {
    return this.#core.log.isInstalling ? this.logBytes : 0;
  }

  /** Memory used by the log's entries. */
  get logBytes(): number {
    const { dataBytes, firstIndex, lastIndex } = this.#core.log.memory;
    return dataBytes + (lastIndex - firstIndex + 1) * ENTRY_MEMORY_BYTES;
  }

  /** The lowest match index among members in state replicate; Infinity on a non-leader. */
  get streamedIndex(): number {
    return this.#core.role === 'leader' ? streamedIndex(this.#core) : Number.POSITIVE_INFINITY;
  }

  get lastIndex(): number {
    return this.#core.log.lastIndex;
  }

  /** The term of the entry at `index`, or UNKNOWN_TERM (-1). */
  term(index: number): number {
    return this.#core.log.term(index);
  }

  /** The configuration in force, as of the last applied change. */
  confState(): ConfState {
    return this.#core.members.confState();
  }

  /** Index up to which the log is committed. */
  get committed(): number {
    return this.#core.log.committed;
  }

  /** Index up to which the log is on this member's disk. */
  get durableIndex(): number {
    return this.#core.log.durability.durableTo;
  }

  /** The token of the oldest Ready that waits for the disk; 0 without one. */
  get unsyncedToken(): number {
    return this.#core.log.durability.oldestToken;
  }

  /** A follower has not heard from its leader for half an election timeout. */
  get isLeaderSilent(): boolean {
    const { role, electionElapsed, config } = this.#core;
    return role === 'follower' && 2 * electionElapsed >= config.electionTicks;
  }

  get priorities(): Priorities {
    return this.#core.priorities;
  }

  /** How many voters come before `id` as the leader's successor. */
  rankOf(id: MemberId): number {
    return turnOf(this.#core, id);
  }

  /** This member saw the current term begin with a leadership transfer. */
  get isTransferredTerm(): boolean {
    return this.#core.transferredTerm === this.#core.term;
  }

  get currentTerm(): number {
    return this.#core.term;
  }

  /** The term this member leads in; 0 when it does not lead, or is handing leadership over. */
  get leadingTerm(): number {
    const { role, transferee, term } = this.#core;
    return role === 'leader' && transferee === NO_MEMBER ? term : 0;
  }

  get role(): SoftState['role'] {
    return this.#core.role;
  }

  get leader(): MemberId {
    return this.#core.leader;
  }

  status(): RaftStatus {
    return statusOf(this.#core);
  }

  // ---- internals

  /** Sends a message whose state is now durable, or counts it if it is this member's own vote. */
  #release(message: Message): void {
    const core = this.#core;
    if (message.to !== core.id) {
      core.messages.push(message);
    } else if (core.role === 'candidate' && message.term === core.term) {
      recordVote(core, core.id, true);
    }
  }

  /** Forwards a proposal in messages of bounded size. */
  #passOnProposal(entries: readonly Entry[]): ProposeResult {
    const core = this.#core;
    if (core.leader === NO_MEMBER) return NO_LEADER;
    const limit = core.config.maxSizePerMessageBytes;
    let from = 0;
    let bytes = 0;
    for (let to = 0; to <= entries.length; to++) {
      const entry = entries[to];
      const size = entry === undefined ? 0 : entry.data.length + ENTRY_OVERHEAD_BYTES;
      if (entry === undefined || (to > from && bytes + size > limit)) {
        const message = core.draft(MessageType.prop, core.leader);
        message.entries = entries.slice(from, to);
        core.send(message);
        from = to;
        bytes = 0;
      }
      bytes += size;
    }
    return ACCEPTED;
  }

  #canReleaseProposals(): boolean {
    return !this.#core.heldProposals.isEmpty && this.#core.canPassProposals;
  }

  #isHardStateNew(): boolean {
    const core = this.#core;
    const last = this.#hardState;
    return core.log.committed !== last.commit || core.term !== last.term || core.vote !== last.vote;
  }

  #currentHardState(): HardState {
    const core = this.#core;
    return { term: core.term, vote: core.vote, commit: core.log.committed };
  }

  #takeSoftState(): SoftState | undefined {
    const core = this.#core;
    const last = this.#softState;
    if (core.role === last.role && core.leader === last.leader) return undefined;
    this.#softState = { leader: core.leader, role: core.role };
    if (core.leader !== last.leader) this.#logLeader(last.leader);
    return this.#softState;
  }

  /** etcd: raft/node.go, the lines people grep for. */
  #logLeader(before: MemberId): void {
    const core = this.#core;
    const self = core.id.toString(16);
    const old = before.toString(16);
    const now = core.leader.toString(16);
    if (core.leader === NO_MEMBER) {
      core.logger.info(`raft.node: ${self} lost leader ${old} at term ${core.term}`);
    } else if (before === NO_MEMBER) {
      core.logger.info(`raft.node: ${self} elected leader ${now} at term ${core.term}`);
    } else {
      core.logger.info(
        `raft.node: ${self} changed leader from ${old} to ${now} at term ${core.term}`,
      );
    }
  }

  /** Subtracts this term's committed entries from the uncommitted bytes. */
  #reduceUncommitted(committed: readonly Entry[]): void {
    const core = this.#core;
    if (core.uncommittedBytes === 0) return;
    let bytes = 0;
    for (const entry of committed) if (entry.term === core.term) bytes += entry.data.length;
    core.uncommittedBytes -= bytes;
  }
}

function isConfChange(entry: Entry): boolean {
  return entry.type === EntryType.confChange;
}
