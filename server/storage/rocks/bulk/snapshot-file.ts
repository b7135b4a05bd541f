// Owns the way between the store and bbolt files: a snapshot out of it, a snapshot or the data of
// another etcd into it. Both work with bounded memory and never hold the event loop while the store
// is in use.

import type { RevisionRecord } from '../../../../lib/base/backend.ts';
import { isTombstoneKey, mainOf, subOf } from '../../../../lib/base/revision-key.ts';
import { BboltReader } from '../../bbolt/bbolt-reader.ts';
import { type BboltFile, writeBboltFile } from '../../bbolt/bbolt-writer.ts';
import { STREAM_CHUNK_BYTES } from '../../bbolt/limits.ts';
import { BboltStreamReader } from '../../bbolt/stream-reader.ts';
import { NODE_FILE_SYSTEM } from '../../node-file-system.ts';
import { buffersOf } from '../free-buffers.ts';
import type { Generation } from '../generations/generation.ts';
import { CHUNKS_IN_FLIGHT } from '../limits.ts';
import type { RocksBackend } from '../rocks-backend.ts';
import { exportInThread } from './snapshot-thread.ts';
import { isThreadFree, StoreThread } from './store-thread.ts';

export interface SnapshotOptions {
  /** False leaves the file to the page cache: for one that is read once and removed. */
  readonly durable?: boolean;
  /**
   * Called in the turn in which the content is fixed, soon after the call: what the caller reads
   * there (the applied index, the members) belongs to the snapshot.
   */
  readonly onView?: () => void;
  /** False writes the file on the event loop, in slices. */
  readonly inThread?: boolean;
  /** Its abort ends the work soon, wherever it is done; the reason is thrown then. */
  readonly signal?: AbortSignal;
}

/**
 * Writes the store as a bbolt database. When it throws, the caller removes what is there of the
 * file. A moment without staged writes is waited for.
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
      // Without a thread because of the abort, perhaps.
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

/** Writes it on the event loop. */
async function exportHere(
  store: RocksBackend,
  file: string,
  { durable, onView, signal }: HereOptions,
): Promise<BboltFile> {
  await store.whenCommitted(signal);
  signal?.throwIfAborted();
  const view = store.openView();
  // The writer's next look into a closed view throws.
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
  const sizeBytes = databaseBytes(file);
  const fill = async (empty: Generation): Promise<void> => {
    const thread = await StoreThread.open(empty, empty, sizeBytes);
    await thread.call('importFile', file).finally(() => thread.close());
  };
  await store.replacer.replaceWith(() => store.replacer.build(fill));
}

/** Throws BboltError for a file that is no database. */
function databaseBytes(file: string): number {
  const opened = NODE_FILE_SYSTEM.open(file, 'read');
  try {
    const { pageCount, pageSize } = new BboltReader(opened).meta;
    return pageCount * pageSize;
  } finally {
    opened.close();
  }
}

/** Is given each record of a streamed database, which is valid only during that call. */
export interface RecordSink {
  add(record: RevisionRecord): void;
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
      for (let at = 0; at < piece.length; ) {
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
