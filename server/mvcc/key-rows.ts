// Encodes the KeyValues of a list of keys only, straight from the index.

import { allocateBytes } from '../../lib/base/slab.ts';
import type { KeyIndex } from './key-index.ts';
import {
  bytesFieldSize,
  revisionsSize,
  TAG_KEY,
  writeRevisions,
  writeVarint,
} from './key-value.ts';
import type { RevisionColumns } from './revision-columns.ts';

export function keyRowSize(index: KeyIndex, columns: RevisionColumns, i: number): number {
  const { row, create, main, version } = columns;
  return (
    bytesFieldSize(index.keyLength(row[i] as number)) +
    revisionsSize(create[i] as number, main[i] as number, version[i] as number)
  );
}

export function encodeKeyRow(index: KeyIndex, columns: RevisionColumns, i: number): Uint8Array {
  const { row, create, main, version } = columns;
  const bytes = allocateBytes(keyRowSize(index, columns, i));
  const length = index.keyLength(row[i] as number);
  let at = 0;
  if (length > 0) {
    bytes[0] = TAG_KEY;
    at = writeVarint(bytes, 1, length);
    index.writeKey(row[i] as number, bytes, at);
  }
  writeRevisions(bytes, at + length, create[i] as number, main[i] as number, version[i] as number);
  return bytes;
}
