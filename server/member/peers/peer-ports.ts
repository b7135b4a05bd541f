// What a member does for its peers: Raft messages, snapshots in both directions, and the other
// requests of the peer port. etcd: server/etcdserver/api/etcdhttp/peer.go.

import { must } from '../../../lib/base/assert.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { minorVersion, SERVER_VERSION } from '../../../lib/base/version.ts';
import { freeBytesOf } from '../../../lib/process/disk-space.ts';
import type { MembershipStore } from '../../cluster/membership-store.ts';
import type {
  OutgoingSnapshot,
  PeerNodePort,
  RaftPort,
  SnapshotPort,
  StepOutcome,
} from '../../cluster/transport/types.ts';
import { IndexBuilder } from '../../mvcc/index-builder.ts';
import type { LeaseAccess } from '../../node/lease/lease-access.ts';
import { type Message, MessageType, type SnapshotMetadata } from '../../raft/types.ts';
import { leastCopyBytes } from '../../storage/rocks/generations/reclaim.ts';
import { leftByCopy } from '../../storage/rocks/room-check.ts';
import { v2SnapshotData } from '../boot/v2-content.ts';
import { checkPromotion } from '../parts/call-access.ts';
import type { PeerPorts } from '../parts/member-edges.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import { ownStatus } from './own-status.ts';

/**
 * How long the log is retained for a member that was sent a snapshot, and how often to check
 * whether it accepts entries again. etcd: releaseDelayAfterSnapshot.
 */
const SNAPSHOT_CATCH_UP_MS = 30_000;
const SNAPSHOT_POLL_MS = 500;

/** That time grows with the store, which the member verifies or indexes first: 50 MB a second. */
const SNAPSHOT_READ_BYTES_PER_MS = 50_000;

/**
 * A member with at most this many records, about 10 MB of index, indexes a snapshot as it arrives.
 * A larger one would need memory for two indexes, so it rereads the snapshot afterwards.
 */
const SMALL_INDEX_RECORDS_MAX = 100_000;

export function createPeerPorts(
  member: MemberParts,
  leases: LeaseAccess,
  isConnected: (id: bigint) => boolean,
  logger: Logger,
): Pick<PeerPorts, 'raft' | 'snapshots' | 'node'> {
  return {
    raft: createRaftPort(member),
    snapshots: createSnapshotPort(member, logger),
    node: createNodePort(member, leases, isConnected),
  };
}

function createRaftPort({ node, raft, membership, v2Traffic }: MemberParts): RaftPort {
  return {
    step: (message): StepOutcome => {
      if (message.type === MessageType.app) v2Traffic?.onReceived();
      node.step(message);
      return { kind: 'taken' };
    },
    reportUnreachable: (id) => {
      raft.reportUnreachable(id);
      node.wake();
    },
    reportGone: (id) => {
      raft.reportGone(id);
      node.contact.onLeaderlessPeer(id);
      node.wake();
    },
    reportConnected: (id, incarnation) => raft.reportConnected(id, incarnation),
    reportSnapshot: (id, ok) => {
      raft.reportSnapshot(id, ok);
      node.wake();
    },
    isRemoved: (id) => membership.isRemoved(id),
    isDispensable: () => isDispensable(membership),
  };
}

/**
 * A member not yet in its own member list may be a voter, so the others need a quorum without it.
 */
function isDispensable(membership: MembershipStore): boolean {
  const self = membership.member(membership.localId);
  return self === undefined ? membership.voters().length >= 2 : self.isLearner;
}

function createSnapshotPort(member: MemberParts, logger: Logger): SnapshotPort {
  const { files } = member.storage;
  return {
    leastBytes: () =>
      files && leastCopyBytes(files.backend.liveGeneration, files.backend.sizeInUseBytes()),
    room: async () => {
      const measured = files && (await freeBytesOf(files.paths.rocks).catch(() => undefined));
      const freeBytes = measured ?? Number.POSITIVE_INFINITY;
      return { freeBytes, fileBytes: freeBytes - leftByCopy(freeBytes) };
    },
    notePeerRoom: (id, hasRoom) => {
      if (hasRoom) member.disk.peersWithoutRoom.delete(id);
      else member.disk.peersWithoutRoom.add(id);
    },
    openForSend: (message, cancel, takesFiles) => openForSend(member, message, cancel, takesFiles),
    receive: async (message, body): Promise<StepOutcome> => {
      const index = message.snapshot?.metadata.index ?? 0;
      const { snapDbSaveSeconds, snapDbFsyncSeconds } = member.metrics;
      const startMs = performance.now();
      const { size, historyCount } = member.store.index;
      const sizeBytes = await member.storage.databases.receive(
        body,
        index,
        () => isDispensable(member.membership),
        (seconds) => snapDbFsyncSeconds.observe(seconds),
        size + historyCount <= SMALL_INDEX_RECORDS_MAX ? new IndexBuilder() : undefined,
      );
      snapDbSaveSeconds.observe((performance.now() - startMs) / 1000);
      logger.info('received and saved database snapshot', {
        'remote-member-id': message.from.toString(16),
        'incoming-leader-snapshot-index': index,
        'incoming-snapshot-size-bytes': sizeBytes,
      });
      member.node.step(message);
      return { kind: 'taken' };
    },
  };
}

