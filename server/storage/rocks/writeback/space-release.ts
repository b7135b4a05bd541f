// Frees the disk space of large files in pieces. A file system that discards freed blocks holds up
// every sync on the disk meanwhile, about 30 ms for one of RocksDB's files. So those files are kept
// open, and truncated step by step once RocksDB has deleted them. After a crash the system frees
// the rest.
//
// Truncating a file destroys it under all its names. So a file that this process has linked is
// never truncated, and others only on a file system whose link counts are known to be right.

import { type FileHandle, open, readdir, rm, stat, statfs } from 'node:fs/promises';
import path from 'node:path';
import { clearInterval, setInterval, sleep } from '../../../../lib/process/real-timers.ts';
import { RELEASE_POLL_MS } from '../limits.ts';
import { forgetLinks, mayBeLinked } from '../made-links.ts';

/** A deleted file is freed in pieces of about 3 ms, faster than RocksDB can write new ones. */
export const RELEASE_PIECE_BYTES: number = 4 * 1024 * 1024;
const RELEASE_PAUSE_MS = 1;

/**
 * The types in `statfs` of ext4, XFS, Btrfs, F2FS, ZFS and tmpfs. Their link counts come from the
 * kernel's own inodes. Those of network and FUSE file systems may be cached or invented.
 */
const LINK_COUNTING_FILE_SYSTEMS: readonly number[] = [
  0xef53, 0x58465342, 0x9123683e, 0xf2f52010, 0x2fc12fc1, 0x01021994,
  // overlayfs, which passes on the counts of its upper file system.
  0x794c7630,
];

/** Deleted files queued for release. More would hold too much disk space. */
const WAITING_FILES_MAX = 8;

/** Only large files are held open for gradual release; the count covers a store of 8 GiB. */
const HELD_FILE_BYTES_MIN = 2 * RELEASE_PIECE_BYTES;
const HELD_FILES_MAX = 128;

/**
 * The time without growth after which a table counts as complete. After a wrong guess, the table is
 * merely freed all at once.
 */
const FINISHED_TABLE_MS = 10_000;

const LARGE_FILE = /^[0-9]+\.(?:log|sst)$/;

export class SpaceRelease {
  readonly #directory: string;
  readonly #isInUse: (name: string) => boolean;
  readonly #held: Map<string, FileHandle> = new Map();
  /** Tables that will stay too small to be held. A compressed store has hundreds. */
  readonly #small: Set<string> = new Set();
  readonly #closing: AbortController = new AbortController();
  readonly #timer: NodeJS.Timeout;
  #polling: Promise<void> | undefined = undefined;
  #countsLinks: Promise<boolean> | undefined = undefined;
  #waitingCount = 0;
  #releasing: Promise<void> = Promise.resolve();

  /** `isInUse` protects a file that someone else has deleted under the running member. */
  constructor(directory: string, isInUse: (name: string) => boolean) {
    this.#directory = directory;
    this.#isInUse = isInUse;
    this.#timer = setInterval(() => void this.poll(), RELEASE_POLL_MS).unref();
  }

  /** Opens new files, and begins to release deleted ones. */
  poll(): Promise<void> {
    this.#polling ??= this.#poll()
      .catch(ignore)
      .finally(() => {
        this.#polling = undefined;
      });
    return this.#polling;
  }

  /** Frees the rest at once. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#closing.abort();
    await this.#polling;
    await this.#releasing;
    await Promise.allSettled([...this.#held.values()].map((file) => file.close()));
  }

  async #poll(): Promise<void> {
    const { signal } = this.#closing;
    this.#countsLinks ??= countsLinks(this.#directory);
    if (!(await this.#countsLinks)) return;
    const names = new Set((await readdir(this.#directory)).filter((name) => LARGE_FILE.test(name)));
    signal.throwIfAborted();
    for (const [name, file] of this.#held) {
      if (names.has(name) || this.#isInUse(name)) continue;
      this.#held.delete(name);
      this.#waitingCount++;
      this.#releasing = this.#releasing.then(() => {
        this.#waitingCount--;
        const isUrgent = (): boolean => signal.aborted || this.#waitingCount > WAITING_FILES_MAX;
        return release(file, path.join(this.#directory, name), isUrgent);
      });
    }
    for (const name of this.#small) if (!names.has(name)) this.#small.delete(name);
    for (const name of names) {
      if (this.#held.size >= HELD_FILES_MAX) break;
      if (this.#held.has(name) || this.#small.has(name)) continue;
      const file = await openIfLarge(path.join(this.#directory, name), (ageMs) => {
        if (name.endsWith('.sst') && ageMs > FINISHED_TABLE_MS) this.#small.add(name);
      });
      if (file !== undefined) this.#held.set(name, file);
    }
  }
}

/** Gradually deletes a closed database's directory. After an abort the rest is deleted at once. */
export async function removeInPieces(directory: string, signal: AbortSignal): Promise<void> {
  const names = (await countsLinks(directory)) ? await readdir(directory).catch(() => []) : [];
  for (const name of names.filter((one) => LARGE_FILE.test(one))) {
    const where = path.join(directory, name);
    const file = signal.aborted ? undefined : await openIfLarge(where);
    if (file === undefined) continue;
    await rm(where, { force: true }).finally(() => release(file, where, () => signal.aborted));
  }
  await rm(directory, { recursive: true, force: true });
  forgetLinks(directory);
}

async function countsLinks(directory: string): Promise<boolean> {
  const found = await statfs(directory).catch(ignore);
  return found !== undefined && LINK_COUNTING_FILE_SYSTEMS.includes(found.type);
}

async function openIfLarge(
  file: string,
  onSmall?: (ageMs: number) => void,
): Promise<FileHandle | undefined> {
  const found = await stat(file).catch(ignore);
  if (found === undefined) return undefined;
  if (found.size >= HELD_FILE_BYTES_MIN) return open(file, 'r+').catch(ignore);
  onSmall?.(Date.now() - found.mtimeMs);
  return undefined;
}

async function release(file: FileHandle, where: string, isUrgent: () => boolean): Promise<void> {
  try {
    const { nlink, size } = await file.stat();
    // It was moved, or a backup has a hard link to it.
    if (nlink > 0 || mayBeLinked(where)) return;
    for (let rest = size; rest > RELEASE_PIECE_BYTES && !isUrgent();) {
      rest -= RELEASE_PIECE_BYTES;
      await file.truncate(rest);
      await sleep(RELEASE_PAUSE_MS);
    }
  } catch {
    // Closing it frees the rest.
  } finally {
    await file.close().catch(ignore);
  }
}

const ignore = (): undefined => undefined;
