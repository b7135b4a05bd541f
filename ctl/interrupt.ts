// Signal handling for commands that run until interrupted.

import { once } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';
import { Exit, ExitError } from '../lib/command-line/exit-error.ts';
import { TIMER_MS_MAX } from '../lib/process/limits.ts';

/** Aborted by SIGINT and SIGTERM, as long as `use` runs. */
export async function untilInterrupted<Result>(
  use: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const abort = new AbortController();
  const onSignal = (): void => abort.abort();
  process.on('SIGINT', onSignal);
  process.on('SIGTERM', onSignal);
  try {
    return await use(abort.signal);
  } finally {
    process.off('SIGINT', onSignal);
    process.off('SIGTERM', onSignal);
  }
}

/**
 * Limits cleanup after an interrupt to `timeoutMs`, because the cluster may be unreachable. Throws
 * ExitError on timeout.
 */
export function withCleanupLimit(
  work: Promise<void>,
  signal: AbortSignal,
  { timeoutMs }: { readonly timeoutMs: number },
): Promise<void> {
  const late = whenAborted(signal).then(async () => {
    await pause(Math.min(timeoutMs, TIMER_MS_MAX), undefined, { ref: false });
    throw new ExitError(Exit.error, 'context canceled');
  });
  return Promise.race([work, late]);
}

/** Resolves when the signal is aborted. */
export async function whenAborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, 'abort');
}
