// Keeps committed entries on the disk after they have left the memory, for a member that is sent a
// snapshot meanwhile. Without them, a transfer that outlasts the log in memory would end in
// another. The file has no name and is never synced. If anything goes wrong with it, the entries
// are gone, as they would be without it.

import { close, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { assert, at, must } from '../../lib/base/assert.ts';
import { crc32c } from '../../lib/base/crc32c.ts';
import type { Logger } from '../../lib/base/logger.ts';
import { noteBuffers } from '../../lib/process/garbage.ts';
import type { SpilledEntries, SpilledLog } from '../raft/spilled-log.ts';
import type { Entry } from '../raft/types.ts';
import { freeBuffers } from './rocks/free-buffers.ts';

/** Entries of a spill that are read together: what one Raft message holds. */
const SPILL_CHUNK_BYTES = 1024 * 1024;

/** The term as a double, the type, and the length of the data. */
const HEAD_BYTES = 13;

/** Consecutive entries, which are written and read together. */
interface Chunk {
  readonly previousIndex: number;
  readonly previousTerm: number;
  readonly offset: number;
  readonly sizeBytes: number;
  readonly crc: number;
}

export class LogSpill implements SpilledLog {
  readonly #path: string;
  readonly #roomBytes: () => number;
  readonly #logger: Logger;
  #file: number | undefined = undefined;
  #chunks: Chunk[] = [];
  #lastIndex = 0;
  #sizeBytes = 0;
  #hasFailed = false;

  /** `roomBytes`: the size that the file may have at this moment. */
  constructor(path: string, roomBytes: () => number, logger: Logger) {
    this.#path = path;
    this.#roomBytes = roomBytes;
    this.#logger = logger;
  }

  get firstIndex(): number {
    return (this.#chunks[0]?.previousIndex ?? Number.POSITIVE_INFINITY) + 1;
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  hasRoom(): boolean {
    return !this.#hasFailed && this.#sizeBytes < this.#roomBytes();
  }

  add(previousTerm: number, entries: readonly Entry[]): void {
    if (entries[0] === undefined) return;
    const lastIndex = entries[0].index + entries.length - 1;
    assert(entries.at(-1)?.index === lastIndex, 'spilled entries are consecutive');
    assert(previousTerm <= entries[0].term, 'the terms of spilled entries ascend');
    if (entries[0].index !== this.#lastIndex + 1) this.clear();
    try {
      for (let from = 0, to = 0; from < entries.length; from = to) {
        let sizeBytes = 0;
        for (; to < entries.length && sizeBytes < SPILL_CHUNK_BYTES; to++) {
          sizeBytes += HEAD_BYTES + at(entries, to).data.length;
        }
        this.#write(entries[from - 1]?.term ?? previousTerm, entries.slice(from, to), sizeBytes);
      }
    } catch (error) {
      this.#fail(error);
    }
  }

  after(index: number): SpilledEntries | undefined {
    if (index >= this.#lastIndex) return undefined;
    const chunk = this.#chunks.findLast(({ previousIndex }) => previousIndex <= index);
    if (chunk === undefined) return undefined;
    try {
      const all = this.#read(chunk);
      const skipped = index - chunk.previousIndex;
      return { term: all[skipped - 1]?.term ?? chunk.previousTerm, entries: all.slice(skipped) };
    } catch (error) {
      this.#fail(error);
      return undefined;
    }
  }

  clear(): void {
    const file = this.#file;
    this.#file = undefined;
    this.#chunks = [];
    this.#sizeBytes = 0;
    this.#hasFailed = false;
    // Closing frees the space, which takes long for gigabytes.
    if (file !== undefined) close(file, () => undefined);
  }

  #write(previousTerm: number, entries: readonly Entry[], sizeBytes: number): void {
    const bytes = Buffer.allocUnsafeSlow(sizeBytes);
    let end = 0;
    for (const { term, type, data } of entries) {
      end = bytes.writeUInt32LE(
        data.length,
        bytes.writeUInt8(type, bytes.writeDoubleLE(term, end)),
      );
      bytes.set(data, end);
      end += data.length;
    }
    if (this.#file === undefined) {
      this.#file = openSync(this.#path, 'w+', 0o600);
      rmSync(this.#path);
    }
    const offset = this.#sizeBytes;
    if (writeSync(this.#file, bytes, 0, sizeBytes, offset) < sizeBytes)
      throw new Error('disk full');
    const previousIndex = at(entries, 0).index - 1;
    this.#chunks.push({ previousIndex, previousTerm, offset, sizeBytes, crc: crc32c(0, bytes) });
    this.#lastIndex = previousIndex + entries.length;
    this.#sizeBytes += sizeBytes;
    freeBuffers([bytes]);
  }

  #read({ previousIndex, offset, sizeBytes, crc }: Chunk): Entry[] {
    const bytes = Buffer.allocUnsafeSlow(sizeBytes);
    noteBuffers(sizeBytes);
    const readBytes = readSync(must(this.#file, 'a chunk has a file'), bytes, 0, sizeBytes, offset);
    if (readBytes < sizeBytes || crc32c(0, bytes) !== crc) throw new Error('checksum mismatch');
    const entries: Entry[] = [];
    for (let start = 0; start < sizeBytes;) {
      const end = start + HEAD_BYTES + bytes.readUInt32LE(start + HEAD_BYTES - 4);
      entries.push({
        type: bytes.readUInt8(start + 8),
        term: bytes.readDoubleLE(start),
        index: previousIndex + 1 + entries.length,
        data: new Uint8Array(bytes.buffer, start + HEAD_BYTES, end - start - HEAD_BYTES),
      });
      start = end;
    }
    return entries;
  }

  #fail(error: unknown): void {
    this.#logger.warn('failed to keep the log for a member that gets a snapshot', { error });
    this.clear();
    this.#hasFailed = true;
  }
}
