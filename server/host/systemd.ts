// Notifies systemd of readiness (Type=notify), shutdown and, with WatchdogSec, liveness of the
// event loop. The main process must send these unless the unit has NotifyAccess=all. See
// sd_notify(3) and sd_watchdog_enabled(3).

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

/** Notification failures are logged and never stop the member. */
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
      // Continues until exit, so that a slow shutdown is not mistaken for a hang.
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

/** Half of systemd's timeout, as it recommends. 0 if this process is not watched. */
function watchdogIntervalMs(environment: Environment): number {
  const pid = environment['WATCHDOG_PID'] ?? '';
  if (pid !== '' && pid !== String(process.pid)) return 0;
  const limitUs = Number(environment['WATCHDOG_USEC'] ?? '0');
  return Number.isSafeInteger(limitUs) && limitUs > 0 ? Math.max(1, limitUs / 2000) : 0;
}
