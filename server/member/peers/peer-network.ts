// A member's side of the peer network: the transport, the handlers for peer requests, and sending
// and receiving snapshots. etcd: server/etcdserver/api/rafthttp and
// server/etcdserver/api/etcdhttp/peer.go.

import type { Server } from 'node:http';
import { must } from '../../../lib/base/assert.ts';
import { isEtcdError } from '../../../lib/base/errors.ts';
import { MIN_CLUSTER_VERSION, minorVersion, SERVER_VERSION } from '../../../lib/base/version.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ConfChangeOutcome, MembershipBook } from '../../cluster/membership-book.ts';
import type { Asker } from '../../cluster/transport/cluster-questions.ts';
import { maybeServeRenewals } from '../../cluster/transport/lease-port.ts';
import { createPeerServer } from '../../cluster/transport/peer-handler.ts';
import { PeerTransport } from '../../cluster/transport/peer-transport.ts';
import type {
  OutgoingSnapshot,
  PeerNodePort,
  PeerTiming,
  PeerTls,
  RaftPort,
  SnapshotPort,
  StepOutcome,
} from '../../cluster/transport/types.ts';
import type { FirstLook } from '../../listen/types.ts';
import type { Logging } from '../../log/logging.ts';
import { IndexBuilder } from '../../mvcc/index-builder.ts';
import type { LeaseAccess } from '../../node/lease-access.ts';
import { type Message, MessageType, type SnapshotMetadata } from '../../raft/types.ts';
import { v2SnapshotData } from '../boot/v2-content.ts';
import { checkPromotion } from '../parts/call-access.ts';
import {
  SMALL_INDEX_RECORDS_MAX,
  SNAPSHOT_CATCH_UP_MS,
  SNAPSHOT_LOOK_MS,
} from '../parts/limits.ts';
import type { MemberParts } from '../parts/member-parts.ts';
import { findLocalAddress } from '../sockets/local-address.ts';

export interface PeerNetwork {
  readonly transport: PeerTransport;
  /** Sends requests to other members. */
  readonly asker: Asker;
  /** Serves the peer port. */
  readonly server: Server;
  /** Inspects each connection first, and takes over those that carry lease renewals. */
  readonly serveRenewals: FirstLook;
  /** A change of the membership took effect. */
  onChanged(outcome: ConfChangeOutcome): void;
  /** A snapshot was installed, so any member may have changed. */
  onRestored(): void;
}

export interface PeerNetworkHooks {
  readonly tls: PeerTls | undefined;
  /** This member was removed. `isTold` means that a remaining member reported it, and so knows. */
  readonly onRemoved: (isTold: boolean) => void;
}

export function createPeerNetwork(
  member: MemberParts,
  leases: LeaseAccess,
  logging: Logging,
  hooks: PeerNetworkHooks,
): PeerNetwork {
  const { config, storage, book, registry } = member;
  const { nodeId, clusterId } = storage.metadata;
  const localAddress = findLocalAddress(config, logging.logger('member/sockets/local-address.ts'));
  const transport = new PeerTransport({
    localId: nodeId,
    clusterId,
    localPeerUrls: config.initialAdvertisePeerUrls.map((url) => url.text),
    serverVersion: SERVER_VERSION,
    minClusterVersion: MIN_CLUSTER_VERSION,
    leaderPriority: config.leaderPriority,
    ...(hooks.tls === undefined ? {} : { tls: hooks.tls }),
    ...(localAddress === undefined ? {} : { localAddress }),
    logger: logging.logger('cluster/transport/peer-transport.ts'),
    metrics: registry,
    clock: SYSTEM_CLOCK,
    raft: createRaftPort(member),
    snapshots: createSnapshotPort(member, logging),
    onPermanentlyRemoved: () => hooks.onRemoved(true),
    timing: peerTiming(config.raftReadTimeoutMs),
  });
  const addAll = (): void => {
    for (const { id, peerUrls } of book.members()) transport.addPeer(id, peerUrls);
  };
  addAll();
  for (const { id, peerUrls } of storage.others) transport.addPeer(id, peerUrls);
  const port = createNodePort(member, leases);
  return {
    transport,
    asker: {
      connector: transport.connector,
      logger: logging.logger('cluster/transport/cluster-questions.ts'),
    },
    server: createPeerServer({ transport, node: port }),
    serveRenewals: (socket, first, giveBack) => maybeServeRenewals(port, socket, first, giveBack),
    onChanged: (outcome) => changePeers(transport, outcome, nodeId, () => hooks.onRemoved(false)),
    onRestored: () => {
      for (const id of book.removedIds()) if (transport.hasPeer(id)) transport.removePeer(id);
      for (const { id, peerUrls } of book.members()) transport.updatePeer(id, peerUrls);
      addAll();
    },
  };
}

