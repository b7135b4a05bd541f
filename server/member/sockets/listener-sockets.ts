// Socket options for all listeners, including --socket-reuse-port.

import { sharedPort } from '../../../lib/process/shared-port.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { ListenOptions } from '../../listen/types.ts';
import { findMemoryBudget } from '../parts/memory-limit.ts';

export function listenerSockets(
  config: ServerConfig,
): Pick<ListenOptions, 'tcpPlace' | 'httpBodiesBytesMax'> {
  const httpBodiesBytesMax = findMemoryBudget(config).httpRequestBytes;
  return { httpBodiesBytesMax, ...(config.socketReusePort && { tcpPlace: sharedPort }) };
}
