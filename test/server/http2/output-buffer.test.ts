// Goal: a long response rotates through a few slabs, and never into one that a socket still holds.
// Method: numbered blocks, and a socket that lags by a fixed number of writes. A failure means
// responses with wrong bytes, or a full collection for every 64 MB that are sent.

import { expect, it } from 'vitest';
import { OUTPUT_HIGH_BYTES } from '../../../server/http2/limits.ts';
import { OutputBuffer } from '../../../server/http2/output-buffer.ts';

const BLOCK_BYTES = 4096;

/** Returns how many buffers carried 300 writes. */
function stream(writesPerDrain: number): number {
  const output = new OutputBuffer();
  const buffers = new Set<ArrayBufferLike>();
  const inSocket: Uint8Array[] = [];
  let [made, checked] = [0, 0];
  for (let write = 0; write < 300; write++) {
    while (output.pendingBytes < OUTPUT_HIGH_BYTES) {
      output.reserve(BLOCK_BYTES);
      output.slab.fill(made++ % 251, output.at, output.at + BLOCK_BYTES);
      output.at += BLOCK_BYTES;
    }
    if (inSocket.length === writesPerDrain) {
      for (const bytes of inSocket.splice(0)) {
        buffers.add(bytes.buffer);
        for (let at = 0; at < bytes.length; at += BLOCK_BYTES)
          expect(bytes[at]).toBe(checked++ % 251);
      }
      output.reuse();
    }
    inSocket.push(output.take() ?? expect.unreachable());
  }
  return buffers.size;
}

it('reuses slabs while more output waits', () => {
  expect(stream(1)).toBeLessThan(15);
});

it.each([2, 3, 20])('keeps the bytes of %i writes that the socket has not finished', (count) => {
  expect(stream(count)).toBeLessThan(300);
});
