// Finds the last value of a small-bucket key in RocksDB's logs. Startup thus learns the store's
// position before RocksDB opens, and so modifies, the directory.
//
// A record of a log is one batch: sequence number (8 bytes), count (4 bytes), then the writes.
// RocksDB: db/write_batch.cc.

import path from 'node:path';
import type { MetaBucket } from '../../../../lib/base/backend.ts';
import { copyBytes, equalBytes } from '../../../../lib/base/bytes.ts';
import { MetaKeyScratch } from '../records/meta-buckets.ts';
import { Fields } from './field-reader.ts';
import { RecordLog } from './record-log.ts';
import type { LogSummary } from './validate-logs.ts';

/** The kinds of writes that our batches have. */
const Write = { delete: 0, put: 1, deleteOfColumn: 4, putOfColumn: 5 } as const;
const BATCH_HEAD_BYTES = 12;

export class LastWrites {
  readonly #directory: string;
  readonly #logs: readonly LogSummary[];
  readonly #column: number | undefined;

  constructor(directory: string, logs: readonly LogSummary[], column: number | undefined) {
    this.#directory = directory;
    this.#logs = logs;
    this.#column = column;
  }

  /**
   * The last value put under a key, or undefined if it is not in the logs and only RocksDB can find
   * it. Propagates I/O errors.
   */
  get(bucket: MetaBucket, key: Uint8Array): Uint8Array | undefined {
    const stored = new MetaKeyScratch().encode(bucket, key);
    for (const { name, tailStart, goodBytes } of this.#logs.toReversed()) {
      const value =
        this.#find(name, tailStart, goodBytes, stored) ??
        // Many small writes may have followed, as a compaction makes them. An older log has an
        // older value.
        this.#find(name, 0, tailStart, stored);
      if (value !== undefined) return value;
    }
    return undefined;
  }

  #find(name: string, start: number, end: number, key: Uint8Array): Uint8Array | undefined {
    if (start >= end) return undefined;
    using log = new RecordLog(path.join(this.#directory, name), Number.POSITIVE_INFINITY);
    log.skipTo(start);
    let value: Uint8Array | undefined;
    while (log.goodBytes < end) {
      const batch = log.next();
      if (batch === undefined) break;
      value = lastPut(new Fields(batch.subarray(BATCH_HEAD_BYTES)), this.#column, key) ?? value;
    }
    return value;
  }
}

function lastPut(
  fields: Fields,
  column: number | undefined,
  key: Uint8Array,
): Uint8Array | undefined {
  let found: Uint8Array | undefined;
  while (!fields.isAtEnd) {
    const kind = fields.varint();
    const isOfColumn = kind === Write.putOfColumn || kind === Write.deleteOfColumn;
    const written = isOfColumn ? fields.varint() : 0;
    const writtenKey = fields.bytes();
    if (kind === Write.delete || kind === Write.deleteOfColumn) continue;
    if (kind !== Write.put && kind !== Write.putOfColumn) return undefined;
    const value = fields.bytes();
    // The next record is read into the same memory.
    if (written === column && equalBytes(writtenKey, key)) found = copyBytes(value);
  }
  return found;
}
