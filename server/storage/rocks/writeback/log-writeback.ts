// Fsyncs RocksDB's log as it grows. The log need not be durable, but with two columns RocksDB syncs
// all of it before flushing a memtable: 75 MB at once, which delays other fsyncs on the disk by 60
// ms or more. Syncing in pieces lets them interleave.
//
// This is best effort: RocksDB still syncs the rest and detects all errors.

import path from 'node:path';
import { syncFile } from '../../../../lib/process/durable-files.ts';
import { NewestFiles } from '../files.ts';
import { WRITEBACK_PIECE_BYTES } from '../limits.ts';

/** A bulk writer waits for the sync of RocksDB's log when it is this far ahead. */
const UNSYNCED_BULK_BYTES_MAX = 8 * WRITEBACK_PIECE_BYTES;

const LOG_NAME = /^([0-9]+)\.log$/;

/** Fsyncs a file, ignoring one that no longer exists. */
type SyncFile = (file: string) => Promise<void>;

export class LogWriteback {
  readonly #directory: string;
  readonly #newest: NewestFiles;
  readonly #sync: SyncFile;
  #unsyncedBytes = 0;
  #running: Promise<void> | undefined = undefined;

  constructor(directory: string, sync: SyncFile = syncIfThere) {
    this.#directory = directory;
    this.#newest = new NewestFiles(directory, LOG_NAME, 1);
    this.#sync = sync;
  }

  /**
   * Records bytes written to the log. Cheap; starts one fsync at a time, once a piece has
   * accumulated.
   */
  wrote(sizeBytes: number): void {
    this.#unsyncedBytes += sizeBytes;
    if (this.#unsyncedBytes < WRITEBACK_PIECE_BYTES || this.#running !== undefined) return;
    this.#unsyncedBytes = 0;
    this.#running = this.#syncNewest().finally(() => {
      this.#running = undefined;
    });
  }

  /** For a bulk writer, whose pieces would grow if it were faster than the disk. */
  async whenCaughtUp(): Promise<void> {
    if (this.#unsyncedBytes < UNSYNCED_BULK_BYTES_MAX) return;
    await this.#running;
  }

  /** Resolves once no file operation is pending. */
  whenIdle(): Promise<void> {
    return this.#running ?? Promise.resolve();
  }

  async #syncNewest(): Promise<void> {
    try {
      const [name] = await this.#newest.names();
      if (name !== undefined) await this.#sync(path.join(this.#directory, name));
    } catch {
      // RocksDB reports I/O errors itself.
    }
  }
}

async function syncIfThere(file: string): Promise<void> {
  await syncFile(file, { mayBeMissing: true });
}
