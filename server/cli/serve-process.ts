// Runs a member as its own process: stores data on disk, handles signals, notifies systemd and
// exits when the member stops. etcd: server/etcdmain/etcd.go.

import { RELEASE } from '../../lib/base/release.ts';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { exitNow, restartProcess } from '../../lib/process/end-process.ts';
import { ALIGNED_SCHEDULER } from '../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import type { ServerConfig } from '../config/config.ts';
import { withSelfSigned } from '../host/auto-tls.ts';
import { stopOnSignal } from '../host/signals.ts';
import { connectServiceManager } from '../host/systemd.ts';
import type { Logging } from '../log/logging.ts';
import { openStorage } from '../member/boot/open-storage.ts';
import { checkStart } from '../member/check-start.ts';
import { DiskStallError } from '../member/components/disk-health.ts';
import { openDataDirectory } from '../member/disk/data-directory.ts';
import { realHost } from '../member/parts/member-host.ts';
import { RunningServer } from '../member/serve.ts';
import { openSocketEdges } from '../member/socket-edges.ts';
import { checkCertificates } from '../member/sockets/check-certificates.ts';
import { checkListeners } from '../member/sockets/check-listeners.ts';
import { configFields } from './config-print.ts';
import { openFailpointServer } from './failpoint-server.ts';
import { lowerHelperThreads } from './helper-threads.ts';
import { startWatchdog } from './watchdog.ts';

/**
 * Runs a member until it is told to stop. Resolves once it serves; rejects when it cannot start.
 * `onLoaded` is called once the store is open and the watchdog's thread runs.
 */
export async function serve(
  config: ServerConfig,
  logging: Logging,
  onLoaded: () => void,
): Promise<void> {
  const logger = logging.logger('cli/serve-process.ts');
  logger.info('starting an etcd server', {
    'etcd-version': SERVER_VERSION,
    'etcd-ts-version': RELEASE,
    ...configFields(config),
  });
  const failpoints = process.env['GOFAIL_HTTP'] ?? '';
  if (failpoints !== '') {
    const initial = process.env['GOFAIL_FAILPOINTS'] ?? '';
    await openFailpointServer(
      failpoints,
      initial,
      logging.logger('cli/failpoint-server.ts'),
      process.env['GOFAIL_HTTP_ALLOW_REMOTE'] === '1',
    );
  }
  await checkListeners(config);
  for (const problem of await checkCertificates(config)) logger.warn(problem);
  await checkStart(config, logger);
  const complete = await withSelfSigned(config, logger);
  const manager = connectServiceManager(process.env, ALIGNED_SCHEDULER, logger);
  const running: RunningServer = new RunningServer(complete, logging, {
    ...realHost(),
    restart: restartProcess,
    openStorage,
    openDirectory: openDataDirectory,
    openEdges: openSocketEdges,
    scheduler: ALIGNED_SCHEDULER,
    expiryClock: SYSTEM_CLOCK,
    onBuilt: ({ membership, disk }) => {
      stopOnSignal(logger, () => running.stop());
      lowerHelperThreads();
      // etcd's tests block the event loop with failpoints, and expect clients to stay.
      const mayDisconnect = (): boolean => failpoints === '' && membership.members().length > 1;
      const onUnblocked = (blockedMs: number): void => disk.countBlocked(blockedMs);
      startWatchdog(config, mayDisconnect, onUnblocked, logger).once('online', onLoaded);
    },
    onStopping: () => manager.stopping(),
    onRemoved: () => process.exit(0),
    onFatal: (error) => {
      if (error instanceof DiskStallError) exitNow(1);
      process.exit(1);
    },
  });
  process.prependListener('uncaughtException', (error) => running.onCrash(error));
  process.prependListener('unhandledRejection', (error) => running.onCrash(error));
  await running.start();
  manager.ready();
}
