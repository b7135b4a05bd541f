// Shrinks the Raft log's shares of the memory budget as the indexes grow, and warns when the member
// no longer fits its limit.

import type { Logger } from '../../../lib/base/logger.ts';
import {
  fitShares,
  MEMORY_LIMIT_BYTES_MIN,
  type MemoryUse,
  neededLimitBytes,
} from '../../../lib/base/memory-budget.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { MEMORY_POLL_MS } from '../components/limits.ts';
import { findMemoryBudget } from '../components/memory-limit.ts';
import type { Parts } from '../parts/member-parts.ts';
import { watchMemoryLimit } from './limit-change.ts';

export function startMemoryDuties(
  member: Parts<'config' | 'host' | 'storage' | 'store' | 'logShares'>,
  logger: Logger,
): Cancel {
  const { config, host, storage, store, logShares } = member;
  // An in-memory member also holds its values, which no budget covers.
  const { files } = storage;
  if (files === undefined) return () => undefined;
  const budget = findMemoryBudget(config);
  const unused: MemoryUse[] = [];
  if (config.archive === undefined) unused.push('archive', 'upload');
  if (config.audit === undefined) unused.push('audit');
  // A limit below the minimum has its own warning.
  let warnedBytes = Math.max(budget.limitBytes, MEMORY_LIMIT_BYTES_MIN);
  const checkLimit = watchMemoryLimit(logger);
  const poll = (): void => {
    checkLimit();
    const indexBytes = store.index.memoryBytes + files.backend.memoryBytes();
    Object.assign(logShares, fitShares(budget, { indexBytes, unused }));
    const neededBytes = neededLimitBytes(budget, { indexBytes, unused });
    if (neededBytes <= warnedBytes) return;
    warnedBytes = neededBytes;
    logger.warn('the store needs a higher memory limit; the member may be killed under load', {
      'memory-limit-bytes': budget.limitBytes,
      'needed-bytes': neededBytes,
      'store-bytes': indexBytes,
    });
  };
  poll();
  return host.scheduler.every(MEMORY_POLL_MS, poll);
}
