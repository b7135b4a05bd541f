// Checks whether a user may renew a lease or list its keys. That requires permission on every
// attached key, and there may be many. Revocations are checked at apply time. etcd:
// server/etcdserver/v3_server.go checkLeaseRenew, checkLeaseTimeToLive, checkLeaseLeases.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import { LongWork } from '../../../lib/process/long-work.ts';
import type { Scheduler } from '../../../lib/process/scheduler.ts';
import type { Steps } from '../../apply/apply-job.ts';
import { APPLY_ROWS_MAX } from '../../apply/limits.ts';
import type { ReadRules } from '../../apply/request-access.ts';
import type { Identity } from '../../auth/types.ts';
import type { Lessor } from '../../lease/lessor.ts';
import { BACKGROUND_SLICE_MS } from '../limits.ts';
import { runSteps } from '../work/run-steps.ts';

export interface LeaseRightsDeps {
  readonly lessor: Lessor;
  readonly rules: ReadRules;
  readonly clock: Clock;
  readonly scheduler: Scheduler;
}

export type LeaseRight = 'read' | 'write';

export class LeaseRights {
  readonly #deps: LeaseRightsDeps;
  readonly #work: LongWork;

  constructor(deps: LeaseRightsDeps) {
    this.#deps = deps;
    this.#work = new LongWork(deps, BACKGROUND_SLICE_MS);
  }

  /** Calls back with the error, or undefined if allowed. Synchronous for a lease of few keys. */
  check(
    identity: Identity | undefined,
    leases: readonly bigint[],
    right: LeaseRight,
    done: (refusal: EtcdError | undefined) => void,
  ): void {
    if (this.#deps.rules.isAdmin(identity)) {
      done(undefined);
      return;
    }
    const steps = this.#checkInSteps(identity, leases, right);
    const order = { owner: identity?.name, isUrgent: leases.length <= 1 };
    runSteps(this.#work, steps, (refusal) => done(refusal ?? undefined), order);
  }

  *#checkInSteps(
    identity: Identity | undefined,
    leases: readonly bigint[],
    right: LeaseRight,
  ): Steps<void> {
    const { lessor, rules } = this.#deps;
    const { revision } = rules;
    let keyCount = 0;
    for (const id of leases) {
      if (!(yield* rules.checkLease(identity, id, right)))
        yield* this.#checkParts(identity, id, right);
      keyCount += 1 + lessor.attachedTo(id);
      if (keyCount < APPLY_ROWS_MAX) continue;
      keyCount = 0;
      yield;
    }
    if (revision !== rules.revision) throw new EtcdError('authOldRevision');
  }

  /** Slower, but it allows the keys to change between its steps. */
  *#checkParts(identity: Identity | undefined, id: bigint, right: LeaseRight): Steps<void> {
    const { lessor } = this.#deps;
    for (let part = 0, isMore = true; isMore && lessor.has(id); part++) {
      const keys: Uint8Array[] = [];
      isMore = lessor.readPart(id, part, keys);
      this.#checkKeys(identity, keys, right);
      yield;
    }
  }

  #checkKeys(identity: Identity | undefined, keys: readonly Uint8Array[], right: LeaseRight): void {
    // Not through checkRead, which would report another user's key to this one as denied.
    const ranges = this.#deps.rules.rangesOf(identity, right);
    if (keys.some((key) => ranges?.covers(key, EMPTY_BYTES) === false))
      throw new EtcdError('permissionDenied');
  }
}
