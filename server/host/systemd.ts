// Notifies systemd that the member is ready (Type=notify), that it stops, and, for units with
// WatchdogSec, that its event loop still runs. This process sends it itself, because units without
// NotifyAccess=all believe nobody else. sd_notify(3), sd_watchdog_enabled(3).

import type { Logger } from '../../lib/base/logger.ts';
import { messageOf } from '../../lib/base/message-of.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import { UnixDatagrams } from '../../lib/process/unix-datagram.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface ServiceManager {
  /** The member serves clients. */
  ready(): void;
  /** The member begins to stop. */
  stopping(): void;
}

/** Nothing of it ever fails the member; what systemd was told, or why not, is in the log. */
export function connectServiceManager(
  environment: Environment,
  scheduler: Scheduler,
  logger: Logger,
): ServiceManager {
  const path = environment['NOTIFY_SOCKET'] ?? '';
  if (path === '') return { ready: () => undefined, stopping: () => undefined };
  const tell = (state: string): boolean => notify(path, state, logger);
  return {
    ready: () => {
      logger.info('notifying init daemon');
      if (tell('READY=1')) logger.info('successfully notified init daemon');
      const intervalMs = watchdogIntervalMs(environment);
      // Until the process ends: a long stop is no hang.
      if (intervalMs > 0) scheduler.every(intervalMs, () => tell('WATCHDOG=1'));
    },
    stopping: () => {
      tell('STOPPING=1');
    },
  };
}

function notify(path: string, state: string, logger: Logger): boolean {
  try {
    const socket = new UnixDatagrams(path);
    try {
      socket.send(Buffer.from(state));
    } finally {
      socket.close();
    }
    return true;
  } catch (cause) {
    logger.error('failed to notify systemd', { state, error: messageOf(cause) });
    return false;
  }
}

/** Half of what systemd waits for, as it asks for; 0 when it does not watch this process. */
function watchdogIntervalMs(environment: Environment): number {
  const pid = environment['WATCHDOG_PID'] ?? '';
  if (pid !== '' && pid !== String(process.pid)) return 0;
  const limitUs = Number(environment['WATCHDOG_USEC'] ?? '0');
  return Number.isSafeInteger(limitUs) && limitUs > 0 ? Math.max(1, limitUs / 2000) : 0;
}
