// Prepares the opened database for use: takes over that of a Go etcd, and defragments if the
// settings ask for it. etcd: server/etcdserver/bootstrap.go maybeDefragBackend.

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Logger } from '../../../lib/base/logger.ts';
import { moveSync } from '../../../lib/process/durable-files.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { readDatabaseFacts } from '../../storage/bbolt/database-facts.ts';
import { importSnapshot } from '../../storage/rocks/bulk/snapshot-file.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import type { FoundLog } from './raft-log.ts';

const BYTES_PER_MEGABYTE = 1024 * 1024;

/**
 * Imports a bbolt database written by `etcdutl` or Go etcd if the store is empty or behind
 * `ownIndex`. Returns true until finishTakeover is called, even across restarts, because a takeover
 * covers more than the database.
 */
export async function adoptDatabase(
  backend: RocksBackend,
  memberDirectory: string,
  logger: Logger,
  ownIndex: number = 0,
): Promise<boolean> {
  const path = databasePath(memberDirectory);
  if (!hasDatabase(memberDirectory)) return false;
  const { index } = readPosition(backend);
  if (index === 0 || ownIndex > index) {
    logger.info('taking over the bbolt database', { path, 'store-index': index });
    await importSnapshot(backend, path);
    return true;
  }
  // Nothing is applied before a takeover has ended.
  if (readDatabaseFacts(path)?.index === index) return true;
  logger.warn('ignoring a bbolt database: the member has its own data', {
    path,
    hint: 'use etcdutl snapshot restore to start from a snapshot',
  });
  return false;
}

/**
 * The index of the bbolt database, if it is this member's and within its log; otherwise 0. It may
 * be ahead of the store, when Go etcd has run on the directory since.
 */
export function ownDatabaseIndex(memberDirectory: string, { start, contents }: FoundLog): number {
  if (!hasDatabase(memberDirectory)) return 0;
  const { index = 0, memberIds = [] } = readDatabaseFacts(databasePath(memberDirectory)) ?? {};
  const isInLog = index >= start.index && index <= start.index + contents.entries.length;
  return isInLog && memberIds.includes(contents.metadata.nodeId.toString(16)) ? index : 0;
}

/** Whether there is a bbolt database that was not taken over yet. */
export function hasDatabase(memberDirectory: string): boolean {
  return statSync(databasePath(memberDirectory), { throwIfNoEntry: false })?.isFile() === true;
}

/** Renames the bbolt database, which is no longer kept up to date. */
export function finishTakeover(memberDirectory: string, logger: Logger): void {
  const path = databasePath(memberDirectory);
  let kept = `${path}.imported`;
  for (let i = 2; existsSync(kept); i++) kept = `${path}.imported.${i}`;
  moveSync(path, kept);
  logger.info('took over the bbolt database; its file is not needed any more', { path: kept });
}

function databasePath(memberDirectory: string): string {
  return join(memberDirectory, 'snap', 'db');
}

/** Defragments when this frees `thresholdMegabytes` or more; 0 never does. */
export async function maybeDefragment(
  backend: RocksBackend,
  thresholdMegabytes: number,
  logger: Logger,
): Promise<void> {
  if (thresholdMegabytes === 0) return;
  const sizeBytes = backend.sizeBytes();
  const sizeInUseBytes = backend.sizeInUseBytes();
  const thresholdBytes = thresholdMegabytes * BYTES_PER_MEGABYTE;
  if (sizeBytes - sizeInUseBytes < thresholdBytes) {
    logger.info('Skipping defragmentation', {
      'current-db-size-bytes': sizeBytes,
      'current-db-size-in-use-bytes': sizeInUseBytes,
      'bootstrap-defrag-threshold-bytes': thresholdBytes,
    });
    return;
  }
  await backend.defragment();
}
