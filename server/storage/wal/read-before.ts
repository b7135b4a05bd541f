// Reads the entries before a snapshot, as far as the log still has them. Read-only.

import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { copyToSlab } from '../../../lib/base/slab.ts';
import { decodeEntry } from '../../../lib/proto/gen/raft.ts';
import type { Entry } from '../../raft/types.ts';
import type { FileSystem } from '../file-system.ts';
import { asWalError, checkedEntry, type LogStart } from './read-log.ts';
import { RecordType } from './record-encoder.ts';
import { RecordReader } from './record-reader.ts';
import { listSegments, segmentsFrom } from './segment-name.ts';
import { WalError } from './wal-error.ts';
import { decodeWalSnapshot } from './wal-messages.ts';

/**
 * Returns consecutive committed entries ending at a snapshot's `index`, or none if it came from a
 * leader. Reads the snapshot's segment and the previous one. At twice `keptBytes` the oldest are
 * dropped, leaving at least `keptBytes`. Throws WalError on corruption.
 */
export function readBefore(
  fileSystem: FileSystem,
  directory: string,
  index: number,
  keptBytes: number,
): Entry[] {
  const all = listSegments(fileSystem, directory, SILENT_LOGGER);
  const segments = all.slice(-segmentsFrom(all, index).length - 1);
  const run = new EntryRun(index, keptBytes);
  let crc = 0;
  for (const { name } of segments) {
    const file = fileSystem.open(`${directory}/${name}`, 'read');
    try {
      const reader = new RecordReader(file, { crc, isLast: false, checked: true });
      if (run.readToSnapshot(reader)) return run.entries;
      crc = reader.crc;
    } catch (error) {
      throw asWalError(error, file.path);
    } finally {
      file.close();
    }
  }
  throw new WalError('snapshotNotFound', `index ${index}, in ${directory}`);
}

/** The latest run of consecutive entries up to an index, updated record by record. */
class EntryRun {
  readonly entries: Entry[] = [];
  readonly #lastIndex: number;
  readonly #keptBytes: number;
  #sizeBytes = 0;

  constructor(lastIndex: number, keptBytes: number) {
    this.#lastIndex = lastIndex;
    this.#keptBytes = keptBytes;
  }

  /** Reads a segment's records. Returns true on reaching the target snapshot. */
  readToSnapshot(reader: RecordReader): boolean {
    while (reader.next() === 'record') {
      const { type, bytes, dataStart, dataEnd } = reader;
      if (type === RecordType.entry) {
        this.#takeEntry(checkedEntry(decodeEntry(bytes, dataStart, dataEnd)));
      } else if (type === RecordType.snapshot) {
        const snapshot = decodeWalSnapshot(bytes.subarray(dataStart, dataEnd));
        this.#takeSnapshot(snapshot);
        if (snapshot.index === this.#lastIndex) return true;
      }
    }
    return false;
  }

  #takeEntry({ type, term, index, data }: Entry): void {
    if (index > this.#lastIndex) return;
    // An entry overwrites all entries from its index on. A gap discards the run.
    const position = this.#positionOf(index);
    this.#keepFirst(position > this.entries.length ? 0 : position);
    // Copy the data, because the reader reuses its buffer.
    this.entries.push({ type, term, index, data: copyToSlab(data) });
    this.#sizeBytes += data.length;
    if (this.#sizeBytes >= 2 * this.#keptBytes) this.#dropOldest();
  }

  /** Entries that do not match a leader's snapshot may never have been committed. */
  #takeSnapshot({ index, term }: LogStart): void {
    const position = this.#positionOf(index);
    if (position >= 0 && this.entries[position]?.term !== term) this.#keepFirst(0);
  }

  #positionOf(index: number): number {
    return index - (this.entries[0]?.index ?? index);
  }

  #keepFirst(count: number): void {
    while (this.entries.length > Math.max(0, count)) {
      this.#sizeBytes -= (this.entries.pop() as Entry).data.length;
    }
  }

  #dropOldest(): void {
    let count = 0;
    for (const { data } of this.entries) {
      if (this.#sizeBytes - data.length < this.#keptBytes) break;
      this.#sizeBytes -= data.length;
      count++;
    }
    this.entries.splice(0, count);
  }
}
