// Finds the memory that a member may use: --memory-limit-bytes, else its cgroup limit, else the
// machine's memory. Space for its files is subtracted if they are on a memory file system.

import type { Logger } from '../../../lib/base/logger.ts';
import {
  MEMORY_LIMIT_BYTES_MIN,
  type MemoryBudget,
  memoryBudgetOf,
} from '../../../lib/base/memory-budget.ts';
import { keepToBudget } from '../../../lib/process/memory-tuning.ts';
import type { ServerConfig } from '../../config/config.ts';
import { QUOTA_BYTES_DEFAULT } from '../../config/limits.ts';
import { memoryVolumeBytes, systemMemoryBytes } from '../../host/memory-limit.ts';

/** Worst-case disk use: the store, a copy of it and a snapshot, plus seven WAL segments. */
const DISK_PER_QUOTA = 3;
const LOG_DISK_BYTES = 7 * 64_000_000;

const budgets = new WeakMap<ServerConfig, MemoryBudget>();

export function findMemoryBudget(config: ServerConfig): MemoryBudget {
  return budgets.getOrInsertComputed(config, () =>
    memoryBudgetOf(totalBytes(config) - reservedForFiles(config)),
  );
}

/** For the entry point of a tool, which the operator runs under the limit of a member. */
export function keepToSystemLimit(): void {
  keepToBudget(memoryBudgetOf(systemMemoryBytes()));
}

/** What is certain to be left for processes, however the member's files grow. */
export function memoryBesideFiles(config: ServerConfig): number {
  return Math.max(0, totalBytes(config) - filesInMemoryBytes(config));
}

function totalBytes(config: ServerConfig): number {
  return config.memoryLimitBytes || systemMemoryBytes();
}

/** A volume in memory often has the size of the whole limit, or more, and is never filled. */
function reservedForFiles(config: ServerConfig): number {
  return Math.min(filesInMemoryBytes(config), Math.floor(totalBytes(config) / 2));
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
    'reserved-for-files-bytes': reservedForFiles(config),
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
    'reserved-for-files-bytes': reservedForFiles(config),
    'minimum-bytes': MEMORY_LIMIT_BYTES_MIN,
  });
}
