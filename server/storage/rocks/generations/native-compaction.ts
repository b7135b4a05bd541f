// Compacts a store in place, and changes its options. Our own builds of the addon have calls for
// that (scripts/image/addon-sources.ts), and prebuilt-calls.ts reaches them in the prebuilt one.

import { promisify } from 'node:util';
import native, { type Columns, type External } from '@nxtedition/rocksdb/binding.js';
import { clearInterval, setInterval } from '../../../../lib/process/real-timers.ts';
import {
  type ColumnCalls,
  canCallPrebuilt,
  isCheckedPrebuilt,
  prebuiltCalls,
} from './prebuilt-calls.ts';

/** A compaction that has no work under way for this long may be waiting for a lost flush. */
const LOST_FLUSH_POLL_MS = 250;

/** The cancel flags of running compactions. An exit waits for the thread pool. */
const RUNNING: Set<Buffer> = new Set();

/** Whether the addon is our own build or the prebuilt one. This does not load koffi. */
export function isCheckedBuild(): boolean {
  return 'column_compact' in native || isCheckedPrebuilt();
}

/** False for an unknown build of the addon, and for the prebuilt one without koffi. */
export function canCompact(): boolean {
  return 'column_compact' in native || canCallPrebuilt();
}

/**
 * Flushes both columns, and merges all their tables into the last level, which drops every deleted
 * record. The database must stay open until this has settled, which it does soon after an abort.
 */
export async function compactRange(
  db: External,
  columns: Columns,
  signal: AbortSignal,
  isIdle: () => boolean,
): Promise<void> {
  const canceled = Buffer.allocUnsafeSlow(1).fill(0);
  const cancel = (): unknown => canceled.fill(1);
  // RocksDB 9.7 can lose the flush that it then waits for, if another was already queued. Only a
  // further request ends that wait; an abort does not.
  const compact = async (column: ColumnCalls, isWhole: boolean): Promise<void> => {
    let asking: Promise<void> = Promise.resolve();
    const timer = setInterval(() => {
      // An error also ends the compaction, which reports it.
      if (isIdle()) asking = asking.then(() => column.flush()).catch(() => undefined);
    }, LOST_FLUSH_POLL_MS);
    await column.compact(isWhole, canceled).finally(() => {
      clearInterval(timer);
      return asking;
    });
  };
  signal.throwIfAborted();
  signal.addEventListener('abort', cancel);
  if (RUNNING.size === 0) process.on('exit', cancelAll);
  RUNNING.add(canceled);
  try {
    // The small buckets are rewritten whole, because reclaim.ts takes an old table of theirs for
    // stale. RocksDB's kForceOptimized would stop at the first step that finds only new tables.
    await compact(callsOn(db, columns, 'meta'), true);
    // The last level keeps no deleted value, since the binding takes no RocksDB snapshots.
    await compact(callsOn(db, columns, 'default'), false);
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    RUNNING.delete(canceled);
    if (RUNNING.size === 0) process.off('exit', cancelAll);
    signal.removeEventListener('abort', cancel);
  }
}

function cancelAll(): void {
  for (const canceled of RUNNING) canceled.fill(1);
}

/** The calls on one column. `canCompact` must be true. */
export function callsOn(db: External, columns: Columns, name: keyof Columns): ColumnCalls {
  if (!('column_compact' in native)) return prebuiltCalls(native.db_get_handle(db), name);
  const own = native;
  const column = columns[name];
  return {
    compact: (isWhole, canceled) => promisify(own.column_compact)(db, column, isWhole, canceled),
    flush: () => promisify(own.column_flush)(db, column),
    setOptions: (text) => promisify(own.column_set_options)(db, column, text),
  };
}
