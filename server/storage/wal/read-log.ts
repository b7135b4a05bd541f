// Reads the log from a snapshot's segment to the end, letting later records override earlier ones.
// Read-only. etcd: server/storage/wal/wal.go ReadAll.

import { equalBytes } from '../../../lib/base/bytes.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { decodeMetadata } from '../../../lib/proto/gen/etcdserver.ts';
import { decodeEntry, decodeHardState } from '../../../lib/proto/gen/raft.ts';
import { decodeSnapshot } from '../../../lib/proto/gen/wal.ts';
import { DecodeError } from '../../../lib/proto/reader.ts';
import type { ConfState, Entry, HardState } from '../../raft/types.ts';
import type { FileSystem } from '../file-system.ts';
import { RecordType } from './record-encoder.ts';
import { RecordReader } from './record-reader.ts';
import { checkSequence, listSegments, type SegmentName, segmentsFrom } from './segment-name.ts';
import { WalError } from './wal-error.ts';
import type { WalMetadata, WalSnapshot } from './wal-messages.ts';

/** The snapshot to read from. Every log starts with the record {0, 0}. */
export interface LogStart {
  readonly index: number;
  readonly term: number;
}

/** The log's contents from a snapshot on. */
export interface LogContents {
  readonly metadata: WalMetadata;
  /** The raw metadata, to be repeated in later segments. */
  readonly metadataBytes: Uint8Array;
  /** The last one saved; all zero in a new log. */
  readonly hardState: HardState;
  /**
   * Entries after the snapshot, ascending without gaps; later ones replaced earlier ones of the
   * same index.
   */
  readonly entries: Entry[];
  /** The configuration recorded with the snapshot, if any. */
  readonly confState: ConfState | undefined;
  /** The highest entry or snapshot index in the log. */
  readonly lastIndex: number;
  /** Where the log ends. */
  readonly end: LogEnd;
}

export interface LogEnd {
  readonly segment: SegmentName;
  /** Offset after the last good record. */
  readonly offset: number;
  /** Running CRC there. */
  readonly crc: number;
  /** True when a write torn by a crash follows. */
  readonly torn: boolean;
}

/** The length that a record begins with; zeros where none was written. */
const FRAME_BYTES = 8;

const NEW_HARD_STATE: HardState = { term: 0, vote: 0n, commit: 0 };

/**
 * Reads a log from `start` on. Throws WalError when it is damaged; a torn end is reported, not
 * repaired.
 */
export function readLog(
  fileSystem: FileSystem,
  directory: string,
  start: LogStart,
  logger: Logger = SILENT_LOGGER,
): LogContents {
  const segments = segmentsFrom(listSegments(fileSystem, directory, logger), start.index);
  const log = new LogReplay(start);
  let crc = 0;
  let end: LogEnd | undefined;
  segments.forEach((segment, position) => {
    const isLast = position === segments.length - 1;
    using file = fileSystem.open(`${directory}/${segment.name}`, 'read');
    const reader = new RecordReader(file, { crc, isLast, checked: true });
    const outcome = log.replay(reader, file.path);
    const isWhole = outcome === 'end' && reader.offset > 0;
    if (!isWhole && !isLast) {
      throw new WalError('unexpectedEof', `${file.path}, offset ${reader.offset}`);
    }
    crc = reader.crc;
    end = { segment, offset: reader.offset, crc, torn: outcome === 'torn' };
  });
  if (end === undefined) throw new WalError('fileNotFound', directory);
  return log.finish(end, directory);
}

/** Whether a log that was read still ends there: another process may have written to it since. */
export function isLogEnd(fileSystem: FileSystem, directory: string, end: LogEnd): boolean {
  // After a torn write, leftover bytes are indistinguishable from a new record.
  if (end.torn) return false;
  const last = listSegments(fileSystem, directory, SILENT_LOGGER).at(-1);
  if (last?.name !== end.segment.name) return false;
  using file = fileSystem.open(`${directory}/${last.name}`, 'read');
  const frame = new Uint8Array(FRAME_BYTES);
  file.read(frame, end.offset);
  return frame.every((byte) => byte === 0);
}

/** A record whose frame and CRC are right but whose content does not parse is a damaged log too. */
export function asWalError(error: unknown, detail: string): unknown {
  if (!(error instanceof DecodeError)) return error;
  return new WalError('malformed', detail, { cause: error });
}

/** Throws DecodeError when term or index are too large to be exact. */
export function checkedEntry(entry: Entry): Entry {
  const { term, index } = entry;
  if (!Number.isSafeInteger(term) || !Number.isSafeInteger(index)) {
    throw new DecodeError(`entry ${index} of term ${term}`);
  }
  return entry;
}

function checkedState(state: HardState): HardState {
  if (!Number.isSafeInteger(state.term) || !Number.isSafeInteger(state.commit)) {
    throw new DecodeError(`hard state of term ${state.term}, commit ${state.commit}`);
  }
  return state;
}

/** The state that reading builds up, record by record. */
class LogReplay {
  readonly #start: LogStart;
  readonly #entries: Entry[] = [];
  #metadataBytes: Uint8Array | undefined;
  #hardState: HardState = NEW_HARD_STATE;
  #confState: ConfState | undefined;
  #found = false;
  #lastIndex = 0;
  /** The term of the entry currently at the start index, if any. */
  #termAtStart: number | undefined;

  constructor(start: LogStart) {
    this.#start = start;
  }

