// Decides when a request to S3 is repeated. The SDK's own strategy pauses for only a second in all,
// and draws on a budget of the client that a few failed requests use up.

import type { S3ClientConfig } from '@aws-sdk/client-s3';
import { sleep } from '../process/real-timers.ts';
import {
  ATTEMPTS_MAX,
  S3_JITTER_MS,
  S3_RETRY_AFTER_MS_MAX,
  S3_RETRY_MS,
  S3_THROTTLED_JITTER_MS,
} from './limits.ts';

type Strategy = Extract<S3ClientConfig['retryStrategy'], { recordSuccess: unknown }>;
type Token = Parameters<Strategy['recordSuccess']>[0];

/** No request is retried once `closed` is aborted. */
export function retryStrategyOf(closed: AbortSignal): Strategy {
  return {
    acquireInitialRetryToken: async () => tokenOf(0),
    // If this throws, the SDK reports the error of the last attempt.
    refreshRetryTokenForRetry: async (token, { errorType, retryAfterHint }) => {
      const retries = token.getRetryCount();
      const isPassing = errorType === 'TRANSIENT' || errorType === 'THROTTLING';
      if (!isPassing || retries + 1 >= ATTEMPTS_MAX) throw new Error('no retry');
      const jitterMs = errorType === 'THROTTLING' ? S3_THROTTLED_JITTER_MS : S3_JITTER_MS;
      const pauseMs = (S3_RETRY_MS + Math.random() * jitterMs) * 2 ** retries;
      const askedMs = Math.max(0, (retryAfterHint?.getTime() ?? 0) - Date.now());
      await sleep(pauseMs + Math.min(askedMs, S3_RETRY_AFTER_MS_MAX), undefined, {
        signal: closed,
      });
      return tokenOf(retries + 1);
    },
    recordSuccess: () => undefined,
  };
}

function tokenOf(retries: number): Token {
  return { getRetryCount: () => retries, getRetryDelay: () => 0 };
}
