// Reads from a data directory which history its member has, before anything is opened. Read-only.

import { SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { decodeMetadata } from '../../../lib/proto/gen/etcdserver.ts';
import type { ServerConfig } from '../../config/config.ts';
import { MemoryLog } from '../../raft/memory-log.ts';
import type { Entry } from '../../raft/types.ts';
import { dataPaths } from '../../storage/data-dir.ts';
import { readReplacement } from '../../storage/disk-records.ts';
import { NODE_FILE_SYSTEM } from '../../storage/node-file-system.ts';
import { holdsWrites } from '../../storage/rocks/opening/generation-directory.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { RecordType } from '../../storage/wal/record-encoder.ts';
import { RecordReader } from '../../storage/wal/record-reader.ts';
import { listSegments } from '../../storage/wal/segment-name.ts';
import { Wal } from '../../storage/wal/wal.ts';
import { WalError } from '../../storage/wal/wal-error.ts';
import { parseImage } from '../../v2/image-reader.ts';
import { hasDatabase } from './prepare-database.ts';
import { findLog } from './raft-log.ts';
import { openV2Store } from './v2-content.ts';

export interface StoredHistory {
  readonly clusterId: bigint;
  /** See V2Store.origin. */
  readonly origin: string | undefined;
  /** From index 1 on; empty once the member has taken a Raft snapshot. */
  readonly committed: readonly Entry[];
}

/** Whether a start would found an empty cluster, alone or with others. */
export async function isFounding(config: ServerConfig): Promise<boolean> {
  const { dataDir, member, wal, rocks } = dataPaths(config.dataDir, config.walDir);
  if (config.initialClusterState !== 'new' || Wal.exists(wal) || hasDatabase(member)) return false;
  return readReplacement(dataDir) === undefined && !(await holdsWrites(rocks));
}

/** Undefined without a log. Throws for a log that cannot be read. */
export function readHistory(config: ServerConfig): StoredHistory | undefined {
  const { wal, snap } = dataPaths(config.dataDir, config.walDir);
  if (!Wal.exists(wal)) return undefined;
  const snapshots = new SnapDirectory(snap, { logger: SILENT_LOGGER });
  const snapshot = snapshots.loadNewest();
  if (snapshot !== undefined) {
    const origin = parseImage(snapshot.data).origin || undefined;
    return { clusterId: readClusterId(wal), origin, committed: [] };
  }
  const { start, snapshotData, contents } = findLog(wal, snapshots, SILENT_LOGGER);
  const { metadata, entries, hardState } = contents;
  const { clusterId } = metadata;
  if (start.index > 0) return { clusterId, origin: undefined, committed: [] };
  const committed = entries.slice(0, hardState.commit);
  const log = new MemoryLog(start, committed);
  const position = { index: committed.length };
  const v2 = openV2Store({ snapshotData, snapshotIndex: 0, metadata, log, position }, config);
  return { clusterId, origin: v2.origin || undefined, committed };
}

/** Every segment begins with the metadata, so the entries need not be read. */
function readClusterId(wal: string): bigint {
  const [first] = listSegments(NODE_FILE_SYSTEM, wal, SILENT_LOGGER);
  using file = NODE_FILE_SYSTEM.open(`${wal}/${first?.name}`, 'read');
  const reader = new RecordReader(file, { crc: 0, isLast: true, checked: true });
  while (reader.next() === 'record') {
    if (reader.type !== RecordType.metadata) continue;
    return decodeMetadata(reader.bytes.slice(reader.dataStart, reader.dataEnd)).clusterId;
  }
  throw new WalError('metadataMissing', wal);
}
