// Caches the encoded size of a response's rows. A pass over a million scattered rows takes too long
// for one turn, so code that collects them incrementally also sums their size.
import { sizeBytes } from './writer.ts';

/** For fewer rows, computing the size is faster than caching it. */
const COUNTED_ROWS_MIN = 2000;

const counted = new WeakMap<readonly Uint8Array[], number>();

/** Bytes of `rows` as a repeated field with a tag of one byte. They must not change afterwards. */
export function sizeRows(rows: readonly Uint8Array[] | { readonly sizeBytes: number }): number {
  if ('sizeBytes' in rows) return rows.sizeBytes;
  const known = rows.length < COUNTED_ROWS_MIN ? undefined : counted.get(rows);
  if (known !== undefined) return known;
  let size = 0;
  for (let i = 0; i < rows.length; i++) size += 1 + sizeBytes(rows[i] as Uint8Array);
  noteRowsSize(rows, size);
  return size;
}

/** `size` must equal the result of `sizeRows`. */
export function noteRowsSize(rows: readonly Uint8Array[], size: number): void {
  if (rows.length >= COUNTED_ROWS_MIN) counted.set(rows, size);
}
