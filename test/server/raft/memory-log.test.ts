// Goal: the log retains about as much memory as it counts. A failure means that small entries keep
// the buffers of other messages alive.
import { expect, it } from 'vitest';
import { SLAB_BYTES } from '../../../lib/base/limits.ts';
import { allocateBytes } from '../../../lib/base/slab.ts';
import { MemoryLog } from '../../../server/raft/memory-log.ts';

it('retains no buffer in which a small entry arrived', () => {
  const log = new MemoryLog({ index: 0, term: 0 }, []);
  for (let index = 1; index <= 1000; index++) {
    log.push({ type: 0, term: 1, index, data: allocateBytes(100).fill(index) });
    // A response that shares the entry's buffer.
    allocateBytes(4000);
  }
  const entries = log.slice(1, 1001);
  const buffers = [...new Set(entries.map(({ data }) => data.buffer))];
  const retainedBytes = buffers.reduce((sum, { byteLength }) => sum + byteLength, 0);
  expect(retainedBytes).toBeLessThan(log.dataBytes + 2 * SLAB_BYTES);
  for (const { index, data } of entries) expect(data).toEqual(new Uint8Array(100).fill(index));
});

it('does not copy a large entry', () => {
  const log = new MemoryLog({ index: 0, term: 0 }, []);
  const data = new Uint8Array(100_000);
  log.push({ type: 0, term: 1, index: 1, data });
  expect(log.entry(1).data).toBe(data);
});
