// Restores a base into a store: downloads it, checks its SHA-256, imports it and compares its
// HashKV with the member's. Used by both restores and verifications.

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isAgeError } from '../../lib/age/age-error.ts';
import { SILENT_LOGGER } from '../../lib/base/logger.ts';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { makeDirectories, writeScratchFile } from '../../lib/process/durable-files.ts';
import { GzipError, gunzipped } from '../../lib/process/gzip.ts';
import { BboltError } from '../storage/bbolt/page.ts';
import { checkSnapshotFile } from '../storage/bbolt/snapshot-file.ts';
import { NODE_FILE_SYSTEM } from '../storage/node-file-system.ts';
import { RocksBackend } from '../storage/rocks/rocks-backend.ts';
import { importSnapshot } from '../storage/rocks/snapshots/snapshot-file.ts';
import { ArchiveError, BaseError } from './archive-error.ts';
import type { FoundBase } from './find-replay.ts';
import { snapshotName } from './names.ts';
import { Replay } from './replay.ts';

/** Receives the progress of a restore. */
export interface RestoreListener {
  /** The next phase begins. `totalBytes` is 0 where it is not known. */
  onPhase(phase: string, totalBytes: number): void;
  /** Reports additional bytes completed in this phase. */
  onBytes(sizeBytes: number): void;
}

export interface BaseRestore {
  readonly bucket: Bucket;
  /** An empty directory with room for the database twice. */
  readonly directory: string;
  readonly listener?: RestoreListener;
}

/** The store is gone when `use` has ended. Throws BaseError for a base that is damaged. */
export async function withRestoredBase<Result>(
  options: BaseRestore,
  { name, base }: Pick<FoundBase, 'name' | 'base'>,
  use: (replay: Replay, backend: RocksBackend) => Promise<Result>,
): Promise<Result> {
  const rocks = join(options.directory, 'rocks');
  await makeDirectories(rocks);
  const backend = await RocksBackend.open({ directory: rocks, logger: SILENT_LOGGER });
  try {
    return await use(await loadBase(options, { name, base }, backend), backend);
  } finally {
    await backend.close();
    await rm(rocks, { recursive: true });
  }
}

async function loadBase(
  options: BaseRestore,
  { name, base }: Pick<FoundBase, 'name' | 'base'>,
  backend: RocksBackend,
): Promise<Replay> {
  const snapshot = snapshotName(name);
  const path = await fetchFile(options, snapshot).catch((cause: unknown) => {
    const isDamaged = isAgeError(cause, 'damaged') || cause instanceof GzipError;
    throw isDamaged ? new BaseError(cause.message, { cause }) : cause;
  });
  try {
    options.listener?.onPhase('loading the base', 0);
    await importBase(backend, path);
    await rm(path);
    const replay = new Replay(backend);
    replay.checkBase(base);
    return replay;
  } catch (cause) {
    if (!(cause instanceof BboltError || cause instanceof ArchiveError)) throw cause;
    throw new BaseError(`${snapshot} is damaged: ${cause.message}`, { cause });
  }
}

/** Returns the local path. */
async function fetchFile(
  { bucket, directory, listener }: BaseRestore,
  name: string,
): Promise<string> {
  const found = await bucket.find(name);
  if (found === undefined) throw new BaseError(`${name} is missing`);
  listener?.onPhase('fetching the base', found.sizeBytes);
  const counted = async function* (pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    for await (const piece of pieces) {
      listener?.onBytes(piece.length);
      yield piece;
    }
  };
  const path = join(directory, 'base.db');
  const plain = gunzipped(name, counted(await bucket.read(name)));
  await writeScratchFile(path, plain);
  return path;
}

async function importBase(backend: RocksBackend, path: string): Promise<void> {
  using file = NODE_FILE_SYSTEM.open(path, 'read');
  checkSnapshotFile(file);
  await importSnapshot(backend, path);
}
