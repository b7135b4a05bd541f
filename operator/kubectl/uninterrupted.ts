// Postpones signals during a change that takes several requests and must not stop halfway.
import { flushOutput } from '../../lib/process/output.ts';
import { dispatchPendingSignals, ENDING_SIGNALS } from '../../lib/process/pending-signals.ts';

/**
 * `work` must be bounded in time. If it succeeds, a postponed signal then ends the process, so that
 * a calling script stops too. If it fails, its error is reported instead.
 */
export async function uninterrupted(work: () => Promise<void>): Promise<void> {
  let received: NodeJS.Signals | undefined;
  // This prints nothing: the terminal or pipe may be gone, and a failed write ends the process.
  const postpone = (signal: NodeJS.Signals): void => {
    received ??= signal;
  };
  for (const signal of ENDING_SIGNALS) process.on(signal, postpone);
  try {
    await work();
    await flushOutput();
    await dispatchPendingSignals();
  } finally {
    for (const signal of ENDING_SIGNALS) process.off(signal, postpone);
  }
  if (received !== undefined) process.kill(process.pid, received);
}
