// Owns making the database of a past moment from an archive: the base before it, and the log from
// there on, applied to a store of its own. What was recorded on the way is compared.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { must } from '../../lib/base/assert.ts';
import { exportSnapshot } from '../storage/rocks/bulk/snapshot-file.ts';
import type { RocksBackend } from '../storage/rocks/rocks-backend.ts';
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

/** Throws ArchiveError for an archive that does not lead there, and ArchiveFormatError. */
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

/** Returns the HashKV of what was saved. Both read every record, so they go side by side. */
async function saveDatabase(replay: Replay, backend: RocksBackend, file: string): Promise<Digest> {
  let digest: Digest | undefined;
  const onView = (): void => {
    digest = replay.digest();
  };
  await exportSnapshot(backend, file, { durable: false, onView });
  return must(digest, 'a snapshot that was written had a view');
}
