// Caches the entries encoded in this turn. A leader sends the same entries to each follower, so
// they are encoded once and copied. Large data is sent without copying.

import { at } from '../../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { allocateBytes } from '../../../lib/base/slab.ts';
import { sizeEntry, writeEntry } from '../../../lib/proto/gen/raft.ts';
import { writeUint64 } from '../../../lib/proto/writer.ts';
import type { Entry } from '../../raft/types.ts';
import type { FrameOutput } from './frame-output.ts';
import { writeUint64Be } from './message-codec.ts';

/**
 * Entry data of this size is sent without copying. An extra buffer in a write costs about as much
 * as copying 10 kB, and a copy this large needs its own allocation.
 */
export const INSERTED_DATA_BYTES: number = 16 * 1024;

const LENGTH_BYTES = 8;

/** The tag of an entry's data, field 4, which is encoded last. */
const DATA_TAG = 0x22;

/** Length-prefixed entries: bytes to copy, and large data to insert between them. */
export interface EntryBlock {
  readonly copied: Uint8Array;
  /** Sorted by `at`, an offset in `copied`. */
  readonly inserts: readonly { readonly at: number; readonly data: Uint8Array }[];
  readonly insertedBytes: number;
}

export const EMPTY_BLOCK: EntryBlock = { copied: EMPTY_BYTES, inserts: [], insertedBytes: 0 };

interface KnownBlock {
  readonly entries: readonly Entry[];
  readonly block: EntryBlock;
}

export class EntryBlocks {
  /** By first entry: entries are never changed, so the same object means the same bytes. */
  #blocks: Map<Entry, KnownBlock> = new Map();

  encode(entries: readonly Entry[]): EntryBlock {
    const first = entries[0];
    if (first === undefined) return EMPTY_BLOCK;
    const known = this.#blocks.get(first);
    if (known !== undefined && isSame(entries, known.entries)) return known.block;
    const block = encodeEntries(entries);
    this.#blocks.set(first, { entries, block });
    return block;
  }

  /** Releases the cache at the end of a turn. */
  clear(): void {
    // A Map that is cleared keeps every block until a full collection: see base/number-map.ts.
    if (this.#blocks.size > 0) this.#blocks = new Map();
  }
}

export function writeBlock({ copied, inserts }: EntryBlock, out: FrameOutput): void {
  let from = 0;
  for (let i = 0; i < inserts.length; i++) {
    const { at: to, data } = at(inserts, i);
    out.copy(copied.subarray(from, to));
    out.insert(data);
    from = to;
  }
  out.copy(from === 0 ? copied : copied.subarray(from));
}

function isSame(a: readonly Entry[], b: readonly Entry[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) {
    if (a[i] !== b[i]) return false;
  }
  return true;
}

function encodeEntries(entries: readonly Entry[]): EntryBlock {
  let sizeBytes = 0;
  let insertedBytes = 0;
  for (let i = 0; i < entries.length; i++) {
    const entry = at(entries, i);
    sizeBytes += LENGTH_BYTES + sizeEntry(entry);
    if (entry.data.length >= INSERTED_DATA_BYTES) insertedBytes += entry.data.length;
  }
  const copied = allocateBytes(sizeBytes - insertedBytes);
  const inserts: { at: number; data: Uint8Array }[] = [];
  let offset = 0;
  for (let i = 0; i < entries.length; i++) {
    const entry = at(entries, i);
    const start = offset + LENGTH_BYTES;
    let besideBytes = 0;
    if (entry.data.length < INSERTED_DATA_BYTES) {
      offset = writeEntry(entry, copied, start);
    } else {
      offset = writeHead(entry, copied, start);
      inserts.push({ at: offset, data: entry.data });
      besideBytes = entry.data.length;
    }
    writeUint64Be(offset - start + besideBytes, copied, start - LENGTH_BYTES);
  }
  return { copied, inserts, insertedBytes };
}

/** Writes an entry except for its data bytes. */
function writeHead(entry: Entry, out: Uint8Array, offset: number): number {
  const end = writeEntry({ ...entry, data: EMPTY_BYTES }, out, offset);
  out[end] = DATA_TAG;
  return writeUint64(entry.data.length, out, end + 1);
}
