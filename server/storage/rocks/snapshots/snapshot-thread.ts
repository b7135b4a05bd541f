// Exports a snapshot as a stream, which needs no room on the disk. A thread reads a large store.

import { must } from '../../../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../../../lib/base/bytes.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { noteBuffers } from '../../../../lib/process/garbage.ts';
import { nextTurn } from '../../../../lib/process/real-timers.ts';
import { isWorthThread, StoreThread } from '../bulk/store-thread.ts';
import { SnapshotExportError } from '../errors.ts';
import { buffersOf } from '../free-buffers.ts';
import { CHUNKS_IN_FLIGHT, VIEW_GATE_TRIES } from '../limits.ts';
import type { RocksBackend } from '../rocks-backend.ts';

export interface ViewOptions {
  readonly store: RocksBackend;
  /** An abort ends the export, at any moment. */
  readonly signal?: AbortSignal | undefined;
  /** Called in the turn in which the snapshot's content is fixed. */
  onView(): void;
}

/** The bytes of a snapshot, which are produced a little ahead of their reader. */
export class SnapshotReader {
  readonly totalBytes: number;
  readonly #thread: StoreThread;
  readonly #chunks: Promise<Uint8Array>[] = [];
  #chunk: Uint8Array = EMPTY_BYTES;
  #at = 0;

  private constructor(thread: StoreThread, totalBytes: number) {
    this.#thread = thread;
    this.totalBytes = totalBytes;
    while (this.#chunks.length < CHUNKS_IN_FLIGHT) this.#ask();
  }

  /** The store must have the current layout. */
  static async open(options: ViewOptions, isHashed: boolean): Promise<SnapshotReader> {
    const { store, signal } = options;
    let entries = EMPTY_BYTES;
    const onView = (): void => {
      entries = must(store.blockDirectory, 'an exported store has blocks').toBytes();
      options.onView();
    };
    // The export also steps over deleted records.
    const inThread = isWorthThread(store.liveGeneration.state.storedBytes());
    let thread = await startWithView({ store, signal, onView }, inThread);
    // On the event loop that fails only if the store is replaced at that moment.
    while (thread === undefined) thread = await startWithView({ store, signal, onView }, false);
    try {
      const totalBytes = await thread.call(
        'beginExport',
        { entries, isHashed },
        buffersOf([entries]),
      );
      return new SnapshotReader(thread, totalBytes);
    } catch (cause) {
      await thread.close();
      return fail(cause);
    }
  }

  /** Up to `sizeBytes`, none at the end. They are valid until the next read. */
  async read(sizeBytes: number): Promise<Uint8Array> {
    if (this.#at === this.#chunk.length) {
      this.#ask();
      // A fast reader would otherwise take megabytes in one turn, while requests wait.
      await nextTurn();
      this.#chunk = await must(this.#chunks.shift(), 'a chunk was asked for').catch(fail);
      this.#at = 0;
    }
    const piece = this.#chunk.subarray(this.#at, this.#at + sizeBytes);
    this.#at += piece.length;
    return piece;
  }

  /** The rest of the bytes. The pieces are copies, which the caller may keep. */
  async *chunks(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const piece = await this.read(Infinity);
      if (piece.length === 0) return;
      noteBuffers(piece.length);
      yield new Uint8Array(piece);
    }
  }

  /** The SHA-256 of all bytes, once they are read. */
  digest(): Promise<Uint8Array> {
    return this.#thread.call('exportDigest', undefined).catch(fail);
  }

  close(): Promise<void> {
    return this.#thread.close();
  }

  /** Gives the current chunk back to be filled again. */
  #ask(): void {
    const spare = this.#chunk.length > 0 ? [this.#chunk] : [];
    const chunk = this.#thread.call('exportChunk', spare[0], buffersOf(spare));
    // It may never be awaited.
    chunk.catch(() => undefined);
    this.#chunks.push(chunk);
  }
}

/** Undefined if the thread did not start or was always late, or the store was replaced. */
async function startWithView(
  options: ViewOptions,
  inThread: boolean,
): Promise<StoreThread | undefined> {
  const { store, signal } = options;
  signal?.throwIfAborted();
  const generation = store.liveGeneration;
  const thread = new StoreThread(generation, generation, inThread);
  const close = (): void => void thread.close();
  signal?.addEventListener('abort', close);
  void thread.whenClosed.then(() => signal?.removeEventListener('abort', close));
  for (let tries = 0; tries < VIEW_GATE_TRIES && !thread.isClosed; tries++) {
    await thread.call('ping', undefined).catch(close);
    await store.whenCommitted(signal);
    if (thread.isClosed || store.liveGeneration !== generation) break;
    if (thread.openView(store.firstRevision())) {
      options.onView();
      return thread;
    }
  }
  await thread.close();
  return undefined;
}

function fail(cause: unknown): never {
  throw new SnapshotExportError(`cannot write the snapshot: ${messageOf(cause)}`, { cause });
}
