// The audit line of a transaction or a lease revocation, which is composed when its outcome shows
// what it touched. Without an outcome, the line has everything that the request named.

import type { GrpcStatusCode } from '../../../lib/base/errors.ts';
import type { ApplyResult } from '../../apply/result.ts';
import type { CallRecord } from '../grpc/types.ts';
import type { AuditRange, AuditSubject } from './audit-event.ts';
import type { AuditPolicy } from './audit-policy.ts';
import { AUDIT_RANGES_MAX } from './limits.ts';
import { type LineHead, PendingLine } from './pending-line.ts';

export class DeferredLine implements CallRecord {
  readonly #head: LineHead;
  readonly #subject: AuditSubject;
  readonly #policy: AuditPolicy;
  readonly #onEnded: (line: PendingLine) => void;
  #result: ApplyResult | undefined = undefined;

  constructor(
    head: LineHead,
    subject: AuditSubject,
    policy: AuditPolicy,
    onEnded: (line: PendingLine) => void,
  ) {
    this.#head = head;
    this.#subject = subject;
    this.#policy = policy;
    this.#onEnded = onEnded;
  }

  get user(): string {
    return this.#head.user;
  }

  onResponse(response: unknown): void {
    // The handlers of these methods report the result of the apply before its bytes.
    if (!(response instanceof Uint8Array)) this.#result = response as ApplyResult;
  }

  onEnd(status: GrpcStatusCode): void {
    const { kind, target, selectAs, refine } = this.#subject;
    const refined = this.#result && refine?.(this.#result, this.#policy.bounds);
    let ranges = refined ?? this.#subject.ranges;
    if (refined !== undefined && selectAs !== undefined) {
      if (!this.#policy.selects(this.user, { kind, ranges: [], selectAs: refined })) return;
    }
    if (ranges.length > AUDIT_RANGES_MAX) {
      // The line will be truncated, so put the ranges that the policy selects first.
      const isSelected = (range: AuditRange): boolean =>
        this.#policy.selectsRange(this.user, kind, range);
      ranges = [...ranges.filter(isSelected), ...ranges.filter((range) => !isSelected(range))];
    }
    const line = new PendingLine(this.#head, { kind, ranges, target }, this.#onEnded);
    line.onResponse(this.#result);
    line.onEnd(status);
  }
}
