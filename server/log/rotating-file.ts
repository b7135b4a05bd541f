// Implements --enable-log-rotation: renames a full log file and manages the backups. A failed write
// or rename never stops the member, which keeps logging to the same file if necessary. etcd:
// lumberjack.

import {
  appendFileSync,
  closeSync,
  createReadStream,
  createWriteStream,
  fchmodSync,
  fchownSync,
  fstatSync,
  openSync,
  renameSync,
} from 'node:fs';
import { readdir, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { LogRotation } from '../../lib/base/logger.ts';
import { makeDirectoriesSync, publishFile } from '../../lib/process/durable-files.ts';
import { hasCode } from '../../lib/process/files.ts';
import { backupName, compressedName, planBackups } from './log-rotation.ts';

export class RotatingFile {
  readonly #path: string;
  readonly #rotation: LogRotation;
  #fd: number;
  /** Written since the last rotation, or attempt at one. */
  #sizeBytes: number;
  /** Devices and pipes are not rotated. */
  readonly #isFile: boolean;
  #tidying: Promise<void> = Promise.resolve();

  /** Throws when the file cannot be opened. */
  constructor(path: string, rotation: LogRotation) {
    this.#path = path;
    this.#rotation = rotation;
    makeDirectoriesSync(dirname(path));
    this.#fd = openSync(path, 'a');
    const stats = fstatSync(this.#fd);
    this.#isFile = stats.isFile();
    this.#sizeBytes = stats.size;
    this.#tidy();
  }

  write(line: string): void {
    const bytes = Buffer.from(line);
    const isFull = this.#sizeBytes + bytes.length > this.#rotation.fileBytesMax;
    if (isFull && this.#sizeBytes > 0 && this.#isFile) this.#rotate();
    try {
      appendFileSync(this.#fd, bytes);
    } catch {
      // The disk is full, and there is nowhere to report it.
    }
    this.#sizeBytes += bytes.length;
  }

  #rotate(): void {
    this.#sizeBytes = 0;
    const directory = dirname(this.#path);
    const backup = backupName(basename(this.#path), Date.now(), this.#rotation.localTime);
    try {
      moveIfThere(this.#path, join(directory, backup));
      const fd = openSync(this.#path, 'a');
      copyRights(this.#fd, fd);
      closeSync(this.#fd);
      this.#fd = fd;
    } catch {
      // Keep writing to the open file, whichever name it has now.
    }
    this.#tidy();
  }

  /** Runs one cleanup at a time. */
  #tidy(): void {
    if (!this.#isFile) return;
    this.#tidying = this.#tidying.then(() => tidyBackups(this.#path, this.#rotation));
  }
}

/** Tolerates a missing file, so that a new one is still created. */
function moveIfThere(from: string, to: string): void {
  try {
    renameSync(from, to);
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw error;
  }
}

/** Copies the old file's mode and owner to the new one. */
function copyRights(from: number, to: number): void {
  const { mode, uid, gid } = fstatSync(from);
  fchmodSync(to, mode);
  try {
    fchownSync(to, uid, gid);
  } catch {
    // Only root can change a file's owner.
  }
}

/** The compressed file gets its final name only once it is complete. */
async function compressFile(path: string): Promise<void> {
  const { mode } = await stat(path);
  const unfinished = `${path}.tmp`;
  await pipeline(createReadStream(path), createGzip(), createWriteStream(unfinished, { mode }));
  await publishFile(unfinished, compressedName(path));
  await rm(path);
}

/** Deletes and compresses backups. Never rejects. */
export async function tidyBackups(path: string, rotation: LogRotation): Promise<void> {
  const directory = dirname(path);
  try {
    const beside = await readdir(directory);
    const plan = planBackups(basename(path), beside, rotation, Date.now());
    for (const name of plan.remove) await rm(join(directory, name), { force: true });
    for (const name of plan.compress) await compressFile(join(directory, name));
  } catch {
    // Retried after the next rotation.
  }
}
