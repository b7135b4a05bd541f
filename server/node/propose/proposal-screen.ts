// Keeps requests out of the log that would be refused anyway, and enforces lease limits. Also
// measures quotas in the background, so that the apply rarely has to, and delays writes while disk
// space is being reclaimed.

import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import { addCount } from '../../../lib/base/fair-share.ts';
import { LongWork } from '../../../lib/process/long-work.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { Applier } from '../../apply/applier.ts';
import { commandCost } from '../../apply/quota.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import { HOUSEWORK_SLICE_MS } from '../limits.ts';
import type { ReadListener } from '../read/read-index.ts';
import type { Proposal, ProposalListener } from './proposals.ts';

/** The smallest write that a reclaim delays. The renewals of leader elections are smaller. */
const PACED_BYTES_MIN = 1024;

/** The longest delay of a write, which is well within the timeouts of clients. */
const PACED_WAIT_MS = 1000;
const PACED_POLL_MS = 50;

/** How often a write checks whether the usage of its quota is known. */
const MEASURE_RETRY_MS = 10;

export interface ScreenDeps {
  readonly applier: Applier;
  readonly store: MvccStore;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
  readonly isStopped: () => boolean;
  readonly isLeaderless: () => boolean;
  readonly readIndex: (listener: ReadListener) => void;
  readonly propose: (proposal: Proposal, listener: ProposalListener) => void;
}

export class ProposalScreen {
  /** Large writes wait while deleted records are removed from a disk that is nearly full. */
  isPaced = false;
  readonly #deps: ScreenDeps;
  readonly #work: LongWork;
  /** Grants that are proposed and not yet applied, by user. */
  readonly #granting: Map<string, number> = new Map();
  #isMeasuring = false;

  constructor(deps: ScreenDeps) {
    this.#deps = deps;
    this.#work = new LongWork(deps, HOUSEWORK_SLICE_MS);
  }

  submit(proposal: Proposal, listener: ProposalListener, waitedMs: number = 0): void {
    const { command } = proposal;
    if (this.isPaced && waitedMs < PACED_WAIT_MS && commandCost(command) >= PACED_BYTES_MIN) {
      this.#submitAfter(PACED_POLL_MS, proposal, listener, waitedMs);
    } else if (this.#deps.applier.needsMeasuring(command)) {
      this.#submitAfter(MEASURE_RETRY_MS, proposal, listener, waitedMs);
    } else if (this.#refusal(proposal) === undefined) this.#propose(proposal, listener);
    else this.#confirm(proposal, listener);
  }

  /** Starts measuring the quotas whose usage is unknown. */
  measure(): void {
    if (this.#isMeasuring || !this.#mayMeasure()) return;
    this.#isMeasuring = true;
    this.#work.run({
      step: () => {
        if (this.#mayMeasure()) this.#deps.applier.tenants.quotas.measure();
        this.#isMeasuring = this.#mayMeasure();
        return this.#isMeasuring;
      },
    });
  }

  #mayMeasure(): boolean {
    const { applier, store, isStopped } = this.#deps;
    return !applier.tenants.quotas.isMeasured && !isStopped() && store.isReady && !store.isAhead;
  }

  /** Waits before proposing, because in the log this write would block all later ones. */
  #submitAfter(
    delayMs: number,
    proposal: Proposal,
    listener: ProposalListener,
    waitedMs: number,
  ): void {
    const { scheduler, isStopped } = this.#deps;
    scheduler.after(delayMs, () => {
      this.measure();
      if (isStopped()) listener.onOutcome(new EtcdError('stopped'));
      else if (listener.caller?.finished === true) listener.onOutcome(new EtcdError('canceled'));
      else this.submit(proposal, listener, waitedMs + delayMs);
    });
  }

  /** This member may be behind: a permission may have been granted, or space freed. */
  #confirm(proposal: Proposal, listener: ProposalListener): void {
    this.#deps.readIndex({
      caller: listener.caller,
      onReadable: (error) => {
        const refusal = error ?? this.#refusal(proposal);
        if (refusal === undefined) this.#propose(proposal, listener);
        else if (refusal.code === 'leaderChanged') this.#confirm(proposal, listener);
        // The write has not left this member, so its client may repeat it elsewhere.
        else if (refusal.code === 'timeout' && this.#deps.isLeaderless())
          listener.onOutcome(new EtcdError('deadlineExceeded'));
        else listener.onOutcome(refusal);
      },
    });
  }

  #refusal({ command, identity }: Proposal): EtcdError | undefined {
    const { applier } = this.#deps;
    const refusal = applier.predictRefusal(command, identity);
    if (refusal !== undefined || identity === undefined || command.kind !== 'leaseGrant')
      return refusal;
    const { name } = identity;
    const { leases } = applier.tenants.limitsOf(name);
    const count = applier.tenants.leases.countOf(name) + (this.#granting.get(name) ?? 0);
    if (leases === 0 || count < leases) return undefined;
    const detail = `user ${JSON.stringify(name)} is limited to ${leases} leases`;
    return new EtcdError('limitExceeded', { detail });
  }

  #propose(proposal: Proposal, listener: ProposalListener): void {
    const { command, identity } = proposal;
    const isCounted = identity !== undefined && command.kind === 'leaseGrant';
    this.#deps.propose(proposal, isCounted ? this.#countGrant(identity.name, listener) : listener);
  }

  #countGrant(user: string, listener: ProposalListener): ProposalListener {
    addCount(this.#granting, user, 1);
    return {
      caller: listener.caller,
      onOutcome: (outcome) => {
        addCount(this.#granting, user, -1);
        listener.onOutcome(outcome);
      },
    };
  }
}
