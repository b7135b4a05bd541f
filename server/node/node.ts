// A running member: combines Raft, the store, leases and alarms to serve requests. This file wires
// the components together, manages their lifecycle, and decides refusals and timeouts.

import { uint64Bytes } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Cancel } from '../../lib/process/scheduler.ts';
import { decodeConfChange } from '../../lib/proto/gen/raft.ts';
import { encodeRaftRequest } from '../../lib/proto/hot.ts';
import { PayloadField, type PayloadFieldNumber } from '../../lib/proto/payload-field.ts';
import { Applier } from '../apply/applier.ts';
import { decodeCommand, withEtcdPayload } from '../apply/command.ts';
import type { ApplyOutcome } from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import { ignored, type StepResult } from '../raft/step-result.ts';
import {
  type ConfChange,
  type Entry,
  type Message,
  MessageType,
  type SoftState,
} from '../raft/types.ts';
import type { Proposer, RaftView } from './api.ts';
import { AppendBrake } from './append-brake.ts';
import { ApplyQueue } from './apply-queue.ts';
import { type ConfChangeDone, ConfChanges } from './conf-changes.ts';
import { Leadership } from './duties/leadership.ts';
import type { SnapshotKeeper } from './duties/snapshot-keeper.ts';
import { EntryApplier } from './entry-applier.ts';
import { LeaderContact } from './leader-contact.ts';
import { LeaseKeeper } from './lease/lease-keeper.ts';
import { LeaseProposer } from './lease/lease-proposer.ts';
import { REQUEST_TIMEOUT_BASE_MS } from './limits.ts';
import type { NodeDeps, NodeOptions } from './node-deps.ts';
import { ForeignProposals } from './propose/foreign-proposals.ts';
import { NoSpaceAlarm } from './propose/no-space-alarm.ts';
import { ProposalScreen } from './propose/proposal-screen.ts';
import { type Caller, Proposal, type ProposalListener, Proposals } from './propose/proposals.ts';
import { RequestIdGenerator } from './propose/request-id.ts';
import { WritePacer } from './propose/write-pacer.ts';
import { ReadIndexQueue, type ReadListener } from './read/read-index.ts';
import { SlicedReads } from './read/sliced-reads.ts';
import { ReadyLoop } from './ready-loop.ts';
import { SlowRequests } from './slow-requests.ts';
import { SnapshotInstalls } from './snapshot-installs.ts';
import { StallGuard } from './stall-guard.ts';
import { StoreCommits } from './store-commits.ts';
import { Background } from './work/background.ts';

/**
 * etcd: server.go maxGapBetweenApplyAndCommitIndex. More than this and new requests are refused.
 */
const APPLY_LAG_MAX = 5000;

/**
 * etcd: maxPriorityGap. The higher limit for requests that free resources, with feature gate
 * PriorityRequest.
 */
const PRIORITY_APPLY_LAG_MAX = 10_000;

export class Node implements Proposer {
  readonly background: Background;
  readonly applier: Applier;
  readonly slow: SlowRequests;
  readonly stalls: StallGuard;
  readonly leadership: Leadership;
  readonly contact: LeaderContact;
  readonly ids: RequestIdGenerator;
  readonly screen: ProposalScreen;
  readonly #deps: NodeDeps;
  readonly #options: NodeOptions;
  readonly #requestTimeoutMs: number;
  readonly #proposals: Proposals = new Proposals(() => this.#deps.metrics.proposalsFailed.inc());
  readonly #pacer: WritePacer;
  readonly #foreign: ForeignProposals;
  readonly #reads: ReadIndexQueue;
  readonly #entries: EntryApplier;
  readonly #queue: ApplyQueue;
  readonly #answers: SlicedReads;
  readonly #commits: StoreCommits;
  readonly #loop: ReadyLoop;
  readonly #leases: LeaseKeeper;
  readonly #snapshots: SnapshotKeeper;
  readonly #confChanges: ConfChanges;
  readonly #noSpace: NoSpaceAlarm;
  #softState: SoftState = { leader: 0n, role: 'follower' };
  /** When this member last became the leader, on the monotonic clock. */
  #electedMs = Number.NEGATIVE_INFINITY;
  /** The last term whose first entry was applied here while it was current. */
  #startedTerm = 0;
  /** The term whose leader fell silent; 0 while the leader is heard. */
  #silentTerm = 0;
  #cancelTicks: Cancel | undefined = undefined;
  #isStopped = false;

