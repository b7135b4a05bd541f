// Bounds the memory of buffers that nothing refers to any more. V8 lets 64 MB of them gather in
// each thread, whatever the memory limit, and large values reach that in a tenth of a second.

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';

type Collect = (options?: { readonly type: 'minor' }) => void;

const SETTING = 'etcd-ts garbage bytes';

/** A worker keeps few buffers and has a small heap, so frequent collections cost it little. */
const WORKER_SHARE = 1 / 4;

/** Each byte that is noted is copied a few times. */
const CHECKS_PER_ALLOWANCE = 8;

let allowanceBytes = WORKER_SHARE * Number(getEnvironmentData(SETTING) ?? Infinity);
let notedBytes = 0;
/** The least that buffers took since the last full collection. */
let liveBytes = 0;
let collect: Collect | undefined;

/** Applies to this thread and to the workers that it starts later. */
export function limitGarbage(garbageBytes: number): void {
  allowanceBytes = garbageBytes;
  setEnvironmentData(SETTING, garbageBytes);
  setFlagsFromString('--expose-gc');
  // Buffers are then free when a collection returns.
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
}

/** For code that allocates buffers, perhaps without returning to the event loop. */
export function noteBuffers(sizeBytes: number): void {
  notedBytes += sizeBytes;
  if (notedBytes * CHECKS_PER_ALLOWANCE >= allowanceBytes) collectIfDue();
}

export function collectIfDue(): void {
  notedBytes = 0;
  const { external_memory: heldBytes, used_heap_size: heapBytes } = getHeapStatistics();
  liveBytes = Math.min(liveBytes, heldBytes);
  // A full collection takes time in proportion to the heap.
  const dueBytes = Math.max(allowanceBytes, heapBytes / 4);
  if (heldBytes - liveBytes < dueBytes) return;
  collect ??= runInNewContext('gc') as Collect;
  collect({ type: 'minor' });
  if (getHeapStatistics().external_memory - liveBytes < 0.75 * dueBytes) return;
  collect();
  liveBytes = getHeapStatistics().external_memory;
}
