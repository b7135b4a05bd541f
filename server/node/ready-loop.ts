// The Ready loop: once per turn, passes new input to Raft and executes its Readys. This is the only
// place where Raft's decisions become effects. etcd: server/etcdserver/raft.go start.
//
//   input of a turn -> [ propose + ask reads ] -> ready() -> WAL append (fdatasync runs elsewhere)
//                                                         -> messages out: others wait for them
//                                                         -> committed entries applied, waiters answered
//   fdatasync done  -> persisted(token) -> ready() again, until raft has nothing more

import type { Clock } from '../../lib/base/clock.ts';
import { FAILPOINTS, type Failpoint } from '../../lib/base/failpoint.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { RawNode } from '../raft/raw-node.ts';
import {
  type Entry,
  EntryType,
  type HardState,
  type Message,
  type Ready,
  type Snapshot,
  type SoftState,
} from '../raft/types.ts';
import { CommitNotices } from './commit-notices.ts';
import type { LeaderContact } from './leader-contact.ts';
import type { Proposal, Proposals } from './propose/proposals.ts';
import type { ReadIndexQueue } from './read/read-index.ts';

/**
 * Bytes handed to raft in one step, so that one WAL write and one Ready stay in the range of
 * megabytes.
 */
const PROPOSAL_BATCH_BYTES_MAX = 4 * 1024 * 1024;

/**
 * This many consecutive single-entry turns indicate a lone client, whose fsyncs may block the loop.
 * At two thousand requests per second, some turn in such a run always has two entries.
 */
export const LONE_TURNS_MIN = 16;

/** The write-ahead log, as the loop uses it. */
export interface LogWriter {
  /**
   * Appends in order. `done` runs once everything so far is durable, or at once if no fsync is
   * needed. `isLone` means no other work is pending, so a fast disk may be synced on the event
   * loop.
   */
  append(
    entries: readonly Entry[],
    hardState: HardState | undefined,
    mustSync: boolean,
    done: () => void,
    isLone: boolean,
  ): void;
}

/** Callbacks for the loop's results. */
export interface ReadyEffects {
  /** Leader or role changed. */
  onSoftState(state: SoftState): void;
  /** A snapshot from the leader: `saved` is called once its file and its WAL record are durable. */
  saveSnapshot(snapshot: Snapshot, saved: () => void): void;
  /** Raft now relies on the snapshot, which must be installed before later entries are applied. */
  onSnapshotPersisted(snapshot: Snapshot): void;
  /** Sends the messages immediately. */
  send(messages: readonly Message[]): void;
  apply(entries: readonly Entry[]): void;
  /** May lag `apply`, because large or numerous entries take several turns. */
  appliedIndex(): number;
  /** Flushes responses at the end of the turn. */
  flush(): void;
}

export class ReadyLoop {
  readonly #raft: RawNode;
  readonly #log: LogWriter;
  readonly #effects: ReadyEffects;
  readonly #proposals: Proposals;
  readonly #reads: ReadIndexQueue;
  readonly #contact: LeaderContact;
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #notices: CommitNotices;
  /** Messages to send before anything is applied. */
  #messages: Message[] = [];
  /** Taken from raft, to be applied. */
  #committed: Entry[] = [];
  /** Consecutive turns with a single entry. */
  #loneTurns = 0;
  #scheduled = false;
  #running = false;
  #stopped = false;
  /** True while a snapshot is being saved, which blocks later Readys. */
  #isSavingSnapshot = false;
  /** True while a failpoint blocks the loop. */
  #isHeld = false;
  /** True while a failpoint blocks sending. */
  #isSendHeld = false;
  /** Durable saves whose completion a failpoint delays, in order. */
  #heldSaves: (() => void)[] = [];
  /** Index of the last membership change queued for apply; 0 once applied. */
  #confChangeIndex = 0;

  constructor(deps: {
    readonly raft: RawNode;
    readonly log: LogWriter;
    readonly effects: ReadyEffects;
    readonly proposals: Proposals;
    readonly reads: ReadIndexQueue;
    readonly contact: LeaderContact;
    readonly clock: Clock;
    readonly scheduler: Scheduler;
  }) {
    this.#raft = deps.raft;
    this.#log = deps.log;
    this.#effects = deps.effects;
    this.#proposals = deps.proposals;
    this.#reads = deps.reads;
    this.#contact = deps.contact;
    this.#clock = deps.clock;
    this.#scheduler = deps.scheduler;
    this.#notices = new CommitNotices(deps.raft, deps, () => this.wake());
  }

