// Finds the memory that a member may use: --memory-limit-bytes, or else the limit of its cgroup, or
// else the memory of the machine.

import { totalmem } from 'node:os';
import type { Logger } from '../../../lib/base/logger.ts';
import {
  MEMORY_LIMIT_BYTES_MIN,
  type MemoryBudget,
  memoryBudgetOf,
} from '../../../lib/base/memory-budget.ts';
import type { ServerConfig } from '../../config/config.ts';

export function findMemoryBudget(config: Pick<ServerConfig, 'memoryLimitBytes'>): MemoryBudget {
  // Without a limit, Node returns 0 or a huge number, depending on the cgroup version.
  const systemBytes = Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, totalmem());
  return memoryBudgetOf(config.memoryLimitBytes || systemBytes);
}

export function logMemoryBudget(config: ServerConfig, logger: Logger): void {
  const budget = findMemoryBudget(config);
  logger.info('sized caches for the memory limit', {
    'memory-limit-bytes': budget.limitBytes,
    'flush-bytes': budget.flushBytes,
    'value-cache-bytes': budget.valueCacheBytes,
    'raft-log-bytes': budget.raftLogBytes,
  });
  if (budget.limitBytes >= MEMORY_LIMIT_BYTES_MIN) return;
  logger.warn('the memory limit is too small; the member may be killed under load', {
    'memory-limit-bytes': budget.limitBytes,
    'minimum-bytes': MEMORY_LIMIT_BYTES_MIN,
  });
}
