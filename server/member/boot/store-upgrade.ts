// Converts a store of format 1 or 2 while the member serves. It is a defragmentation, so a crash or
// a full disk leaves the old store in use.

import type { Logger } from '../../../lib/base/logger.ts';
import { FLUSH_BYTES_MAX } from '../../../lib/base/memory-budget.ts';
import { freeBytesOf } from '../../../lib/process/disk-space.ts';
import { LOG_RESERVE_BYTES } from '../../storage/limits.ts';
import { StoreFatalError } from '../../storage/rocks/errors.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';

/** Rejects only with StoreFatalError. */
export async function upgradeStore(
  store: RocksBackend,
  logger: Logger,
  freeBytes: typeof freeBytesOf = freeBytesOf,
): Promise<void> {
  if (!store.hasOldLayout) return;
  const sizeBytes = store.sizeInUseBytes();
  // The copy, its logs, and room for the member's own writes.
  const neededBytes = sizeBytes + Math.min(sizeBytes, 2 * FLUSH_BYTES_MAX) + LOG_RESERVE_BYTES;
  try {
    if ((await freeBytes(store.liveGeneration.path)) < neededBytes) {
      throw new Error(`it needs ${neededBytes} bytes of free disk space`);
    }
    logger.info('converting the store to the current format', { 'size-bytes': sizeBytes });
    await store.rewrite();
    logger.info('converted the store to the current format');
  } catch (error) {
    if (error instanceof StoreFatalError) throw error;
    logger.warn('failed to convert the store; it stays in use in its old format', {
      error,
      hint: 'the next start or etcdctl defrag converts it',
    });
  }
}
