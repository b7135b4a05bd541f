// Recognizes failures after which a request certainly had no effect, and waits for those that are
// temporary.

import { setTimeout as wait } from 'node:timers/promises';
import { backoffMs } from '../lib/base/backoff.ts';
import { GrpcStatus, isEtcdError } from '../lib/base/errors.ts';
import { canceled, toCallFailure } from './client-error.ts';
import { RETRY_WAIT_MAX_MS, RETRY_WAIT_MS } from './limits.ts';
import type { CallOptions } from './method.ts';

const REFUSALS: ReadonlySet<number> = new Set([
  GrpcStatus.invalidArgument,
  GrpcStatus.notFound,
  GrpcStatus.permissionDenied,
  GrpcStatus.resourceExhausted,
  GrpcStatus.unauthenticated,
]);

export function isRefusal(error: unknown): boolean {
  return REFUSALS.has(toCallFailure(error).status);
}

/** A limit that waiting lifts, unlike one on leases or watchers. */
export function isRateRefusal(error: unknown): boolean {
  return (
    isEtcdError(error) &&
    error.code === 'limitExceeded' &&
    /(?:per second|request queue)$/.test(error.message)
  );
}

/** Returns false when the call is not to be repeated. */
export async function waitOutRefusal(
  error: unknown,
  count: number,
  deadlineMs: number,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  // Calls that were refused together must not return together.
  const waitMs = backoffMs(RETRY_WAIT_MS, count, RETRY_WAIT_MAX_MS) * (0.5 + Math.random());
  // A refusal can take a second. A timeout in its place would leave the outcome unknown.
  if (!isRateRefusal(error) || Date.now() + waitMs + RETRY_WAIT_MAX_MS >= deadlineMs) return false;
  await wait(waitMs, undefined, signal === undefined ? {} : { signal }).catch(() => {
    throw canceled(signal?.reason);
  });
  return true;
}

/** For calls that must not fail halfway: only the caller's own timeout ends the wait. */
export async function despiteRateLimit<Result>(
  { timeoutMs, signal }: CallOptions,
  attempt: () => Promise<Result>,
): Promise<Result> {
  const deadlineMs = timeoutMs === undefined ? Number.POSITIVE_INFINITY : 0;
  for (let count = 0; ; count++) {
    try {
      return await attempt();
    } catch (error) {
      if (!(await waitOutRefusal(error, count, deadlineMs, signal))) throw error;
    }
  }
}
