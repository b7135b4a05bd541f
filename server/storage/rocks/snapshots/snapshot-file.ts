// Exports the store to a bbolt file, and imports a snapshot or another etcd's data. Both use
// bounded memory and do not block the event loop while the store is in use.

import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { isTombstoneKey, mainOf, subOf } from '../../../../lib/base/revision-key.ts';
import { BboltReader } from '../../bbolt/bbolt-reader.ts';
import { type BboltFile, writeBboltFile } from '../../bbolt/bbolt-writer.ts';
import { STREAM_CHUNK_BYTES } from '../../bbolt/limits.ts';
import { BboltStreamReader } from '../../bbolt/stream-reader.ts';
import { NODE_FILE_SYSTEM } from '../../node-file-system.ts';
import { isThreadFree, StoreThread } from '../bulk/store-thread.ts';
import { buffersOf } from '../free-buffers.ts';
import { paysFor } from '../generations/compression.ts';
import type { Generation } from '../generations/generation.ts';
import { CHUNKS_IN_FLIGHT, COMPRESSED_STORE_BYTES_MIN, SAMPLED_LEAVES } from '../limits.ts';
import type { RocksBackend } from '../rocks-backend.ts';
import { exportInThread } from './snapshot-thread.ts';

export interface SnapshotOptions {
  /** False skips the fsync, for a file that is read once and deleted. */
  readonly durable?: boolean;
  /**
   * Called in the turn that fixes the snapshot's contents, so state read there (applied index,
   * members) is consistent with it.
   */
  readonly onView?: () => void;
  /** False writes the file on the event loop, in slices. */
  readonly inThread?: boolean;
  /** Aborts the export on any thread. The abort reason is then thrown. */
  readonly signal?: AbortSignal;
}

/**
 * Waits until no writes are staged, then writes the store as a bbolt database. On failure the
 * caller deletes the partial file.
 */
export async function exportSnapshot(
  store: RocksBackend,
  file: string,
  options: SnapshotOptions = {},
): Promise<BboltFile> {
  const { durable = true, onView = nothing, signal } = options;
  signal?.throwIfAborted();
  try {
    if (options.inThread !== false && isThreadFree()) {
      const written = await exportInThread({ store, file, durable, onView, signal });
      if (written !== undefined) return written;
      // An abort may be the reason that no thread was used.
      signal?.throwIfAborted();
    }
    return await exportHere(store, file, { durable, onView, signal });
  } catch (error) {
    signal?.throwIfAborted();
    throw error;
  }
}

interface HereOptions {
  readonly durable: boolean;
  readonly onView: () => void;
  readonly signal: AbortSignal | undefined;
}

/** Exports on the event loop. */
async function exportHere(
  store: RocksBackend,
  file: string,
  { durable, onView, signal }: HereOptions,
): Promise<BboltFile> {
  await store.whenCommitted(signal);
  signal?.throwIfAborted();
  const view = store.openView();
  // Closing the view makes the writer's next read throw.
  const letGo = (): void => void view.close();
  signal?.addEventListener('abort', letGo);
  try {
    onView();
    return await writeBboltFile(file, view.buckets(), { durable });
  } finally {
    signal?.removeEventListener('abort', letGo);
    await view.close();
  }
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
  const opened = NODE_FILE_SYSTEM.open(file, 'read');
  try {
    const reader = new BboltReader(opened);
    const sizeBytes = reader.meta.pageCount * reader.meta.pageSize;
    if (sizeBytes < COMPRESSED_STORE_BYTES_MIN) return { sizeBytes, pays: false };
    return { sizeBytes, pays: paysFor(reader.sample(utf8Bytes('key'), SAMPLED_LEAVES), sizeBytes) };
  } finally {
    opened.close();
  }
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
  sink?: RecordSink,
): Promise<number> {
  const thread = await StoreThread.open(empty, empty, Number.POSITIVE_INFINITY);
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
        taken.catch(nothing);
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

function nothing(): void {
  // For callers that do not ask when the content is fixed.
}
