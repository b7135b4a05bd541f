// Stops waiting for shared work, which cannot itself be canceled.
import { canceled, deadlineExceeded } from './client-error.ts';
import { TIMER_MS_MAX } from './limits.ts';

/** The result of `work`, unless `signal` is aborted or `timeoutMs` has passed before. */
export function within<Result>(
  work: Promise<Result>,
  signal: AbortSignal | undefined,
  timeoutMs: number = Number.POSITIVE_INFINITY,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const release = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', giveUp);
    };
    const giveUp = (): void => {
      release();
      reject(signal?.aborted === true ? canceled(signal.reason) : deadlineExceeded());
    };
    const timer = timeoutMs > TIMER_MS_MAX ? undefined : setTimeout(giveUp, Math.max(timeoutMs, 0));
    work.finally(release).then(resolve, reject);
    if (signal?.aborted === true) giveUp();
    else signal?.addEventListener('abort', giveUp);
  });
}
