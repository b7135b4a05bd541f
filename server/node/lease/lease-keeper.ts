// The leader's lease duties: counting down, revoking expired leases and checkpointing the remaining
// time of long ones. Lease state is in server/lease. etcd: server/lease/lessor.go runLoop.

import type { Cancel, Scheduler } from '../../../lib/process/scheduler.ts';
import type { LeaseCheckpoint, Lessor } from '../../lease/lessor.ts';
import { BACKGROUND_SLICE_MS } from '../limits.ts';
import type { LeaseTime } from './lease-clock.ts';

/**
 * etcd: lessor.go defaultLeaseRevokeRate: at most 1000 revocations per second, checked twice a
 * second.
 */
export const LEASE_EXPIRY_INTERVAL_MS = 500;
const LEASES_REVOKED_PER_PASS = 500;

/**
 * Lease checkpoints per log entry. Applying them takes a few milliseconds. etcd: lessor.go
 * maxLeaseCheckpointBatchSize.
 */
const LEASE_CHECKPOINTS_PER_ENTRY = 1000;

/** The leader's lease proposals. */
export interface LeaseProposals {
  revoke(id: bigint): void;
  /** `done` once all of them are applied, or lost. */
  checkpoint(checkpoints: readonly LeaseCheckpoint[], done: (isApplied: boolean) => void): void;
}

export class LeaseKeeper {
  readonly #lessor: Lessor;
  readonly #clock: LeaseTime;
  readonly #scheduler: Scheduler;
  readonly #extendMs: number;
  readonly #proposals: LeaseProposals;
  #cancel: Cancel | undefined = undefined;
  /**
   * A checkpoint entry is in flight. Allowing only one keeps many leases from building a backlog.
   */
  #isCheckpointing = false;
  /** Checkpoints to retry because their proposal was lost. */
  #lost: readonly LeaseCheckpoint[] = [];

  /** `extendMs` is the time that a new leader adds to every lease: one election timeout. */
  constructor(
    lessor: Lessor,
    time: { readonly clock: LeaseTime; readonly scheduler: Scheduler },
    extendMs: number,
    proposals: LeaseProposals,
  ) {
    this.#lessor = lessor;
    this.#clock = time.clock;
    this.#scheduler = time.scheduler;
    this.#extendMs = extendMs;
    this.#proposals = proposals;
  }

  /** This member applied the first entry of its own term: it counts down from now on. */
  promote(): void {
    this.#lost = [];
    this.#lessor.promote(this.#extendMs, this.#clock.monotonicMs());
    this.#cancel ??= this.#scheduler.every(LEASE_EXPIRY_INTERVAL_MS, () => {
      this.#expire();
      this.#checkpoint();
    });
    this.#continuePromotion();
  }

  #continuePromotion(): void {
    if (this.#cancel === undefined) return;
    const clock = this.#clock;
    const startMs = clock.monotonicMs();
    for (let nowMs = startMs; this.#lessor.continuePromotion(nowMs);) {
      nowMs = clock.monotonicMs();
      if (nowMs - startMs < BACKGROUND_SLICE_MS) continue;
      this.#scheduler.soon(() => this.#continuePromotion());
      return;
    }
  }

  demote(): void {
    this.stop();
    this.#lessor.demote();
  }

  stop(): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  /** Starts the countdowns of the leases that were granted in this turn. */
  afterTurn(): void {
    if (this.#lessor.hasFresh) this.#lessor.startFresh(this.#clock.monotonicMs());
  }

  /** An extra pass, for a test that moves the clock. It first starts all countdowns. */
  expire(): void {
    while (this.#lessor.continuePromotion(this.#clock.monotonicMs()));
    this.#expire();
  }

  #expire(): void {
    const clock = this.#clock;
    const expired = this.#lessor.expired(
      clock.monotonicMs(),
      LEASES_REVOKED_PER_PASS,
      clock.cutoffMs(),
    );
    for (const id of expired) this.#proposals.revoke(id);
  }

  /** etcd: lessor.go checkpointScheduledLeases, which forgets those whose proposal was lost. */
  #checkpoint(): void {
    if (this.#isCheckpointing || this.#cancel === undefined) return;
    const limit = LEASE_CHECKPOINTS_PER_ENTRY;
    const due =
      this.#lost.length > 0
        ? this.#lost
        : this.#lessor.dueCheckpoints(this.#clock.monotonicMs(), limit);
    if (due.length === 0) return;
    this.#isCheckpointing = true;
    this.#proposals.checkpoint(due, (isApplied) => {
      this.#isCheckpointing = false;
      this.#lost = isApplied ? [] : due;
      if (isApplied && due.length === limit) this.#scheduler.soon(() => this.#checkpoint());
    });
  }
}
