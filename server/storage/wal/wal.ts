// Writes the WAL: appends, group commit, and cutting, releasing and purging segments. Reading is in
// read-log.ts. Only the WAL is fsynced on every write.
//
// A failed write or sync ends the log: after a failed fsync the system may have dropped the data,
// and a later one would report success for it. Nothing is acknowledged after that, `onFatal` is
// called once and the process stops.

import { assert, broken, must } from '../../../lib/base/assert.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { asError } from '../../../lib/base/message-of.ts';
import type { PoolTimer } from '../../../lib/process/pool-timer.ts';
import { setImmediate } from '../../../lib/process/real-timers.ts';
import { encodeMetadata } from '../../../lib/proto/gen/etcdserver.ts';
import { encodeSnapshot } from '../../../lib/proto/gen/wal.ts';
import type { ConfState, Entry, HardState } from '../../raft/types.ts';
import type { DiskFile, FileSystem } from '../file-system.ts';
import { NODE_FILE_SYSTEM } from '../node-file-system.ts';
import { createLog } from './create-log.ts';
import { SEGMENT_SIZE_BYTES } from './limits.ts';
import { isLogEnd, type LogContents, type LogStart, readLog } from './read-log.ts';
import { RecordEncoder, RecordType } from './record-encoder.ts';
import { repairLog } from './repair-log.ts';
import { freeReserveNames, removeReserve } from './reserve-names.ts';
import { Segment } from './segment.ts';
import { SegmentList } from './segment-list.ts';
import { listSegments, type SegmentName, segmentName } from './segment-name.ts';
import { SyncPace } from './sync-pace.ts';
import { type DurableDone, SyncQueue } from './sync-queue.ts';
import type { WalMetadata, WalSnapshot } from './wal-messages.ts';
import { type FillTarget, ZeroFiller } from './zero-filler.ts';

/**
 * Records are gathered up to this much before they are written: one write for any usual batch,
 * bounded memory for a huge one.
 */
const WRITE_BYTES_MAX = 1 << 20;

/** Zeros ahead of the log: room for a thousand small writes, and little to write at once. */
const FILL_LEAD_BYTES = 4 << 20;

/**
 * Writes of this size on average get no zeros: dozens of clients share the 0.06 ms that zeros would
 * save a sync, and the log would be written twice.
 */
const BULK_WRITE_BYTES = 8 << 10;

/** Writes in that average: a busy log has a few small ones between its large ones. */
const AVERAGED_WRITES = 32;

/** A sync slower than this is worth a log line; etcd: warnSyncDuration. */
const SLOW_SYNC_MS = 1000;

export interface WalMetrics {
  /** One sync, cuts included. */
  fsyncSeconds(seconds: number): void;
  /** One write into the page cache. */
  writeSeconds(seconds: number): void;
  writtenBytes(count: number): void;
}

export interface WalOptions {
  /** Called once on a fatal error. The process must stop. */
  readonly onFatal: (error: Error) => void;
  readonly logger?: Logger;
  readonly fileSystem?: FileSystem;
  readonly metrics?: WalMetrics;
  /** etcd: --unsafe-no-fsync. A crash of the machine may lose acknowledged writes. */
  readonly unsafeNoFsync?: boolean;
  readonly segmentSizeBytes?: number;
  /** False leaves preallocated space a hole; for tests and the simulator. */
  readonly fillAhead?: boolean;
  /** Runs a task in a later turn of the event loop. */
  readonly defer?: (task: () => void) => void;
  readonly monotonicMs?: () => number;
  /** Without it, the time of a sync includes the delay of the event loop. */
  readonly syncTimer?: PoolTimer | undefined;
}

/** A log read from disk and ready to be appended to. */
export interface OpenedWal {
  readonly wal: Wal;
  readonly metadata: WalMetadata;
  readonly hardState: HardState;
  readonly entries: Entry[];
  readonly confState: ConfState | undefined;
}

