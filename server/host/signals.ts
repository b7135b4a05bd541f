// Stops a member gracefully on the first SIGTERM or SIGINT, and immediately on a later one. Signals
// in quick succession count as one, because parents forward a Ctrl-C that the terminal also
// delivers. Finally it re-raises the signal so that the parent sees the cause. etcd:
// pkg/osutil/interrupt_unix.go.
import type { Logger } from '../../lib/base/logger.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';

/**
 * Signals within this interval count as one: the terminal, npm and a script may each send one for a
 * single Ctrl-C.
 */
const SIGNALS_TOGETHER_MS = 1000;

/**
 * Calls `stop` on the first SIGTERM or SIGINT, and ends the process by that signal when it is done.
 */
export function stopOnSignal(logger: Logger, stop: () => Promise<void>): void {
  let firstMs: number | undefined;
  const onSignal = (signal: NodeJS.Signals): void => {
    const nowMs = SYSTEM_CLOCK.monotonicMs();
    if (firstMs !== undefined) {
      if (nowMs - firstMs < SIGNALS_TOGETHER_MS) return;
      logger.warn('received another signal; stopping at once', { signal: nameOf(signal) });
      process.exit(1);
    }
    firstMs = nowMs;
    logger.info('received signal; shutting down', { signal: nameOf(signal) });
    stop().then(
      () => endBy(signal, onSignal),
      (error: unknown) => {
        logger.error('shutdown failed', { error });
        endBy(signal, onSignal);
      },
    );
  };
  process.on('SIGTERM', onSignal);
  process.on('SIGINT', onSignal);
}

/** etcd logs signals by the names Go gives them. */
const GO_NAMES: Readonly<Record<string, string>> = { SIGTERM: 'terminated', SIGINT: 'interrupt' };

function nameOf(signal: NodeJS.Signals): string {
  return GO_NAMES[signal] ?? signal;
}

function endBy(signal: NodeJS.Signals, handler: (signal: NodeJS.Signals) => void): void {
  // The first process of a container gets no default action for signals.
  if (process.pid === 1) process.exit(0);
  process.removeListener('SIGTERM', handler);
  process.removeListener('SIGINT', handler);
  process.kill(process.pid, signal);
}
