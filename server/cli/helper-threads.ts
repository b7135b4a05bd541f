// Lowers the priority of the threads that compile, collect garbage and write tables. They run for
// tens of milliseconds at a time, and where processors are scarce the event loop would queue behind
// them. Linux only, since a priority elsewhere is that of the whole process.

import { readdirSync, readFileSync } from 'node:fs';
import { lowerPriority } from '../../lib/process/priority.ts';

/**
 * Added to the nice value of helper threads. Beside a busy event loop they still get a quarter of a
 * processor. A flush needs a tenth to keep up, and would stall writes with less.
 */
const HELPER_PRIORITY = 5;

/** V8's and RocksDB's threads. Those of libuv sync the log, and keep their priority. */
const HELPER_NAME = /V8Worker|^DelayedTask|^rocksdb:/;

/** Call once, when the store is open. Never fails. */
export function lowerHelperThreads(): void {
  try {
    for (const id of readdirSync('/proc/self/task')) {
      const name = readFileSync(`/proc/self/task/${id}/comm`, 'utf8');
      if (HELPER_NAME.test(name)) lowerPriority(Number(id), HELPER_PRIORITY);
    }
  } catch {
    // Not Linux, or a thread has just ended: the rest keeps its priority.
  }
}
