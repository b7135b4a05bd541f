// Raises the NOSPACE alarm when this member's quota is exhausted. Rejected requests get their error
// only once the alarm is active, so their clients can see it in /health and the alarm list. etcd:
// server/etcdserver/api/v3rpc/quota.go check.

import { EtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { AlarmAction, AlarmType, encodeAlarmRequest } from '../../../lib/proto/gen/rpc.ts';
import { PayloadField } from '../../../lib/proto/payload-field.ts';
import type { OwnProposer } from '../api.ts';
import { PENDING_PROPOSALS_MAX } from '../limits.ts';
import type { ProposalListener } from './proposals.ts';

export interface NoSpaceAlarmDeps {
  readonly node: OwnProposer;
  readonly memberId: bigint;
  readonly quotaBytes: number;
  readonly logger: Logger;
  isRaised(): boolean;
}

export class NoSpaceAlarm {
  readonly #deps: NoSpaceAlarmDeps;
  #waiting: ProposalListener[] = [];
  #isRaising = false;

  constructor(deps: NoSpaceAlarmDeps) {
    this.#deps = deps;
  }

  /** Does nothing if the alarm is already proposed or active. */
  raise(): void {
    if (this.#isRaising || this.#deps.isRaised()) return;
    this.#isRaising = true;
    const { node, memberId, quotaBytes, logger } = this.#deps;
    logger.warn('exceeded backend quota; raising alarm', { 'quota-size-bytes': quotaBytes });
    const request = { action: AlarmAction.activate, memberId, alarm: AlarmType.nospace };
    node.proposeOwn(PayloadField.alarm, encodeAlarmRequest(request), () => {
      this.#isRaising = false;
      const waiting = this.#waiting;
      this.#waiting = [];
      for (const listener of waiting) listener.onOutcome(new EtcdError('noSpace'));
    });
  }

  /** Raises the alarm, and refuses a request once that is done. */
  refuse(listener: ProposalListener): void {
    if (this.#deps.isRaised() || this.#waiting.length >= PENDING_PROPOSALS_MAX) {
      listener.onOutcome(new EtcdError('noSpace'));
      return;
    }
    this.#waiting.push(listener);
    this.raise();
  }
}
