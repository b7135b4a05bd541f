// Owns the requests that wait for their apply: queued until the end of the turn, then handed to
// raft as one batch, found again when their entry is applied, failed when their time is up.

import { assert } from '../../lib/base/assert.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import { NumberMap } from '../../lib/base/number-map.ts';
import type { Command } from '../apply/command.ts';
import type { ApplyOutcome } from '../apply/result.ts';
import type { Identity } from '../auth/types.ts';
import type { Entry } from '../raft/types.ts';
import { PENDING_PROPOSALS_MAX } from './limits.ts';

/** The call that a request came with. */
export interface Caller {
  /** It was canceled, has timed out, or has lost its connection. */
  readonly finished: boolean;
}

/** Whoever asked. Called exactly once; must not throw. */
export interface ProposalListener {
  /** A proposal that raft has not taken ends with this call. */
  readonly caller?: Caller | undefined;
  onOutcome(outcome: ApplyOutcome): void;
  /** Counts the bytes read for a large answer; false when that is to wait with what it has. */
  mayGrow?(gatheredBytes: number): boolean;
}

/** One request on its way through the log. */
export class Proposal {
  /** The entry's data; its identity tells our entry from another one at the same index. */
  readonly data: Uint8Array;
  /** What `data` says, decoded once. Its byte fields are views of `data`. */
  readonly command: Command;
  /** Lower 48 bits of the request id. */
  readonly idSuffix: number;
  /** The user in the entry's header. */
  readonly identity: Identity | undefined;
  listener: ProposalListener | undefined = undefined;
  deadlineMs = 0;
  /**
   * Position in the log once raft took it; 0 before and when it was forwarded to another leader.
   */
  index = 0;
  /** The term in which it was forwarded to the leader; 0 if it was not. */
  forwardedTerm = 0;
  settled = false;

  constructor(data: Uint8Array, command: Command, idSuffix: number, identity?: Identity) {
    this.identity = identity;
    this.data = data;
    this.command = command;
    this.idSuffix = idSuffix;
  }

  /** As a caller of reads: nobody waits for the answer any more. */
  get finished(): boolean {
    return this.settled;
  }

  mayGrow(gatheredBytes: number): boolean {
    return this.listener?.mayGrow?.(gatheredBytes) ?? true;
  }
}

/** The two stages a proposal goes through: the queue of this turn, then the log. */
export class Proposals {
  #queue: Proposal[] = [];
  #pendingBytes = 0;
  /** Ids ascend in the order proposed, which is the order of the deadlines. */
  readonly #byId: NumberMap<Proposal> = new NumberMap();
  readonly #byIndex: NumberMap<Proposal> = new NumberMap();

  /** Requests that wait, in either stage. */
  get pendingCount(): number {
    return this.#byId.size;
  }

  /** Takes a request; false when too many wait already. Large ones leave room for small ones. */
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
   * What was queued since the last call, oldest first. Proposals whose calls have ended are
   * dropped: once a leader is back, they could overwrite what their client has written since.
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

  /** Puts proposals back that raft could not take now; their deadlines go on running. */
  requeue(proposals: readonly Proposal[]): void {
    this.#queue = [...proposals.filter((p) => !p.settled), ...this.#queue];
  }

  /** Raft gave these proposals consecutive places from `firstIndex`. */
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

  settle(proposal: Proposal, outcome: ApplyOutcome): void {
    if (proposal.settled) return;
    proposal.settled = true;
    if (this.#byId.get(proposal.idSuffix) === proposal) this.#pendingBytes -= proposal.data.length;
    this.#byId.delete(proposal.idSuffix);
    proposal.listener?.onOutcome(outcome);
  }

  /**
   * Fails what has waited too long. An entry already in the log may still be applied later: that is
   * what a time-out means to the client.
   */
  expire(nowMs: number, error: (proposal: Proposal) => EtcdError): void {
    let hasExpired = false;
    for (const proposal of this.#byId.values()) {
      if (proposal.deadlineMs > nowMs) break;
      hasExpired = true;
      // Another proposal may have got the place since, after the log was overwritten.
      if (this.#byIndex.get(proposal.index) === proposal) this.#byIndex.delete(proposal.index);
      this.settle(proposal, error(proposal));
    }
    // What never got into the log must not get there once its client was told that it failed.
    if (hasExpired) this.#queue = this.#queue.filter((proposal) => !proposal.settled);
  }

  /** Fails what was forwarded to the leader of a term. */
  failForwarded(term: number, error: EtcdError): void {
    for (const proposal of this.#byId.values()) {
      if (proposal.forwardedTerm === term) this.settle(proposal, error);
    }
  }

  failAll(error: EtcdError): void {
    for (const proposal of this.#byId.values()) this.settle(proposal, error);
    this.#queue = [];
    this.#byIndex.clear();
  }
}
