// Ends the calls that waited for memory or for their user's turn, while writes do not succeed.
// Their time limit counts from their arrival, or each would wait for the timeouts of all before it.
// A burst that the cluster works off has no limit but its clients' deadlines.

import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';

export interface DelayedCall {
  readonly startedMs: number;
  onTimeout(): void;
}

const UNANSWERED: readonly GrpcStatusCode[] = [
  GrpcStatus.canceled,
  GrpcStatus.deadlineExceeded,
  GrpcStatus.unavailable,
];

export class DelayedCalls {
  readonly calls: Set<DelayedCall> = new Set();
  readonly #timeoutMs: number;
  #succeededMs: number = Number.NEGATIVE_INFINITY;
  #failedMs: number = Number.NEGATIVE_INFINITY;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  onWriteEnded(status: GrpcStatusCode, nowMs: number): void {
    if (status === GrpcStatus.ok) this.#succeededMs = nowMs;
    else if (UNANSWERED.includes(status)) this.#failedMs = nowMs;
  }

  expire(nowMs: number): void {
    if (this.#failedMs <= this.#succeededMs || nowMs - this.#succeededMs < this.#timeoutMs) return;
    const arrivedMsMax = Math.min(this.#failedMs, nowMs - this.#timeoutMs);
    for (const call of this.calls) if (call.startedMs <= arrivedMsMax) call.onTimeout();
  }
}
