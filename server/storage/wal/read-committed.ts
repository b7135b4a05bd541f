// Reads committed entries from the segments of a log that is being written, a block at a time.

import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { systemCodeOf } from '../../../lib/base/message-of.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { decodeEntry, decodeHardState } from '../../../lib/proto/gen/raft.ts';
import { decodeSnapshot } from '../../../lib/proto/gen/wal.ts';
import type { Entry } from '../../raft/types.ts';
import type { FileSystem } from '../file-system.ts';
import { READ_BLOCK_BYTES } from './limits.ts';
import { asWalError, checkedEntry, type LogStart } from './read-log.ts';
import { RecordType } from './record-encoder.ts';
import { RecordReader } from './record-reader.ts';
import { listSegments, type SegmentName } from './segment-name.ts';

/** The position from which reading continues. */
interface Cursor {
  /** Undefined before the first block. */
  segment: SegmentName | undefined;
  offset: number;
  crc: number;
  /** The index of the first entry that has not been returned. */
  nextIndex: number;
  /** Entries from `nextIndex` on, which a later record may still replace. */
  pending: Entry[];
}

export class CommittedReader {
  readonly #fileSystem: FileSystem;
  readonly #directory: string;
  readonly #pause: () => Promise<void>;
  /** The end of the last read, so that the next one need not search its segment again. */
  #cursor: Cursor | undefined = undefined;

  /** `pause` is awaited between two blocks. */
  constructor(fileSystem: FileSystem, directory: string, pause: () => Promise<void>) {
    this.#fileSystem = fileSystem;
    this.#directory = directory;
    this.#pause = pause;
  }

  /**
   * Yields the entries from `fromIndex` to `last`, which must be committed, as far as the log has
   * them: a purge or a leader's snapshot leaves a gap. Throws WalError on damage.
   */
  async *read(fromIndex: number, last: LogStart): AsyncGenerator<readonly Entry[]> {
    const cursor: Cursor =
      this.#cursor?.nextIndex === fromIndex
        ? this.#cursor
        : { segment: undefined, offset: 0, crc: 0, nextIndex: fromIndex, pending: [] };
    this.#cursor = undefined;
    while (cursor.nextIndex <= last.index) {
      await this.#pause();
      const entries: Entry[] = [];
      if (!this.#readBlock(cursor, last, entries)) return;
      yield entries;
    }
    this.#cursor = cursor;
  }

  /** Returns false at the end of the log. */
  #readBlock(cursor: Cursor, last: LogStart, into: Entry[]): boolean {
    if (cursor.segment === undefined) {
      const all = this.#segments();
      cursor.segment = all.findLast(({ firstIndex }) => firstIndex <= cursor.nextIndex) ?? all[0];
    }
    const { segment } = cursor;
    if (segment === undefined) return false;
    const path = `${this.#directory}/${segment.name}`;
    try {
      if (this.#readRecords(path, cursor, last, into)) return true;
    } catch (error) {
      if (systemCodeOf(error) !== 'ENOENT') throw asWalError(error, path);
    }
    const next = this.#segments().find(({ sequence }) => sequence > segment.sequence);
    Object.assign(cursor, { segment: next, offset: 0, crc: 0 });
    return next !== undefined;
  }

  /** Returns false at the end of the segment. */
  #readRecords(path: string, cursor: Cursor, last: LogStart, into: Entry[]): boolean {
    using file = this.#fileSystem.open(path, 'read');
    const reader = new RecordReader(file, { crc: cursor.crc, isLast: false, checked: true });
    reader.offset = cursor.offset;
    const endOffset = cursor.offset + READ_BLOCK_BYTES;
    while (cursor.nextIndex <= last.index && reader.offset < endOffset) {
      if (reader.next() !== 'record') return false;
      const count = committedCount(cursor, reader, last);
      for (const entry of cursor.pending.splice(0, count)) into.push(entry);
      cursor.nextIndex += count;
    }
    Object.assign(cursor, { offset: reader.offset, crc: reader.crc });
    return true;
  }

  #segments(): SegmentName[] {
    return listSegments(this.#fileSystem, this.#directory, SILENT_LOGGER);
  }
}

/** Adds a record to the cursor, and returns how many pending entries it proves committed. */
function committedCount(cursor: Cursor, reader: RecordReader, last: LogStart): number {
  const { type, bytes, dataStart, dataEnd } = reader;
  const { pending, nextIndex } = cursor;
  if (type === RecordType.state) {
    const { commit } = decodeHardState(bytes, dataStart, dataEnd);
    return Math.max(0, Math.min(pending.length, Math.min(commit, last.index) + 1 - nextIndex));
  }
  if (type === RecordType.snapshot) {
    // Entries that do not lead to a leader's snapshot may never have been committed.
    const { index, term } = decodeSnapshot(bytes.subarray(dataStart, dataEnd));
    if (index >= nextIndex && pending[index - nextIndex]?.term !== term) pending.length = 0;
  }
  if (type !== RecordType.entry) return 0;
  const entry = checkedEntry(decodeEntry(bytes, dataStart, dataEnd));
  const isAfterGap = entry.index > nextIndex + pending.length;
  if (isAfterGap) cursor.nextIndex = entry.index;
  // An entry replaces all entries from its index on.
  pending.length = Math.max(0, entry.index - cursor.nextIndex);
  if (entry.index < nextIndex) return 0;
  // Copy the data, since the reader reuses its buffer.
  pending.push({ ...entry, data: copyToSlab(entry.data) });
  return entry.index === last.index && entry.term === last.term ? pending.length : 0;
}
