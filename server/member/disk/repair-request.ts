// Marks the store for repair when damage has ended a member or its start. The store cannot be read
// then, so the peers come from the raft log.

import { type Logger, SILENT_LOGGER } from '../../../lib/base/logger.ts';
import { ConfChangeType, decodeConfChange, EntryType } from '../../../lib/proto/gen/raft.ts';
import { effectiveMemberIds } from '../../cluster/force-new.ts';
import { parseConfChangeContext } from '../../cluster/member.ts';
import { parseV2Store } from '../../cluster/v2-store-reader.ts';
import type { ServerConfig } from '../../config/config.ts';
import { type DataPaths, dataPaths } from '../../storage/data-dir.ts';
import { readRepairRecord, updateRepairRecord } from '../../storage/disk-records.ts';
import { damageOf } from '../../storage/rocks/errors.ts';
import { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { type FoundLog, findLog } from '../boot/raft-log.ts';
import { repairObstacle } from './repair-plan.ts';
import { repairFacts } from './survey.ts';

/** True when the error shows damage that the next start can repair. Changes nothing otherwise. */
export function requestRepair(config: ServerConfig, error: unknown, logger: Logger): boolean {
  const damage = damageOf(error);
  if (damage === undefined) return false;
  const paths = dataPaths(config.dataDir, config.walDir);
  try {
    // This start has already failed to repair it.
    if (readRepairRecord(paths).isFatal) return false;
    const advice = repairObstacle(repairFacts(config, peerUrlsOf(readOwnLog(paths), config)));
    if (advice !== undefined) {
      logger.warn('the damaged store is not repaired', { advice });
      return false;
    }
    updateRepairRecord(paths, { damage, isFatal: true });
  } catch (cause) {
    logger.warn('the damaged store is not repaired', { error: cause });
    return false;
  }
  logger.error('the store is damaged; restarting to repair it from a peer', { damage });
  return true;
}

/** Throws WalError when the log is damaged too. */
export function readOwnLog(paths: DataPaths): FoundLog {
  return findLog(paths.wal, new SnapDirectory(paths.snap), SILENT_LOGGER);
}

/** The peer URLs of the other members at the end of the log. */
export function peerUrlsOf(
  { snapshotData, confState, contents }: FoundLog,
  config: ServerConfig,
): string[] {
  const known = new Map(
    parseV2Store(snapshotData)?.members.map(({ id, peerUrls }) => [id, peerUrls]),
  );
  for (const { type, data } of contents.entries) {
    const change = type === EntryType.confChange ? decodeConfChange(data) : undefined;
    if (change === undefined || change.type === ConfChangeType.removeNode) continue;
    const { peerUrls } = parseConfChangeContext(change.context).member;
    known.set(change.nodeId, [...(known.get(change.nodeId) ?? []), ...peerUrls]);
  }
  const configured = config.initialCluster.flatMap(({ peerUrls }) =>
    peerUrls.map(({ text }) => text),
  );
  const urls = effectiveMemberIds(confState, contents.entries)
    .filter((id) => id !== contents.metadata.nodeId)
    .flatMap((id) => known.get(id) ?? configured);
  return [...new Set(urls)];
}
