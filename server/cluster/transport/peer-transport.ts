// Manages the peers and sends all Raft messages. It never blocks: unsendable messages are dropped
// and reported to Raft. etcd: rafthttp/transport.go.

import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import type { IncomingHttpHeaders, ServerResponse } from 'node:http';
import { isEtcdError } from '../../../lib/base/errors.ts';
import { MessageType } from '../../../lib/proto/gen/raft.ts';
import type { MemberId, Message } from '../../raft/types.ts';
import { formatId } from '../member.ts';
import { parsePeerUrls } from '../peer-urls.ts';
import { EntryBlocks } from './entry-blocks.ts';
import { Inbox } from './inbox.ts';
import { LeaseRenewals } from './lease-renewals.ts';
import { DEFAULT_TIMING, LOOKUP_FAILING_MS } from './limits.ts';
import { NO_MEMBER } from './message-codec.ts';
import { messageName } from './message-name.ts';
import { Peer } from './peer.ts';
import { PeerConnector } from './peer-connector.ts';
import type { PeerContext, TransportContext } from './peer-context.ts';
import { senderOf, takesFiles } from './peer-headers.ts';
import { PeerStatus } from './peer-status.ts';
import { Pipeline } from './pipeline.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import type { StreamKind } from './stream-kind.ts';
import { type PeerMetrics, TransportMetrics } from './transport-metrics.ts';
import type { PeerTransportOptions, SnapshotPort } from './types.ts';
import { UrlPicker } from './url-picker.ts';

/**
 * Tracked senders that are not yet members. etcd has no limit, but clusters are small and anyone
 * with the cluster id could exhaust memory.
 */
const REMOTES_MAX = 64;

/** A sender that is not yet a member. It gets responses by POST. */
interface Remote {
  readonly pipeline: Pipeline;
  readonly abort: AbortController;
}

export class PeerTransport {
  /** For the handlers of requests from peers. */
  readonly context: TransportContext;
  readonly snapshots: SnapshotPort;
  /** Forwards lease renewals to the leader. */
  readonly renewals: LeaseRenewals;
  readonly #metrics: TransportMetrics;
  readonly #sender: SnapshotSender;
  readonly #peers: Map<MemberId, Peer> = new Map();
  readonly #remotes: Map<MemberId, Remote> = new Map();
  /** Peers with messages to flush. */
  readonly #waiting: Set<Peer> = new Set();
  #isStarted = false;
  #isRemovedHere = false;
  #isStopped = false;
  /** True while the transport is suspended, and once it has stopped. */
  #isSuspended = false;

