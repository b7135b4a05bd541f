// Creates the log of a new member, or reopens one that matches the store.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import {
  effectiveMemberIds,
  forceNewEntries,
  isEffectiveLearner,
} from '../../cluster/force-new.ts';
import { newMember } from '../../cluster/member.ts';
import { StartError } from '../../host/start-error.ts';
import { MemoryLog } from '../../raft/memory-log.ts';
import { EMPTY_HARD_STATE } from '../../raft/restart.ts';
import type { Entry, HardState } from '../../raft/types.ts';
import { Wal, type WalOptions } from '../../storage/wal/wal.ts';
import type { WalMetadata } from '../../storage/wal/wal-messages.ts';
import type { FoundCluster, StorageOptions } from '../parts/storage-options.ts';
import type { OpenStorage } from './open-storage.ts';
import type { FoundLog } from './raft-log.ts';

/** The contents of a new or existing log. */
export type LogOnDisk = Pick<
  OpenStorage,
  'wal' | 'metadata' | 'hardState' | 'log' | 'snapshotIndex' | 'snapshotData' | 'others'
>;

/** Creates the log of a member that founds or joins a cluster. */
export async function createLog(
  directory: string,
  found: FoundCluster,
  options: WalOptions,
): Promise<LogOnDisk> {
  const metadata = { nodeId: found.memberId, clusterId: found.clusterId };
  const wal = Wal.create(directory, metadata, options);
  return { wal, metadata, ...(await writeBootstrap(wal, found)) };
}

type LogBegin = Omit<LogOnDisk, 'wal' | 'metadata'>;

/**
 * A new cluster's first entries add every member and are committed from the start; a joining member
 * has none.
 */
async function writeBootstrap(wal: Wal, { log, others }: FoundCluster): Promise<LogBegin> {
  const { entries, hardState } = log ?? { entries: [], hardState: EMPTY_HARD_STATE };
  if (log !== undefined) {
    await new Promise<void>((resolve) => wal.append(entries, hardState, true, resolve));
  }
  const memoryLog = new MemoryLog({ index: 0, term: 0 }, entries);
  return { hardState, log: memoryLog, snapshotIndex: 0, snapshotData: EMPTY_BYTES, others };
}

/** Reopens a log that matches the store. */
export async function continueLog(
  found: FoundLog,
  directory: string,
  options: StorageOptions,
): Promise<LogOnDisk> {
  const { start, snapshotData } = found;
  const opened = Wal.open(directory, start, options.wal, found.contents);
  const { wal, metadata, hardState, entries } = opened;
  options.logger.info('restarting local member', {
    'cluster-id': metadata.clusterId.toString(16),
    'local-member-id': metadata.nodeId.toString(16),
    'commit-index': hardState.commit,
    'snapshot-index': start.index,
  });
  if (isUnstarted(start.index, entries, hardState)) {
    return { wal, metadata, ...(await finishCreation(wal, metadata, options)) };
  }
  const base = { index: start.index, term: start.term };
  const kept = { wal, metadata, snapshotIndex: start.index, snapshotData, others: [] };
  if (options.forceNewCluster === undefined) {
    return { ...kept, hardState, log: new MemoryLog(base, entries) };
  }
  // Commit the whole log. The leader may have acknowledged entries whose commit this member had not
  // learned of, and this member would have committed them on winning an election. etcd:
  // server/etcdserver/bootstrap.go (CommitedEntries) discards them.
  const commit = Math.max(hardState.commit, start.index + entries.length);
  const ids = effectiveMemberIds(found.confState, entries);
  const isLearner = isEffectiveLearner(metadata.nodeId, found.confState, entries);
  const self = newMember(metadata.nodeId, options.forceNewCluster.peerUrls, isLearner);
  const added = forceNewEntries(ids, self, { term: hardState.term, commit });
  const forced = { ...hardState, commit: commit + added.length };
  options.logger.warn('forcing a new cluster: all other members are removed', {
    'uncommitted-entries': commit - hardState.commit,
    'removed-members': ids.filter((id) => id !== self.id).map((id) => id.toString(16)),
  });
  await new Promise<void>((resolve) => wal.append(added, forced, true, resolve));
  return { ...kept, hardState: forced, log: new MemoryLog(base, [...entries, ...added]) };
}

/** True if the process died between creating the log and writing its first entries. */
function isUnstarted(snapshotIndex: number, entries: readonly Entry[], state: HardState): boolean {
  return snapshotIndex === 0 && entries.length === 0 && state.term === 0;
}

async function finishCreation(
  wal: Wal,
  metadata: WalMetadata,
  options: StorageOptions,
): Promise<LogBegin> {
  const found = await options.foundCluster();
  if (found.clusterId !== metadata.clusterId) {
    const present = metadata.clusterId.toString(16);
    const wanted = found.clusterId.toString(16);
    throw new StartError(
      `the log belongs to cluster ${present}, the configuration names ${wanted}; correct the configuration, or start with another data directory`,
    );
  }
  return writeBootstrap(wal, found);
}

/**
 * Reports data loss: a store that ends before the log starts, or a log that ends before the store.
 */
export function positionFault(
  index: number,
  snapshotIndex: number,
  lastIndex: number,
): string | undefined {
  if (index < snapshotIndex) {
    return `the store ends at index ${index}, but the log starts after index ${snapshotIndex}`;
  }
  if (index <= lastIndex) return undefined;
  return (
    `the store is at index ${index}, but the log ends at index ${lastIndex}: ` +
    'the write-ahead log is damaged or not the one of this store'
  );
}
