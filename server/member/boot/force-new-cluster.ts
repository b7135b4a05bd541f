// Implements --force-new-cluster for a store whose raft log is lost: a new log that begins where
// the store ends, and a cluster of this member alone.

import { EMPTY_BYTES, utf8Text } from '../../../lib/base/bytes.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { initialCluster } from '../../cluster/bootstrap.ts';
import { forceNewEntries } from '../../cluster/force-new.ts';
import { type Member, parseMember } from '../../cluster/member.ts';
import { readPosition } from '../../node/entry-applier.ts';
import { MemoryLog } from '../../raft/memory-log.ts';
import type { ConfState } from '../../raft/types.ts';
import type { RocksBackend } from '../../storage/rocks/rocks-backend.ts';
import type { SnapDirectory } from '../../storage/snap/snap-directory.ts';
import { Wal, type WalOptions } from '../../storage/wal/wal.ts';
import type { LoneMember } from '../parts/storage-options.ts';
import type { LogOnDisk } from './open-log.ts';

export interface LoneStore {
  readonly backend: RocksBackend;
  readonly snapshots: SnapDirectory;
  readonly walDirectory: string;
  readonly wal: WalOptions;
  readonly logger: Logger;
}

/** Creates the log. The store must not be empty. */
export async function createLogOfStore(store: LoneStore, lone: LoneMember): Promise<LogOnDisk> {
  const { backend, snapshots, walDirectory, logger } = store;
  const { index, term } = readPosition(backend);
  const members = backend.entries('members').map(([, value]) => parseMember(utf8Text(value)));
  const founded = initialCluster([lone], lone.clusterToken);
  const self = selfOf(members, lone) ?? founded.members[0];
  if (self === undefined) throw new Error('a cluster of one has a member');
  logger.warn(
    'the write-ahead log is lost: forcing a new cluster from the database alone; ' +
      'the last writes before the member ended may be missing',
    { 'applied-index': index, members: members.map(({ name }) => name) },
  );
  const metadata = { nodeId: self.id, clusterId: founded.clusterId };
  const confState = confStateOf(members);
  // Write the snapshot file before the log. Until the log is complete, the next start redoes both.
  snapshots.saveNow({ data: EMPTY_BYTES, metadata: { index, term, confState } });
  const ids = members.map(({ id }) => id);
  const entries = forceNewEntries(ids, self, { term, commit: index });
  const hardState = { term, vote: 0n, commit: index + entries.length };
  const wal = Wal.create(walDirectory, metadata, store.wal);
  wal.saveSnapshot({ index, term, confState });
  await new Promise<void>((resolve) => wal.append(entries, hardState, true, resolve));
  return {
    wal,
    metadata,
    hardState,
    snapshotIndex: index,
    snapshotData: EMPTY_BYTES,
    others: [],
    log: new MemoryLog({ index, term }, entries),
  };
}

function selfOf(members: readonly Member[], { name, peerUrls }: LoneMember): Member | undefined {
  const byUrl = members.find((member) => member.peerUrls.some((url) => peerUrls.includes(url)));
  return members.find((member) => member.name === name) ?? byUrl;
}

function confStateOf(members: readonly Member[]): ConfState {
  const idsOf = (isLearner: boolean): bigint[] =>
    members.filter((member) => member.isLearner === isLearner).map(({ id }) => id);
  return {
    voters: idsOf(false),
    learners: idsOf(true),
    votersOutgoing: [],
    learnersNext: [],
    autoLeave: false,
  };
}
