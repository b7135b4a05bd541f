// Frees buffers without waiting for the garbage collector. The binding allocates one for each value
// read, and V8 lets tens of megabytes of them pile up, outside the processor's cache.

/** Each array must own its whole buffer. Afterwards it is empty, and so is every view of it. */
export function freeBuffers(arrays: readonly Uint8Array[]): void {
  for (const buffer of buffersOf(arrays)) buffer.transfer(0);
}

/**
 * V8 discards all optimized code that uses typed arrays when the first buffer is detached. At a
 * start there is none; on a busy member, requests would wait for it to be compiled again.
 */
export function detachFirstBuffer(): void {
  freeBuffers([new Uint8Array(new ArrayBuffer(1))]);
}

/** The buffers behind the arrays, to transfer them. */
export function buffersOf(arrays: readonly ArrayBufferView[]): ArrayBuffer[] {
  // The store keeps no data in shared memory.
  return arrays.map(({ buffer }) => buffer as ArrayBuffer);
}