/** Opens the current database for sending, and updates the raft message to match it. */
async function openForSend(
  member: MemberParts,
  message: Message,
  cancel: AbortSignal,
  takesFiles: boolean,
): Promise<OutgoingSnapshot> {
  const { node, raft, membership, v2, snapshots, exports } = member;
  snapshots.hold();
  let isHeld = true;
  const release = (): void => {
    if (isHeld) releaseOnceFollowed(member, message.to);
    isHeld = false;
  };
  try {
    let state: { metadata: SnapshotMetadata; data: Promise<Uint8Array> } | undefined;
    const onView = (): void => {
      const { appliedIndex: index, appliedTerm: term } = node;
      const metadata = { index, term, confState: raft.confState() };
      state = { metadata, data: v2SnapshotData(v2, membership.v2View(), member.host) };
    };
    const opening =
      (takesFiles ? exports.files?.(onView) : undefined) ?? exports.stream('peer', onView);
    cancel.addEventListener('abort', opening.abandon);
    if (cancel.aborted) opening.abandon();
    const exported = await opening.opened.finally(() =>
      cancel.removeEventListener('abort', opening.abandon),
    );
    const { metadata, data } = must(state, 'the state a snapshot was taken of');
    return {
      message: { ...message, snapshot: { metadata, data: await data } },
      totalBytes: exported.totalBytes,
      chunks: exported.chunks(),
      close: () => {
        release();
        void exported.close();
      },
    };
  } catch (error) {
    release();
    throw error;
  }
}

/**
 * Retains the log after a sent snapshot until the member has caught up, or has stopped advancing.
 * It has caught up once it gets the entries that were committed a moment ago (Raft thesis 4.2.1).
 * etcd: releaseDelayAfterSnapshot, which always waits a fixed time.
 */
function releaseOnceFollowed(parts: MemberParts, id: bigint): void {
  const { raft, snapshots, host, storage, config } = parts;
  const readMs = storage.backend.sizeInUseBytes() / SNAPSHOT_READ_BYTES_PER_MS;
  const roundMsMax = 2 * Math.max(config.electionTimeoutMs, SNAPSHOT_POLL_MS);
  let round = { index: raft.committed, startMs: host.clock.monotonicMs() };
  let endMs = 0;
  let lastMatch = -1;
  const cancel = host.scheduler.every(SNAPSHOT_POLL_MS, () => {
    const nowMs = host.clock.monotonicMs();
    const { state, match = 0 } = raft.status().members.find((member) => member.id === id) ?? {};
    if (match > lastMatch) endMs = nowMs + SNAPSHOT_CATCH_UP_MS + readMs;
    lastMatch = match;
    let isWanted = raft.role === 'leader' && state !== undefined && nowMs < endMs;
    if (state === 'replicate' && match >= round.index) {
      // The release deletes the spilled entries, so wait until the member has them.
      isWanted &&= nowMs - round.startMs > roundMsMax || match + 1 < raft.firstIndex;
      round = { index: raft.committed, startMs: nowMs };
    }
    if (isWanted) return;
    cancel();
    snapshots.release();
  });
}

function createNodePort(
  member: MemberParts,
  leases: LeaseAccess,
  isConnected: (id: bigint) => boolean,
): PeerNodePort {
  const { node, membership, changes, store } = member;
  const { clusterVersionMax } = member.config;
  // Both Go and etcd-ts leaders use this version. They do not raise the cluster version above it,
  // and consider a downgrade to it complete.
  const etcdserver = clusterVersionMax === '' ? SERVER_VERSION : minorVersion(clusterVersionMax);
  return {
    members: () => membership.members(),
    status: () => ownStatus(member, isConnected),
    isAuthEnabled: () => member.auth.isEnabled,
    versions: () => ({
      etcdserver,
      etcdcluster: membership.clusterVersion ?? 'not_decided',
      storage: membership.clusterVersion ?? 'unknown',
    }),
    promote: (id, authorization, done) => {
      try {
        checkPromotion(member.access, authorization);
        changes.promoteHere(id, done);
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        done(error);
      }
    },
    hashKv: (revision, done) => {
      try {
        node.background.hashKv(revision, (result) => {
          if (isEtcdError(result)) {
            done(result);
            return;
          }
          const { hash, compactRevision, revision: hashRevision } = result;
          done({ revision: store.revision, hash, compactRevision, hashRevision });
          // A periodic check must read the data. A compaction has already read it.
          if (!store.compactionHashes().includes(result)) void member.disk.checks?.checkRecords();
        });
      } catch (error) {
        if (!isEtcdError(error)) throw error;
        done(error);
      }
    },
    renewLease: (id, done) =>
      leases.renewHere(id, (ttl) => done(isEtcdError(ttl) ? ttl : { id, ttl })),
    leaseTimeToLive: (id, wantsKeys, done) =>
      leases.timeToLiveHere(id, wantsKeys, (times) => {
        if (isEtcdError(times)) done(times);
        else {
          const { ttlSeconds: ttl, grantedTtlSeconds: grantedTtl, keys } = times;
          done({ id, ttl, grantedTtl, keys });
        }
      }),
    downgradeEnabled: (done) =>
      node.readIndex({ onReadable: (error) => done(error ?? membership.downgrade.enabled) }),
  };
}
