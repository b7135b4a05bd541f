// Warns when the cgroup's memory limit changes under a running member, as in a resize of its Pod.
// The caches keep the sizes that they got at the start.

import type { Logger } from '../../../lib/base/logger.ts';
import { cgroupLimitBytes } from '../../host/memory-limit.ts';
import { POLLS_PER_LIMIT_CHECK } from '../components/limits.ts';

/** Returns the function to call at each memory poll. It warns once for each change. */
export function watchMemoryLimit(
  logger: Logger,
  readLimitBytes: () => number = cgroupLimitBytes,
): () => void {
  let knownBytes = readLimitBytes();
  let polls = 0;
  return () => {
    polls += 1;
    if (polls % POLLS_PER_LIMIT_CHECK !== 0) return;
    const limitBytes = readLimitBytes();
    // Files that cannot be read look like no limit.
    if (limitBytes === knownBytes || limitBytes === Infinity) return;
    logger.warn('the memory limit has changed; restart the member to size its caches for it', {
      'system-bytes': limitBytes,
      ...(knownBytes < Infinity && { 'previous-system-bytes': knownBytes }),
    });
    knownBytes = limitBytes;
  };
}