  constructor(deps: NodeDeps, options: NodeOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#requestTimeoutMs = REQUEST_TIMEOUT_BASE_MS + 2 * options.electionTimeoutMs;
    this.ids = new RequestIdGenerator(deps.memberId, deps.clock.wallMs());
    this.background = new Background(deps.store, deps, options, () => this.#commits.commitAll());
    this.applier = this.#createApplier();
    this.#foreign = new ForeignProposals({ ...deps, applier: this.applier });
    this.#reads = this.#createReads();
    this.contact = new LeaderContact(
      { ...deps, onCutOff: (sinceMs) => this.#reads.failAskedBefore(sinceMs) },
      options.electionTimeoutMs / options.heartbeatIntervalMs,
    );
    const isLeaderless = (): boolean => this.contact.absence() !== undefined;
    this.#pacer = new WritePacer({
      ...deps,
      bytesMax: (options.proposalBytesMax ?? Number.POSITIVE_INFINITY) / 2,
      requestTimeoutMs: this.#requestTimeoutMs,
      lag: deps.store.watchHub.lag,
      voterCount: () => deps.raft.confState().voters.length,
      propose: (proposal, listener) => this.#propose(proposal, listener),
    });
    this.screen = new ProposalScreen({
      ...deps,
      applier: this.applier,
      isStopped: () => this.#isStopped,
      isLeaderless,
      readIndex: (listener) => this.readIndex(listener),
      propose: (proposal, listener) => this.#pacer.submit(proposal, listener),
    });
    this.#answers = new SlicedReads(deps.store, deps);
    this.#entries = this.#createEntryApplier();
    this.#commits = new StoreCommits(this.#entries, deps, options);
    this.stalls = new StallGuard(
      { ...deps, failRequests: (error) => this.#failRequests(error) },
      options.heartbeatIntervalMs,
      options.electionTimeoutMs,
    );
    this.leadership = new Leadership({ ...deps, readIndex: (read) => this.readIndex(read) });
    const leaseTime = { clock: this.stalls.leaseClock, scheduler: deps.scheduler };
    const proposer = new LeaseProposer(this, deps);
    this.#leases = new LeaseKeeper(deps.lessor, leaseTime, options.electionTimeoutMs, proposer);
    this.#snapshots = deps.snapshots;
    this.#confChanges = new ConfChanges((data) => deps.raft.proposeConfChange(data), isLeaderless);
    this.#noSpace = new NoSpaceAlarm({
      ...deps,
      node: this,
      quotaBytes: options.quotaBytes,
      isRaised: () => this.applier.hasNoSpace,
    });
    this.slow = new SlowRequests(options.warningApplyMs, deps.logger, deps.metrics.slowApplies);
    this.#queue = this.#createApplyQueue();
    this.#loop = this.#createLoop();
  }

  // ---- lifecycle

  /**
   * Begins to tick. A member that is the only voter leads at once instead of waiting for an
   * election timeout.
   */
  start(): void {
    const { raft, memberId, scheduler } = this.#deps;
    this.#cancelTicks = scheduler.every(this.#options.heartbeatIntervalMs, () => this.#tick());
    this.background.compact();
    this.#loop.run();
    // A member cannot campaign until it has applied all committed membership changes.
    this.#queue.whenEmpty(() => {
      const { voters } = raft.confState();
      if (voters.length === 1 && voters[0] === memberId) raft.campaign();
      this.#loop.wake();
    });
  }

  /** Fails pending requests, stops the loop and commits the applied entries. */
  stop(): void {
    if (this.#isStopped) return;
    this.halt();
    this.#commits.stop();
  }

  /** Like `stop`, but without committing, because a partial entry may be staged. */
  halt(): void {
    this.#isStopped = true;
    this.#cancelTicks?.();
    this.#leases.stop();
    this.background.stop();
    this.#loop.stop();
    this.#queue.stop();
    this.#snapshots.stop();
    this.#failRequests(new EtcdError('stopped'));
  }

  #failRequests(error: EtcdError): void {
    this.#pacer.releaseAll();
    this.#proposals.failAll(error);
    this.#reads.failAll(error);
    this.#confChanges.failAll(error);
  }

  // ---- requests

  prepare(field: PayloadFieldNumber, raw: Uint8Array, identity?: Identity): Proposal {
    const suffix = this.ids.nextSuffix();
    const request = encodeRaftRequest(field, raw, {
      idHigh: this.ids.high32(suffix),
      idLow: suffix >>> 0,
      username: identity === undefined ? '' : identity.name,
      authRevision: identity === undefined ? 0 : identity.revision,
    });
    const data = field === PayloadField.tenantChange ? withEtcdPayload(request) : request;
    return new Proposal(data, decodeCommand(data), suffix, identity);
  }

  submit(proposal: Proposal, listener: ProposalListener): void {
    const refusal = this.#refusal(proposal);
    if (refusal !== undefined) {
      listener.onOutcome(refusal);
      return;
    }
    if (!this.applier.fits(proposal.command)) {
      this.#noSpace.refuse(listener);
      return;
    }
    this.screen.submit(proposal, listener);
  }

  #propose(proposal: Proposal, listener: ProposalListener): void {
    proposal.listener = listener;
    proposal.askedMs = this.#deps.clock.monotonicMs();
    proposal.deadlineMs ||= proposal.askedMs + this.#requestTimeoutMs;
    if (this.#proposals.add(proposal, this.#options.proposalBytesMax)) this.#loop.wake();
    else listener.onOutcome(new EtcdError('tooManyRequests'));
  }

  readIndex(listener: ReadListener): void {
    if (this.#isStopped) listener.onReadable(new EtcdError('stopped'));
    else if (this.#reads.add(listener)) this.#loop.wake();
    else listener.onReadable(new EtcdError('tooManyRequests'));
  }

  /** Proposes a change of the membership; `done` once it is applied or refused. */
  proposeConfChange(change: Omit<ConfChange, 'id'>, done: ConfChangeDone, caller?: Caller): void {
    if (this.#isStopped) {
      done(new EtcdError('stopped'));
      return;
    }
    const deadlineMs = this.#deps.clock.monotonicMs() + this.#requestTimeoutMs;
    this.#confChanges.add({ ...change, id: this.ids.next() }, deadlineMs, done, caller);
    this.#confChanges.proposeNext();
    this.#loop.wake();
  }

  /** A message from another member. */
  step(message: Message): StepResult {
    if (message.type === MessageType.transferLeader && !this.leadership.admits(message.from)) {
      return ignored('dropped');
    }
    const usable = message.type === MessageType.prop ? this.#foreign.usablePart(message) : message;
    if (usable === undefined) return ignored('malformed');
    this.contact.onMessage(usable);
    const result = this.#deps.raft.step(usable);
    this.#loop.wake();
    return result;
  }

  /** Advances Raft's clock by `count` heartbeat intervals. */
  advanceTicks(count: number): void {
    for (let i = 0; i < count; i++) this.#deps.raft.tick();
    this.#loop.wake();
  }

  /** Revokes expired leases now instead of at the next pass. */
  expireLeases(): void {
    this.stalls.leaseClock.endGrace();
    this.#leases.expire();
  }

  /** Schedules the loop after an external call to Raft, such as a peer report or a transfer. */
  wake(): void {
    this.#loop.wake();
  }

  /** Proposes an internal command, which has no client. */
  proposeOwn(
    field: PayloadFieldNumber,
    raw: Uint8Array,
    done: (outcome: ApplyOutcome) => void = nothing,
  ): void {
    this.submit(this.prepare(field, raw), { onOutcome: done });
  }

  // ---- accessors

  get term(): number {
    return this.#deps.raft.currentTerm;
  }

  get leader(): bigint {
    return this.#softState.leader;
  }

  get isLeader(): boolean {
    return this.#softState.role === 'leader';
  }

  get pendingProposals(): number {
    return this.#proposals.pendingCount + this.#pacer.waitingCount;
  }

  get pendingConfChanges(): number {
    return this.#confChanges.pendingCount;
  }

  get appliedIndex(): number {
    return this.#entries.appliedIndex;
  }

  get appliedTerm(): number {
    return this.#entries.appliedTerm;
  }

  raftView(): RaftView {
    const status = this.#deps.raft.status();
    return {
      term: status.term,
      leader: this.#softState.leader,
      isLeader: this.isLeader,
      isLearner: status.isLearner,
      commitIndex: status.committed,
      appliedIndex: this.#entries.appliedIndex,
    };
  }

  // ---- internals

  #refusal(proposal: Proposal): EtcdError | undefined {
    if (this.#isStopped) return new EtcdError('stopped');
    if (proposal.data.length > this.#options.maxRequestBytes) {
      return new EtcdError('requestTooLarge');
    }
    if (this.applier.isTooExpensive(proposal.command)) return new EtcdError('txnTooExpensive');
    const { kind } = proposal.command;
    const isUrgent =
      kind === 'authenticate' || (this.#options.priorityRequests && kind === 'leaseRevoke');
    const lagMax = isUrgent ? PRIORITY_APPLY_LAG_MAX : APPLY_LAG_MAX;
    if (this.#deps.raft.committed - this.#entries.appliedIndex > lagMax) {
      return new EtcdError('tooManyRequests');
    }
    return undefined;
  }

  #tick(): void {
    const nowMs = this.#deps.clock.monotonicMs();
    const { raft } = this.#deps;
    if (raft.leader !== 0n && this.term === this.#startedTerm) {
      this.#silentTerm = raft.isLeaderSilent ? this.term : 0;
    }
    this.stalls.tick(this.#loop.isHeld);
    raft.tick();
    this.contact.tick();
    this.#pacer.tick(nowMs);
    this.#proposals.expire(nowMs, (proposal) => this.#timeoutOf(proposal));
    this.#reads.tick(nowMs);
    this.screen.measure();
    this.#confChanges.expire(nowMs);
    this.#confChanges.proposeNext();
    this.#loop.wake();
  }

  /**
   * etcd: server.go parseProposeCtxErr. A proposal made while the former leader was being replaced
   * died with it. clientv3 repeats even a write after DeadlineExceeded, so no sent one may get it.
   */
  #timeoutOf(proposal: Proposal): EtcdError {
    const startMs = proposal.askedMs;
    this.#deps.metrics.requests.answered(proposal.command.kind, false, startMs);
    if (proposal.isUnsent && this.contact.absence() !== undefined) {
      return new EtcdError('deadlineExceeded');
    }
    const lostMs = this.#electedMs - 2 * this.#options.electionTimeoutMs;
    const isLeaderFault = startMs > lostMs && startMs < this.#electedMs;
    return new EtcdError(isLeaderFault ? 'timeoutDueToLeaderFail' : 'timeout');
  }

  #onSoftState(state: SoftState): void {
    const before = this.#softState;
    this.#softState = state;
    if (before.role === 'leader' && state.role !== 'leader') {
      this.#leases.demote();
      this.#reads.failConfirmations();
    }
    if (before.leader !== state.leader) {
      this.#foreign.forget();
      this.leadership.onLeaderChanged(state.leader);
      if (state.leader !== 0n) this.#deps.metrics.leaderChangesSeen.inc();
      if (state.role === 'leader') this.#electedMs = this.#deps.clock.monotonicMs();
    }
    this.#deps.onLeaderChanged(state);
  }

  #onConfChange(entry: Entry): void {
    const change = decodeConfChange(entry.data);
    const error = this.#deps.membership.applyConfChange(change);
    // A refused change is passed to Raft with nodeId 0n: it changes nothing but clears the pending
    // change.
    const effective = error === undefined ? change : { ...change, nodeId: 0n };
    this.#deps.membership.recordConfState(this.#deps.raft.applyConfChange(effective));
    this.#confChanges.applied(change.id, error);
  }

  /**
   * Once per term: a membership change proposed while another one is pending becomes an empty
   * entry, too.
   */
  #onTermStarted(term: number): void {
    if (term !== this.term || term === this.#startedTerm) return;
    this.#startedTerm = term;
    // Proposals forwarded to a frozen leader and not replicated by now would otherwise wait for the
    // full request timeout.
    if (this.#silentTerm > 0) {
      this.#proposals.failForwarded(this.#silentTerm, new EtcdError('timeoutDueToLeaderFail'));
    }
    // A leader serves no reads until this entry is committed, so every member retries its pending
    // reads.
    this.#reads.retryUnanswered(this.#deps.clock.monotonicMs());
    if (this.isLeader) this.#leases.promote();
  }

  #onAnswered(proposal: Proposal): void {
    this.#deps.metrics.requests.answered(proposal.command.kind, true, proposal.askedMs);
  }

  /** Sends responses before committing the store, since the log is already durable. */
  #flush(acknowledgement: Message | undefined): void {
    const { flush, send, clock, metrics } = this.#deps;
    if (acknowledgement !== undefined) send([acknowledgement]);
    if (metrics.requests.hasAnswers) metrics.requests.endTurn(clock.monotonicMs());
    flush();
    this.#leases.afterTurn();
    this.#commits.afterTurn();
  }

  // ---- construction

  #createApplier(): Applier {
    return new Applier({
      ...this.#deps,
      quotaBytes: this.#options.quotaBytes,
      persistCheckpoints: this.#options.persistLeaseCheckpoints,
      onLastQuotaRemoved: () => this.#snapshots.forgetHistory(),
      onCompaction: () => this.background.compact(),
      onNoSpace: () => this.#noSpace.raise(),
      appliedIndex: () => this.#entries.appliedIndex,
    });
  }

  #createReads(): ReadIndexQueue {
    const { raft, metrics } = this.#deps;
    return new ReadIndexQueue(
      {
        nextContext: () => uint64Bytes(this.ids.next()),
        readIndex: (context) => void raft.readIndex(context),
        appliedIndex: () => this.#entries.appliedIndex,
        onSlow: () => metrics.slowReadIndexes.inc(),
        onFailed: () => metrics.readIndexesFailed.inc(),
      },
      this.#requestTimeoutMs,
    );
  }

  #createEntryApplier(): EntryApplier {
    return new EntryApplier(
      {
        ...this.#deps,
        applier: this.applier,
        proposals: this.#proposals,
        events: {
          onTermStarted: (term) => this.#onTermStarted(term),
          onConfChange: (entry) => this.#onConfChange(entry),
          commandOf: (data) => this.#foreign.take(data),
          onResponseDue: (answer, caller, done) => {
            caller.appliedMs = this.#deps.clock.monotonicMs();
            this.#answers.begin(answer, done, caller);
          },
          onAnswered: (proposal) => this.#onAnswered(proposal),
          requestIdPrefix: this.ids.prefix,
        },
      },
      this.#deps.position,
    );
  }

  #createApplyQueue(): ApplyQueue {
    return new ApplyQueue(this.#entries, {
      ...this.#deps,
      slow: this.slow,
      watchHub: this.#deps.store.watchHub,
      onApplied: (index) => this.#deps.raft.applied(index),
      onLateApplied: () => this.#loop.wake(),
    });
  }

  #createLoop(): ReadyLoop {
    const deps = this.#deps;
    const installs = this.#createInstalls();
    const { backlogBytesMax = () => Number.POSITIVE_INFINITY } = this.#options;
    const backlogBytes = (): number => this.#queue.waitingBytes + deps.raft.blockedBytes;
    const brake = new AppendBrake(() => backlogBytes() > backlogBytesMax());
    return new ReadyLoop({
      ...deps,
      log: deps.metrics.entryTimes.timed(deps.log, deps.clock),
      proposals: this.#proposals,
      reads: this.#reads,
      contact: this.contact,
      effects: {
        onSoftState: (state) => this.#onSoftState(state),
        saveSnapshot: (snapshot, saved) => installs.save(snapshot, saved),
        onSnapshotPersisted: (snapshot) => installs.install(snapshot),
        send: (messages) => deps.send(brake.pass(messages)),
        apply: (entries) => {
          deps.onCommitted?.(entries);
          this.#queue.add(entries);
        },
        appliedIndex: () => this.#entries.appliedIndex,
        flush: () => this.#flush(brake.release()),
      },
    });
  }

  /** The store is replaced while Raft keeps running. Entries committed meanwhile are queued. */
  #createInstalls(): SnapshotInstalls {
    const { installer, raft, metrics } = this.#deps;
    return new SnapshotInstalls({
      installer,
      pause: (done) =>
        this.#queue.hold(() => {
          // Nothing staged may outlive the store that is about to be replaced.
          this.#commits.commit();
          done();
        }),
      onInstalled: ({ metadata: { index, term } }) => {
        this.#entries.reset(index, term);
        this.applier.restore();
        this.#snapshots.recordSnapshot(index);
        raft.applied(index);
        this.#loop.wake();
      },
      resume: () => {
        this.#queue.release();
        this.background.compact();
      },
      onBusy: (isBusy) => metrics.snapshotsInApply.set(isBusy ? 1 : 0),
      isStopped: () => this.#isStopped,
    });
  }
}

const nothing = (): void => undefined;
