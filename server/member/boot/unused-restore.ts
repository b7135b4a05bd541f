// Recognizes a data directory as a restore has left it, and refuses any log but the restore's own.
// With --wal-dir the old log is easily left in place. It has the old member's ID under a reused
// token, and replaying it would undo the restore. Read-only.

import { existsSync } from 'node:fs';
import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { formatId } from '../../cluster/member.ts';
import { parseV2Store } from '../../cluster/v2-store-reader.ts';
import { StartError } from '../../host/start-error.ts';
import { readDatabaseFacts } from '../../storage/bbolt/database-facts.ts';
import type { DataPaths } from '../../storage/data-dir.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { Wal } from '../../storage/wal/wal.ts';
import { WalError } from '../../storage/wal/wal-error.ts';
import { hasDatabase } from './prepare-database.ts';
import { findLog } from './raft-log.ts';

export interface UnusedRestore {
  /** The position of its database and of its Raft snapshot. */
  readonly index: number;
  /** Hexadecimal. */
  readonly memberIds: readonly string[];
  readonly peerUrls: readonly string[];
}

/** Undefined once a member of either server has applied an entry. */
export function readUnusedRestore(paths: DataPaths): UnusedRestore | undefined {
  if (!hasDatabase(paths.member) || existsSync(paths.rocks)) return undefined;
  const snapshot = snapshotsOf(paths).loadNewest();
  // The first election begins term 2.
  if (snapshot?.metadata.term !== 1) return undefined;
  const database = readDatabaseFacts(paths.bbolt);
  if (database?.index !== snapshot.metadata.index) return undefined;
  const members = parseV2Store(snapshot.data)?.members ?? [];
  return { ...database, peerUrls: members.flatMap(({ peerUrls }) => peerUrls) };
}

/** Throws StartError. With `isForced`, a start needs no log. */
export function requireLogOfRestore(paths: DataPaths, isForced: boolean): void {
  const isMissing = !isForced && !Wal.exists(paths.wal) && readUnusedRestore(paths) !== undefined;
  if (!isMissing && !hasLogFromBeforeRestore(paths)) return;
  const problem = isMissing ? 'is missing' : 'is from before that restore, and would undo it';
  throw new StartError(
    `${paths.dataDir} was restored, but the write-ahead log in ${paths.wal} ${problem}: empty both ` +
      'directories, and restore again with the same --wal-dir as this member has (docs/restore.md)',
  );
}

export function hasLogFromBeforeRestore(paths: DataPaths): boolean {
  const restore = readUnusedRestore(paths);
  if (restore === undefined || !Wal.exists(paths.wal)) return false;
  const { index, memberIds } = restore;
  try {
    const { start, contents } = findLog(paths.wal, snapshotsOf(paths), SILENT_LOGGER);
    const isOfMember = memberIds.includes(formatId(contents.metadata.nodeId));
    return !isOfMember || start.index !== index || contents.hardState.commit !== index;
  } catch (error) {
    // The old log may begin after a snapshot that has left with the old directory.
    if (error instanceof WalError) return true;
    throw error;
  }
}

function snapshotsOf({ snap }: DataPaths): SnapDirectory {
  return new SnapDirectory(snap, { logger: SILENT_LOGGER });
}
