// Reads a member's raft log before anything is opened: the newest snapshot recorded in it, and the
// following entries. Read-only.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import type { ConfState } from '../../raft/types.ts';
import type { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import {
  type LogContents,
  type LogStart,
  readLog,
  validSnapshots,
} from '../../storage/wal/read-log.ts';
import { checkSequence, listSegments } from '../../storage/wal/segment-name.ts';
import { WalError } from '../../storage/wal/wal-error.ts';

/** A log as it was found. */
export interface FoundLog {
  /** The snapshot that the log starts from, or zeros. */
  readonly start: LogStart;
  /** The membership at that snapshot, if recorded. */
  readonly confState: ConfState | undefined;
  /** The snapshot's data field, or empty without a snapshot. */
  readonly snapshotData: Uint8Array;
  readonly contents: LogContents;
}

/** The log is on the file system of `snapshots`. Throws WalError when it is damaged. */
export function findLog(directory: string, snapshots: SnapDirectory, logger: Logger): FoundLog {
  return fromNewestFile(directory, snapshots, logger) ?? searchLog(directory, snapshots, logger);
}

/**
 * The fast path for when the log records the newest snapshot file. It avoids reading the last
 * segment twice. Returns undefined otherwise.
 */
function fromNewestFile(
  directory: string,
  snapshots: SnapDirectory,
  logger: Logger,
): FoundLog | undefined {
  const snapshot = snapshots.loadNewest();
  if (snapshot === undefined) return undefined;
  const { metadata: start, data: snapshotData } = snapshot;
  try {
    checkSequence(listSegments(snapshots.fileSystem, directory, SILENT_LOGGER));
    const contents = readLog(snapshots.fileSystem, directory, start, logger);
    if (contents.hardState.commit < start.index) return undefined;
    return { start, confState: start.confState, snapshotData, contents };
  } catch (error) {
    if (error instanceof WalError) return undefined;
    throw error;
  }
}

function searchLog(directory: string, snapshots: SnapDirectory, logger: Logger): FoundLog {
  // Older segments are searched only when the newest records have no file.
  const known = validSnapshots(snapshots.fileSystem, directory, 1);
  const snapshot =
    snapshots.loadNewest(known) ??
    snapshots.loadNewest(validSnapshots(snapshots.fileSystem, directory));
  const start = snapshot?.metadata ?? { index: 0, term: 0 };
  const read = (from: LogStart): LogContents =>
    readLog(snapshots.fileSystem, directory, from, logger);
  try {
    const contents = read(start);
    const snapshotData = snapshot?.data ?? EMPTY_BYTES;
    return { start, confState: snapshot?.metadata.confState, snapshotData, contents };
  } catch (error) {
    // The snapshot file is lost and the earlier log was released. The WAL record has the same
    // metadata, and the database, whose position is checked, has the rest.
    const record = known.at(-1);
    if (
      !(error instanceof WalError) ||
      record?.confState === undefined ||
      record.index <= start.index
    )
      throw error;
    logger.warn(
      'the file of the newest snapshot is missing or damaged; continuing from its WAL record',
      {
        'snapshot-index': record.index,
      },
    );
    const { confState } = record;
    return { start: record, confState, snapshotData: EMPTY_BYTES, contents: read(record) };
  }
}
