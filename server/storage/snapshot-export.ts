// Exports the database for sending. A large one is streamed from a thread. Otherwise, if there is
// disk space, it is written to a temporary file, which is deleted once read or abandoned.
// Concurrency is limited, and all exports end before the server stops.

import { open, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { EMPTY_BYTES } from '../../lib/base/bytes.ts';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { Progress } from '../../lib/base/progress.ts';
import { PlaceQueue } from '../../lib/base/semaphore.ts';
import { diskSpaceOf } from '../../lib/process/disk-space.ts';
import { clearInterval, setInterval } from '../../lib/process/real-timers.ts';
import { scratchBytes, storeRoom } from './disk-room.ts';
import {
  CLIENT_EXPORTS_MAX,
  CLIENT_EXPORTS_WAITING_MAX,
  EXPORT_PIECE_BYTES,
  EXPORT_POLL_MS,
  LINKED_STORE_BYTES_MIN,
  PEER_EXPORTS_MAX,
  PEER_EXPORTS_WAITING_MAX,
} from './limits.ts';
import { isWorthThread, streamThreadsMax } from './rocks/bulk/store-thread.ts';
import type { RocksBackend } from './rocks/rocks-backend.ts';
import { LinkedFiles } from './rocks/snapshots/linked-files.ts';
import { exportSnapshot } from './rocks/snapshots/snapshot-file.ts';
import { SnapshotReader } from './rocks/snapshots/snapshot-thread.ts';

/** An export that is ready to be read. */
export interface SnapshotBytes {
  readonly totalBytes: number;
  /** How long it took to make, without the time in the queue. */
  readonly madeMs: number;
  /**
   * The next bytes, up to `sizeBytes` of them, none at the end. They are valid until the next read.
   */
  read(sizeBytes: number): Promise<Uint8Array>;
  /** All bytes in chunks, with backpressure. Each is valid until the next is requested. */
  chunks(): AsyncIterable<Uint8Array>;
  /** The SHA-256 of all that was read, where a thread computes it. */
  readonly digest?: (() => Promise<Uint8Array>) | undefined;
  /** Deletes the file and releases the export's slot. Safe to call twice. */
  close(): Promise<void>;
}

export interface ExportedSnapshot extends SnapshotBytes {
  /** The file, until it is closed. */
  readonly path: string;
}

/** A stream, or a file that `close` removes. */
type ExportSource = Pick<SnapshotBytes, 'totalBytes' | 'read' | 'digest' | 'close'>;

/** A requested export. */
export interface OpeningExport<T = ExportedSnapshot> {
  /** Rejects with EtcdError if the export was refused or canceled, otherwise with the I/O error. */
  readonly opened: Promise<T>;
  /** Cancels the export at any stage and deletes its file. */
  abandon(): void;
}

/** Clients and peers have separate queues. */
export type ExportLane = 'client' | 'peer';

export interface SnapshotExportsDeps {
  readonly store: RocksBackend;
  /** Holds the temporary files. Their names start with "tmp", so startup deletes any leftovers. */
  readonly directory: string;
  readonly logger: Logger;
  /** The free space that exports may take; see scratchBytes. */
  readonly freeBytes?: ((directory: string) => Promise<number>) | undefined;
}

/** An export that is queued, being written or being sent. */
interface LiveExport {
  readonly abort: AbortController;
  readonly whenOver: Promise<void>;
}

/** A file being written. */
interface MakingExport {
  readonly path: string;
  readonly expectedBytes: number;
}

type SourceOpener = (path: string, abort: AbortController) => Promise<ExportSource>;

let exportCount = 0;

export class SnapshotExports {
  readonly #deps: SnapshotExportsDeps;
  readonly #freeBytes: (directory: string) => Promise<number>;
  readonly #lanes: Readonly<Record<ExportLane, PlaceQueue>>;
  readonly #live: Set<LiveExport> = new Set();
  readonly #making: Set<MakingExport> = new Set();
  /** The exports that have captured the store's tables, and still read them. */
  readonly #reading: Set<AbortController> = new Set();
  #linked: readonly LinkedFiles[] = [];
  #isStopped = false;

  constructor(deps: SnapshotExportsDeps) {
    this.#deps = deps;
    this.#freeBytes = deps.freeBytes ?? scratchBytes;
    this.#lanes = {
      client: new PlaceQueue(
        Math.min(CLIENT_EXPORTS_MAX, streamThreadsMax()),
        CLIENT_EXPORTS_WAITING_MAX,
      ),
      peer: new PlaceQueue(
        Math.min(PEER_EXPORTS_MAX, streamThreadsMax()),
        PEER_EXPORTS_WAITING_MAX,
      ),
    };
  }

  /**
   * Waits for a slot, writes the store to a temporary file and opens it. `onView` is called when
   * the exported state is captured.
   */
  open(lane: ExportLane, onView: () => void = nothing): OpeningExport {
    return this.#begin(lane, (path, abort) => this.#openFile(path, abort, onView));
  }

  /** The same for a reader that needs no file. */
  stream(lane: ExportLane, onView: () => void = nothing): OpeningExport<SnapshotBytes> {
    return this.#begin(lane, (path, abort) => this.#openStream(lane, path, abort, onView));
  }

  /** The store's own files for a peer that takes them, or else the same as `stream`. */
  files(onView: () => void): OpeningExport<SnapshotBytes> {
    const { store, logger } = this.#deps;
    return this.#begin('peer', async (path, abort) => {
      const failed = (error: unknown): undefined => {
        abort.signal.throwIfAborted();
        logger.info('cannot link the files of the store; sending a database instead', { error });
      };
      const isBlocked = store.garbage.sizeBytes > 0 && (await this.blocksRewrite());
      const linked =
        store.sizeInUseBytes() >= LINKED_STORE_BYTES_MIN && !isBlocked
          ? await LinkedFiles.open({ store, onView, signal: abort.signal }, logger).catch(failed)
          : undefined;
      if (linked === undefined) return this.#openStream('peer', path, abort, onView);
      this.#linked = [...this.#linked.filter(({ isClosed }) => !isClosed), linked];
      this.#reading.add(abort);
      return linked;
    });
  }

  async #openStream(
    lane: ExportLane,
    path: string,
    abort: AbortController,
    onView: () => void,
  ): Promise<ExportSource> {
    const { store, directory } = this.#deps;
    const sizeBytes = store.sizeInUseBytes();
    // A stream needs no disk, so it is worth a thread where the file would be refused.
    const fits = async (): Promise<boolean> => (await this.#freeBytes(directory)) >= sizeBytes;
    this.#reading.add(abort);
    const reader =
      isWorthThread(sizeBytes) || !(await fits())
        ? await SnapshotReader.open({ store, onView, signal: abort.signal }, lane === 'client')
        : undefined;
    return reader ?? this.#openFile(path, abort, onView);
  }

  #begin(lane: ExportLane, openSource: SourceOpener): OpeningExport {
    const abort = new AbortController();
    if (this.#isStopped) abort.abort(new EtcdError('stopped'));
    const opened = this.#open(lane, abort, openSource);
    const whenOver = opened.then(({ whenClosed }) => whenClosed, nothing);
    const live: LiveExport = { abort, whenOver };
    this.#live.add(live);
    void whenOver.then(() => this.#live.delete(live) && this.#reading.delete(abort));
    return { opened, abandon: () => abort.abort(new EtcdError('canceled')) };
  }

  get isReading(): boolean {
    return this.#reading.size > 0;
  }

  /** Whether the disk lacks the room for new tables beside those that an export reads. */
  async blocksRewrite(): Promise<boolean> {
    const { store, directory } = this.#deps;
    if (!this.isReading) return false;
    const room = storeRoom(store, await diskSpaceOf(directory));
    return room.freeBytes - room.reserveBytes < store.diskBytes();
  }

  /** The disk space of files that RocksDB has replaced, and that exports still read. */
  async heldBytes(): Promise<number> {
    if (this.#live.size === 0) return 0;
    const { liveGeneration } = this.#deps.store;
    let heldBytes = liveGeneration.state.pinnedBytes();
    for (const linked of this.#linked.filter(({ isClosed }) => !isClosed))
      heldBytes += await linked.heldBytes(liveGeneration.path);
    return heldBytes;
  }

  /** Cancels all exports, so that their files are freed. */
  cancelForSpace(): void {
    for (const { abort } of this.#live) abort.abort(new EtcdError('noSpaceForSnapshot'));
  }

  /** Cancels all exports and rejects new ones. Resolves once they are cleaned up. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    const live = [...this.#live];
    for (const { abort } of live) abort.abort(new EtcdError('stopped'));
    await Promise.all(live.map(({ whenOver }) => whenOver));
  }

  async #open(
    lane: ExportLane,
    abort: AbortController,
    openSource: SourceOpener,
  ): Promise<OpenExport> {
    const { signal } = abort;
    const release = await this.#lanes[lane].take(signal);
    const path = join(this.#deps.directory, `tmp-snapshot-${process.pid}-${exportCount++}.db`);
    try {
      const startMs = performance.now();
      const source = await openSource(path, abort);
      if (signal.aborted) await source.close();
      signal.throwIfAborted();
      const logged = withProgress(source, this.#deps.logger);
      const exported = new OpenExport(path, logged, performance.now() - startMs, signal);
      void exported.whenClosed.then(release);
      return exported;
    } catch (error) {
      await rm(path, { force: true }).catch(nothing);
      release();
      signal.throwIfAborted();
      throw error;
    }
  }

  async #openFile(path: string, abort: AbortController, onView: () => void): Promise<ExportSource> {
    this.#reading.add(abort);
    const totalBytes = await this.#make(path, abort, onView);
    this.#reading.delete(abort);
    const file = await open(path, 'r');
    // Reused, because allocating megabytes of buffers triggers full collections in V8.
    let piece = EMPTY_BYTES;
    return {
      totalBytes,
      read: async (sizeBytes) => {
        if (piece.length < sizeBytes) piece = new Uint8Array(sizeBytes);
        return piece.subarray(0, (await file.read(piece, 0, sizeBytes)).bytesRead);
      },
      close: () => file.close().finally(() => rm(path, { force: true })),
    };
  }

  /** Returns the size of the file. */
  async #make(path: string, abort: AbortController, onView: () => void): Promise<number> {
    const { store } = this.#deps;
    const making: MakingExport = { path, expectedBytes: store.sizeInUseBytes() };
    this.#making.add(making);
    let poll: NodeJS.Timeout | undefined;
    try {
      await this.#checkRoom(making);
      poll = setInterval(() => void this.#poll(making, abort), EXPORT_POLL_MS);
      const inThread = isWorthThread(making.expectedBytes);
      const options = { durable: false, inThread, onView, signal: abort.signal };
      return (await exportSnapshot(store, path, options)).sizeBytes;
    } finally {
      clearInterval(poll);
      this.#making.delete(making);
    }
  }

  async #checkRoom(making: MakingExport): Promise<void> {
    const { directory, logger } = this.#deps;
    let neededBytes = making.expectedBytes;
    for (const earlier of [...this.#making]) {
      if (earlier === making) break;
      neededBytes += await bytesToCome(earlier);
    }
    const freeBytes = await this.#freeBytes(directory);
    if (freeBytes >= neededBytes) return;
    logger.warn('refused a database snapshot: the disk is nearly full', {
      'free-bytes': freeBytes,
      'needed-bytes': neededBytes,
    });
    throw new EtcdError('noSpaceForSnapshot');
  }

  /** Cancels the newest export if the disk is about to fill, which may let older ones finish. */
  async #poll(making: MakingExport, abort: AbortController): Promise<void> {
    const { directory, logger } = this.#deps;
    if ([...this.#making].at(-1) !== making) return;
    const freeBytes = await this.#freeBytes(directory).catch(nothing);
    if (freeBytes === undefined || freeBytes >= 0 || abort.signal.aborted) return;
    logger.warn('canceled a database snapshot: the disk is nearly full', {
      'free-bytes': freeBytes,
    });
    abort.abort(new EtcdError('noSpaceForSnapshot'));
  }
}

function withProgress(source: ExportSource, logger: Logger): ExportSource {
  const { totalBytes } = source;
  const progress = new Progress(performance.now());
  let readBytes = 0;
  return {
    totalBytes,
    digest: source.digest?.bind(source),
    close: () => source.close(),
    read: async (sizeBytes) => {
      const piece = await source.read(sizeBytes);
      readBytes += piece.length;
      const report = progress.report(readBytes / totalBytes, performance.now());
      if (report !== undefined) logger.info('still sending a database snapshot', report);
      return piece;
    },
  };
}

/** The file's expected remaining bytes. */
async function bytesToCome({ path, expectedBytes }: MakingExport): Promise<number> {
  const found = await stat(path).catch(nothing);
  return Math.max(0, expectedBytes - (found?.size ?? 0));
}

class OpenExport implements ExportedSnapshot {
  readonly path: string;
  readonly totalBytes: number;
  readonly madeMs: number;
  /** Resolves after cleanup. */
  readonly whenClosed: Promise<void>;
  readonly digest: ExportSource['digest'];
  readonly #source: ExportSource;
  readonly #signal: AbortSignal;
  #resolveClosed: () => void = nothing;
  #closing: Promise<void> | undefined = undefined;

  /** An abort closes the export, and later reads throw its reason. */
  constructor(path: string, source: ExportSource, madeMs: number, signal: AbortSignal) {
    this.totalBytes = source.totalBytes;
    this.digest = source.digest;
    this.madeMs = madeMs;
    this.path = path;
    this.#source = source;
    this.#signal = signal;
    this.whenClosed = new Promise((resolve) => {
      this.#resolveClosed = resolve;
    });
    // Explicit callers of `close` still get the error.
    signal.addEventListener('abort', () => void this.close().catch(nothing), { once: true });
  }

  async read(sizeBytes: number): Promise<Uint8Array> {
    this.#signal.throwIfAborted();
    return this.#source.read(sizeBytes).catch((error: unknown) => {
      this.#signal.throwIfAborted();
      throw error;
    });
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const chunk = await this.read(EXPORT_PIECE_BYTES);
      if (chunk.length === 0) return;
      yield chunk;
    }
  }

  close(): Promise<void> {
    this.#closing ??= this.#source.close().finally(this.#resolveClosed);
    return this.#closing;
  }
}

const nothing = (): undefined => undefined;