/** Where a log continues. */
interface WalPosition {
  readonly metadataBytes: Uint8Array;
  readonly hardState: HardState | undefined;
  readonly lastIndex: number;
  readonly segments: SegmentName[];
  /** Sequence number of the oldest segment still needed. */
  readonly neededSequence: number;
  readonly offset: number;
  readonly crc: number;
}

/** A full segment whose successor has not been renamed yet. */
interface Cut {
  readonly full: Segment;
  readonly name: SegmentName;
  readonly temporaryPath: string;
}

export class Wal {
  readonly #directory: string;
  readonly #fileSystem: FileSystem;
  readonly #logger: Logger;
  readonly #options: WalOptions;
  readonly #segmentSizeBytes: number;
  readonly #monotonicMs: () => number;
  readonly #metadataBytes: Uint8Array;
  readonly #encoder: RecordEncoder;
  readonly #queue: SyncQueue;
  readonly #pace = new SyncPace();
  readonly #filler: ZeroFiller | undefined;
  readonly #directoryFile: DiskFile;
  readonly #segments: SegmentList;
  #current: Segment;
  /** The preallocated next segment, if started. */
  #prepared: Segment | undefined = undefined;
  /** Two temporary names, used alternately for the next segment. */
  readonly #reserveNames: readonly [string, string];
  #reserveCount = 0;
  #cut: Cut | undefined = undefined;
  #hardState: HardState | undefined;
  /** A commit index that waits to be written with the next record; see append. */
  #deferredState: HardState | undefined = undefined;
  #lastIndex: number;
  /** Moving average of the write size. Zero filling pays off only for small writes. */
  #typicalWriteBytes = 0;
  #syncStartMs = 0;
  /** The time of the current sync's system calls. */
  #syncCallsMs = 0;
  #isCutWanted = false;
  #isClosed = false;
  #failure: Error | undefined = undefined;

