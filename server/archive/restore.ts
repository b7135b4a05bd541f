// Restores the database at a past point by applying the log to the preceding base in a temporary
// store. Recorded digests are checked along the way.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { must } from '../../lib/base/assert.ts';
import { writeScratchFile } from '../../lib/process/durable-files.ts';
import type { RocksBackend } from '../storage/rocks/rocks-backend.ts';
import { SnapshotReader } from '../storage/rocks/snapshots/snapshot-thread.ts';
import type { ReplayTarget } from './find-replay.ts';
import type { Digest } from './records.ts';
import type { Replay } from './replay.ts';
import type { ReplaySource } from './replay-run.ts';
import { replayTo } from './replay-target.ts';
import { type BaseRestore, withRestoredBase } from './restore-base.ts';

export interface ArchiveRestore extends BaseRestore {
  readonly target: ReplayTarget;
}

/** The database of that moment. */
export interface RestoredDatabase {
  /** A bbolt database, in the directory given. */
  readonly file: string;
  readonly index: number;
  /** When its last entry was committed. */
  readonly timeMs: number;
  readonly digest: Digest;
}

/** Throws ArchiveError if the target is unreachable, and ArchiveFormatError. */
export async function restoreArchive(options: ArchiveRestore): Promise<RestoredDatabase> {
  const { target, directory, listener } = options;
  return await replayTo(onDisk(options), target, async ({ replay, backend, timeMs }) => {
    listener?.onPhase('saving the database', 0);
    const file = join(directory, 'db');
    await rm(file, { force: true });
    const digest = await saveDatabase(replay, backend, file);
    return { file, timeMs, index: replay.appliedIndex, digest };
  });
}

/** Bases become stores in the directory given. */
export function onDisk(options: BaseRestore): ReplaySource<RocksBackend> {
  return { ...options, withBase: (found, use) => withRestoredBase(options, found, use) };
}

/** Returns the HashKV of the saved data. */
async function saveDatabase(replay: Replay, backend: RocksBackend, file: string): Promise<Digest> {
  let digest: Digest | undefined;
  const onView = (): void => {
    digest = replay.digest();
  };
  const reader = await SnapshotReader.open({ store: backend, onView }, false);
  await writeScratchFile(file, reader.chunks()).finally(() => reader.close());
  return must(digest, 'a snapshot that was written had a view');
}
