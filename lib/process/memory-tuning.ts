// Makes V8 and the allocator keep to a memory budget. Both would otherwise keep tens of megabytes
// of freed memory, whatever the limit.

import { setFlagsFromString } from 'node:v8';
import {
  FLUSH_BYTES_MAX,
  MEMORY_LIMIT_BYTES_MIN,
  type MemoryBudget,
} from '../base/memory-budget.ts';
import { cLibrary, M_MMAP_THRESHOLD, M_TRIM_THRESHOLD } from './c-library.ts';
import { returnFreedMemory } from './freed-memory.ts';
import { collectIfDue, limitGarbage, limitYoungBuffers } from './garbage.ts';
import {
  GARBAGE_POLL_MS,
  KEPT_HEAP_END_BYTES,
  MEMTABLE_BLOCK_BYTES,
  RETURNED_BUFFER_BYTES_MIN,
  TIGHT_MEMORY_FRACTION,
  YOUNG_BUFFER_BYTES,
} from './limits.ts';
import { whileAwake } from './scheduler.ts';

let kept: MemoryBudget | undefined;

/** The budget of this process, which a store follows unless it is given its own. */
export function processBudget(): MemoryBudget | undefined {
  return kept;
}

/** For the entry point of a program, before there is anything to collect. */
export function keepToBudget(budget: MemoryBudget): void {
  const { limitBytes, garbageBytes, flushBytes } = budget;
  kept = budget;
  if (garbageBytes < Infinity) limitGarbage(garbageBytes, TIGHT_MEMORY_FRACTION * limitBytes);
  limitYoungBuffers(YOUNG_BUFFER_BYTES);
  whileAwake(GARBAGE_POLL_MS, collectIfDue);
  if (flushBytes === FLUSH_BYTES_MAX) returnFreedMemory(limitBytes);
  const isSmall = limitBytes < 2 * MEMORY_LIMIT_BYTES_MIN;
  returnLargeBuffers(isSmall);
  if (!isSmall) return;
  keepYoungGenerationSmall();
  // V8 resets the flag whenever it creates a heap.
  process.on('worker', (worker) => worker.once('online', keepYoungGenerationSmall));
}

/** It stays at a few megabytes instead of 32, in each thread. */
function keepYoungGenerationSmall(): void {
  setFlagsFromString('--semi-space-growth-factor=1');
}

/** glibc would keep freed buffers and memtables for reuse: 100 MB after a burst of writes. */
function returnLargeBuffers(isSmall: boolean): void {
  try {
    const { mallopt } = cLibrary();
    mallopt(M_MMAP_THRESHOLD, isSmall ? RETURNED_BUFFER_BYTES_MIN : MEMTABLE_BLOCK_BYTES);
    if (!isSmall) mallopt(M_TRIM_THRESHOLD, KEPT_HEAP_END_BYTES);
  } catch {
    // Another allocator, or koffi is not installed.
  }
}
