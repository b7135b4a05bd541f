// Stores the index checkpoint (see mvcc/index-checkpoint.ts) next to the database, so that startup
// need not read every record. Its pieces are opaque here; mvcc decides whether they match the
// database.
//
//   magic, 16 bytes
//   pieces: length (4 bytes) | crc-32 (4 bytes) | bytes                 little endian
//
// The file is written under a temporary name, synced and renamed, so it is replaced atomically.
// Checksums detect later corruption. Writing is asynchronous and synced in pieces, like a table
// (table-writeback.ts), because the member keeps serving. A defragmentation keeps the file.

import { closeSync, existsSync, fstatSync, openSync, readSync, rmSync } from 'node:fs';
import { type FileHandle, link, open, rm } from 'node:fs/promises';
import path from 'node:path';
import { crc32 } from 'node:zlib';
import { utf8Bytes } from '../../../../lib/base/bytes.ts';
import { publishFile } from '../../../../lib/process/durable-files.ts';
import { CHECKPOINT_FILE, WRITEBACK_PIECE_BYTES } from '../limits.ts';

const MAGIC = utf8Bytes('etcd-ts index 2\n');
const PIECE_HEAD_BYTES = 8;

/** Writes a checkpoint piece by piece, one call at a time. All methods propagate I/O errors. */
export class CheckpointFile {
  readonly #file: string;
  readonly #handle: FileHandle;
  readonly #head: Buffer = Buffer.alloc(PIECE_HEAD_BYTES);
  #sizeBytes = 0;
  #syncedBytes = 0;

  private constructor(file: string, handle: FileHandle) {
    this.#file = file;
    this.#handle = handle;
  }

  static async begin(directory: string): Promise<CheckpointFile> {
    const file = path.join(directory, CHECKPOINT_FILE);
    const checkpoint = new CheckpointFile(file, await open(temporaryOf(file), 'w', 0o600));
    try {
      await checkpoint.#append([MAGIC]);
      return checkpoint;
    } catch (error) {
      await checkpoint.abandon();
      throw error;
    }
  }

  get sizeBytes(): number {
    return this.#sizeBytes;
  }

  /** The bytes must not change before the promise resolves. */
  async write(piece: Uint8Array): Promise<void> {
    this.#head.writeUInt32LE(piece.length, 0);
    this.#head.writeUInt32LE(crc32(piece), 4);
    await this.#append([this.#head, piece]);
    if (this.#sizeBytes - this.#syncedBytes < WRITEBACK_PIECE_BYTES) return;
    this.#syncedBytes = this.#sizeBytes;
    await this.#handle.datasync();
  }

  /** Durably makes this the checkpoint for the next startup. */
  async publish(): Promise<void> {
    await this.#handle.close();
    await publishFile(temporaryOf(this.#file), this.#file);
  }

  /** Deletes the partial file and keeps the previous checkpoint. */
  async abandon(): Promise<void> {
    await this.#handle.close();
    await rm(temporaryOf(this.#file), { force: true });
  }

  async #append(parts: readonly Uint8Array[]): Promise<void> {
    let sizeBytes = 0;
    for (const part of parts) sizeBytes += part.length;
    const { bytesWritten } = await this.#handle.writev(parts);
    if (bytesWritten !== sizeBytes) {
      throw new Error(`wrote ${bytesWritten} of ${sizeBytes} bytes of a checkpoint`);
    }
    this.#sizeBytes += sizeBytes;
  }
}

/** Reads an index checkpoint. */
export class KeptCheckpoint {
  readonly #descriptor: number;
  readonly #head: Buffer = Buffer.alloc(PIECE_HEAD_BYTES);
  #piece: Buffer = Buffer.alloc(0);
  #leftBytes: number;

  private constructor(descriptor: number) {
    this.#descriptor = descriptor;
    this.#leftBytes = fstatSync(descriptor).size;
  }

  /** Whether a directory has a checkpoint, which may be corrupt. */
  static isKept(directory: string): boolean {
    return existsSync(path.join(directory, CHECKPOINT_FILE));
  }

  /** Returns undefined if the file is not a checkpoint. */
  static from(descriptor: number): KeptCheckpoint | undefined {
    const checkpoint = new KeptCheckpoint(descriptor);
    const magic = Buffer.alloc(MAGIC.length);
    return checkpoint.#fill(magic) && magic.equals(MAGIC) ? checkpoint : undefined;
  }

  /** Passes the directory's checkpoint, if any, to `use`. It is valid only during the call. */
  static read(directory: string, use: (checkpoint: KeptCheckpoint) => void): void {
    let descriptor: number;
    try {
      descriptor = openSync(path.join(directory, CHECKPOINT_FILE), 'r');
    } catch {
      // Missing or unreadable, so the database is read instead.
      return;
    }
    try {
      const checkpoint = KeptCheckpoint.from(descriptor);
      if (checkpoint !== undefined) use(checkpoint);
    } finally {
      closeSync(descriptor);
    }
  }

  /**
   * The next piece, valid until the next call; undefined at the end and where the file is damaged.
   */
  next(): Uint8Array | undefined {
    if (!this.#fill(this.#head)) return undefined;
    const length = this.#head.readUInt32LE(0);
    if (length > this.#leftBytes) return undefined;
    if (length > this.#piece.length) this.#piece = Buffer.alloc(2 * length);
    const piece = this.#piece.subarray(0, length);
    return this.#fill(piece) && crc32(piece) === this.#head.readUInt32LE(4) ? piece : undefined;
  }

  #fill(target: Uint8Array): boolean {
    try {
      const isFull = readSync(this.#descriptor, target) === target.length;
      this.#leftBytes -= target.length;
      return isFull;
    } catch {
      // The database may still be readable even if the checkpoint is not.
      return false;
    }
  }
}

/** Deletes a directory's checkpoint and any partial one left by a crash. */
export function removeCheckpoint(directory: string): void {
  const file = path.join(directory, CHECKPOINT_FILE);
  rmSync(file, { force: true });
  rmSync(temporaryOf(file), { force: true });
}

/** Verifies a checkpoint's checksums, yielding the offset after each piece. */
export function* verifyCheckpoint(file: string): Generator<number, string | undefined> {
  const descriptor = openSync(file, 'r');
  try {
    const checkpoint = KeptCheckpoint.from(descriptor);
    const { size } = fstatSync(descriptor);
    for (let offset = MAGIC.length; offset !== size; yield offset) {
      const piece = checkpoint?.next();
      if (piece === undefined) return `checksum mismatch at offset ${offset}`;
      offset += PIECE_HEAD_BYTES + piece.length;
    }
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}

/** Hard-links the checkpoint, if any, into a durable copy of the same records. */
export async function linkCheckpoint(from: string, to: string): Promise<void> {
  // A missing checkpoint only slows startup.
  await link(path.join(from, CHECKPOINT_FILE), path.join(to, CHECKPOINT_FILE)).catch(
    () => undefined,
  );
}

function temporaryOf(file: string): string {
  return `${file}.tmp`;
}
