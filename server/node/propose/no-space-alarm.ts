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

export interface NoSpaceAlarmPort {
  isRaised(): boolean;
  /** Proposes the alarm, and calls `done` when it is active or the proposal failed. */
  propose(done: () => void): void;
}

/** Logs that the quota is used up, and proposes the alarm; `done` as for the port's `propose`. */
export function proposeNoSpace(
  node: OwnProposer,
  { memberId, logger }: { readonly memberId: bigint; readonly logger: Logger },
  quotaBytes: number,
  done: () => void,
): void {
  logger.warn('exceeded backend quota; raising alarm', { 'quota-size-bytes': quotaBytes });
  const request = { action: AlarmAction.activate, memberId, alarm: AlarmType.nospace };
  node.proposeOwn(PayloadField.alarm, encodeAlarmRequest(request), done);
}

export class NoSpaceAlarm {
  readonly #port: NoSpaceAlarmPort;
  #waiting: ProposalListener[] = [];
  #isRaising = false;

  constructor(port: NoSpaceAlarmPort) {
    this.#port = port;
  }

  /** Does nothing if the alarm is already proposed or active. */
  raise(): void {
    if (this.#isRaising || this.#port.isRaised()) return;
    this.#isRaising = true;
    this.#port.propose(() => {
      this.#isRaising = false;
      const waiting = this.#waiting;
      this.#waiting = [];
      for (const listener of waiting) listener.onOutcome(new EtcdError('noSpace'));
    });
  }

  /** Raises the alarm, and refuses a request once that is done. */
  refuse(listener: ProposalListener): void {
    if (this.#port.isRaised() || this.#waiting.length >= PENDING_PROPOSALS_MAX) {
      listener.onOutcome(new EtcdError('noSpace'));
      return;
    }
    this.#waiting.push(listener);
    this.raise();
  }
}