  constructor(options: PeerTransportOptions) {
    const { localId, raft, logger, clock, onPermanentlyRemoved } = options;
    this.context = {
      identity: {
        localId,
        clusterId: options.clusterId,
        localPeerUrls: options.localPeerUrls,
        serverVersion: options.serverVersion,
        minClusterVersion: options.minClusterVersion,
        incarnation: randomUUID(),
        leaderPriority: options.leaderPriority ?? 0,
        takesFiles: options.takesFiles ?? false,
      },
      connector: new PeerConnector(options.tls, options.localAddress, clock),
      raft,
      inbox: new Inbox(localId, raft, logger),
      logger,
      clock,
      timing: { ...DEFAULT_TIMING, ...options.timing },
      blocks: new EntryBlocks(),
      onRemovedHere: (peer) => {
        if (this.#isRemovedHere || this.#isStopped || raft.trusts?.(peer) === false) return;
        this.#isRemovedHere = true;
        onPermanentlyRemoved();
      },
    };
    this.snapshots = options.snapshots;
    this.renewals = new LeaseRenewals(this.context.connector, clock);
    this.#metrics = new TransportMetrics(options.metrics, localId);
    const failing = options.metrics.gauge(
      'etcd_network_peer_lookups_failing',
      '1 if DNS has left the lookup of a peer unanswered in the last two minutes.',
    );
    options.metrics.beforePrint(() =>
      failing.set(Number(clock.monotonicMs() - this.connector.lookupFailedMs < LOOKUP_FAILING_MS)),
    );
    this.#sender = new SnapshotSender(options.snapshots);
  }

  /** Connections for non-Raft requests to peers. */
  get connector(): PeerConnector {
    return this.context.connector;
  }

  /** The number of snapshots that are being sent. */
  get snapshotsInFlight(): number {
    return this.#sender.inFlightCount;
  }

  /**
   * Dials current and future peers. Call it once this member is listening, so that when two members
   * start together at least one reaches the other.
   */
  start(): void {
    this.#isStarted = true;
    for (const peer of this.#peers.values()) peer.start();
  }

  /** To be called with every request: a member opens its streams to all others when it starts. */
  noteFeatures(headers: IncomingHttpHeaders): void {
    const id = senderOf(headers, this.context.identity.clusterId);
    if (id !== undefined && this.#peers.has(id))
      this.#sender.noteTakesFiles(id, takesFiles(headers));
  }

  /** Does nothing when the peer is known. Throws memberBadUrls. */
  addPeer(id: MemberId, urls: readonly string[]): void {
    if (this.#isSuspended || this.#peers.has(id) || id === this.context.identity.localId) return;
    const abort = newAbort();
    const peer = new Peer(this.#contextOf(id, urls, abort.signal), this.#sender, abort);
    this.#peers.set(id, peer);
    if (this.#isStarted) peer.start();
    this.#removeRemote(id);
    this.context.logger.info('added remote peer', {
      'local-member-id': formatId(this.context.identity.localId),
      'remote-peer-id': formatId(id),
      'remote-peer-urls': urls,
    });
  }

  /** Records the URLs of a sender that is not yet a known member. Throws memberBadUrls. */
  addRemote(id: MemberId, urls: readonly string[]): void {
    const { identity, logger, raft } = this.context;
    if (this.#isSuspended || this.#peers.has(id) || this.#remotes.has(id)) return;
    if (id === NO_MEMBER || id === identity.localId || raft.isRemoved(id)) return;
    if (this.#remotes.size >= REMOTES_MAX) return;
    const abort = newAbort();
    const pipeline = new Pipeline(this.#contextOf(id, urls, abort.signal));
    this.#remotes.set(id, { pipeline, abort });
    logger.info('added new remote peer', {
      'local-member-id': formatId(identity.localId),
      'remote-peer-id': formatId(id),
      'remote-peer-urls': urls,
    });
  }

  /** Like `addRemote`, for untrusted URLs from a header. */
  addRemoteFromHeader(id: MemberId, urls: readonly string[]): void {
    try {
      this.addRemote(id, urls);
    } catch (error) {
      if (!isEtcdError(error)) throw error;
      // etcd: the whole process panics here.
      this.context.logger.warn('ignored invalid peer URLs of a request', {
        'remote-peer-id': formatId(id),
        'remote-peer-urls': urls,
      });
    }
  }

  removePeer(id: MemberId): void {
    const fields = {
      'local-member-id': formatId(this.context.identity.localId),
      'removed-remote-peer-id': formatId(id),
    };
    this.#removeRemote(id);
    this.#metrics.forget(id);
    const peer = this.#peers.get(id);
    if (peer === undefined) {
      this.context.logger.warn('skipped removing already removed peer', fields);
      return;
    }
    this.#peers.delete(id);
    this.#waiting.delete(peer);
    peer.stop();
    this.context.logger.info('removed remote peer', fields);
  }

  /** Throws memberBadUrls. */
  updatePeer(id: MemberId, urls: readonly string[]): void {
    const peer = this.#peers.get(id);
    if (peer === undefined) return;
    peer.update(parsePeerUrls(urls));
    this.context.logger.info('updated remote peer', {
      'local-member-id': formatId(this.context.identity.localId),
      'updated-remote-peer-id': formatId(id),
      'updated-remote-peer-urls': urls,
    });
  }

  /** Sends Raft messages before returning, batching those to the same peer into one write. */
  send(messages: readonly Message[]): void {
    if (this.#isSuspended) return;
    const lastAppResp = lastIndexOfType(messages, MessageType.appResp);
    for (let i = 0; i < messages.length; i++) {
      const message = messages[i];
      if (message === undefined || message.to === NO_MEMBER) continue;
      // etcd: etcdserver/raft.go processMessages: the last append response subsumes earlier ones.
      if (message.type === MessageType.appResp && i !== lastAppResp) continue;
      if (this.context.raft.isRemoved(message.to)) continue;
      this.#sendOne(message);
    }
    this.#flush();
  }

  #flush(): void {
    if (this.#waiting.size > 0) {
      for (const peer of this.#waiting) peer.flush();
      this.#waiting.clear();
    }
    this.context.blocks.clear();
  }

  /** On the monotonic clock; undefined for a disconnected or unknown peer. */
  activeSince(id: MemberId): number | undefined {
    return this.#peers.get(id)?.activeSinceMs;
  }

  /** How many peers are connected. */
  activePeers(): number {
    let count = 0;
    for (const peer of this.#peers.values()) if (peer.activeSinceMs !== undefined) count++;
    return count;
  }

  hasPeer(id: MemberId): boolean {
    return this.#peers.has(id);
  }

  /** Returns false if `id` is not a peer. */
  attach(id: MemberId, kind: StreamKind, response: ServerResponse): boolean {
    const peer = this.#peers.get(id);
    if (peer === undefined) return false;
    peer.attach(kind, response);
    return true;
  }

  /** Whether a peer has asked for a stream of this kind. */
  isAttached(id: MemberId, kind: StreamKind): boolean {
    return this.#peers.get(id)?.isAttached(kind) ?? false;
  }

  metricsOf(id: MemberId): PeerMetrics {
    return this.#metrics.of(id);
  }

  /** Counts the bytes of a POST. Unknown senders are skipped to bound the number of series. */
  countReceived(id: MemberId, sizeBytes: number): void {
    if (this.#peers.has(id) || this.#remotes.has(id)) {
      this.#metrics.of(id).receivedBytes.add(sizeBytes);
    }
  }

  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  /** A suspended transport drops its peers and refuses their Raft requests. */
  setSuspended(isSuspended: boolean): void {
    this.#isSuspended = isSuspended || this.#isStopped;
    if (!isSuspended) return;
    for (const peer of this.#peers.values()) peer.stop();
    for (const id of [...this.#remotes.keys()]) this.#removeRemote(id);
    this.#peers.clear();
  }

  /** Flushes queued messages, ends all streams gracefully and closes all connections. */
  stop(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.setSuspended(true);
    this.renewals.stop();
    this.context.connector.close();
  }

  #contextOf(id: MemberId, urls: readonly string[], cancel: AbortSignal): PeerContext {
    const metrics = this.#metrics.of(id);
    return {
      ...this.context,
      id,
      picker: new UrlPicker(parsePeerUrls(urls)),
      status: new PeerStatus(id, metrics, this.context),
      metrics,
      cancel,
    };
  }

  #sendOne(message: Message): void {
    const peer = this.#peers.get(message.to);
    if (peer !== undefined) {
      peer.send(message);
      this.#waiting.add(peer);
      return;
    }
    const remote = this.#remotes.get(message.to);
    if (remote === undefined) {
      this.context.logger.debug('ignored message send request; unknown remote peer target', {
        type: messageName(message.type),
        'unknown-target-peer-id': formatId(message.to),
      });
    } else if (!remote.pipeline.send(message)) {
      this.#metrics.of(message.to).sentFailures.inc();
    }
  }

  #removeRemote(id: MemberId): void {
    const remote = this.#remotes.get(id);
    if (remote === undefined) return;
    this.#remotes.delete(id);
    remote.pipeline.stop();
    remote.abort.abort();
  }
}

function newAbort(): AbortController {
  const abort = new AbortController();
  // Every request of a peer listens to it; how many there are is bounded elsewhere.
  setMaxListeners(0, abort.signal);
  return abort;
}

function lastIndexOfType(messages: readonly Message[], type: number): number {
  for (let i = messages.length - 1; i >= 0; i--) {
    if (messages[i]?.type === type) return i;
  }
  return -1;
}
