// Keeps the memory of a connection small. The operator has one to each member, and little else.

import { cLibrary, M_MMAP_THRESHOLD } from '../../lib/process/c-library.ts';

/**
 * A TLS connection has a read buffer of 64 KiB, of which it uses the first pages. In a mapping of
 * its own the rest takes no memory; in the allocator's heap it does.
 */
const MAPPED_BYTES_MIN = 32_768;
/** A small buffer that a connection keeps holds its whole pool, which has 64 KiB. */
const BUFFER_POOL_BYTES = 1_024;

export function tuneMemory(): void {
  Buffer.poolSize = BUFFER_POOL_BYTES;
  try {
    cLibrary().mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES_MIN);
  } catch {
    // Another allocator or system.
  }
}
