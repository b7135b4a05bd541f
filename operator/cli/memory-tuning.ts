// Keeps the memory of a connection small. The operator has one to each member, and little else.

import { cLibrary, M_MMAP_THRESHOLD } from '../../lib/process/c-library.ts';
import { BUFFER_POOL_BYTES, MAPPED_BYTES_MIN } from './limits.ts';

export function tuneMemory(): void {
  Buffer.poolSize = BUFFER_POOL_BYTES;
  try {
    cLibrary().mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES_MIN);
  } catch {
    // Another allocator or system.
  }
}
