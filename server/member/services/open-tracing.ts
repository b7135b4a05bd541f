// Loads OpenTelemetry for members that have tracing enabled.
import { messageOf } from '../../../lib/base/message-of.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ServerConfig } from '../../config/config.ts';
import { StartError } from '../../host/start-error.ts';
import type { Logging } from '../../log/logging.ts';
import type { Tracing } from '../../tracing/tracing.ts';

/** Undefined when tracing is off. Throws StartError when its packages are not installed. */
export async function openTracing(
  { tracing }: ServerConfig,
  logging: Logging,
): Promise<Tracing | undefined> {
  if (tracing === undefined) return undefined;
  const logger = logging.logger('tracing/tracing.ts');
  try {
    const { startTracing } = await import('../../tracing/tracing.ts');
    logger.debug('distributed tracing enabled', {
      address: tracing.address,
      'service-name': tracing.serviceName,
      'service-instance-id': tracing.instanceId,
    });
    return startTracing(tracing, SYSTEM_CLOCK, logger);
  } catch (cause) {
    const reason = messageOf(cause);
    throw new StartError(`cannot start distributed tracing: ${reason}`, { cause });
  }
}