  /** Replays all records of one segment. */
  replay(reader: RecordReader, path: string): 'end' | 'torn' {
    for (;;) {
      const outcome = reader.next();
      if (outcome !== 'record') return outcome;
      try {
        this.#take(reader, path);
      } catch (error) {
        throw asWalError(error, `${path}, before offset ${reader.offset}`);
      }
    }
  }

  finish(end: LogEnd, directory: string): LogContents {
    if (this.#metadataBytes === undefined) throw new WalError('metadataMissing', directory);
    if (!this.#found) {
      const { index, term } = this.#start;
      throw new WalError('snapshotNotFound', `index ${index}, term ${term}, in ${directory}`);
    }
    return {
      metadata: decodeMetadata(this.#metadataBytes),
      metadataBytes: this.#metadataBytes,
      hardState: this.#hardState,
      entries: this.#entries,
      confState: this.#confState,
      lastIndex: this.#lastIndex,
      end,
    };
  }

  #take(reader: RecordReader, path: string): void {
    const { bytes, dataStart, dataEnd } = reader;
    switch (reader.type) {
      case RecordType.entry:
        this.#takeEntry(checkedEntry(decodeEntry(bytes, dataStart, dataEnd)), path);
        return;
      case RecordType.state:
        this.#hardState = checkedState(decodeHardState(bytes, dataStart, dataEnd));
        return;
      case RecordType.metadata:
        this.#takeMetadata(bytes.slice(dataStart, dataEnd), path);
        return;
      case RecordType.snapshot:
        this.#takeSnapshot(decodeSnapshot(bytes.slice(dataStart, dataEnd)));
        return;
      case RecordType.crc:
        return;
      default:
        throw new WalError('unknownRecord', `type ${reader.type}, ${path}`);
    }
  }

  #takeEntry(entry: Entry, path: string): void {
    this.#lastIndex = entry.index;
    if (entry.index <= this.#start.index) {
      // An entry overwrites all later entries, including those after the start index.
      this.#termAtStart = entry.index === this.#start.index ? entry.term : undefined;
      if (this.#entries.length > 0) this.#entries.length = 0;
      return;
    }
    const position = entry.index - this.#start.index - 1;
    if (position > this.#entries.length) {
      throw new WalError(
        'sliceOutOfRange',
        `entry ${entry.index} after ${this.#start.index + this.#entries.length}, ${path}`,
      );
    }
    if (position < this.#entries.length) this.#entries.length = position;
    const { type, term, index, data } = entry;
    // Copy the data, because the reader reuses its buffer.
    this.#entries.push({ type, term, index, data: copyToSlab(data) });
  }

  #takeMetadata(bytes: Uint8Array, path: string): void {
    if (this.#metadataBytes !== undefined && !equalBytes(this.#metadataBytes, bytes)) {
      throw new WalError('metadataConflict', path);
    }
    this.#metadataBytes = bytes;
  }

  #takeSnapshot(snapshot: WalSnapshot): void {
    if (snapshot.index > this.#lastIndex) this.#lastIndex = snapshot.index;
    if (snapshot.index !== this.#start.index) return;
    if (snapshot.term !== this.#start.term) {
      throw new WalError(
        'snapshotMismatch',
        `index ${snapshot.index}: term ${snapshot.term} in the log, ${this.#start.term} wanted`,
      );
    }
    this.#found = true;
    this.#confState = snapshot.confState;
    if (this.#termAtStart === snapshot.term) return;
    // The snapshot came from a leader and conflicts with the log, so all entries were discarded.
    this.#termAtStart = snapshot.term;
    this.#entries.length = 0;
    this.#lastIndex = snapshot.index;
  }
}

/**
 * The snapshot records at or below the last saved commit index, in log order. Scans segments newest
 * first until `countMax` are found. Except in the last segment only framing is checked; `readLog`
 * verifies everything it uses.
 */
export function validSnapshots(
  fileSystem: FileSystem,
  directory: string,
  countMax: number = Number.POSITIVE_INFINITY,
): WalSnapshot[] {
  const segments = listSegments(fileSystem, directory, SILENT_LOGGER);
  checkSequence(segments);
  let found: WalSnapshot[] = [];
  let commit: number | undefined;
  for (const segment of segments.toReversed()) {
    const marks = readMarks(
      fileSystem,
      `${directory}/${segment.name}`,
      segment === segments.at(-1),
    );
    found = marks.snapshots.concat(found);
    commit ??= marks.commit;
    if (commit === undefined) continue;
    const reached = commit;
    found = found.filter((snapshot) => snapshot.index <= reached);
    if (found.length >= countMax) break;
  }
  return found.filter((snapshot) => snapshot.index <= (commit ?? 0));
}

/** The snapshot records of one segment and the commit index of its last hard state. */
function readMarks(
  fileSystem: FileSystem,
  path: string,
  isLast: boolean,
): { readonly snapshots: WalSnapshot[]; readonly commit: number | undefined } {
  const snapshots: WalSnapshot[] = [];
  let commit: number | undefined;
  using file = fileSystem.open(path, 'read');
  try {
    // The last segment may end in a torn write, which only the CRC reveals. Anything after it is
    // ignored.
    const reader = new RecordReader(file, { crc: 0, isLast, checked: isLast });
    while (reader.next() === 'record') {
      if (reader.type === RecordType.state) {
        commit = decodeHardState(reader.bytes, reader.dataStart, reader.dataEnd).commit;
      } else if (reader.type === RecordType.snapshot) {
        snapshots.push(decodeSnapshot(reader.bytes.subarray(reader.dataStart, reader.dataEnd)));
      }
    }
  } catch (error) {
    throw asWalError(error, path);
  }
  return { snapshots, commit };
}
