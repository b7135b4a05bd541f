// Times out calls that wait for memory or for their user's turn, but only while writes fail. The
// timeout counts from a call's arrival; otherwise each would wait out the timeouts of all earlier
// calls. While writes succeed, only the clients' deadlines apply.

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
