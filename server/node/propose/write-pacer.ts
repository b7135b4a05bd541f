// Keeps watchers current on a saturated member. A turn would otherwise take in any number of
// writes, but send only a slice of their events. So while watchers are pressed, each turn proposes
// only a few writes of the keys that they watch, and the others wait here, before the log. A write
// that has waited for half of its timeout goes on regardless, so that pacing fails none.
//
// It limits the writes of a turn, not those in flight, so a slow disk or a distant peer changes
// nothing. And turns follow each other at once while writes wait, so a client that reads slowly
// does not hold them up: they lose only the time that the member spends on events.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { FairQueue } from '../../../lib/base/fair-queue.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { RequestOp, TxnRequest } from '../../../lib/proto/gen/rpc.ts';
import type { Command } from '../../apply/command.ts';
import type { LagReport, WatchLag } from '../../mvcc/watch/watch-lag.ts';
import type { Proposal, ProposalListener } from './proposals.ts';

/** Writes are paced for this long after watchers were last pressed: longer than most turns. */
export const PACING_MS = 100;

/**
 * A watcher's keys count as lagging for one to two of these periods after it last lagged: longer
 * than a client takes to read a full stream.
 */
export const LAGGING_KEYS_MS = 1000;

/** The part of its timeout for which a write may wait for watchers. The rest is for the log. */
const PACED_TIMEOUT_FRACTION = 1 / 2;

/**
 * The bytes of paced writes in a turn of all voters together: 3 ms of work, with the events of
 * three API servers. A socket takes about 1.5 MB in a turn, however long the turn is.
 */
export const PACED_TURN_BYTES: number = 256 * 1024;

/** Paced writes that may wait in each queue: seconds of work. Further ones push the first on. */
export const PACED_WRITES_MAX = 10_000;

/** Paced writes in a turn, for each revision by which lagging watchers advanced in the last. */
const PACED_ADVANCE_FRACTION = 1 / 2;

/** However slowly watchers advance, turns of 10 ms carry the Lease objects of 4,000 nodes. */
export const PACED_SMALL_WRITES_MIN = 4;

/** Smaller writes have a queue of their own. A Lease object of Kubernetes has less than 1 KiB. */
const PACED_LARGE_BYTES_MIN = 2048;

export interface PacerDeps {
  readonly lag: WatchLag;
  /** The memory of each queue. Beyond it, writes are proposed at once. */
  readonly bytesMax: number;
  readonly requestTimeoutMs: number;
  readonly voterCount: () => number;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  /** Also gets the writes whose calls have ended meanwhile. */
  readonly propose: (proposal: Proposal, listener: ProposalListener) => void;
}

interface WaitingWrite {
  readonly proposal: Proposal;
  readonly listener: ProposalListener;
  /** When it stops waiting for watchers. */
  readonly dueMs: number;
}

/** Writes of similar size, and what they have used of this turn. */
class Lane {
  readonly countMin: number;
  readonly waiting: FairQueue<WaitingWrite> = new FairQueue();
  waitingBytes = 0;
  count = 0;
  sizeBytes = 0;

  constructor(countMin: number) {
    this.countMin = countMin;
  }
}

export class WritePacer {
  readonly #deps: PacerDeps;
  /** Apart, so that Kubernetes' Lease objects never queue behind its Pods. */
  readonly #small: Lane = new Lane(PACED_SMALL_WRITES_MIN);
  readonly #large: Lane = new Lane(1);
  /** The writes that each lane may propose in this turn. */
  #allowance: number = Number.POSITIVE_INFINITY;
  /** When watchers were last found pressed; undefined while writes are not paced. */
  #pressedMs: number | undefined = undefined;
  /** This member's part of PACED_TURN_BYTES, since it also applies the writes of the others. */
  #turnBytes: number = PACED_TURN_BYTES;
  /** Doubles in each turn once watchers cope. All writes at once would press them again. */
  #growth = 1;
  #isTurnPlanned = false;
  #agedMs: number = Number.NEGATIVE_INFINITY;

  constructor(deps: PacerDeps) {
    this.#deps = deps;
  }

  get waitingCount(): number {
    return this.#small.waiting.size + this.#large.waiting.size;
  }

  submit(proposal: Proposal, listener: ProposalListener): void {
    const { lag, clock, requestTimeoutMs, propose } = this.#deps;
    const isPaced = this.#pressedMs !== undefined || lag.isPressed;
    if (!isPaced || !changesLaggingKeys(proposal.command, lag)) {
      propose(proposal, listener);
      return;
    }
    const nowMs = clock.monotonicMs();
    proposal.deadlineMs = nowMs + requestTimeoutMs;
    // The call may already have waited for the memory that paced writes hold.
    const dueMs = (listener.caller?.startedMs ?? nowMs) + PACED_TIMEOUT_FRACTION * requestTimeoutMs;
    const lane = proposal.data.length < PACED_LARGE_BYTES_MIN ? this.#small : this.#large;
    lane.waiting.push(proposal.identity?.name, { proposal, listener, dueMs });
    lane.waitingBytes += proposal.data.length;
    this.#planTurn();
    this.#release(lane);
  }

