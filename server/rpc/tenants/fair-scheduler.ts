// Decides when a user's request starts. While several users are active, each may start the same
// amount in a turn of the event loop and have little in progress. The rest waits in the user's own
// queue, so a quiet user never waits behind another's backlog.

import { assert, must } from '../../../lib/base/assert.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { ERROR_TABLE, GrpcStatus } from '../../../lib/base/errors.ts';
import { FairShare } from '../../../lib/base/fair-share.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { RequestCall } from '../grpc/types.ts';
import { COST_UNIT_BYTES } from './limits.ts';
import { type MessageKind, MessageTurns } from './message-turns.ts';
import type { QueuedRequest, RequestKind, Tenant } from './tenant.ts';

/** The cost that one user may start per turn while others are active: about 0.1 ms. */
export const TURN_COST = 8;

/**
 * The cost that one user may have in progress, and thus ahead of another's request. A user may also
 * start this much every PACE_MS, so that a slow disk or network does not starve it.
 */
export const WINDOW_COST = 16;
const PACE_MS = 1;

/**
 * For this long after a request from an otherwise idle user, backlogged writes start at only
 * YIELDING_COST per PACE_MS. A busy disk would delay the quiet user in any order.
 */
export const QUIET_MS = 250;
export const YIELDING_COST = 12;

/** The longest that a write yields, so that yielding does not cap a user's throughput. */
export const YIELD_MS_MAX = 100;

/**
 * The total cost in progress for all users. It is below the apply lag at which writes are refused.
 */
export const RUNNING_COST_MAX = 4096;

/** The limit for a single active user: half of the maximum pending proposals. */
const LONE_RUNNING_COST_MAX = 50_000;

/** A user counts as active for this long after a request, which covers polling clients. */
export const ACTIVE_MS = 10_000;

/** The same for root, whose periodic checks must not slow down a lone user all the time. */
const ROOT_ACTIVE_MS = 1000;

/** The memory of a queued call, excluding its message. */
const QUEUED_CALL_BYTES = 1024;

/** Interval between batches of delayed refusals. */
const REFUSAL_INTERVAL_MS = 5;

/** The delay that refusals settle at, however many wait: within any usual timeout. */
const REFUSAL_DELAY_MS = 1000;

interface DelayedRefusal {
  readonly call: RequestCall;
  readonly limit: string;
}

export class FairScheduler {
  readonly #clock: Clock;
  readonly #scheduler: Scheduler;
  readonly #memory: FairShare;
  readonly #backlogged: Set<Tenant> = new Set();
  readonly #refusals: Map<Tenant, DelayedRefusal[]> = new Map();
  #runningCost = 0;
  #turn = 0;
  #isTurnPlanned = false;
  #isPacing = false;
  /** From the last request or turn. Reading the clock for each decision would cost too much. */
  #nowMs = Number.NEGATIVE_INFINITY;
  #rootMs = Number.NEGATIVE_INFINITY;
  /** The user of the last request, its time, and the time of the last request of another user. */
  #lastUser: Tenant | undefined = undefined;
  #lastMs = Number.NEGATIVE_INFINITY;
  #otherMs = Number.NEGATIVE_INFINITY;
  /** The last user who called with nothing in progress, and when. */
  #quietUser: Tenant | undefined = undefined;
  #quietMs = Number.NEGATIVE_INFINITY;

  constructor(
    { clock, scheduler }: { readonly clock: Clock; readonly scheduler: Scheduler },
    queuedBytesMax: number,
  ) {
    this.#clock = clock;
    this.#scheduler = scheduler;
    this.#memory = new FairShare(queuedBytesMax);
  }

  /** Makes others yield to this tenant for a while, unless it is anonymous. */
  #markActive(tenant: Tenant, nowMs: number): void {
    this.#nowMs = Math.max(this.#nowMs, nowMs);
    if (tenant.isRoot) this.#rootMs = nowMs;
    if (tenant.isRoot || tenant.user === '') return;
    if (tenant !== this.#lastUser) this.#otherMs = this.#lastMs;
    this.#lastUser = tenant;
    this.#lastMs = nowMs;
  }

  /** Runs the request now or later, or refuses it. */
  submit(tenant: Tenant, call: RequestCall, run: QueuedRequest['run'], kind: RequestKind): void {
    const sizeBytes = call.message.length;
    this.#markActive(tenant, call.startedMs);
    call.charge(tenant, 0);
    const limit = tenant.receive(sizeBytes, call.startedMs);
    if (limit !== undefined) {
      this.#refuse(tenant, { call, limit });
    } else if (tenant.isRoot) {
      run(call);
    } else if (tenant.queue.length === 0 && this.#mayStart(tenant)) {
      if (tenant.runningCost === 0) this.#markQuiet(tenant);
      this.#start(tenant, call, sizeBytes, kind);
      run(call);
    } else if (this.#memory.take(tenant.owner, sizeBytes + QUEUED_CALL_BYTES)) {
      call.defer();
      tenant.queue.push({ call, sizeBytes, run, kind });
      this.#backlogged.add(tenant);
      this.#planTurn();
    } else {
      fail({ call, limit: tenant.describe('its share of the request queue') });
    }
  }

