// A bucket backed by a directory on a volume or network share. An empty file reserves a name, and
// the complete file replaces it. A hard link would do this in one step, but many shares lack them.
// Empty files therefore count as missing: their writer has crashed or is still running.

import { randomUUID } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { Readable } from 'node:stream';
import { makeDirectories, move, remove } from '../process/durable-files.ts';
import { hasCode } from '../process/files.ts';
import {
  type Bucket,
  BucketError,
  checkName,
  isName,
  type Lister,
  type NewFile,
  type StoredFile,
  taken,
} from './bucket.ts';
import { checkedBytes } from './checked-bytes.ts';
import { entriesOf, sortedFiles, statusOf } from './folder-names.ts';

/** A temporary file that has not grown for a day has been abandoned. */
const PART_IDLE_MS_MAX = 86_400_000;

/** Only its owner and their group may read: backups hold every key. */
const FILE_MODE = 0o640;

/** Matches the temporary files of `put`. */
const PART = /^\..+\.[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

export class FolderBucket implements Bucket {
  readonly #directory: string;
  readonly #isSkipped: (part: string) => boolean;

  constructor(directory: string, isSkipped: (part: string) => boolean = () => false) {
    this.#directory = directory;
    this.#isSkipped = isSkipped;
  }

  async put(name: string, file: NewFile): Promise<void> {
    const path = this.#pathOf(name);
    await makeDirectories(dirname(path));
    await reserve(path, name);
    // No valid name begins with a dot.
    const part = join(dirname(path), `.${basename(path)}.${randomUUID()}`);
    try {
      await write(part, checkedBytes(name, file));
      await move(part, path);
    } catch (error) {
      await rm(part, { force: true });
      await rm(path, { force: true });
      throw error;
    }
  }

  async find(name: string): Promise<StoredFile | undefined> {
    try {
      const { size } = await stat(this.#pathOf(name));
      return size === 0 ? undefined : { name, sizeBytes: size };
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return undefined;
      throw error;
    }
  }

  async read(name: string): Promise<Readable> {
    if ((await this.find(name)) === undefined) {
      throw new BucketError('missing', `there is no ${name} in ${this.#directory}`);
    }
    return createReadStream(this.#pathOf(name));
  }

  async *list(prefix: string): AsyncGenerator<StoredFile> {
    // If every file is gone, a successor may have come since the names were read, as with heads.
    if (yield* this.#listOnce(prefix)) yield* this.#listOnce(prefix);
  }

  /** Returns true if there were names, but none was a file's any longer. */
  async *#listOnce(prefix: string): AsyncGenerator<StoredFile, boolean> {
    let [hasName, hasFile] = [false, false];
    for await (const file of sortedFiles(this.#directory, prefix, this.#isSkipped)) {
      hasName = true;
      hasFile ||= file.sizeBytes > 0;
      if (file.sizeBytes > 0) yield file;
    }
    return hasName && !hasFile;
  }

  without(isSkipped: (part: string) => boolean): Lister {
    return new FolderBucket(this.#directory, isSkipped);
  }

  async remove(name: string): Promise<void> {
    await remove(this.#pathOf(name));
  }

  async sweep(folder: string): Promise<void> {
    const top = join(this.#directory, folder);
    for await (const entries of entriesOf(top)) {
      for (const { name, isKnownFile } of entries) {
        const isPart = PART.test(name);
        if (!isPart && (isKnownFile || !isName(name))) continue;
        const found = await statusOf(join(top, name));
        if (!isPart && found?.isDirectory() === true) await this.sweep(join(folder, name));
        if (isPart && found?.isFile() === true && Date.now() - found.mtimeMs > PART_IDLE_MS_MAX) {
          await rm(join(top, name), { force: true });
        }
      }
    }
  }

  close(): void {}

  #pathOf(name: string): string {
    checkName(name);
    return join(this.#directory, name);
  }
}

async function reserve(path: string, name: string): Promise<void> {
  try {
    const file = await open(path, 'wx', FILE_MODE);
    await file.close();
  } catch (cause) {
    if (!hasCode(cause, 'EEXIST')) throw cause;
    throw taken(name, cause);
  }
}

async function write(path: string, chunks: AsyncIterable<Uint8Array>): Promise<void> {
  const file = await open(path, 'wx', FILE_MODE);
  try {
    for await (const chunk of chunks) await file.appendFile(chunk);
    await file.sync();
  } finally {
    await file.close();
  }
}
