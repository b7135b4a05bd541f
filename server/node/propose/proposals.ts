// Tracks pending proposals. They are queued until the end of the turn, passed to Raft as one batch,
// and matched to their entries on apply or failed on timeout.

import { assert } from '../../../lib/base/assert.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import type { Hold } from '../../../lib/base/memory-pool.ts';
import { NumberMap } from '../../../lib/base/number-map.ts';
import type { Command } from '../../apply/command.ts';
import type { ApplyOutcome } from '../../apply/result.ts';
import type { Identity } from '../../auth/types.ts';
import type { Entry } from '../../raft/types.ts';
import { PENDING_PROPOSALS_MAX } from '../limits.ts';
import type { ReadCaller } from '../read/sliced-reads.ts';

/** A client that leaves a faster write before its deadline has not given up on a slow member. */
const PROMPT_WRITE_MS_MAX = 500;

/** The call that a request came with. */
export interface Caller extends Pick<ReadCaller, 'spareBytes' | 'openRows' | 'addWork'> {
  /** It was canceled, has timed out, or has lost its connection. */
  readonly finished: boolean;
  /** It was ended so that its client repeats it, which is not a failure yet. */
  readonly isRedirected?: boolean;
  readonly startedMs?: number;
  readonly deadlineMs?: number;
}

/** Receives a proposal's outcome exactly once; must not throw. */
export interface ProposalListener {
  /** If this call ends before Raft accepts the proposal, the proposal is dropped. */
  readonly caller?: Caller | undefined;
  onOutcome(outcome: ApplyOutcome): void;
}

/** One request on its way through the log. */
export class Proposal {
  /**
   * The entry's data. Its object identity distinguishes our entry from another at the same index.
   */
  readonly data: Uint8Array;
  /** `data`, decoded once. Its byte fields are views of `data`. */
  readonly command: Command;
  /** Lower 48 bits of the request id. */
  readonly idSuffix: number;
  /** The user in the entry's header. */
  readonly identity: Identity | undefined;
  listener: ProposalListener | undefined = undefined;
  /** Includes its wait for watchers; 0 until it waits or is proposed. */
  deadlineMs = 0;
  /**
   * Position in the log once raft took it; 0 before and when it was forwarded to another leader.
   */
  index = 0;
  /** The term in which it was forwarded to the leader; 0 if it was not. */
  forwardedTerm = 0;
  settled = false;
  /** When it was proposed, its apply began, and the reading of a large response began; else 0. */
  askedMs = 0;
  applyMs = 0;
  appliedMs = 0;
  /** The index at which it is applied. */
  entryIndex = 0;

  constructor(data: Uint8Array, command: Command, idSuffix: number, identity?: Identity) {
    this.identity = identity;
    this.data = data;
    this.command = command;
    this.idSuffix = idSuffix;
  }

  /** True if the proposal has not left this member, so it cannot take effect once it is settled. */
  get isUnsent(): boolean {
    return this.index === 0 && this.forwardedTerm === 0;
  }

  /** Implements ReadCaller: the response is no longer needed. */
  get finished(): boolean {
    return this.settled;
  }

  get spareBytes(): number | undefined {
    return this.listener?.caller?.spareBytes;
  }

  openRows(): Hold | undefined {
    return this.listener?.caller?.openRows?.();
  }

  addWork(tookMs: number): void {
    this.listener?.caller?.addWork?.(tookMs);
  }
}

/** The two stages a proposal goes through: the queue of this turn, then the log. */
export class Proposals {
  #queue: Proposal[] = [];
  #pendingBytes = 0;
  readonly #byId: NumberMap<Proposal> = new NumberMap();
  readonly #byIndex: NumberMap<Proposal> = new NumberMap();
  readonly #onFailed: (() => void) | undefined;

  /** `onFailed` is called once for each proposal that times out, or whose client gives up. */
  constructor(onFailed?: () => void) {
    this.#onFailed = onFailed;
  }

  /** Pending requests in either stage. */
  get pendingCount(): number {
    return this.#byId.size;
  }

