// Lets tools read a stopped member's store without modifying its directory. RocksDB writes to any
// directory it opens, so it gets a temporary one with links to the tables and copies of the other
// files.
//
// RocksDB never changes a table that it finds: it writes new files, under numbers above all it
// sees, and removes names, which here are links. Logs are copied because opening cuts off a damaged
// end. The lock is a link as well, so a running member is noticed.

import { constants, createReadStream } from 'node:fs';
import { access, mkdtemp, readdir, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Logger } from '../../../../lib/base/logger.ts';
import { makeDirectories, writeScratchFile } from '../../../../lib/process/durable-files.ts';
import { lockedError, StoreOpenError } from '../errors.ts';
import { Generation } from '../generations/generation.ts';
import { writePointer } from '../generations/pointer.ts';
import {
  findGeneration,
  namedGeneration,
  refuseIfReplaced,
} from '../opening/generation-directory.ts';
import { refuseNewerFormat } from '../opening/store-format.ts';
import { RocksBackend } from '../rocks-backend.ts';

const TABLE_NAME = /^[0-9]+\.sst$/;
const LOCK = 'LOCK';

/** The store of a stopped member. */
export interface StoppedStore {
  /** Everything the member's last process had committed. Writes to it are lost. */
  readonly store: RocksBackend;
  /** False when CURRENT was missing or damaged, and the only generation was read. */
  readonly isNamed: boolean;
  /** Closes the store and removes the temporary directory. */
  close(): Promise<void>;
}

export interface StoppedStoreOptions {
  /** `<data-dir>/member/rocks` of the member. */
  readonly directory: string;
  readonly logger: Logger;
  /**
   * Where a temporary directory may be made (default: the system's). It needs room for RocksDB's
   * logs.
   */
  readonly temporaryDirectory?: string;
  /** See RocksBackendOptions. */
  readonly flushBytes?: number;
}

/**
 * Throws StoreOpenError: 'locked' while the member runs, 'unreadable' for a store that is missing
 * or damaged; and StoreFormatError.
 */
export async function openStoppedStore(options: StoppedStoreOptions): Promise<StoppedStore> {
  const directory = path.resolve(options.directory);
  refuseNewerFormat(directory);
  const before = await namedGeneration(directory);
  let opened: StoppedStore | undefined;
  try {
    opened = await openCopy(directory, options);
    await refuseIfReplaced(directory, before);
    return opened;
  } catch (error) {
    await opened?.close();
    await refuseIfReplaced(directory, before);
    throw error;
  }
}

async function openCopy(directory: string, options: StoppedStoreOptions): Promise<StoppedStore> {
  const { temporary, isNamed, remove } = await linkStore(directory, options);
  try {
    const { logger, flushBytes } = options;
    const store = await RocksBackend.open({ directory: temporary, logger, flushBytes });
    const close = async (): Promise<void> => {
      await store.close();
      await remove();
    };
    return { store, isNamed, close };
  } catch (error) {
    await remove();
    throw error instanceof StoreOpenError ? ofDirectory(error, temporary, directory) : error;
  }
}

/** A temporary directory of generations that RocksDB may write to. */
export interface LinkedStore {
  readonly temporary: string;
  /** The name of its only generation. */
  readonly name: string;
  readonly isNamed: boolean;
  remove(): Promise<void>;
}

/** Throws StoreOpenError 'locked' while the member runs. */
export async function linkStore(
  directory: string,
  options: StoppedStoreOptions,
): Promise<LinkedStore> {
  const { name, isNamed } = await findGeneration(directory);
  const parent = options.temporaryDirectory ?? tmpdir();
  const temporary = await mkdtemp(path.join(parent, 'etcd-store-'));
  const remove = (): Promise<void> => rm(temporary, { recursive: true, force: true });
  try {
    await writePointer(path.join(temporary, 'CURRENT'), Number.parseInt(name, 16));
    const [from, to] = [path.join(directory, name), path.join(temporary, name)];
    await makeDirectories(to, 0o700);
    // Check this first, because a running member creates and deletes files during the listing.
    if (await isLinkedLockTaken(from, to)) throw lockedError(directory);
    await linkFiles(from, to);
    return { temporary, name, isNamed, remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Links the lock file and returns whether another process holds it. */
async function isLinkedLockTaken(from: string, to: string): Promise<boolean> {
  const lock = path.join(from, LOCK);
  // On a read-only file system no process can hold the lock.
  if (!(await isWritable(lock))) return false;
  await symlink(lock, path.join(to, LOCK));
  return Generation.isLocked(to);
}

async function linkFiles(from: string, to: string): Promise<void> {
  for (const name of await readdir(from)) {
    const source = path.join(from, name);
    const target = path.join(to, name);
    if (TABLE_NAME.test(name)) await symlink(source, target);
    // Not copyFile, which never returns if a running member truncates the file meanwhile.
    else if (name !== LOCK) await writeScratchFile(target, createReadStream(source));
  }
}

function isWritable(file: string): Promise<boolean> {
  return access(file, constants.W_OK).then(
    () => true,
    () => false,
  );
}

/** Rewrites the error to name the real directory. */
function ofDirectory(error: StoreOpenError, temporary: string, directory: string): StoreOpenError {
  const message = error.message.replaceAll(temporary, directory);
  return new StoreOpenError(error.failure, message, { cause: error });
}
