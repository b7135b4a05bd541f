// The leader's view of one member: how far its log matches, what to send next, and flow control.
//
//                     ack                      too far behind
//   probe ----------------------> replicate ------------------> snapshot
//     ^   one message at a time    |  pipelined                    |
//     |   until the fork is found  |                               |
//     +--- rejection, unreachable -+                               |
//     +--- reported sent or failed --------------------------------+
//          (an ack that reaches the leader's log goes straight to replicate)
//
// A member can also move from replicate to snapshot through `renewal`: see renewal.ts.
//
// Invariant: match < next.

import { Inflights } from './inflights.ts';
import type { MemberId } from './types.ts';

export type ProgressState = 'probe' | 'replicate' | 'renewal' | 'snapshot';

export type VoteAnswer = 'none' | 'granted' | 'rejected';

/** Limits on in-flight messages and bytes per member. */
export interface InflightWindow {
  readonly messages: number;
  readonly bytes: number;
}

export class Progress {
  readonly id: MemberId;
  isLearner: boolean;
  /** The highest entry known to be in the member's log. */
  match: number;
  /** The first entry to send next. */
  next: number;
  state: ProgressState;
  /** Heard from since the last quorum check; always true for the leader itself. */
  recentActive: boolean;
  /**
   * Appends are paused until the next response, because a probe is pending or the window is full.
   */
  #isPaused: boolean;
  /**
   * The highest commit index sent to the member. It may decrease when messages are assumed lost.
   */
  #sentCommit: number;
  /** The commit index that pending requests on the member are waiting for. */
  #awaitedCommit: number;
  /** In state snapshot: the index of the snapshot sent. */
  #pendingSnapshot: number;
  /** In state snapshot: the member needs the snapshot regardless of what it acknowledges. */
  #isRenewed: boolean;
  /** In state renewal: heartbeat responses left before the renewal is abandoned. */
  #answersLeft: number;
  readonly #inflights: Inflights;
  /** The answer to this member's vote request, in a campaign. */
  vote: VoteAnswer;
  /** The highest read round the member confirmed, on a leader. */
  readAck: number;

  constructor(id: MemberId, next: number, window: InflightWindow) {
    this.id = id;
    this.isLearner = false;
    this.match = 0;
    this.next = next;
    this.state = 'probe';
    this.recentActive = false;
    this.#isPaused = false;
    this.#sentCommit = 0;
    this.#awaitedCommit = 0;
    this.#pendingSnapshot = 0;
    this.#isRenewed = false;
    this.#answersLeft = 0;
    this.#inflights = new Inflights(window.messages, window.bytes);
    this.vote = 'none';
    this.readAck = 0;
  }

  get isPaused(): boolean {
    return this.#isPaused || this.state === 'snapshot' || this.state === 'renewal';
  }

  get inflightCount(): number {
    return this.#inflights.count;
  }

  get isWindowFull(): boolean {
    return this.#inflights.isFull;
  }

  get pendingSnapshot(): number {
    return this.#pendingSnapshot;
  }

  /** Starts over for a new term or a new leader. */
  reset(next: number): void {
    this.match = 0;
    this.next = next;
    this.recentActive = false;
    this.readAck = 0;
    this.#sentCommit = 0;
    this.#awaitedCommit = 0;
    this.#enter('probe');
  }

  #enter(state: ProgressState): void {
    this.state = state;
    this.#isPaused = false;
    this.#pendingSnapshot = 0;
    this.#isRenewed = false;
    this.#inflights.clear();
  }

  becomeProbe(): void {
    // A snapshot that was sent makes its index the best guess.
    const next = Math.max(this.match, this.#pendingSnapshot) + 1;
    this.#enter('probe');
    this.next = next;
    this.#sentCommit = Math.min(this.#sentCommit, next - 1);
  }

  becomeReplicate(): void {
    this.#enter('replicate');
    this.next = this.match + 1;
  }

  /**
   * Pauses appends until a snapshot newer than every sent entry is available, or for `answersMax`
   * heartbeat responses.
   */
  becomeRenewal(answersMax: number): void {
    this.#enter('renewal');
    this.#answersLeft = answersMax;
  }

  /** In state renewal: counts a response that arrived before the snapshot was available. */
  renewalWaits(): void {
    this.#answersLeft--;
    if (this.#answersLeft === 0) this.becomeProbe();
  }

  becomeSnapshot(index: number): void {
    const isRenewed = this.state === 'renewal';
    this.#enter('snapshot');
    this.#isRenewed = isRenewed;
    this.#pendingSnapshot = index;
    this.next = index + 1;
    this.#sentCommit = index;
  }

  /** In state snapshot: true if the member can continue from a log that starts at `firstIndex`. */
  hasCaughtUp(firstIndex: number): boolean {
    if (this.#isRenewed && this.match < this.#pendingSnapshot) return false;
    return this.match + 1 >= firstIndex;
  }

  /** The snapshot was delivered or failed; a failed one says nothing about the member's log. */
  snapshotReported(delivered: boolean): void {
    if (!delivered) this.#pendingSnapshot = 0;
    this.becomeProbe();
    // After delivery, wait for the member's response. After a failure, retry on the next heartbeat
    // response.
    this.#isPaused = true;
  }

  /** Called on a heartbeat response. Allows one more message even if earlier ones were lost. */
  resume(): void {
    this.#isPaused = false;
  }

  /** An append message with `count` entries was sent. */
  sent(count: number, sizeBytes: number, commit: number): void {
    this.#sentCommit = commit;
    if (this.state === 'replicate') {
      if (count > 0) {
        this.next += count;
        this.#inflights.add(this.next - 1, sizeBytes);
      }
      this.#isPaused = this.#inflights.isFull;
    } else if (count > 0) {
      this.#isPaused = true;
    }
  }

  sentHeartbeat(commit: number): void {
    this.#sentCommit = commit;
  }

  /**
   * Records that requests forwarded by the member cannot complete until it learns that `index` is
   * committed.
   */
  awaitsCommit(index: number): void {
    if (index > this.#awaitedCommit) this.#awaitedCommit = index;
  }

  /**
   * Whether the commit index may be piggybacked on later entries. Commits up to `urgentTo` are
   * never delayed.
   */
  mayWaitForCommit(urgentTo: number): boolean {
    if (this.state !== 'replicate') return false;
    return this.#sentCommit >= this.#awaitedCommit && this.#sentCommit >= urgentTo;
  }

  /**
   * True if sending `committed` would advance the member's commit index beyond the one already
   * sent.
   */
  canBumpCommit(committed: number): boolean {
    return committed > this.#sentCommit && this.#sentCommit < this.next - 1;
  }

  /** Records that the member has all entries up to `index`. Returns true if `match` advanced. */
  acknowledged(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    if (this.next <= index) this.next = index + 1;
    this.#isPaused = false;
    return true;
  }

  freeInflights(index: number): void {
    this.#inflights.freeTo(index);
  }

  /**
   * The member refused an append after `rejected` and may agree at `hint`; false for a stale
   * refusal.
   */
  rejected(rejected: number, hint: number): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
    } else {
      // Only one probe is in flight, so the rejection must refer to it.
      if (rejected !== this.next - 1) return false;
      const next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
      // The member rejects an entry it acknowledged, so it lost state. An immediate retry would
      // loop forever.
      if (next === this.next) return false;
      this.next = next;
      this.#isPaused = false;
    }
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
    return true;
  }
}