/** etcd: rafthttp/peer.go ConnReadTimeout, of which a link's heartbeat is a third. */
function peerTiming(readTimeoutMs: number): Partial<PeerTiming> {
  return { streamSilenceMs: readTimeoutMs, linkHeartbeatMs: readTimeoutMs / 3 };
}

function changePeers(
  transport: PeerTransport,
  outcome: ConfChangeOutcome,
  localId: bigint,
  onRemoved: () => void,
): void {
  switch (outcome.kind) {
    case 'added':
      if (outcome.member.id !== localId) {
        transport.addPeer(outcome.member.id, outcome.member.peerUrls);
      }
      return;
    case 'updated':
      if (outcome.member.id !== localId) {
        transport.updatePeer(outcome.member.id, outcome.member.peerUrls);
      }
      return;
    case 'removed':
      if (outcome.id === localId) onRemoved();
      else transport.removePeer(outcome.id);
      return;
    case 'promoted':
    case 'refused':
      return;
  }
}

function createRaftPort({ node, raft, book, v2Traffic }: MemberParts): RaftPort {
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
      node.wake();
    },
    reportSnapshot: (id, ok) => {
      raft.reportSnapshot(id, ok);
      node.wake();
    },
    isRemoved: (id) => book.isRemoved(id),
    isDispensable: () => isDispensable(book),
  };
}

/**
 * A member not yet in its own member list may be a voter, so the others need a quorum without it.
 */
function isDispensable(book: MembershipBook): boolean {
  const self = book.member(book.localId);
  return self === undefined ? book.voters().length >= 2 : self.isLearner;
}

function createSnapshotPort(member: MemberParts, logging: Logging): SnapshotPort {
  const logger = logging.logger('member/peers/peer-network.ts');
  return {
    openForSend: (message, cancel) => openForSend(member, message, cancel),
    receive: async (message, body): Promise<StepOutcome> => {
      const index = message.snapshot?.metadata.index ?? 0;
      const { snapDbSaveSeconds, snapDbFsyncSeconds } = member.metrics;
      const startMs = performance.now();
      const { size, historyCount } = member.store.index;
      const sizeBytes = await member.storage.databases.receive(
        body,
        index,
        () => isDispensable(member.book),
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
): Promise<OutgoingSnapshot> {
  const { node, raft, book, v2, snapshots } = member;
  snapshots.hold();
  let isHeld = true;
  const release = (): void => {
    if (isHeld) releaseOnceFollowed(member, message.to);
    isHeld = false;
  };
  try {
    let state: { metadata: SnapshotMetadata; data: Promise<Uint8Array> } | undefined;
    const opening = member.exports.stream('peer', () => {
      const { appliedIndex: index, appliedTerm: term } = node;
      const metadata = { index, term, confState: raft.confState() };
      state = { metadata, data: v2SnapshotData(v2, book.v2View()) };
    });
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
 * Retains the log after a sent snapshot until the member accepts entries again, when normal
 * retention covers it. etcd: releaseDelayAfterSnapshot, which always waits the maximum.
 */
function releaseOnceFollowed({ raft, snapshots, host }: MemberParts, id: bigint): void {
  const endMs = SYSTEM_CLOCK.monotonicMs() + SNAPSHOT_CATCH_UP_MS;
  const cancel = host.scheduler.every(SNAPSHOT_LOOK_MS, () => {
    const state = raft.status().members.find((member) => member.id === id)?.state;
    const isWaiting = state === 'snapshot' || state === 'probe';
    if (isWaiting && SYSTEM_CLOCK.monotonicMs() < endMs) return;
    cancel();
    snapshots.release();
  });
}

function createNodePort(member: MemberParts, leases: LeaseAccess): PeerNodePort {
  const { node, book, changes, store } = member;
  const { clusterVersionMax } = member.config;
  // Both Go and etcd-ts leaders use this version. They do not raise the cluster version above it,
  // and consider a downgrade to it complete.
  const etcdserver = clusterVersionMax === '' ? SERVER_VERSION : minorVersion(clusterVersionMax);
  return {
    members: () => book.members(),
    status: () => ({
      appliedIndex: member.node.appliedIndex,
      sizeBytes: member.storage.backend.sizeBytes(),
      quotaBytes: Math.max(member.config.quotaBackendBytes, 0),
      isHealthy: member.disk.problem === undefined,
      isLeader: node.isLeader,
    }),
    versions: () => ({
      etcdserver,
      etcdcluster: book.clusterVersion ?? 'not_decided',
      storage: book.clusterVersion ?? 'unknown',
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
      node.readIndex({ onReadable: (error) => done(error ?? book.downgrade.enabled) }),
  };
}
