// Serves lease keep-alives, TTL queries and lists. Only the leader knows a lease's remaining time.
// etcd: server/etcdserver/v3_server.go LeaseRenew, LeaseTimeToLive.

import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError, type EtcdErrorCode, isEtcdError } from '../../../lib/base/errors.ts';
import { FAILPOINTS } from '../../../lib/base/failpoint.ts';
import { LongWork, type Payer } from '../../../lib/process/long-work.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { Steps } from '../../apply/apply-job.ts';
import { APPLY_ROWS_MAX, SORT_SLICE_ROWS } from '../../apply/limits.ts';
import { keysInSteps } from '../../apply/revoke-steps.ts';
import { RowSort } from '../../apply/row-sort.ts';
import type { Lessor } from '../../lease/lessor.ts';
import type { Proposer } from '../api.ts';
import { BACKGROUND_SLICE_MS } from '../limits.ts';
import type { Caller } from '../propose/proposals.ts';
import type { RequestIdGenerator } from '../propose/request-id.ts';
import { runSteps } from '../work/run-steps.ts';
import type { LeaseTime } from './lease-clock.ts';

/** How often a keep-alive of an expired lease checks whether the revocation is applied. */
const LEASE_EXPIRED_RETRY_MS = 50;

/** Delay before retrying a leader that did not respond. etcd: v3_server.go LeaseRenew. */
const LEADER_RETRY_MS = 50;

export interface LeaseTimes {
  readonly ttlSeconds: number;
  readonly grantedTtlSeconds: number;
  /** Sorted; empty unless asked for. */
  readonly keys: readonly Uint8Array[];
}

export interface LeaseAccessDeps {
  readonly lessor: Lessor;
  readonly ids: RequestIdGenerator;
  readonly clock: Clock;
  /** The clock by which leases expire. */
  readonly leaseClock: LeaseTime;
  readonly scheduler: Scheduler;
  /** Proposes a checkpoint of zero, so that the next leader uses the full TTL. */
  readonly resetCheckpoint: (id: bigint, done: (error?: EtcdError) => void) => void;
  readonly requestTimeoutMs: number;
  /** Waits until this member's role is confirmed and it has applied the current commit index. */
  readonly readIndex: Proposer['readIndex'];
  readonly leadership: Leadership;
  readonly hasLeader: () => boolean;
  /** Forwards to the leader. Fails with notLeader if none is known or it has stepped down. */
  readonly leader: LeaderLeases;
}

/** This member's view of its own leadership. */
export interface Leadership {
  /** The term it leads in; 0 when it does not lead, or is handing leadership over. */
  readonly term: () => number;
  /** Whether everything it knows to be committed is applied. */
  readonly isCaughtUp: () => boolean;
  /**
   * How long after a confirmed read-index request no other member can be leader. Voters that
   * confirmed it do not vote for an election timeout (thesis 6.4.1, 4.2.3); this is shorter to
   * allow for clock drift. Voters do not wait if the leader refuses connections. It is then down or
   * firewalled, and its responses are stale by at most this time.
   */
  readonly proofMs: number;
}

/** Lease calls to the leader. */
export interface LeaderLeases {
  renew(id: bigint, done: (result: number | EtcdError) => void): void;
  timeToLive(id: bigint, withKeys: boolean, done: (result: LeaseTimes | EtcdError) => void): void;
}

/** Errors that a retry would not fix. */
const FINAL_ERRORS: ReadonlySet<EtcdErrorCode> = new Set(['leaseNotFound', 'stopped']);

export class LeaseAccess {
  readonly #deps: LeaseAccessDeps;
  /** Of very many keys or leases. */
  readonly #lists: LongWork;
  /** The request time (monotonic) and term of the last leadership confirmation. */
  #provenMs = 0;
  #provenTerm = 0;

  constructor(deps: LeaseAccessDeps) {
    this.#deps = deps;
    this.#lists = new LongWork(deps, BACKGROUND_SLICE_MS);
  }

  nextLeaseId(): bigint {
    return this.#deps.ids.nextLeaseId();
  }

