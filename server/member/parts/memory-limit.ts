// Finds the memory that a member may use: --memory-limit-bytes, else its cgroup limit, else the
// machine's memory. Space for its files is subtracted if they are on a memory file system.

import type { Logger } from '../../../lib/base/logger.ts';
import {
  MEMORY_LIMIT_BYTES_MIN,
  type MemoryBudget,
  memoryBudgetOf,
} from '../../../lib/base/memory-budget.ts';
import type { ServerConfig } from '../../config/config.ts';
import { QUOTA_BYTES_DEFAULT } from '../../config/limits.ts';
import { memoryVolumeBytes, systemMemoryBytes } from '../../host/memory-limit.ts';
import { DISK_PER_QUOTA, LOG_DISK_BYTES } from './limits.ts';

const budgets = new WeakMap<ServerConfig, MemoryBudget>();

export function findMemoryBudget(config: ServerConfig): MemoryBudget {
  const budget =
    budgets.get(config) ??
    memoryBudgetOf(
      Math.max(0, (config.memoryLimitBytes || systemMemoryBytes()) - filesInMemoryBytes(config)),
    );
  budgets.set(config, budget);
  return budget;
}

/** The most that the member's files can take of its memory. */
function filesInMemoryBytes({ dataDir, walDir, quotaBackendBytes }: ServerConfig): number {
  const storeBytes =
    quotaBackendBytes < 0 ? Infinity : DISK_PER_QUOTA * (quotaBackendBytes || QUOTA_BYTES_DEFAULT);
  const dataBytes = Math.min(memoryVolumeBytes(dataDir), storeBytes + LOG_DISK_BYTES);
  return dataBytes || Math.min(memoryVolumeBytes(walDir || dataDir), LOG_DISK_BYTES);
}

export function logMemoryBudget(config: ServerConfig, logger: Logger): void {
  const budget = findMemoryBudget(config);
  logger.info('sized caches for the memory limit', {
    'memory-limit-bytes': budget.limitBytes,
    'reserved-for-files-bytes': filesInMemoryBytes(config),
    'flush-bytes': budget.flushBytes,
    'value-cache-bytes': budget.valueCacheBytes,
    'raft-log-bytes': budget.raftLogBytes,
  });
  if (config.memoryLimitBytes > systemMemoryBytes()) {
    logger.warn('--memory-limit-bytes is above the limit of the system; the member may be killed', {
      'system-bytes': systemMemoryBytes(),
    });
  }
  if (budget.limitBytes >= MEMORY_LIMIT_BYTES_MIN) return;
  logger.warn('the memory limit is too small; the member may be killed under load', {
    'memory-limit-bytes': budget.limitBytes,
    'reserved-for-files-bytes': filesInMemoryBytes(config),
    'minimum-bytes': MEMORY_LIMIT_BYTES_MIN,
  });
}
