// A member's side of the peer network: the transport and the server of the peer port. etcd:
// server/etcdserver/api/rafthttp and server/etcdserver/api/etcdhttp/peer.go.

import type { Server } from 'node:http';
import { MIN_CLUSTER_VERSION, SERVER_VERSION } from '../../../lib/base/version.ts';
import { SYSTEM_CLOCK } from '../../../lib/process/system-clock.ts';
import type { ConfChangeOutcome } from '../../cluster/membership-store.ts';
import type { Asker } from '../../cluster/transport/cluster-queries.ts';
import { maybeServeRenewals } from '../../cluster/transport/lease-port.ts';
import { createPeerServer } from '../../cluster/transport/peer-handler.ts';
import { PeerTransport } from '../../cluster/transport/peer-transport.ts';
import type { TokenAnswer } from '../../cluster/transport/token-route.ts';
import type { FirstLook } from '../../listen/types.ts';
import type { Logging } from '../../log/logging.ts';
import type { PeerPorts } from '../parts/member-edges.ts';
import type { Parts } from '../parts/member-parts.ts';
import { findLocalAddress } from '../sockets/local-address.ts';
import { peerClientTls } from '../sockets/peer-client-tls.ts';

export interface PeerNetwork {
  readonly transport: PeerTransport;
  /** Sends requests to other members. */
  readonly peerClient: Asker;
  /** Serves the peer port. */
  readonly server: Server;
  /** Inspects each connection first, and takes over those that carry lease renewals. */
  readonly serveRenewals: FirstLook;
  /** A change of the membership took effect. */
  onChanged(outcome: ConfChangeOutcome): void;
  /** A snapshot was installed, so any member may have changed. */
  onRestored(): void;
  setSuspended(isSuspended: boolean): void;
}

export function createPeerNetwork(
  {
    config,
    storage,
    membership,
    registry,
  }: Parts<'config' | 'storage' | 'membership' | 'registry'>,
  { raft, snapshots, node, onRemoved }: PeerPorts,
  logging: Logging,
  tokens: TokenAnswer | undefined,
): PeerNetwork {
  const { nodeId, clusterId } = storage.metadata;
  const tls = peerClientTls(config, logging.logger('listen/revocations.ts'));
  const localAddress = findLocalAddress(config, logging.logger('member/sockets/local-address.ts'));
  const { raftReadTimeoutMs: streamSilenceMs } = config;
  const transport = new PeerTransport({
    localId: nodeId,
    clusterId,
    localPeerUrls: config.initialAdvertisePeerUrls.map((url) => url.text),
    serverVersion: SERVER_VERSION,
    minClusterVersion: MIN_CLUSTER_VERSION,
    leaderPriority: config.leaderPriority,
    takesFiles: storage.files !== undefined,
    ...(tls === undefined ? {} : { tls }),
    ...(localAddress === undefined ? {} : { localAddress }),
    logger: logging.logger('cluster/transport/peer-transport.ts'),
    metrics: registry,
    clock: SYSTEM_CLOCK,
    raft,
    snapshots,
    onPermanentlyRemoved: onRemoved,
    // etcd: rafthttp/peer.go ConnReadTimeout, of which a link's heartbeat is a third.
    timing: { streamSilenceMs, linkHeartbeatMs: streamSilenceMs / 3 },
  });
  const addAll = (): void => {
    for (const { id, peerUrls } of [...membership.members(), ...storage.others])
      if (!membership.isRemoved(id)) transport.addPeer(id, peerUrls);
  };
  addAll();
  return {
    transport,
    peerClient: {
      connector: transport.connector,
      logger: logging.logger('cluster/transport/cluster-queries.ts'),
    },
    server: createPeerServer({ transport, node, tokens }),
    serveRenewals: (socket, first, giveBack) => maybeServeRenewals(node, socket, first, giveBack),
    onChanged: (outcome) => changePeers(transport, outcome, nodeId),
    setSuspended: (isSuspended) => {
      transport.setSuspended(isSuspended);
      addAll();
    },
    onRestored: () => {
      for (const id of membership.removedIds()) if (transport.hasPeer(id)) transport.removePeer(id);
      for (const { id, peerUrls } of membership.members()) transport.updatePeer(id, peerUrls);
      addAll();
    },
  };
}

function changePeers(transport: PeerTransport, outcome: ConfChangeOutcome, localId: bigint): void {
  if (outcome.kind === 'removed' && outcome.id !== localId) transport.removePeer(outcome.id);
  if (outcome.kind !== 'added' && outcome.kind !== 'updated') return;
  const { id, peerUrls } = outcome.member;
  if (id === localId) return;
  if (outcome.kind === 'added') transport.addPeer(id, peerUrls);
  else transport.updatePeer(id, peerUrls);
}
