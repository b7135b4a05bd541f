// Exports the database for sending, as a stream or as the store's own files. Concurrency is
// limited, and all exports end before the server stops.

import { dirname } from 'node:path';
import { EtcdError } from '../../lib/base/errors.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { Progress } from '../../lib/base/progress.ts';
import { PlaceQueue } from '../../lib/base/semaphore.ts';
import { diskSpaceOf } from '../../lib/process/disk-space.ts';
import { storeRoom } from './disk-room.ts';
import { EXPORT_PIECE_BYTES } from './limits.ts';
import { exportOldFormat, type ScratchSpace } from './old-format-export.ts';
import { streamThreadsMax } from './rocks/bulk/store-thread.ts';
import type { RocksBackend } from './rocks/rocks-backend.ts';
import { LinkedFiles } from './rocks/snapshots/linked-files.ts';
import { SnapshotReader } from './rocks/snapshots/snapshot-thread.ts';

/**
 * Concurrent client exports, each with a thread and a view of the store. This allows a backup, an
 * inspection and a test copy; more would only compete for the disk.
 */
export const CLIENT_EXPORTS_MAX = 4;

/** Queued client exports; further ones are rejected. This many suggests a runaway script. */
export const CLIENT_EXPORTS_WAITING_MAX = 64;

/**
 * Concurrent peer exports, counted separately so that a lagging member never waits for backups. A
 * new leader of five members may have four lagging followers.
 */
export const PEER_EXPORTS_MAX = 4;

/** Queued peer exports. The transport has at most 16 in flight. */
const PEER_EXPORTS_WAITING_MAX = 16;

/**
 * A smaller store is sent as a database. Its files are mostly RocksDB's logs, which hold deleted
 * records too, and which the receiver would write a second time as tables.
 */
const LINKED_STORE_BYTES_MIN = 128 * 1024 * 1024;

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
  /** The SHA-256 of all that was read, where the export computes it. */
  readonly digest?: (() => Promise<Uint8Array>) | undefined;
  /** Releases the store's files and the export's slot. Safe to call twice. */
  close(): Promise<void>;
}

export type ExportSource = Pick<SnapshotBytes, 'totalBytes' | 'read' | 'digest' | 'close'>;

/** A requested export. */
export interface OpeningExport {
  /** Rejects with EtcdError if the export was refused or canceled, otherwise with the I/O error. */
  readonly opened: Promise<SnapshotBytes>;
  /** Cancels the export at any stage. */
  abandon(): void;
}

/** Clients and peers have separate queues. */
export type ExportLane = 'client' | 'peer';

export interface SnapshotExportsDeps {
  readonly store: RocksBackend;
  readonly logger: Logger;
  readonly scratch: ScratchSpace;
}

/** An export that is queued, being opened or being sent. */
interface LiveExport {
  readonly abort: AbortController;
  readonly whenOver: Promise<void>;
}

type SourceOpener = (abort: AbortController) => Promise<ExportSource>;

export class SnapshotExports {
  readonly #deps: SnapshotExportsDeps;
  readonly #lanes: Readonly<Record<ExportLane, PlaceQueue>>;
  readonly #live: Set<LiveExport> = new Set();
  /** The exports that have captured the store's tables, and still read them. */
  readonly #reading: Set<AbortController> = new Set();
  /** One file is written at a time, so that its check of the room counts the earlier ones. */
  readonly #writing: PlaceQueue = new PlaceQueue(1, CLIENT_EXPORTS_MAX + PEER_EXPORTS_MAX);
  #linked: readonly LinkedFiles[] = [];
  #isStopped = false;