  /** Counts a stream message and returns the gate for the next one. */
  countMessage(
    tenant: Tenant,
    kind: MessageKind,
    sizeBytes: number,
    nowMs: number,
  ): MessageTurns | undefined {
    this.#markActive(tenant, nowMs);
    if (tenant.isRoot || this.#isAlone(tenant)) return undefined;
    tenant.messages[kind] ??= new MessageTurns(this.#scheduler, kind);
    tenant.messages[kind].count(sizeBytes);
    return tenant.messages[kind];
  }

  /** A request has ended. */
  readonly release = (tenant: Tenant, cost: number): void => {
    tenant.runningCost -= cost;
    this.#runningCost -= cost;
    assert(tenant.runningCost >= 0, 'a request has released more than it was charged');
    assert(this.#runningCost >= tenant.runningCost, 'one user has more in progress than all users');
    if (this.#backlogged.size > 0) this.#planTurn();
  };

  #isAlone(tenant: Tenant): boolean {
    return (
      tenant === this.#lastUser &&
      this.#nowMs - this.#otherMs > ACTIVE_MS &&
      this.#nowMs - this.#rootMs > ROOT_ACTIVE_MS
    );
  }

  #markQuiet(tenant: Tenant): void {
    tenant.pacedCost = 0;
    if (tenant.user === '') return;
    this.#quietUser = tenant;
    this.#quietMs = this.#nowMs;
  }

  #yields(tenant: Tenant): boolean {
    const next = tenant.queue[0];
    if (next?.kind !== 'write' || tenant === this.#quietUser) return false;
    return (
      this.#nowMs - this.#quietMs < QUIET_MS && this.#nowMs - next.call.startedMs < YIELD_MS_MAX
    );
  }

  #hasSlot(tenant: Tenant): boolean {
    const { runningCost } = tenant;
    if (this.#isAlone(tenant)) return runningCost < LONE_RUNNING_COST_MAX;
    if (runningCost >= WINDOW_COST && tenant.pacedCost >= WINDOW_COST) return false;
    if (tenant.pacedCost >= YIELDING_COST && this.#yields(tenant)) return false;
    // FairShare's rule, with a guaranteed minimum regardless of other users' backlogs.
    return runningCost < Math.max(TURN_COST, RUNNING_COST_MAX - this.#runningCost);
  }

  #mayStart(tenant: Tenant): boolean {
    if (!this.#hasSlot(tenant)) return false;
    // A large request is paid off over several turns.
    const paid = this.#isAlone(tenant) ? tenant.turnCost : (this.#turn - tenant.turn) * TURN_COST;
    tenant.turnCost = Math.max(0, tenant.turnCost - paid);
    tenant.turn = this.#turn;
    return tenant.turnCost < TURN_COST;
  }

  #start(tenant: Tenant, call: RequestCall, sizeBytes: number, kind: RequestKind): void {
    const cost = 1 + Math.floor(sizeBytes / COST_UNIT_BYTES);
    tenant.turnCost += cost;
    // Turns are counted only when they matter, which saves a quiet member the callback.
    if (tenant.turnCost >= TURN_COST) this.#planTurn();
    if (kind === 'idle') return;
    tenant.runningCost += cost;
    tenant.pacedCost += cost;
    this.#runningCost += cost;
    call.charge(tenant, cost);
  }

  #planTurn(): void {
    if (this.#isTurnPlanned) return;
    this.#isTurnPlanned = true;
    this.#scheduler.soon(this.#onTurn);
  }

  readonly #onTurn = (): void => {
    this.#isTurnPlanned = false;
    this.#turn++;
    this.#nowMs = this.#clock.monotonicMs();
    for (const tenant of this.#backlogged) {
      while (tenant.queue.length > 0 && this.#mayStart(tenant)) this.#startQueued(tenant);
      if (tenant.queue.length === 0) this.#backlogged.delete(tenant);
      else if (this.#hasSlot(tenant)) this.#planTurn();
      else if (!this.#isPacing && tenant.pacedCost > 0) {
        this.#isPacing = true;
        this.#scheduler.after(PACE_MS, this.#onPace);
      }
    }
  };

  readonly #onPace = (): void => {
    this.#isPacing = false;
    for (const tenant of this.#backlogged) tenant.pacedCost = 0;
    this.#planTurn();
  };

  #startQueued(tenant: Tenant): void {
    const { call, sizeBytes, run, kind } = must(tenant.queue.shift(), 'a queued request');
    this.#memory.release(tenant.owner, sizeBytes + QUEUED_CALL_BYTES);
    if (call.finished) return;
    this.#start(tenant, call, sizeBytes, kind);
    call.proceed(run);
  }

  /** Refusing a client that retries at once would take as much processor time as serving it. */
  #refuse(tenant: Tenant, refusal: DelayedRefusal): void {
    if (
      tenant.takePromptRefusal(refusal.call.startedMs) ||
      !this.#memory.take(tenant.owner, QUEUED_CALL_BYTES)
    ) {
      fail(refusal);
      return;
    }
    if (this.#refusals.size === 0) this.#scheduler.after(REFUSAL_INTERVAL_MS, this.#sendRefusals);
    this.#refusals.getOrInsert(tenant, []).push(refusal);
  }

  readonly #sendRefusals = (): void => {
    const due: DelayedRefusal[][] = [];
    for (const [tenant, waiting] of this.#refusals) {
      const count = Math.ceil((waiting.length * REFUSAL_INTERVAL_MS) / REFUSAL_DELAY_MS);
      due.push(waiting.splice(0, count));
      this.#memory.release(tenant.owner, count * QUEUED_CALL_BYTES);
      if (waiting.length === 0) this.#refusals.delete(tenant);
    }
    if (this.#refusals.size > 0) this.#scheduler.after(REFUSAL_INTERVAL_MS, this.#sendRefusals);
    for (const refusal of due.flat()) fail(refusal);
  };
}

/** Without an Error, whose stack trace costs more than a put. */
function fail({ call, limit }: DelayedRefusal): void {
  call.fail(GrpcStatus.resourceExhausted, `${ERROR_TABLE.limitExceeded[1]} ${limit}`);
}
