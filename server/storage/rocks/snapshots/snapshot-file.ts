// Exports a stopped member's store of any format to a bbolt file, and imports a snapshot or another
// etcd's data. Both use bounded memory, and an import does not block the event loop.

import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { isTombstoneKey, mainOf, subOf } from '../../../../lib/base/revision-key.ts';
import { BboltReader } from '../../bbolt/bbolt-reader.ts';
import { type BboltFile, writeBboltFile } from '../../bbolt/bbolt-writer.ts';
import { STREAM_CHUNK_BYTES } from '../../bbolt/limits.ts';
import { BboltStreamReader } from '../../bbolt/stream-reader.ts';
import { NODE_FILE_SYSTEM } from '../../node-file-system.ts';
import { StoreThread } from '../bulk/store-thread.ts';
import { buffersOf } from '../free-buffers.ts';
import { paysFor } from '../generations/compression.ts';
import type { Generation } from '../generations/generation.ts';
import { CHUNKS_IN_FLIGHT, COMPRESSED_STORE_BYTES_MIN, SAMPLED_LEAVES } from '../limits.ts';
import type { RocksBackend } from '../rocks-backend.ts';

export interface SnapshotOptions {
  /** False skips the fsync, for a file that is read once and deleted. */
  readonly durable?: boolean;
}

/**
 * Waits until no writes are staged, then writes the store as a bbolt database. On failure the
 * caller deletes the partial file.
 */
export async function exportSnapshot(
  store: RocksBackend,
  file: string,
  { durable = true }: SnapshotOptions = {},
): Promise<BboltFile> {
  await store.whenCommitted();
  const view = store.openView();
  return writeBboltFile(file, view.buckets(), { durable }).finally(() => view.close());
}

/**
 * Replaces everything in the store by the content of a bbolt database. See
 * Replacer.replaceWith.
 */
export async function importSnapshot(store: RocksBackend, file: string): Promise<void> {
  const { sizeBytes, pays } = inspectDatabase(file);
  const fill = async (empty: Generation): Promise<void> => {
    const thread = await StoreThread.open(empty, empty, sizeBytes);
    await thread.call('importFile', file).finally(() => thread.close());
  };
  await store.replacer.replaceWith(() => store.replacer.build(fill, pays));
}

/** Throws BboltError if the file is not a database. */
function inspectDatabase(file: string): { readonly sizeBytes: number; readonly pays: boolean } {
  using opened = NODE_FILE_SYSTEM.open(file, 'read');
  const reader = new BboltReader(opened);
  const sizeBytes = reader.meta.pageCount * reader.meta.pageSize;
  if (sizeBytes < COMPRESSED_STORE_BYTES_MIN) return { sizeBytes, pays: false };
  return { sizeBytes, pays: paysFor(reader.sample(utf8Bytes('key'), SAMPLED_LEAVES), sizeBytes) };
}

/** Receives each record of a streamed database. A record is valid only during the call. */
export interface RecordSink {
  add(record: RevisionRecord): void;
}

/** Whether a streamed database that begins with `head` is worth compressing. Throws BboltError. */
export function paysForStream(head: Uint8Array, sizeBytes: number): boolean {
  const values: Uint8Array[] = [];
  new BboltStreamReader(([, value]) => values.push(value)).take(head);
  return paysFor(values, sizeBytes);
}

/** Fills an empty generation from a streamed database, as it arrives. Returns its size. */
export async function importStream(
  empty: Generation,
  body: AsyncIterable<Uint8Array>,
  expectedBytes: number,
  sink?: RecordSink,
): Promise<number> {
  const thread = await StoreThread.open(empty, empty, expectedBytes);
  const reader = new BboltStreamReader(([key, value]) =>
    sink?.add({ main: mainOf(key), sub: subOf(key), tombstone: isTombstoneKey(key), value }),
  );
  const send = async (bytes: Uint8Array): Promise<Uint8Array> => {
    const validated = await thread.call('importChunk', bytes, buffersOf([bytes]));
    if (sink !== undefined && !reader.isPastLeaves) reader.take(validated);
    return validated;
  };
  const sent: Promise<Uint8Array>[] = [];
  let chunk: Uint8Array = new Uint8Array(STREAM_CHUNK_BYTES);
  let sizeBytes = 0;
  try {
    for await (const piece of body) {
      for (let at = 0; at < piece.length;) {
        const usedBytes = sizeBytes % STREAM_CHUNK_BYTES;
        const part = piece.subarray(at, at + STREAM_CHUNK_BYTES - usedBytes);
        chunk.set(part, usedBytes);
        at += part.length;
        sizeBytes += part.length;
        if (usedBytes + part.length < STREAM_CHUNK_BYTES) continue;
        const taken = send(chunk);
        // It is awaited later.
        taken.catch(() => undefined);
        const spare = sent.push(taken) < CHUNKS_IN_FLIGHT ? undefined : await sent.shift();
        chunk = spare ?? new Uint8Array(STREAM_CHUNK_BYTES);
      }
    }
    await Promise.all([...sent, send(chunk.subarray(0, sizeBytes % STREAM_CHUNK_BYTES))]);
    await thread.call('endImport', undefined);
    return sizeBytes;
  } finally {
    await thread.close();
  }
}
