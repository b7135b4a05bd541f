// Fsyncs a table while RocksDB is writing it. RocksDB writes 64 MiB in a tenth of a second and
// syncs once at the end, which blocks WAL fsyncs on the same disk. Syncing in pieces lets them
// interleave.
//
// This is best effort: RocksDB still syncs every table and sees all errors, because the system
// reports them to each open file.

import { close, fdatasync, fstatSync, openSync } from 'node:fs';
import path from 'node:path';
import { sleep } from '../../../../lib/process/real-timers.ts';
import { NewestFiles } from '../files.ts';
import { WRITEBACK_PIECE_BYTES } from '../limits.ts';

/** Tables that may be written at once: a flush and a compaction, with those of meta between. */
const GROWING_TABLES_MAX = 4;

/** Interval between checks of a growing table's size. */
const WRITEBACK_POLL_MS = 3;

const TABLE_NAME = /^([0-9]+)\.sst$/;

/** Fsyncs a file. */
type SyncFile = (fd: number, done: (error: Error | null) => void) => void;

export class TableWriteback {
  readonly #directory: string;
  readonly #isFlushing: () => boolean;
  readonly #sync: SyncFile;
  #running: Promise<void> | undefined;

  /** `isFlushing`: whether RocksDB is writing a table now, in a flush or a compaction. */
  constructor(directory: string, isFlushing: () => boolean, sync: SyncFile = fdatasync) {
    this.#directory = directory;
    this.#isFlushing = isFlushing;
    this.#sync = sync;
    this.#running = undefined;
  }

  /**
   * To be called after a write; cheap. Follows the table that is being written, if there is one.
   */
  wake(): void {
    if (this.#running !== undefined || !this.#isFlushing()) return;
    this.#running = this.#follow().finally(() => {
      this.#running = undefined;
    });
  }

  /** Resolves once no file operation is pending. */
  whenIdle(): Promise<void> {
    return this.#running ?? Promise.resolve();
  }

  async #follow(): Promise<void> {
    const tables = new Map<string, OpenTable>();
    const newest = new NewestFiles(this.#directory, TABLE_NAME, GROWING_TABLES_MAX);
    try {
      while (this.#isFlushing()) {
        // Some of them are old, and do not grow.
        const names = await newest.names();
        for (const [name, table] of tables)
          if (!names.includes(name) && tables.delete(name)) table.close();
        for (const name of names)
          if (!tables.has(name)) tables.set(name, new OpenTable(this.#directory, name));
        await this.#syncPieces([...tables.values()]);
      }
    } catch {
      // Best effort: RocksDB syncs the table anyway.
    } finally {
      for (const table of tables.values()) table.close();
    }
  }

  async #syncPieces(tables: readonly OpenTable[]): Promise<void> {
    let hasGrown = false;
    for (const table of tables) if (await table.syncPiece(this.#sync)) hasGrown = true;
    if (!hasGrown) await sleep(WRITEBACK_POLL_MS);
  }
}

class OpenTable {
  readonly #fd: number;
  #syncedBytes: number;

  constructor(directory: string, name: string) {
    this.#fd = openSync(path.join(directory, name), 'r');
    this.#syncedBytes = 0;
  }

  /** Does nothing and returns false until a full piece is unsynced. */
  async syncPiece(sync: SyncFile): Promise<boolean> {
    const sizeBytes = fstatSync(this.#fd).size;
    if (sizeBytes - this.#syncedBytes < WRITEBACK_PIECE_BYTES) return false;
    this.#syncedBytes = sizeBytes;
    await new Promise<void>((resolve) => {
      // RocksDB reports errors itself.
      sync(this.#fd, () => resolve());
    });
    return true;
  }

  close(): void {
    // Closing a deleted file frees its space, which may take long.
    close(this.#fd, () => undefined);
  }
}
