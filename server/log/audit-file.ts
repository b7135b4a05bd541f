// Appends audit lines to a rotating file without blocking the event loop. While the disk is slow or
// full, lines wait in a bounded buffer. Lines beyond it are counted, and the log records the gap.

import { close, fstatSync, open, openSync, write } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { Logger, LogRotation } from '../../lib/base/logger.ts';
import { ignoreMissing, makeDirectoriesSync, move } from '../../lib/process/durable-files.ts';
import { hasCode } from '../../lib/process/files.ts';
import { sleep } from '../../lib/process/real-timers.ts';
import { within } from '../../lib/process/scheduler.ts';
import { backupName } from './log-rotation.ts';
import { tidyBackups } from './rotating-file.ts';

/** Audit lines that may wait for the disk: about 50,000. Requests in flight may double it. */
const AUDIT_BUFFER_BYTES = 8 * 1024 * 1024;

/** How long audit lines are buffered. A killed member loses them. */
const AUDIT_FLUSH_MS = 50;

/** Delay between attempts to write to a full disk. */
const AUDIT_RETRY_MS = 200;

/** How long a stop waits for the audit log. */
const AUDIT_CLOSE_MS = 2000;

/** Audit lines are collected in buffers of this size: mostly one for each write. */
const AUDIT_PIECE_BYTES = 1024 * 1024;

/** One is filled while the other is written. */
const AUDIT_SPARE_PIECES = 2;

const STDOUT = 1;
const FILE_MODE = 0o600;

export interface AuditLine {
  readonly sizeBytesMax: number;
  /** Returns the offset after the line. */
  writeTo(out: Buffer, at: number): number;
}

export class AuditFile {
  lineCount = 0;
  droppedCount = 0;
  errorCount = 0;
  readonly #bufferBytes: number;
  readonly #path: string;
  readonly #rotation: LogRotation;
  readonly #logger: Logger;
  /** A device or a pipe is not rotated. */
  readonly #isFile: boolean;
  #fd: number;
  #fileBytes: number;
  /** The buffer being filled. Its first `#usedBytes` are used. */
  #piece: Buffer = Buffer.alloc(0);
  #usedBytes = 0;
  /** Written buffers kept for reuse. Allocating one costs more than filling it. */
  readonly #spares: Buffer[] = [];
  readonly #pieces: Buffer[] = [];
  #bufferedBytes = 0;
  #gapLines = 0;
  #isFailing = false;
  #isClosed = false;
  #rotatedMs = 0;
  #flushing: Promise<void> | undefined = undefined;
  #tidying: Promise<void> = Promise.resolve();

