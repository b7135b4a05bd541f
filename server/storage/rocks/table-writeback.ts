// Owns sending a table file to the disk while RocksDB still writes it. RocksDB makes 64 MiB of it
// within a tenth of a second and syncs once, in the end; whoever syncs a log on the same disk
// meanwhile waits for all of it. Synced in pieces the same bytes let others in between.
//
// It is help only: RocksDB syncs every table itself, and sees every error itself: the system
// reports them to each open file.

import { closeSync, fdatasync, fstatSync, openSync } from 'node:fs';
import path from 'node:path';
import { setTimeout } from '../../../lib/process/real-timers.ts';
import { newestFile } from './files.ts';
import { WRITEBACK_PIECE_BYTES, WRITEBACK_POLL_MS } from './limits.ts';

const TABLE_NAME = /^([0-9]+)\.sst$/;

/** Sends a file's content to the disk. */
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

  /** Resolves once nothing in the directory is touched any more. */
  whenIdle(): Promise<void> {
    return this.#running ?? Promise.resolve();
  }

  async #follow(): Promise<void> {
    let table: OpenTable | undefined;
    try {
      while (this.#isFlushing()) {
        // A flush just begun may not have its file yet; then this is an old one, which does not
        // grow.
        const name = await newestFile(this.#directory, TABLE_NAME);
        if (name !== undefined && name !== table?.name) {
          table?.close();
          table = new OpenTable(this.#directory, name);
        }
        if (table === undefined || !(await table.syncPiece(this.#sync))) await pause();
      }
    } catch {
      // A directory or file that cannot be read: then RocksDB does without help.
    } finally {
      table?.close();
    }
  }
}

class OpenTable {
  readonly name: string;
  readonly #fd: number;
  #syncedBytes: number;

  constructor(directory: string, name: string) {
    this.name = name;
    this.#fd = openSync(path.join(directory, name), 'r');
    this.#syncedBytes = 0;
  }

  /** False, with nothing done, while there is less than a piece. */
  async syncPiece(sync: SyncFile): Promise<boolean> {
    const sizeBytes = fstatSync(this.#fd).size;
    if (sizeBytes - this.#syncedBytes < WRITEBACK_PIECE_BYTES) return false;
    this.#syncedBytes = sizeBytes;
    await new Promise<void>((resolve) => {
      // An error is RocksDB's to report.
      sync(this.#fd, () => resolve());
    });
    return true;
  }

  close(): void {
    closeSync(this.#fd);
  }
}

function pause(): Promise<void> {
  return new Promise((resolve) => {
    setTimeout(resolve, WRITEBACK_POLL_MS);
  });
}