  private constructor(directory: string, position: WalPosition, options: WalOptions) {
    this.#directory = directory;
    this.#fileSystem = options.fileSystem ?? NODE_FILE_SYSTEM;
    this.#logger = options.logger ?? SILENT_LOGGER;
    this.#options = options;
    this.#segmentSizeBytes = options.segmentSizeBytes ?? SEGMENT_SIZE_BYTES;
    this.#monotonicMs = options.monotonicMs ?? ((): number => performance.now());
    this.#metadataBytes = position.metadataBytes;
    this.#encoder = new RecordEncoder(position.crc);
    this.#queue = new SyncQueue(() => this.#startSync());
    this.#filler = this.#makeFiller();
    this.#directoryFile = this.#fileSystem.open(directory, 'directory');
    this.#reserveNames = freeReserveNames(this.#fileSystem, directory);
    const place = { fileSystem: this.#fileSystem, directory, logger: this.#logger };
    this.#segments = new SegmentList(place, position.segments, position.neededSequence);
    const file = this.#fileSystem.open(`${directory}/${this.#segments.last.name}`, 'write');
    this.#current = new Segment(file, this.#segmentSizeBytes, position.offset);
    this.#hardState = position.hardState;
    this.#lastIndex = position.lastIndex;
    this.#filler?.wake();
  }

  /** True when `directory` holds a log. */
  static exists(directory: string, fileSystem: FileSystem = NODE_FILE_SYSTEM): boolean {
    if (!fileSystem.exists(directory)) return false;
    return listSegments(fileSystem, directory, SILENT_LOGGER).length > 0;
  }

  /** Atomically creates an empty log. */
  static create(directory: string, metadata: WalMetadata, options: WalOptions): Wal {
    const fileSystem = options.fileSystem ?? NODE_FILE_SYSTEM;
    const metadataBytes = encodeMetadata(metadata);
    const sizeBytes = options.segmentSizeBytes ?? SEGMENT_SIZE_BYTES;
    const { segment, offset, crc } = createLog({ fileSystem, directory, metadataBytes, sizeBytes });
    const position: WalPosition = {
      metadataBytes,
      hardState: undefined,
      lastIndex: 0,
      segments: [segment],
      neededSequence: 0,
      offset,
      crc,
    };
    return new Wal(directory, position, options);
  }

  /**
   * Reads the log from `start` and opens it for appending. A torn write is truncated after backing
   * up the segment; other damage throws WalError. `before`, an earlier read from the same start, is
   * reused unless the log has grown.
   */
  static open(
    directory: string,
    start: LogStart,
    options: WalOptions,
    before?: LogContents,
  ): OpenedWal {
    const fileSystem = options.fileSystem ?? NODE_FILE_SYSTEM;
    const logger = options.logger ?? SILENT_LOGGER;
    const isCurrent = before !== undefined && isLogEnd(fileSystem, directory, before.end);
    const log = isCurrent ? before : readLog(fileSystem, directory, start, logger);
    removeReserve(fileSystem, directory);
    if (log.end.torn) repairLog(fileSystem, directory, log.end, logger);
    const segments = listSegments(fileSystem, directory, SILENT_LOGGER);
    const needed = segments.findLast((segment) => segment.firstIndex <= start.index);
    const position: WalPosition = {
      metadataBytes: log.metadataBytes,
      hardState: isZero(log.hardState) ? undefined : log.hardState,
      lastIndex: log.lastIndex,
      segments,
      neededSequence: must(needed, 'first segment read').sequence,
      offset: log.end.offset,
      crc: log.end.crc,
    };
    const wal = new Wal(directory, position, options);
    wal.#settle();
    const { metadata, hardState, entries, confState } = log;
    return { wal, metadata, hardState, entries, confState };
  }

  /** Names of the segments, ascending; for tests and metrics. */
  get segmentNames(): string[] {
    return this.#segments.names;
  }

  /**
   * Writes `entries`, then `hardState`. Callbacks run in order: once the records are durable or,
   * without `mustSync` (only the commit index moved), after earlier waiters.
   *
   * A bare commit index is deferred to the next write. It need not be durable, and would otherwise
   * add a write to the latency of each put from a lone client.
   *
   * `isLone` means no other work is pending in this turn, so the fsync may block the event loop and
   * call `done` before this returns.
   */
  append(
    entries: readonly Entry[],
    hardState: HardState | undefined,
    mustSync: boolean,
    done?: DurableDone,
    isLone = false,
  ): void {
    if (this.#isEnded()) return;
    if (!mustSync && entries.length === 0) {
      this.#deferredState = hardState ?? this.#deferredState;
      this.#queue.waitTurn(done);
      return;
    }
    if (hardState === undefined) this.#encodeDeferred();
    this.#deferredState = undefined;
    const encoder = this.#encoder;
    for (let i = 0; i < entries.length; i++) {
      const entry = entries[i] as Entry;
      if (i > 0 && entry.index !== this.#lastIndex + 1) {
        broken(`WAL entry ${entry.index} follows ${this.#lastIndex} in one batch`);
      }
      encoder.addEntry(entry);
      this.#lastIndex = entry.index;
      if (encoder.length >= WRITE_BYTES_MAX && !this.#write()) return;
    }
    if (hardState !== undefined) this.#encodeHardState(hardState);
    this.#finishAppend(mustSync, done, isLone);
  }

  /**
   * Records that the log can be replayed from here. Its .snap file, if any, must be durable before.
   */
  saveSnapshot(snapshot: WalSnapshot, done?: DurableDone): void {
    assert(
      snapshot.index === 0 || snapshot.confState !== undefined,
      `snapshot record ${snapshot.index} without conf state`,
    );
    if (this.#isEnded()) return;
    this.#encodeDeferred();
    this.#encoder.addData(
      RecordType.snapshot,
      encodeSnapshot({ ...snapshot, confState: snapshot.confState }),
    );
    if (snapshot.index > this.#lastIndex) this.#lastIndex = snapshot.index;
    this.#finishAppend(true, done);
  }

  /**
   * Releases entries up to `index`: `purge` may delete segments before the last one that starts
   * below it. Their applied effects must already be durable.
   */
  releaseTo(index: number): void {
    this.#segments.releaseTo(index);
  }

  /** How much of the last named segment is written. */
  get lastSegmentBytes(): number {
    return (this.#cut?.full ?? this.#current).offset;
  }

  /**
   * Renames a corrupt segment and all earlier ones to `.broken`. Returns false while it is still
   * needed. If it is the current segment, the next append cuts it so that a later snapshot can
   * release it.
   */
  retire(name: string): boolean {
    const count = this.segmentNames.indexOf(name) + 1;
    this.#isCutWanted = name === this.#segments.last.name && this.#cut === undefined;
    return this.#segments.retire(count);
  }

  /** From now on `purge` spares the entries from that index on, up to its `keptBytesMax`. */
  keepFrom(index: () => number): void {
    this.#segments.keptIndex = index;
  }

  /**
   * Deletes released segments, oldest first, while there are more than `segmentCountMax`. 0 keeps
   * all.
   */
  purge(segmentCountMax: number, keptBytesMax: number = Infinity): void {
    if (segmentCountMax <= 0) return;
    this.#segments.purge(segmentCountMax, keptBytesMax / this.#segmentSizeBytes);
  }

  /** The approximate size of the old segments: those kept for `keepFrom`, and the others. */
  get oldBytes(): { readonly spare: number; readonly kept: number } {
    const { spare, kept } = this.#segments.oldCounts;
    return { spare: spare * this.#segmentSizeBytes, kept: kept * this.#segmentSizeBytes };
  }

  /** Deletes all released segments, or all but `keptBytes` of those that are kept. */
  purgeOld(keptBytes: number): void {
    this.#segments.purge(1, 1 + Math.floor(keptBytes / this.#segmentSizeBytes));
  }

  /** True if a segment before the current one has not been released. */
  get needsOld(): boolean {
    return this.#segments.needsOld;
  }

  /**
   * Makes everything written durable, then closes the files and calls `done`. Nothing may be
   * appended after. When the last sync fails, `onFatal` is called instead.
   */
  close(done: () => void): void {
    if (this.#isClosed) return;
    const finish = (): void => {
      this.#closeFiles();
      done();
    };
    this.#filler?.stop();
    this.#segments.stop();
    if (this.#failure !== undefined) {
      this.#isClosed = true;
      finish();
      return;
    }
    this.#encodeDeferred();
    this.#write();
    this.#queue.waitDurable(finish);
    this.#isClosed = true;
  }

  /**
   * Fsyncs the records just read. A killed process may have left them only in the page cache, but
   * Raft will acknowledge them as persisted.
   */
  #settle(): void {
    if (this.#options.unsafeNoFsync === true) return;
    this.#current.file.syncNow();
    this.#directoryFile.syncNow();
  }

  #encodeDeferred(): void {
    if (this.#deferredState === undefined) return;
    this.#encodeHardState(this.#deferredState);
    this.#deferredState = undefined;
  }

  #encodeHardState(hardState: HardState): void {
    if (isZero(hardState)) return;
    this.#encoder.addHardState(hardState);
    this.#hardState = hardState;
  }

  #isEnded(): boolean {
    assert(!this.#isClosed, 'append to a closed WAL');
    return this.#failure !== undefined;
  }

  #finishAppend(mustSync: boolean, done: DurableDone | undefined, isLone = false): void {
    if (!this.#write()) return;
    const isFull = this.#isCutWanted || this.#current.offset >= this.#segmentSizeBytes;
    const cuts = isFull && this.#cut === undefined;
    if (cuts && !this.#startCut()) return;
    if ((mustSync && this.#options.unsafeNoFsync !== true) || cuts) {
      const runsOnLoop = isLone && !cuts && this.#queue.isIdle && this.#pace.shouldBlock();
      if (runsOnLoop) this.#syncOnLoop(done);
      else this.#queue.waitDurable(done);
    } else this.#queue.waitTurn(done);
    this.#filler?.wake();
  }

  /** Writes the encoded records. Returns false on failure. */
  #write(): boolean {
    assert(this.#failure === undefined, 'write to a WAL that has failed');
    const encoder = this.#encoder;
    const length = encoder.length;
    if (length === 0) return true;
    const metrics = this.#options.metrics;
    const startMs = metrics === undefined ? 0 : this.#monotonicMs();
    try {
      this.#current.write(encoder.bytes, length);
    } catch (error) {
      this.#fail(error);
      return false;
    }
    this.#typicalWriteBytes += (length - this.#typicalWriteBytes) / AVERAGED_WRITES;
    encoder.clear();
    if (metrics !== undefined) {
      metrics.writtenBytes(length);
      metrics.writeSeconds((this.#monotonicMs() - startMs) / 1000);
    }
    return true;
  }

  /**
   * Switches to a new file. It keeps its temporary name until the full segment and its own header
   * are durable, because readers assume that all but the last segment are complete.
   */
  #startCut(): boolean {
    assert(this.#cut === undefined, 'a WAL cut begins before the last one has ended');
    assert(this.#encoder.length === 0, 'a WAL cut leaves records of the full segment unwritten');
    this.#isCutWanted = false;
    const full = this.#current;
    const name = segmentName(this.#segments.last.sequence + 1, this.#lastIndex + 1);
    const next = this.#prepared ?? this.#attempt(() => this.#makeTemporary());
    if (next === undefined) return false;
    this.#prepared = undefined;
    this.#cut = { full, name, temporaryPath: next.file.path };
    this.#current = next;
    this.#encoder.addCrc();
    this.#encoder.addData(RecordType.metadata, this.#metadataBytes);
    if (this.#hardState !== undefined) this.#encoder.addHardState(this.#hardState);
    return this.#write();
  }

  /** Runs `action`. If it throws, fails the log and returns undefined. */
  #attempt<T>(action: () => T): T | undefined {
    try {
      return action();
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  #makeTemporary(): Segment {
    const name = must(this.#reserveNames[this.#reserveCount % 2], 'reserve name');
    this.#reserveCount++;
    const file = this.#fileSystem.open(`${this.#directory}/${name}`, 'create');
    return new Segment(file, this.#segmentSizeBytes, 0);
  }

  /**
   * Makes everything written so far durable: usually one file, four steps when a cut is pending.
   */
  #startSync(): void {
    this.#assertSyncable();
    this.#syncStartMs = this.#monotonicMs();
    this.#syncCallsMs = 0;
    const cut = this.#cut;
    if (cut === undefined) this.#sync(this.#current.file, this.#finishSync);
    else this.#sync(cut.full.file, () => this.#syncCut(cut));
  }

  /** A blocking fsync for a lone writer; see SyncPace. */
  #syncOnLoop(done: DurableDone | undefined): void {
    this.#assertSyncable();
    assert(this.#cut === undefined, 'acknowledging records in a WAL segment without a name');
    const startMs = this.#monotonicMs();
    try {
      this.#current.file.syncNow();
    } catch (error) {
      this.#fail(error);
      return;
    }
    const tookMs = this.#monotonicMs() - startMs;
    this.#pace.record(tookMs);
    this.#reportSync(tookMs);
    done?.();
  }

  #assertSyncable(): void {
    assert(this.#failure === undefined, 'sync of a WAL that has failed');
    assert(this.#encoder.length === 0, 'a WAL sync would not cover all records');
  }

  #syncCut(cut: Cut): void {
    const { sequence } = this.#segments.last;
    assert(cut.name.sequence === sequence + 1, `WAL segment ${cut.name.name} follows ${sequence}`);
    this.#sync(this.#current.file, () => {
      const path = `${this.#directory}/${cut.name.name}`;
      this.#attempt(() => this.#fileSystem.rename(cut.temporaryPath, path));
      if (this.#failure !== undefined) return;
      this.#sync(this.#directoryFile, () => {
        cut.full.file.close();
        this.#cut = undefined;
        this.#segments.add(cut.name);
        this.#logger.info('created a new WAL segment', { path });
        this.#finishSync();
      });
    });
  }

  #sync(file: DiskFile, next: () => void): void {
    if (this.#options.unsafeNoFsync === true) {
      next();
      return;
    }
    this.#options.syncTimer?.start();
    file.sync((error) => {
      this.#syncCallsMs += this.#options.syncTimer?.stop() ?? 0;
      if (this.#failure !== undefined) return;
      if (error === undefined) next();
      else this.#fail(error);
    });
  }

  readonly #finishSync = (): void => {
    const waitMs = this.#monotonicMs() - this.#syncStartMs;
    this.#reportSync(this.#options.syncTimer === undefined ? waitMs : this.#syncCallsMs);
    this.#queue.finishSync();
  };

  #reportSync(tookMs: number): void {
    this.#options.metrics?.fsyncSeconds(tookMs / 1000);
    if (tookMs > SLOW_SYNC_MS) {
      this.#logger.warn('slow fdatasync', {
        took: `${tookMs.toFixed(3)}ms`,
        'expected-duration': `${SLOW_SYNC_MS / 1000}s`,
      });
    }
  }

  #fail(cause: unknown): void {
    if (this.#failure !== undefined) return;
    const error = asError(cause);
    this.#failure = error;
    this.#queue.stop();
    this.#segments.stop();
    this.#filler?.stop();
    this.#logger.fatal('failed to write to the WAL', { error, path: this.#directory });
    this.#options.onFatal(error);
  }

  #makeFiller(): ZeroFiller | undefined {
    if (this.#options.fillAhead === false || this.#options.unsafeNoFsync === true) return undefined;
    return new ZeroFiller({
      target: (leastBytes) => this.#fillTarget(leastBytes),
      defer: this.#options.defer ?? ((task): void => void setImmediate(task)),
      logger: this.#logger,
      onSyncError: (error) => this.#fail(error),
    });
  }

  #fillTarget(leastBytes: number): FillTarget | undefined {
    if (this.#typicalWriteBytes >= BULK_WRITE_BYTES) return undefined;
    const current = this.#current;
    const sizeBytes = this.#segmentSizeBytes;
    const lead = Math.min(FILL_LEAD_BYTES, sizeBytes);
    const untilBytes = Math.min(current.offset + lead, sizeBytes);
    const missingBytes = untilBytes - current.filledBytes;
    // Fill the end of a segment however short it is, because the next segment is filled only
    // afterwards.
    if (missingBytes > 0 && (missingBytes >= leastBytes || untilBytes === sizeBytes)) {
      return { segment: current, untilBytes };
    }
    const surplus = current.offset + lead - sizeBytes;
    const nextBytes = Math.min(surplus, sizeBytes);
    if (nextBytes - (this.#prepared?.filledBytes ?? 0) < leastBytes) return undefined;
    this.#prepared ??= this.#makeTemporary();
    return { segment: this.#prepared, untilBytes: nextBytes };
  }

  #closeFiles(): void {
    try {
      if (this.#prepared !== undefined) {
        this.#prepared.file.close();
        this.#fileSystem.remove(this.#prepared.file.path);
      }
      this.#cut?.full.file.close();
      this.#current.file.close();
      this.#directoryFile.close();
    } catch (error) {
      this.#logger.warn('failed to close WAL', { error, path: this.#directory });
    }
  }
}

function isZero(state: HardState): boolean {
  return state.term === 0 && state.vote === 0n && state.commit === 0;
}