  constructor(deps: SnapshotExportsDeps) {
    this.#deps = deps;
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

  /** Waits for a slot, and opens a bbolt stream. `onView` is called when its state is captured. */
  stream(lane: ExportLane, onView: () => void = nothing): OpeningExport {
    return this.#begin(lane, (abort) => this.#openStream(lane, abort, onView));
  }

  /** The store's own files for a peer that takes them, or else the same as `stream`. */
  files(onView: () => void): OpeningExport {
    const { store, logger } = this.#deps;
    return this.#begin('peer', async (abort) => {
      const failed = (error: unknown): undefined => {
        abort.signal.throwIfAborted();
        logger.info('cannot link the files of the store; sending a database instead', { error });
      };
      const isBlocked = store.garbage.sizeBytes > 0 && (await this.blocksRewrite());
      const linked =
        store.sizeInUseBytes() >= LINKED_STORE_BYTES_MIN && !isBlocked
          ? await LinkedFiles.open({ store, onView, signal: abort.signal }, logger).catch(failed)
          : undefined;
      if (linked === undefined) return this.#openStream('peer', abort, onView);
      this.#linked = [...this.#linked.filter(({ isClosed }) => !isClosed), linked];
      this.#reading.add(abort);
      return linked;
    });
  }

  async #openStream(
    lane: ExportLane,
    abort: AbortController,
    onView: () => void,
  ): Promise<ExportSource> {
    const { store, scratch, logger } = this.#deps;
    const view = { store, onView, signal: abort.signal };
    this.#reading.add(abort);
    if (!store.hasOldLayout) return SnapshotReader.open(view, lane === 'client');
    const release = await this.#writing.take(abort.signal);
    return exportOldFormat(view, scratch, logger).finally(release);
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
    const { store } = this.#deps;
    if (!this.isReading) return false;
    const room = storeRoom(store, await diskSpaceOf(dirname(store.liveGeneration.path)));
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
    try {
      const startMs = performance.now();
      signal.throwIfAborted();
      const source = await openSource(abort);
      if (signal.aborted) await source.close();
      signal.throwIfAborted();
      const exported = new OpenExport(
        source,
        performance.now() - startMs,
        signal,
        this.#deps.logger,
      );
      void exported.whenClosed.then(release);
      return exported;
    } catch (error) {
      release();
      signal.throwIfAborted();
      throw error;
    }
  }
}

class OpenExport implements SnapshotBytes {
  readonly totalBytes: number;
  readonly madeMs: number;
  readonly digest: ExportSource['digest'];
  readonly #source: ExportSource;
  readonly #signal: AbortSignal;
  readonly #logger: Logger;
  readonly #progress: Progress = new Progress(performance.now());
  #readBytes = 0;
  readonly #closed: PromiseWithResolvers<void> = Promise.withResolvers();
  /** Resolves after cleanup. */
  readonly whenClosed: Promise<void> = this.#closed.promise;
  #closing: Promise<void> | undefined = undefined;

  /** An abort closes the export, and later reads throw its reason. */
  constructor(source: ExportSource, madeMs: number, signal: AbortSignal, logger: Logger) {
    this.totalBytes = source.totalBytes;
    this.digest = source.digest?.bind(source);
    this.madeMs = madeMs;
    this.#source = source;
    this.#signal = signal;
    this.#logger = logger;
    // Explicit callers of `close` still get the error.
    signal.addEventListener('abort', () => void this.close().catch(nothing), { once: true });
  }

  async read(sizeBytes: number): Promise<Uint8Array> {
    this.#signal.throwIfAborted();
    const piece = await this.#source.read(sizeBytes).catch((error: unknown) => {
      this.#signal.throwIfAborted();
      throw error;
    });
    this.#readBytes += piece.length;
    const report = this.#progress.report(this.#readBytes / this.totalBytes, performance.now());
    if (report !== undefined) this.#logger.info('still sending a database snapshot', report);
    return piece;
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const chunk = await this.read(EXPORT_PIECE_BYTES);
      if (chunk.length === 0) return;
      yield chunk;
    }
  }

  close(): Promise<void> {
    this.#closing ??= this.#source.close().finally(this.#closed.resolve);
    return this.#closing;
  }
}

const nothing = (): undefined => undefined;