  /**
   * Queues a request, or returns false if too many are pending. Large requests must leave room for
   * small ones.
   */
  add(proposal: Proposal, bytesMax: number = Infinity): boolean {
    if (this.#byId.size >= PENDING_PROPOSALS_MAX) return false;
    const { length } = proposal.data;
    if (this.#pendingBytes > 0 && this.#pendingBytes + 2 * length > bytesMax) return false;
    this.#pendingBytes += length;
    this.#byId.set(proposal.idSuffix, proposal);
    this.#queue.push(proposal);
    return true;
  }

  /**
   * Drains the queue, oldest first. Proposals whose calls have ended are dropped, because once a
   * leader is back they could overwrite their client's later writes.
   */
  takeQueue(): Proposal[] {
    const queue = this.#queue;
    this.#queue = [];
    let kept = 0;
    for (const proposal of queue) {
      if (proposal.listener?.caller?.finished !== true) queue[kept++] = proposal;
      else this.settle(proposal, new EtcdError('canceled'));
    }
    if (kept < queue.length) queue.length = kept;
    return queue;
  }

  /** Requeues proposals that Raft could not accept. Their deadlines are unchanged. */
  requeue(proposals: readonly Proposal[]): void {
    this.#queue = [...proposals.filter((p) => !p.settled), ...this.#queue];
  }

  /** Records that Raft assigned consecutive indexes from `firstIndex`. */
  placed(proposals: readonly Proposal[], firstIndex: number): void {
    for (let i = 0; i < proposals.length; i++) {
      const proposal = proposals[i] as Proposal;
      assert(!proposal.settled, 'a proposal entered the log after its call was answered');
      proposal.index = firstIndex + i;
      this.#byIndex.set(proposal.index, proposal);
    }
  }

  /** The local proposal this entry came from, if it is still waited for. */
  ofEntry(entry: Entry): Proposal | undefined {
    const proposal = this.#byIndex.get(entry.index);
    if (proposal === undefined) return undefined;
    this.#byIndex.delete(entry.index);
    return proposal.data === entry.data ? proposal : undefined;
  }

  /** The proposal with this id, for entries that came back from another leader. */
  ofId(idSuffix: number): Proposal | undefined {
    return this.#byId.get(idSuffix);
  }

  /** `isLost`: the outcome is not that of applying the entry. */
  settle(proposal: Proposal, outcome: ApplyOutcome, isLost = false): void {
    if (proposal.settled) return;
    proposal.settled = true;
    if (this.#byId.get(proposal.idSuffix) === proposal) this.#pendingBytes -= proposal.data.length;
    this.#byId.delete(proposal.idSuffix);
    if (hasFailed(proposal, isLost)) this.#onFailed?.();
    proposal.listener?.onOutcome(outcome);
  }

  /**
   * Fails expired proposals. An entry already in the log may still be applied, as clients must
   * expect after a timeout.
   */
  expire(nowMs: number, error: (proposal: Proposal) => EtcdError): void {
    let hasExpired = false;
    for (const proposal of this.#byId.values()) {
      if (proposal.deadlineMs > nowMs) continue;
      hasExpired = true;
      // Another proposal may have this index if the log was overwritten.
      if (this.#byIndex.get(proposal.index) === proposal) this.#byIndex.delete(proposal.index);
      this.settle(proposal, error(proposal), true);
    }
    // A queued proposal must not enter the log after its client received an error.
    if (hasExpired) this.#queue = this.#queue.filter((proposal) => !proposal.settled);
  }

  /** Fails the proposals forwarded to the leader of `term`. */
  failForwarded(term: number, error: EtcdError): void {
    for (const proposal of this.#byId.values()) {
      if (proposal.forwardedTerm === term) this.settle(proposal, error, true);
    }
  }

  failAll(error: EtcdError): void {
    for (const proposal of this.#byId.values()) this.settle(proposal, error, true);
    this.#queue = [];
    this.#byIndex.clear();
  }
}

function hasFailed({ listener, askedMs, applyMs }: Proposal, isLost: boolean): boolean {
  const caller = listener?.caller;
  if (caller?.finished !== true) return isLost;
  if (caller.isRedirected === true) return false;
  // A client that exits leaves writes behind, also on a healthy cluster.
  const dueMs = Math.min(askedMs + PROMPT_WRITE_MS_MAX, caller.deadlineMs ?? Infinity);
  return isLost || applyMs === 0 || applyMs >= dueMs;
}