  /** Something changed: run at the end of this turn. Cheap to call often. */
  wake(): void {
    if (this.#scheduled || this.#stopped) return;
    this.#scheduled = true;
    this.#scheduler.soon(this.#onTurn);
  }

  /** A failpoint holds the loop. */
  get isHeld(): boolean {
    return this.#isHeld;
  }

  stop(): void {
    this.#stopped = true;
  }

  readonly #onTurn = (): void => {
    this.#scheduled = false;
    this.run();
  };

  /** Does all work that is currently possible. */
  run(): void {
    if (this.#stopped || this.#running) return;
    this.#running = true;
    const proposalCount = this.#propose();
    this.#reads.ask(this.#clock.monotonicMs());
    if (proposalCount + this.#reads.pendingCount > 1) this.#loneTurns = 0;
    this.#carryOutAll();
    this.#reads.serve();
    this.#effects.flush();
    if (this.#notices.afterTurn()) {
      this.#raft.sendCommit();
      this.#carryOutAll();
    }
    this.#running = false;
  }

  #carryOutAll(): void {
    while (this.#mayGoOn() && this.#raft.hasReady()) {
      do this.#carryOut(this.#raft.ready());
      while (this.#mayGoOn() && this.#raft.hasReady());
      this.#sendAll();
      this.#applyAll();
    }
  }

  #mayGoOn(): boolean {
    return !this.#isSavingSnapshot && !this.#isHeld && !this.#isAwaitingConfChange();
  }

  /**
   * A non-leader sends nothing until a committed membership change is applied, or it might count
   * votes from removed members. etcd: etcdserver/raft.go, "wait for all pending configuration
   * changes".
   */
  #isAwaitingConfChange(): boolean {
    if (this.#confChangeIndex === 0) return false;
    if (this.#effects.appliedIndex() >= this.#confChangeIndex) this.#confChangeIndex = 0;
    return this.#confChangeIndex > 0 && this.#raft.role !== 'leader';
  }

  /**
   * Gives the turn's proposals to raft, in batches so that one entry list stays bounded. Returns
   * how many there were.
   */
  #propose(): number {
    const queue = this.#proposals.takeQueue();
    // A proposal sent to a silent leader is probably lost, and cannot be retried safely.
    if (this.#contact.absence() !== undefined) {
      this.#proposals.requeue(queue);
      return queue.length;
    }
    let start = 0;
    while (start < queue.length) {
      const end = batchEnd(queue, start);
      const batch = queue.slice(start, end);
      const firstIndex = this.#raft.lastIndex + 1;
      const result = this.#raft.propose(batch.map(dataOf));
      if (result.kind === 'dropped') {
        // A transfer, or too much uncommitted: they wait for a later turn or for their deadline.
        this.#proposals.requeue(queue.slice(start));
        break;
      }
      if (this.#raft.role === 'leader') this.#proposals.placed(batch, firstIndex);
      else for (const proposal of batch) proposal.forwardedTerm = this.#raft.currentTerm;
      start = end;
    }
    return queue.length;
  }

  #carryOut(ready: Ready): void {
    if (ready.softState !== undefined) this.#effects.onSoftState(ready.softState);
    for (const message of ready.messages) this.#messages.push(message);
    if (ready.snapshot === undefined) this.#persist(ready, nothing);
    else {
      this.#applyAll();
      this.#saveSnapshot(ready, ready.snapshot);
    }
    if (ready.readStates.length > 0) this.#reads.answered(ready.readStates);
    if (ready.committed.length === 0) return;
    for (const entry of ready.committed) this.#committed.push(entry);
    // etcd: etcdserver/raft.go: the voter set must be updated before later messages are sent.
    const confChange = ready.committed.findLast(isConfChange);
    if (confChange !== undefined) {
      this.#confChangeIndex = confChange.index;
      this.#sendAll();
      this.#applyAll();
    }
  }

  #sendAll(): void {
    const isLeader = this.#raft.role === 'leader';
    const point = isLeader ? FAILPOINTS.raftBeforeLeaderSend : FAILPOINTS.raftBeforeFollowerSend;
    // etcd: the failpoint fires even with nothing to send, as in a single-member cluster.
    if (point.isSet) this.#isSendHeld ||= this.#holdsAt(point, () => this.#sendHeld());
    if (!this.#isSendHeld) this.#sendNow();
  }

  #sendHeld(): void {
    this.#isSendHeld = false;
    this.#sendNow();
  }

