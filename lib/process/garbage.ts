// Bounds the memory of unreferenced buffers. V8 lets 64 MB of them accumulate in each thread,
// regardless of the memory limit, and large values reach that in a tenth of a second.

import { readFileSync } from 'node:fs';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { cLibrary } from './c-library.ts';

type Collect = (options?: { readonly type: 'minor' }) => void;

const SETTING = 'etcd-ts garbage bytes';

/** A worker keeps few buffers and has a small heap, so frequent collections cost it little. */
const WORKER_FRACTION = 1 / 4;

/** Each byte that is noted is copied a few times. */
const CHECKS_PER_ALLOWANCE = 8;

let allowanceBytes = WORKER_FRACTION * Number(getEnvironmentData(SETTING) ?? Infinity);
/** New buffers after which the young generation is collected. */
let youngBytes = Infinity;
/** The minimum size of buffers since the last collection. */
let leftBufferBytes = 0;
let notedBytes = 0;
/** The minimum size of buffers plus heap since the last full collection. */
let liveBytes = 0;
/** The same since the last collection of either kind. */
let leftBytes = 0;
let tightBytes = 0;
let collect: Collect | undefined;

/**
 * Applies to this thread and to the workers that it starts later. This thread forces no full
 * collection while the process is smaller than `roomyBytes`.
 */
export function limitGarbage(garbageBytes: number, roomyBytes: number): void {
  tightBytes = roomyBytes;
  allowanceBytes = garbageBytes;
  setEnvironmentData(SETTING, garbageBytes);
  setFlagsFromString('--expose-gc');
  // Buffers are then free when a collection returns.
  setFlagsFromString('--no-concurrent-array-buffer-sweeping');
}

/**
 * V8 collects the young generation when its objects fill it, however large their buffers are. The
 * buffers then reach its limit first, which starts a full collection. For this thread only.
 */
export function limitYoungBuffers(sizeBytes: number): void {
  youngBytes = sizeBytes;
}

/** For code that allocates buffers, perhaps without returning to the event loop. */
export function noteBuffers(sizeBytes: number): void {
  notedBytes += sizeBytes;
  if (notedBytes * CHECKS_PER_ALLOWANCE >= Math.min(allowanceBytes, youngBytes)) collectIfDue();
}

export function collectIfDue(): void {
  notedBytes = 0;
  const { external_memory: bufferBytes, used_heap_size: heapBytes } = getHeapStatistics();
  const heldBytes = bufferBytes + heapBytes;
  liveBytes = Math.min(liveBytes, heldBytes);
  // A full collection takes time in proportion to the heap.
  const dueBytes = Math.max(allowanceBytes, heapBytes / 4);
  leftBytes = Math.min(leftBytes, heldBytes);
  leftBufferBytes = Math.min(leftBufferBytes, bufferBytes);
  if (heldBytes - leftBytes < dueBytes / 2 && bufferBytes - leftBufferBytes < youngBytes) return;
  collect ??= openCollector();
  collect({ type: 'minor' });
  leftBufferBytes = getHeapStatistics().external_memory;
  leftBytes = usedBytes();
  if (leftBytes - liveBytes < dueBytes / 2 || residentBytes() < tightBytes) return;
  collect();
  liveBytes = usedBytes();
  leftBytes = liveBytes;
}

/** For a moment at which memory matters more than a pause. Needs `limitGarbage`. */
export function collectNow(): void {
  if (allowanceBytes === Infinity) return;
  collect ??= openCollector();
  collect();
  try {
    cLibrary().trim();
  } catch {
    // Another allocator, or koffi is not installed.
  }
}

/**
 * The resident memory that the kernel cannot drop; Infinity if it is unknown. Mapped code is left
 * out where the system tells it apart, unless it lies on tmpfs.
 */
export function residentBytes(): number {
  try {
    const status = process.platform === 'linux' ? readFileSync('/proc/self/status', 'latin1') : '';
    const [, anonymousKib, sharedKib] = /RssAnon:\s*(\d+).*RssShmem:\s*(\d+)/s.exec(status) ?? [];
    return 1024 * (Number(anonymousKib) + Number(sharedKib)) || process.memoryUsage.rss();
  } catch {
    // It opens a file, and the process may have run out of descriptors.
    return Infinity;
  }
}

/** While a flag is changed, V8 rejects code caches. `limitGarbage` leaves this one set. */
function openCollector(): Collect {
  const isExposed = allowanceBytes < Infinity;
  if (!isExposed) setFlagsFromString('--expose-gc');
  const opened = runInNewContext('gc') as Collect;
  if (!isExposed) setFlagsFromString('--no-expose-gc');
  return opened;
}

/** JSON has large values as strings, on the heap. */
function usedBytes(): number {
  const statistics = getHeapStatistics();
  return statistics.external_memory + statistics.used_heap_size;
}
