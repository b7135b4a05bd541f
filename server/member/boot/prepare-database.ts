// Prepares the opened database for use: takes over that of a Go etcd, and defragments if the
// settings ask for it. etcd: server/etcdserver/bootstrap.go maybeDefragBackend.

import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { equalBytes, utf8Bytes } from '../../../lib/base/bytes.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { mainOf, subOf } from '../../../lib/base/revision-key.ts';
import { moveSync, removeSync } from '../../../lib/process/durable-files.ts';
import { nextTurn } from '../../../lib/process/real-timers.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { BboltReader } from '../../storage/bbolt/bbolt-reader.ts';
import { readDatabaseFacts } from '../../storage/bbolt/database-facts.ts';
import { BboltError } from '../../storage/bbolt/page.ts';
import type { DataPaths } from '../../storage/data-dir.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import { importSnapshot } from '../../storage/rocks/snapshots/snapshot-file.ts';
import type { FoundLog } from './raft-log.ts';

const COMPARED_ROWS = 1000;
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
  // Nothing is applied before a takeover has ended. Another cluster's file may have the same index.
  const facts = readDatabaseFacts(path);
  const isOwn = facts?.memberIds.some((id) => backend.get('members', utf8Bytes(id)) !== undefined);
  const mayBeCopy = facts?.index === index && (isOwn === true || facts.memberIds.length === 0);
  if (mayBeCopy && (await isCopyOf(path, backend))) return true;
  logger.warn('ignoring a bbolt database: the member has its own data', {
    path,
    hint: 'use etcdutl snapshot restore to start from a snapshot',
  });
  return false;
}

/** Whether the store has the file's records. Membership is left out, since a takeover amends it. */
async function isCopyOf(path: string, backend: RocksBackend): Promise<boolean> {
  using file = NODE_FILE_SYSTEM.open(path, 'read');
  try {
    const reader = new BboltReader(file);
    for (const bucket of ['lease', 'authUsers', 'authRoles'] as const) {
      for (const [key, value] of reader.pairs(utf8Bytes(bucket))) {
        if (!isEqual(backend.get(bucket, key), value)) return false;
      }
    }
    for (const batch of reader.batches(utf8Bytes('key'), COMPARED_ROWS)) {
      for (const [key, value] of batch) {
        if (!isEqual(backend.getRevision(mainOf(key), subOf(key)), value)) return false;
      }
      await nextTurn();
    }
    return true;
  } catch (error) {
    if (error instanceof BboltError) return false;
    throw error;
  }
}

function isEqual(stored: Uint8Array | undefined, value: Uint8Array): boolean {
  return stored !== undefined && equalBytes(stored, value);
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

/** Renames the bbolt database, which is no longer kept up to date. Returns its new path. */
export function finishTakeover(memberDirectory: string, logger: Logger): string {
  const path = databasePath(memberDirectory);
  let kept = `${path}.imported`;
  for (let i = 2; existsSync(kept); i++) kept = `${path}.imported.${i}`;
  moveSync(path, kept);
  logger.info('took over the bbolt database; its file is not needed any more', { path: kept });
  return kept;
}

/**
 * Leaves the directory as Go etcd had it. The closed store must have nothing that the database and
 * the log lack. `kept` is the result of finishTakeover, if that was called.
 */
export function undoTakeover({ bbolt, rocks }: DataPaths, kept?: string): void {
  if (kept !== undefined) moveSync(kept, bbolt);
  if (!existsSync(rocks)) return;
  // A half-deleted store would look damaged.
  const doomed = `${rocks}.tmp`;
  removeSync(doomed);
  moveSync(rocks, doomed);
  removeSync(doomed);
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