  #sendNow(): void {
    if (this.#messages.length === 0) return;
    const messages = this.#messages;
    this.#messages = [];
    this.#effects.send(messages);
  }

  #applyAll(): void {
    if (this.#committed.length === 0) return;
    const entries = this.#committed;
    this.#committed = [];
    this.#effects.apply(entries);
  }

  /** The crash-safe order is: snapshot file, its WAL record, then entries and hard state. */
  #saveSnapshot(ready: Ready, snapshot: Snapshot): void {
    this.#isSavingSnapshot = true;
    // The snapshot includes any pending membership changes.
    this.#confChangeIndex = 0;
    this.#effects.saveSnapshot(snapshot, () => {
      this.#isSavingSnapshot = false;
      if (this.#stopped) return;
      this.#persist(ready, () => this.#effects.onSnapshotPersisted(snapshot));
      this.wake();
    });
  }

  #persist(ready: Ready, persisted: () => void): void {
    const { raftBeforeSave } = FAILPOINTS;
    const isHeld =
      raftBeforeSave.isSet && this.#holdsAt(raftBeforeSave, () => this.#save(ready, persisted));
    if (!isHeld) this.#save(ready, persisted);
  }

  /** Returns true if the failpoint blocks the loop. `goOn` runs when it is released. */
  #holdsAt(point: Failpoint, goOn: () => void): boolean {
    // Already blocked at an earlier failpoint.
    if (this.#isHeld) return false;
    this.#isHeld = point.holds(() => {
      this.#isHeld = false;
      if (this.#stopped) return;
      goOn();
      this.wake();
    });
    return this.#isHeld;
  }

  #save(ready: Ready, persisted: () => void): void {
    const { entries, hardState, token } = ready;
    if (ready.mustSync) {
      const done = (): void => {
        if (FAILPOINTS.raftAfterSave.isSet || this.#heldSaves.length > 0) {
          this.#finishLater(() => this.#finishSave(token, persisted));
        } else this.#finishSave(token, persisted);
      };
      const isLone = this.#isLone(ready);
      // The fsync may block this turn, so let followers work in parallel.
      if (isLone) this.#sendAll();
      this.#log.append(entries, hardState, true, done, isLone);
    } else if (hardState !== undefined) {
      // Only the commit index moved: it need not be durable, and raft does not wait for it.
      this.#log.append(entries, hardState, false, nothing, false);
    }
  }

  #finishSave(token: number, persisted: () => void): void {
    this.#raft.persisted(token);
    persisted();
    // A synchronous fsync completes inside `run`, which needs no wake-up.
    if (!this.#running) this.wake();
  }

  /** Completes saves in order, after any that a failpoint delays. */
  #finishLater(finish: () => void): void {
    this.#heldSaves.push(finish);
    if (this.#heldSaves.length > 1) return;
    const finishAll = (): void => {
      const held = this.#heldSaves;
      this.#heldSaves = [];
      for (const next of held) next();
    };
    if (!this.#holdsAt(FAILPOINTS.raftAfterSave, finishAll)) finishAll();
  }

  /**
   * True after a run of turns with one entry and no reads. With several clients, another request
   * would be about to arrive.
   */
  #isLone(ready: Ready): boolean {
    if (ready.entries.length !== 1 || this.#reads.pendingCount > 0) {
      this.#loneTurns = 0;
      return false;
    }
    this.#loneTurns += 1;
    return this.#loneTurns > LONE_TURNS_MIN;
  }
}

function isConfChange(entry: Entry): boolean {
  return entry.type === EntryType.confChange;
}

const nothing = (): void => undefined;

function dataOf(proposal: Proposal): Uint8Array {
  return proposal.data;
}

/** Where the batch that starts here ends: at least one proposal, at most the byte limit. */
function batchEnd(queue: readonly Proposal[], start: number): number {
  let sizeBytes = 0;
  let end = start;
  while (end < queue.length) {
    sizeBytes += (queue[end] as Proposal).data.length;
    if (end > start && sizeBytes > PROPOSAL_BATCH_BYTES_MAX) break;
    end++;
  }
  return end;
}