  /** Call it at every heartbeat. */
  tick(nowMs: number): void {
    for (const lane of [this.#small, this.#large]) {
      for (const write of lane.waiting.shiftDue(({ dueMs }) => dueMs <= nowMs))
        this.#propose(lane, write);
    }
    if (nowMs - this.#agedMs < LAGGING_KEYS_MS) return;
    this.#agedMs = nowMs;
    this.#deps.lag.age();
  }

  /** Hands on all waiting writes, for a member that is about to fail its requests. */
  releaseAll(): void {
    for (const lane of [this.#small, this.#large]) while (this.#releaseNext(lane));
  }

  #planTurn(): void {
    if (this.#isTurnPlanned) return;
    this.#isTurnPlanned = true;
    this.#turnBytes = PACED_TURN_BYTES / Math.max(1, this.#deps.voterCount());
    this.#deps.scheduler.soon(this.#onTurn);
  }

  readonly #onTurn = (): void => {
    const { lag, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    if (lag.isPressed) this.#pressedMs = nowMs;
    const isOver = nowMs - (this.#pressedMs ?? Number.NEGATIVE_INFINITY) >= PACING_MS;
    this.#growth = isOver ? 2 * this.#growth : 1;
    this.#allowance = this.#nextAllowance(lag.take());
    for (const lane of [this.#small, this.#large]) {
      lane.count = 0;
      lane.sizeBytes = 0;
      this.#release(lane);
    }
    this.#isTurnPlanned = false;
    if (this.waitingCount > 0) this.#planTurn();
    else if (isOver) {
      this.#pressedMs = undefined;
      this.#growth = 1;
      this.#allowance = Number.POSITIVE_INFINITY;
    }
  };

  /** It shrinks while events wait for the member, and grows back while they wait for clients. */
  #nextAllowance({ advance, isPostponed }: LagReport): number {
    const used = Math.min(this.#allowance, Math.max(this.#small.count, this.#large.count));
    const byCatchUp = advance > 0 ? PACED_ADVANCE_FRACTION * advance : 2 * this.#allowance;
    return Math.max(1, isPostponed ? Math.min(byCatchUp, used / 2) : byCatchUp);
  }

  #release(lane: Lane): void {
    while (this.#hasRoom(lane) && this.#releaseNext(lane));
  }

  #hasRoom({ countMin, count, sizeBytes, waiting, waitingBytes }: Lane): boolean {
    if (waiting.size > PACED_WRITES_MAX || waitingBytes > this.#deps.bytesMax) return true;
    const hasBytes = sizeBytes < this.#growth * this.#turnBytes;
    return hasBytes && count < Math.max(countMin, this.#allowance);
  }

  #releaseNext(lane: Lane): boolean {
    const next = lane.waiting.shift();
    if (next !== undefined) this.#propose(lane, next);
    return next !== undefined;
  }

  #propose(lane: Lane, { proposal, listener }: WaitingWrite): void {
    lane.waitingBytes -= proposal.data.length;
    if (listener.caller?.finished !== true) {
      lane.count++;
      lane.sizeBytes += proposal.data.length;
    }
    this.#deps.propose(proposal, listener);
  }
}

/** Leases, alarms, compactions and the like are never delayed. */
function changesLaggingKeys(command: Command, lag: WatchLag): boolean {
  if (command.kind === 'put') return lag.concerns(command.request.key, EMPTY_BYTES);
  if (command.kind === 'txn') return mayChangeLaggingKeys(command.request, lag);
  return (
    command.kind === 'deleteRange' && lag.concerns(command.request.key, command.request.rangeEnd)
  );
}

/** Either branch may run. */
function mayChangeLaggingKeys({ success, failure }: TxnRequest, lag: WatchLag): boolean {
  return hasLaggingKeys(success, lag) || hasLaggingKeys(failure, lag);
}

function hasLaggingKeys(ops: readonly RequestOp[], lag: WatchLag): boolean {
  for (const { requestPut: put, requestDeleteRange: deletion, requestTxn: txn } of ops) {
    if (put !== undefined && lag.concerns(put.key, EMPTY_BYTES)) return true;
    if (deletion !== undefined && lag.concerns(deletion.key, deletion.rangeEnd)) return true;
    if (txn !== undefined && mayChangeLaggingKeys(txn, lag)) return true;
  }
  return false;
}
