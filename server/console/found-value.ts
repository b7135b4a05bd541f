// Reads a value during a scan. It bypasses the value cache, which keeps what clients read.
import { assert } from '../../lib/base/assert.ts';
import { KeyValueReader } from '../mvcc/key-value.ts';
import type { MvccStore } from '../mvcc/store.ts';

/** The value of the record that `index.at` has just found. */
export function foundValue({ backend, index }: MvccStore): Uint8Array {
  const stored = backend.getRevision(index.main, index.sub);
  assert(stored !== undefined, 'a key that is not compacted has its record');
  const reader = new KeyValueReader();
  reader.read(stored);
  return stored.subarray(reader.valueStart, reader.valueEnd);
}
