// The files of one open database: syncs its logs, paces the writeback of logs and tables, and frees
// the space of deleted files.

import { readdirSync } from 'node:fs';
import path from 'node:path';
import { FLUSH_BYTES_MAX } from '../../../../lib/base/memory-budget.ts';
import { messageOf } from '../../../../lib/base/message-of.ts';
import { syncFile } from '../../../../lib/process/durable-files.ts';
import { StoreFatalError } from '../errors.ts';
import { RELEASE_POLL_BYTES } from '../limits.ts';
import { LogWriteback } from '../writeback/log-writeback.ts';
import { SpaceRelease } from '../writeback/space-release.ts';
import { TableWriteback } from '../writeback/table-writeback.ts';
import type { Generation } from './generation.ts';
import { SyncedLogsFile } from './synced-logs.ts';

export class GenerationFiles {
  readonly tables: TableWriteback;
  readonly logs: LogWriteback;
  readonly #path: string;
  readonly #generation: Generation;
  readonly #isTableInUse: (name: string) => boolean;
  readonly #syncedLogs: SyncedLogsFile;
  /** Created after the first large write. */
  #space: SpaceRelease | undefined = undefined;
  #bytesSincePoll = 0;

  constructor(generation: Generation, isClosing: () => boolean) {
    const { path: directory, state } = generation;
    this.#path = directory;
    this.#generation = generation;
    this.#isTableInUse = (name) => isClosing() || state.hasTable(name);
    this.#syncedLogs = new SyncedLogsFile(directory);
    this.tables = new TableWriteback(directory, () => state.isFlushing() || state.isCompacting());
    this.logs = new LogWriteback(directory);
  }

  /** Notes a batch that was written, with the bytes of its revisions. */
  wrote(putBytes: number): void {
    this.logs.wrote(putBytes);
    this.#bytesSincePoll += putBytes;
    if (this.#bytesSincePoll < RELEASE_POLL_BYTES) return;
    // A small disk needs its space back at once, and has small files.
    if (this.#generation.flushBytes < FLUSH_BYTES_MAX) return;
    this.#bytesSincePoll = 0;
    this.#space ??= new SpaceRelease(this.#path, this.#isTableInUse);
    void this.#space.poll();
  }

  /** Frees the space of files that RocksDB has deleted, without waiting for the next poll. */
  async releaseSpace(): Promise<void> {
    await this.#space?.poll();
  }

  /** Throws StoreFatalError. A log that disappears meanwhile was replaced by synced tables. */
  async syncLogs(): Promise<void> {
    try {
      // Listed before anything is awaited: a log made later holds only later writes.
      const logs = readdirSync(this.#path).filter((name) => name.endsWith('.log'));
      const synced = new Map<string, number>();
      for (const log of logs) {
        const sizeBytes = await syncFile(path.join(this.#path, log), { mayBeMissing: true });
        if (sizeBytes !== undefined) synced.set(log, sizeBytes);
      }
      await this.#syncedLogs.add(synced);
    } catch (cause) {
      throw new StoreFatalError(`cannot sync ${this.#path}: ${messageOf(cause)}`, { cause });
    }
  }

  /** Waits for the background work on the files to end. Never rejects. */
  async close(): Promise<void> {
    await Promise.allSettled([this.tables.whenIdle(), this.logs.whenIdle(), this.#space?.close()]);
  }
}
