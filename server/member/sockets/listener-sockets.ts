// Socket options for all listeners, including --socket-reuse-port.

import type { ServerConfig } from '../../config/config.ts';
import type { ListenOptions } from '../../listen/types.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';

export function listenerSockets(
  config: ServerConfig,
): Pick<ListenOptions, 'reusePort' | 'httpBodiesBytesMax'> {
  const httpBodiesBytesMax = findMemoryBudget(config).httpRequestBytes;
  return { httpBodiesBytesMax, reusePort: config.socketReusePort };
}
