// Frees buffers without waiting for the garbage collector. The binding allocates one for each value
// read, and V8 lets tens of megabytes of them pile up, outside the processor's cache.

import { MessageChannel, type MessagePort } from 'node:worker_threads';

let closedPort: MessagePort | undefined;

/** Each array must own its whole buffer. Afterwards it is empty, and so is every view of it. */
export function freeBuffers(arrays: readonly Uint8Array[]): void {
  if (arrays.length === 0) return;
  if (closedPort === undefined) {
    closedPort = new MessageChannel().port1;
    closedPort.close();
  }
  // Node 20 lacks ArrayBuffer.transfer. A closed port detaches what is sent, and drops it.
  closedPort.postMessage(undefined, buffersOf(arrays));
}

/**
 * V8 discards all optimized code that uses typed arrays when the first buffer is detached. At a
 * start there is none; on a busy member, requests would wait for it to be compiled again.
 */
export function detachFirstBuffer(): void {
  freeBuffers([new Uint8Array(new ArrayBuffer(1))]);
}

/** For a transfer list. */
export function buffersOf(arrays: readonly ArrayBufferView[]): ArrayBuffer[] {
  // The store keeps no data in shared memory.
  return arrays.map(({ buffer }) => buffer as ArrayBuffer);
}
