// Owns a member that has a process to itself: on disk, stopped by signals, watched by systemd, and
// ending the process when it ends. etcd: server/etcdmain/etcd.go.
import { RELEASE } from '../../lib/base/release.ts';
import { SERVER_VERSION } from '../../lib/base/version.ts';
import { PROCESS_SCHEDULER } from '../../lib/process/scheduler.ts';
import { SYSTEM_CLOCK } from '../../lib/process/system-clock.ts';
import type { ServerConfig } from '../config/config.ts';
import { withSelfSigned } from '../host/auto-tls.ts';
import { stopOnSignal } from '../host/signals.ts';
import { connectServiceManager } from '../host/systemd.ts';
import type { Logging } from '../log/logging.ts';
import { openStorage } from '../member/boot/open-storage.ts';
import { RunningServer } from '../member/serve.ts';
import { checkCertificates } from '../member/sockets/check-certificates.ts';
import { checkListeners } from '../member/sockets/check-listeners.ts';
import { configFields } from './config-print.ts';
import { openFailpointServer } from './failpoint-server.ts';

/**
 * Runs a member until it is told to stop. Resolves once it serves; rejects when it cannot start.
 */
export async function serve(config: ServerConfig, logging: Logging): Promise<void> {
  const logger = logging.logger('cli/serve-process.ts');
  logger.info('starting an etcd server', {
    'etcd-version': SERVER_VERSION,
    'etcd-ts-version': RELEASE,
    ...configFields(config),
  });
  const failpoints = process.env['GOFAIL_HTTP'] ?? '';
  if (failpoints !== '') {
    const initial = process.env['GOFAIL_FAILPOINTS'] ?? '';
    await openFailpointServer(failpoints, initial, logging.logger('cli/failpoint-server.ts'));
  }
  await checkListeners(config);
  for (const problem of checkCertificates(config)) logger.warn(problem);
  const manager = connectServiceManager(process.env, PROCESS_SCHEDULER, logger);
  const running: RunningServer = new RunningServer(withSelfSigned(config, logger), logging, {
    openStorage,
    scheduler: PROCESS_SCHEDULER,
    expiryClock: SYSTEM_CLOCK,
    onBuilt: () => stopOnSignal(logger, () => running.stop()),
    onStopping: () => manager.stopping(),
    onRemoved: () => process.exit(0),
    onFatal: () => process.exit(1),
  });
  await running.start();
  manager.ready();
}
