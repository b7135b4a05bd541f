// Gets the disk space of deleted records back without a second copy of the store. RocksDB does the
// work, once the deletions have been flushed and have left its first level. Writers bring that
// about by themselves. Without them it takes filler, because the binding cannot flush or compact.

import { sleep } from '../../../../lib/process/real-timers.ts';
import { Pacer } from '../bulk/pacer.ts';
import {
  FIRST_LEVEL_TABLES,
  FREE_GARBAGE_PART,
  RECLAIM_POLL_MS,
  RECLAIM_STALL_MS,
  SLICE_BYTES,
} from '../limits.ts';
import type { Generation } from './generation.ts';

/** Whether deleted records take only a small part of the generation. */
export function isSpaceFree(generation: Generation, inUseBytes: number): boolean {
  return generation.state.storedBytes() <= inUseBytes * (1 + FREE_GARBAGE_PART);
}

/** Resolves when the space is free, when RocksDB frees no more, or soon after `isOver`. */
export async function reclaim(
  generation: Generation,
  inUseBytes: () => number,
  isOver: () => boolean,
): Promise<void> {
  const { state, flushBytes } = generation;
  const garbageBytes = (): number => state.storedBytes() - inUseBytes();
  // Less garbage than a flush is not worth as much filler.
  const isDone = (): boolean =>
    isOver() ||
    state.hasFailed() ||
    garbageBytes() < flushBytes ||
    isSpaceFree(generation, inUseBytes());
  for (let flushes = 0; flushes < FIRST_LEVEL_TABLES && !isDone(); flushes++) {
    await flush(generation, isOver);
    let leastBytes = garbageBytes();
    let progressMs = performance.now();
    while (!isDone() && state.isBusy()) {
      if (garbageBytes() < leastBytes - flushBytes) {
        leastBytes = garbageBytes();
        progressMs = performance.now();
      }
      // Beside writers, RocksDB may always have something to do.
      if (performance.now() - progressMs > RECLAIM_STALL_MS) return;
      await sleep(RECLAIM_POLL_MS);
    }
    if (state.isFirstLevelEmpty()) return;
  }
}

/** Resolves once a flush has begun that takes the current memtable. */
async function flush(generation: Generation, isOver: () => boolean): Promise<void> {
  const { state } = generation;
  const filler = new Uint8Array(SLICE_BYTES);
  const pacer = new Pacer();
  while (!isOver() && state.isFlushing() && !state.hasFailed()) await sleep(RECLAIM_POLL_MS);
  while (!isOver() && !state.isFlushing() && !state.hasFailed()) {
    generation.writeFiller(filler);
    if (!state.isFlushing()) await pacer.pauseFor(generation);
  }
}
