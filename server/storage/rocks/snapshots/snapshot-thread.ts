// Exports a snapshot in a thread: to a file, or as a stream that needs no room on the disk.

import { must } from '../../../../lib/base/assert.ts';
import { EMPTY_BYTES } from '../../../../lib/base/bytes.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { nextTurn } from '../../../../lib/process/real-timers.ts';
import type { BboltFile } from '../../bbolt/bbolt-writer.ts';
import { StoreThread } from '../bulk/store-thread.ts';
import { ViewGate } from '../bulk/view-gate.ts';
import { SnapshotExportError } from '../errors.ts';
import { buffersOf } from '../free-buffers.ts';
import { CHUNKS_IN_FLIGHT, VIEW_GATE_MS, VIEW_GATE_TRIES } from '../limits.ts';
import type { RocksBackend } from '../rocks-backend.ts';

export interface ViewOptions {
  readonly store: RocksBackend;
  /** Aborting terminates the thread, so the export is skipped or fails. */
  readonly signal?: AbortSignal | undefined;
  /** Called in the turn in which the snapshot's content is fixed. */
  onView(): void;
}

/** Returns undefined, without exporting or calling `onView`, if no thread is available. */
export async function exportInThread(
  options: ViewOptions & { readonly file: string; readonly durable: boolean },
): Promise<BboltFile | undefined> {
  const thread = await startWithView(options);
  const { file, durable } = options;
  return thread
    ?.call('exportFile', { file, durable })
    .catch(fail)
    .finally(() => thread.close());
}

/** The bytes of a snapshot, which a thread produces a little ahead of their reader. */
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

  /** Undefined as for exportInThread, and for a store of an older format. */
  static async open(options: ViewOptions, isHashed: boolean): Promise<SnapshotReader | undefined> {
    const { blockDirectory } = options.store;
    if (blockDirectory === undefined) return undefined;
    let entries = EMPTY_BYTES;
    const onView = (): void => {
      entries = blockDirectory.toBytes();
      options.onView();
    };
    const thread = await startWithView({ ...options, onView });
    if (thread === undefined) return undefined;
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

async function startWithView(options: ViewOptions): Promise<StoreThread | undefined> {
  const { store, signal } = options;
  const generation = store.liveGeneration;
  const thread = new StoreThread(generation, generation, true);
  const close = (): void => void thread.close();
  signal?.addEventListener('abort', close);
  void thread.whenClosed.then(() => signal?.removeEventListener('abort', close));
  await thread.call('ping', undefined).catch(close);
  for (let tries = 0; tries < VIEW_GATE_TRIES && !thread.isClosed; tries++) {
    await store.whenCommitted(signal);
    if (signal?.aborted === true || thread.isClosed || store.liveGeneration !== generation) break;
    const gate = new ViewGate();
    const view = { gate: gate.buffer, first: store.firstRevision() };
    const replied = thread.call('openView', view).catch(close);
    if (gate.wait(VIEW_GATE_MS)) {
      options.onView();
      return thread;
    }
    await replied;
  }
  await thread.close();
  return undefined;
}

function fail(cause: unknown): never {
  throw new SnapshotExportError(`cannot write the snapshot: ${messageOf(cause)}`, { cause });
}