  /** The path "-" is standard output. Throws when the file cannot be opened. */
  constructor(
    path: string,
    rotation: LogRotation,
    logger: Logger,
    bufferBytes: number = AUDIT_BUFFER_BYTES,
  ) {
    this.#bufferBytes = bufferBytes;
    this.#path = path;
    this.#rotation = rotation;
    this.#logger = logger;
    makeDirectoriesSync(dirname(path));
    this.#fd = path === '-' ? STDOUT : openSync(path, 'a', FILE_MODE);
    const stats = fstatSync(this.#fd);
    this.#isFile = path !== '-' && !path.startsWith('/dev/std') && stats.isFile();
    this.#fileBytes = stats.size;
  }

  get isFull(): boolean {
    return (
      this.#isFailing ||
      this.#gapLines > 0 ||
      this.#bufferedBytes + this.#usedBytes >= this.#bufferBytes
    );
  }

  write(line: AuditLine): void {
    if (
      this.#isClosed ||
      this.#gapLines > 0 ||
      this.#bufferedBytes + this.#usedBytes >= 2 * this.#bufferBytes
    ) {
      this.droppedCount++;
      this.#gapLines++;
      return;
    }
    this.lineCount++;
    this.#reserve(line.sizeBytesMax);
    this.#usedBytes = line.writeTo(this.#piece, this.#usedBytes);
    this.#flushing ??= this.#flush();
  }

  /** Flushes the buffer, within a time limit. */
  async close(): Promise<void> {
    await within(AUDIT_CLOSE_MS, Promise.resolve(this.#flushing));
    if (this.#isClosed) return;
    this.#isClosed = true;
    if (this.#bufferedBytes > 0) {
      this.#logger.error('lost audit lines at shutdown', { 'size-bytes': this.#bufferedBytes });
    }
    // A write that is under way still needs the descriptor.
    if (this.#fd !== STDOUT)
      void Promise.resolve(this.#flushing).then(() => close(this.#fd, ignore));
  }

  #reserve(sizeBytes: number): void {
    if (this.#usedBytes + sizeBytes <= this.#piece.length) return;
    this.#seal();
    const spare = sizeBytes <= AUDIT_PIECE_BYTES ? this.#spares.pop() : undefined;
    this.#piece = spare ?? Buffer.allocUnsafeSlow(Math.max(sizeBytes, AUDIT_PIECE_BYTES));
  }

  #seal(): void {
    if (this.#usedBytes === 0) return;
    this.#pieces.push(this.#piece.subarray(0, this.#usedBytes));
    this.#piece = Buffer.alloc(0);
    this.#bufferedBytes += this.#usedBytes;
    this.#usedBytes = 0;
  }

  async #flush(): Promise<void> {
    do {
      await sleep(AUDIT_FLUSH_MS);
      this.#seal();
      for (const piece of this.#pieces.splice(0)) {
        await this.#append(piece);
        this.#bufferedBytes -= piece.length;
        if (this.#spares.length < AUDIT_SPARE_PIECES) this.#spares.push(Buffer.from(piece.buffer));
      }
      if (this.#gapLines > 0) {
        const gap = `${JSON.stringify({ time: new Date(), dropped: this.#gapLines })}\n`;
        this.#reserve(gap.length);
        this.#usedBytes += this.#piece.write(gap, this.#usedBytes);
        this.#gapLines = 0;
      }
    } while (!this.#isClosed && (this.#usedBytes > 0 || this.#pieces.length > 0));
    this.#flushing = undefined;
  }

  /** Retries until all is written, so that a full disk leaves no half line behind. */
  async #append(bytes: Buffer): Promise<void> {
    for (let at = 0; at < bytes.length && !this.#isClosed;) {
      try {
        const isDue =
          this.#fileBytes > 0 && this.#fileBytes + bytes.length > this.#rotation.fileBytesMax;
        if (at === 0 && this.#isFile && isDue) await this.#rotate();
        const { bytesWritten } = await promisify(write)(this.#fd, bytes, at);
        at += bytesWritten;
        this.#fileBytes += bytesWritten;
        this.#isFailing = false;
      } catch (error) {
        await this.#afterFailure(error);
      }
    }
  }

  #afterFailure(error: unknown): Promise<void> {
    // The reader of a pipe is only slow.
    if (hasCode(error, 'EAGAIN')) return sleep(1);
    if (!this.#isFailing)
      this.#logger.error('failed to write the audit log', { path: this.#path, error });
    this.#isFailing = true;
    this.errorCount++;
    return sleep(AUDIT_RETRY_MS);
  }

  async #rotate(): Promise<void> {
    const path = this.#path;
    this.#rotatedMs = Math.max(Date.now(), this.#rotatedMs + 1);
    const backup = backupName(basename(path), this.#rotatedMs, this.#rotation.localTime);
    await move(path, join(dirname(path), backup)).catch(ignoreMissing);
    const old = this.#fd;
    this.#fd = await promisify(open)(path, 'a', FILE_MODE);
    this.#fileBytes = 0;
    close(old, ignore);
    this.#tidying = this.#tidying.then(() => tidyBackups(path, this.#rotation));
  }
}

const ignore = (): void => undefined;