  /** The new time to live in seconds, from this member or from the leader. */
  renew(id: bigint, done: (result: number | EtcdError) => void, caller?: Caller): void {
    this.#ask(
      (answer) => this.renewHere(id, answer),
      (answer) => this.#deps.leader.renew(id, answer),
      done,
      caller,
    );
  }

  timeToLive(
    id: bigint,
    withKeys: boolean,
    done: (result: LeaseTimes | EtcdError) => void,
    caller?: Caller,
  ): void {
    this.#ask(
      (answer) => this.timeToLiveHere(id, withKeys, answer),
      (answer) => this.#deps.leader.timeToLive(id, withKeys, answer),
      done,
      caller,
    );
  }

  /** Renews locally. Fails with notLeader unless this member is the leader. */
  renewHere(id: bigint, done: (result: number | EtcdError) => void): void {
    const { lessor, clock, leaseClock, requestTimeoutMs } = this.#deps;
    const deadlineMs = clock.monotonicMs() + requestTimeoutMs;
    let isAnswered = false;
    const answer = (result: number | EtcdError): void => {
      isAnswered = true;
      done(result);
    };
    this.#asLeader(answer, () => this.#renew(id, deadlineMs, answer));
    // The answer may wait for a slow disk, although the holder has asked in time.
    if (!isAnswered) lessor.prolong(id, leaseClock.monotonicMs(), leaseClock.cutoffMs());
  }

  timeToLiveHere(
    id: bigint,
    withKeys: boolean,
    done: (result: LeaseTimes | EtcdError) => void,
  ): void {
    const { lessor, leaseClock } = this.#deps;
    this.#asLeader(done, () => {
      const times = lessor.timeToLive(id, leaseClock.monotonicMs(), leaseClock.cutoffMs());
      if (times === undefined) done(new EtcdError('leaseNotFound'));
      else if (!withKeys) done({ ...times, keys: [] });
      else if (lessor.attachedTo(id) <= APPLY_ROWS_MAX) done({ ...times, keys: lessor.keysOf(id) });
      else
        runSteps(this.#lists, keysInSteps(lessor, id), (keys) =>
          done(isEtcdError(keys) ? keys : { ...times, keys }),
        );
    });
  }

  /** The ids of all leases, earliest expiry first. */
  list(done: (ids: readonly bigint[] | EtcdError) => void, payer?: Payer): void {
    runSteps(this.#lists, this.#sortedIds(), done, { owner: payer?.account?.owner, payer });
  }

  *#sortedIds(): Steps<readonly bigint[]> {
    const { lessor, leaseClock } = this.#deps;
    const { ids, expiriesMs } = yield* lessor.list(leaseClock.monotonicMs());
    const sort = new RowSort(expiriesMs, ids.length, 1);
    while (!sort.step(SORT_SLICE_ROWS)) yield;
    const sorted: bigint[] = [];
    for (const row of sort.order) {
      if (sorted.push(ids[row] as bigint) % SORT_SLICE_ROWS === 0) yield;
    }
    return sorted;
  }

  /**
   * Acts only when leadership is confirmed and committed entries are applied. A deposed leader
   * could renew a lease that its successor revokes, and a deposed or lagging one could miss a
   * recent grant. etcd: v3_server.go LeaseRenew, ensureLeadership and waitAppliedIndex. etcd skips
   * the confirmation while the leader's own clock ticks; here it is skipped after a recent
   * confirmation.
   */
  #asLeader(done: (error: EtcdError) => void, act: () => void): void {
    const { lessor, readIndex, leadership, clock } = this.#deps;
    if (!lessor.isPrimary) {
      done(new EtcdError('notLeader'));
      return;
    }
    const term = leadership.term();
    const nowMs = clock.monotonicMs();
    if (this.#isProven(term, nowMs) && leadership.isCaughtUp()) {
      act();
      return;
    }
    readIndex({
      confirmsLeadership: true,
      onReadable: (error) => {
        if (error !== undefined) done(error);
        else if (lessor.isPrimary) {
          this.#provenTerm = term;
          this.#provenMs = nowMs;
          act();
        } else done(new EtcdError('notLeader'));
      },
    });
  }

  #isProven(term: number, nowMs: number): boolean {
    const { proofMs } = this.#deps.leadership;
    return term !== 0 && term === this.#provenTerm && nowMs - this.#provenMs < proofMs;
  }

  /**
   * Tries locally, then on the leader, and retries because leadership may be changing. etcd:
   * v3_server.go LeaseRenew.
   */
  #ask<T>(
    here: (done: (result: T | EtcdError) => void) => void,
    atLeader: (done: (result: T | EtcdError) => void) => void,
    done: (result: T | EtcdError) => void,
    caller: Caller | undefined,
  ): void {
    const { lessor, clock, scheduler, requestTimeoutMs, hasLeader } = this.#deps;
    const deadlineMs = clock.monotonicMs() + requestTimeoutMs;
    const isFinal = (result: T | EtcdError): boolean =>
      !(result instanceof EtcdError) || FINAL_ERRORS.has(result.code);
    const attempt = (): void => {
      // Followers skip the local attempt, since every keep-alive takes this path.
      if (lessor.isPrimary) here(onLocal);
      else atLeader(onRemote);
    };
    const onLocal = (local: T | EtcdError): void => {
      if (isFinal(local)) done(local);
      else atLeader(onRemote);
    };
    const onRemote = (remote: T | EtcdError): void => {
      if (isFinal(remote)) done(remote);
      else if (caller?.finished) done(new EtcdError('canceled'));
      else if (clock.monotonicMs() < deadlineMs) scheduler.after(LEADER_RETRY_MS, attempt);
      else done(new EtcdError(hasLeader() ? 'timeout' : 'noLeader'));
    };
    attempt();
  }

  #renew(id: bigint, deadlineMs: number, done: (result: number | EtcdError) => void): void {
    const { beforeCheckpointInLeaseRenew: point } = FAILPOINTS;
    const isHeld = point.isSet && point.holds(() => this.#renewNow(id, deadlineMs, done));
    if (!isHeld) this.#renewNow(id, deadlineMs, done);
  }

  #renewNow(id: bigint, deadlineMs: number, done: (result: number | EtcdError) => void): void {
    const { lessor, clock, leaseClock, scheduler } = this.#deps;
    const result = lessor.renew(id, leaseClock.monotonicMs(), leaseClock.cutoffMs());
    const again = (): void => this.#renew(id, deadlineMs, done);
    switch (result.kind) {
      case 'renewed':
        done(result.ttlSeconds);
        return;
      case 'notFound':
        done(new EtcdError('leaseNotFound'));
        return;
      case 'notPrimary':
        done(new EtcdError('notLeader'));
        return;
      case 'checkpointed':
        this.#deps.resetCheckpoint(id, (error) => (error === undefined ? again() : done(error)));
        return;
      case 'expired':
        // A revocation is pending. Retry until the log decides the outcome.
        if (clock.monotonicMs() >= deadlineMs) done(new EtcdError('timeout'));
        else scheduler.after(LEASE_EXPIRED_RETRY_MS, again);
    }
  }
}
