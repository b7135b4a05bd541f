// A member's state for one user, or for one address before login: usage, rates and queues.

import { GrpcStatus, type GrpcStatusCode } from '../../../lib/base/errors.ts';
import { ROOT_OWNER } from '../../../lib/base/fair-share.ts';
import {
  type AccountLimits,
  createAccountLimits,
  type Denial,
} from '../../../lib/proto/gen/tenants.ts';
import type { CallAccount, RequestCall } from '../grpc/types.ts';
import { PROMPT_REFUSALS_PER_SECOND, RESPONSE_UNIT_BYTES } from './limits.ts';
import type { MessageKind, MessageTurns } from './message-turns.ts';

/** An idle request may wait for long without doing work, so it does not count as in progress. */
export type RequestKind = 'idle' | 'write' | 'other';

export interface QueuedRequest {
  readonly call: RequestCall;
  readonly sizeBytes: number;
  readonly run: (call: RequestCall) => void;
  readonly kind: RequestKind;
}

/** A token bucket that holds one second of its rate. A large request leaves it in debt. */
class RateBucket {
  /** Tokens that are missing from a full bucket. */
  spent = 0;
  #atMs = 0;

  /** A rate of zero is no limit. */
  hasToken(perSecond: number, nowMs: number): boolean {
    if (perSecond === 0) {
      this.spent = 0;
      return true;
    }
    if (nowMs > this.#atMs) {
      this.spent = Math.max(0, this.spent - ((nowMs - this.#atMs) * perSecond) / 1000);
      this.#atMs = nowMs;
    }
    return this.spent + 1 <= perSecond;
  }
}

export class Tenant implements CallAccount {
  readonly owner: string;
  readonly user: string;
  readonly isRoot: boolean;
  limits: AccountLimits = createAccountLimits();
  /** The count of account changes when `limits` was read. */
  generation = -1;
  requests = 0;
  refused = 0;
  receivedBytes = 0;
  sentBytes = 0;
  watchers = 0;
  denial: Denial | undefined;
  /** Cost of the requests in progress, and of those started in turn number `turn`. */
  runningCost = 0;
  turnCost = 0;
  turn = 0;
  /** Cost started since its allowance beyond the window was last renewed. */
  pacedCost = 0;
  readonly messages: Partial<Record<MessageKind, MessageTurns>> = {};
  readonly queue: QueuedRequest[] = [];
  readonly #requestRate: RateBucket = new RateBucket();
  readonly #byteRate: RateBucket = new RateBucket();
  readonly #refusalRate: RateBucket = new RateBucket();
  readonly #release: (tenant: Tenant, cost: number) => void;

  constructor(
    { owner, user }: Pick<CallAccount, 'owner' | 'user'>,
    release: (tenant: Tenant, cost: number) => void,
  ) {
    this.owner = owner;
    this.user = user;
    this.isRoot = owner === ROOT_OWNER;
    this.#release = release;
  }

  /** Counts a request, and returns the limit that refuses it, if any. */
  receive(sizeBytes: number, nowMs: number): string | undefined {
    this.requests++;
    this.receivedBytes += sizeBytes;
    const { requestsPerSecond, bytesPerSecond } = this.limits;
    if (!this.#requestRate.hasToken(requestsPerSecond, nowMs)) {
      return this.describe(`${requestsPerSecond} requests per second`);
    }
    if (!this.#byteRate.hasToken(bytesPerSecond, nowMs)) {
      return this.describe(`${bytesPerSecond} bytes per second`);
    }
    this.#requestRate.spent++;
    this.#byteRate.spent += sizeBytes;
    return undefined;
  }

  describe(limit: string): string {
    const name = this.user === '' ? this.owner : `user ${JSON.stringify(this.user)}`;
    return `${name} is limited to ${limit}`;
  }

  takePromptRefusal(nowMs: number): boolean {
    if (!this.#refusalRate.hasToken(PROMPT_REFUSALS_PER_SECOND, nowMs)) return false;
    this.#refusalRate.spent++;
    return true;
  }

  onSent(sizeBytes: number, isLimited: boolean): void {
    this.sentBytes += sizeBytes;
    if (!isLimited) return;
    this.#byteRate.spent += sizeBytes;
    if (sizeBytes >= RESPONSE_UNIT_BYTES)
      this.turnCost += Math.floor(sizeBytes / RESPONSE_UNIT_BYTES);
  }

  onFinished(cost: number, status: GrpcStatusCode): void {
    if (status === GrpcStatus.resourceExhausted) this.refused++;
    if (cost > 0) this.#release(this, cost);
  }
}
