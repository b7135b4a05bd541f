// Creates, replaces, renames and removes files and directories so that the change survives a power
// cut once the call has returned. A file's content and its name are synced separately: the name
// belongs to the directory. The `Sync` forms block, and are for starts, exits and tools.

import * as fs from 'node:fs';
import { mkdir, open, rename, rm, stat, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { hasCode } from './files.ts';

type Content = string | Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** Files hold clients' data, so only their owner may read them. */
const FILE_MODE = 0o600;

/**
 * Some network and FUSE file systems cannot sync a directory, and a drop box may be written but not
 * opened. Nothing more can be done there, so these are no failures.
 */
const CANNOT_SYNC_DIRECTORY = ['EINVAL', 'ENOTSUP', 'ENOSYS', 'EBADF', 'EISDIR', 'EPERM', 'EACCES'];

/** Makes the names in a directory durable. */
export async function syncDirectory(directory: string): Promise<void> {
  try {
    const handle = await open(directory, 'r');
    await handle.sync().finally(() => handle.close());
  } catch (error) {
    if (!hasCode(error, ...CANNOT_SYNC_DIRECTORY)) throw error;
  }
}

export function syncDirectorySync(directory: string): void {
  try {
    withFile(directory, 'r', fs.fsyncSync);
  } catch (error) {
    if (!hasCode(error, ...CANNOT_SYNC_DIRECTORY)) throw error;
  }
}

/**
 * Syncs a file and returns its size, or undefined if it is missing and `mayBeMissing`. This covers
 * writes made through any descriptor.
 */
export async function syncFile(
  file: string,
  options?: { readonly mayBeMissing: boolean },
): Promise<number | undefined> {
  const handle = await open(file, 'r').catch((error: unknown) => {
    if (options?.mayBeMissing === true && hasCode(error, 'ENOENT')) return undefined;
    throw error;
  });
  if (handle === undefined) return undefined;
  try {
    const { size } = await handle.stat();
    await handle.datasync();
    return size;
  } finally {
    await handle.close();
  }
}

/** As `mkdir -p`. Node's own reports a read-only or full disk as ENOENT, and hangs under /proc. */
export async function makeDirectories(path: string, mode?: number): Promise<void> {
  try {
    await mkdir(path, mode).catch(async (error: unknown) => {
      if (!lacksParent(error, path)) throw error;
      await makeDirectories(dirname(path), mode);
      await mkdir(path, mode);
    });
  } catch (error) {
    if (hasCode(error, 'EEXIST') && (await stat(path)).isDirectory()) return;
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Returns the topmost directory that it created; undefined when there was none. */
export function makeDirectoriesSync(path: string, mode?: number): string | undefined {
  const make = (): string | undefined => {
    try {
      fs.mkdirSync(path, mode);
    } catch (error) {
      if (hasCode(error, 'EEXIST') && fs.statSync(path).isDirectory()) return undefined;
      throw error;
    }
    syncDirectorySync(dirname(path));
    return path;
  };
  try {
    return make();
  } catch (error) {
    if (!lacksParent(error, path)) throw error;
    const parent = makeDirectoriesSync(dirname(path), mode);
    const own = make();
    return parent ?? own;
  }
}

/** Renames a file or directory whose content is synced already. */
export async function move(from: string, to: string): Promise<void> {
  await rename(from, to);
  for (const directory of parentsOf(to, from)) await syncDirectory(directory);
}

export function moveSync(from: string, to: string): void {
  fs.renameSync(from, to);
  for (const directory of parentsOf(to, from)) syncDirectorySync(directory);
}

/** Syncs a file that was written under a temporary name, and gives it its own. */
export async function publishFile(temporary: string, file: string): Promise<void> {
  await syncFile(temporary);
  await move(temporary, file);
}

/** A reader, or a power cut at any time, finds the old content or the new. */
export async function replaceFile(
  file: string,
  content: Content,
  mode: number = FILE_MODE,
): Promise<void> {
  await writeScratchFile(`${file}.tmp`, content, mode);
  await publishFile(`${file}.tmp`, file);
}

/** A given `mode` holds whatever the umask is, for a file that root writes for another user. */
export function replaceFileSync(file: string, content: string, mode?: number): void {
  const temporary = `${file}.tmp`;
  // Root must not follow a link that the directory's owner has put there.
  fs.rmSync(temporary, { force: true });
  withFile(temporary, 'wx', (fd) => {
    if (mode !== undefined && (fs.fstatSync(fd).mode & 0o777) !== mode) fs.fchmodSync(fd, mode);
    fs.writeFileSync(fd, content);
    fs.fsyncSync(fd);
  });
  moveSync(temporary, file);
}

/** Durably removes a file or directory, if it exists. Use `rm` if it may reappear after a crash. */
export async function remove(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true });
  await syncDirectory(dirname(path)).catch(ignoreMissing);
}

export function removeSync(path: string): void {
  fs.rmSync(path, { recursive: true, force: true });
  if (fs.existsSync(dirname(path))) syncDirectorySync(dirname(path));
}

/** Not durable: for a file that no later process reads, or that `publishFile` gets next. */
export function writeScratchFile(
  file: string,
  content: Content,
  mode: number = FILE_MODE,
): Promise<void> {
  if (typeof content === 'string') return writeFile(file, content, { mode });
  return pipeline(content, fs.createWriteStream(file, { mode }));
}

function withFile(path: string, flags: string, use: (fd: number) => void): void {
  const fd = fs.openSync(path, flags, FILE_MODE);
  try {
    use(fd);
  } finally {
    fs.closeSync(fd);
  }
}

function parentsOf(...paths: readonly string[]): ReadonlySet<string> {
  return new Set(paths.map((path) => dirname(path)));
}

function lacksParent(error: unknown, path: string): boolean {
  return hasCode(error, 'ENOENT') && dirname(path) !== path;
}

export function ignoreMissing(error: unknown): void {
  if (!hasCode(error, 'ENOENT')) throw error;
}
