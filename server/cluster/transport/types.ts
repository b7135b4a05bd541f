// The peer transport's options and its interfaces to Raft, the snapshot store and the node. Types
// only.

import type { ConnectionOptions, TLSSocket } from 'node:tls';
import type { Clock } from '../../../lib/base/clock.ts';
import type { EtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import type { MemberReport } from '../../../lib/base/member-report.ts';
import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import type { MemberId, Message } from '../../raft/types.ts';
import type { Member } from '../member.ts';
import type { Lineage } from '../restored-founders.ts';

/**
 * The outcome of a peer's message. Ignored messages count as taken, because Raft ignores many and
 * the peer need not know.
 */
export type StepOutcome =
  | { readonly kind: 'taken' }
  /** The member is stopping or has failed; the peer should retry later. */
  | { readonly kind: 'failed'; readonly reason: string };

/** The consensus core as the transport sees it. Nothing here may block or throw. */
export interface RaftPort {
  /**
   * Receives only messages addressed to this member, not from a removed member, and not of a
   * local-only type.
   */
  step(message: Message): StepOutcome;
  reportUnreachable(id: MemberId): void;
  /** All of the peer's addresses refuse connections, so its process has probably exited. */
  reportGone(id: MemberId): void;
  /** The peer has accepted a stream. `incarnation` identifies its process, or is empty. */
  reportConnected(id: MemberId, incarnation: string): void;
  reportSnapshot(id: MemberId, ok: boolean): void;
  isRemoved(id: MemberId): boolean;
  /** False for a message from another history of the cluster. Default: true. */
  admits?(message: Message): boolean;
  /** False for a peer that may have another history, in which this member may be removed. */
  trusts?(id: MemberId): boolean;
  /** True while no quorum needs this member, so it may be throttled. */
  isDispensable(): boolean;
}

/** A snapshot being sent to a peer. */
export interface OutgoingSnapshot {
  /** The Raft message, with metadata and data that match the database. */
  readonly message: Message;
  /** The database size, for logging; undefined if it is generated while being sent. */
  readonly totalBytes: number | undefined;
  /**
   * The database; read at the peer's speed. A chunk may be overwritten once the next is asked for.
   */
  readonly chunks: AsyncIterable<Uint8Array>;
  /** Called once at the end, even if `chunks` was never read. */
  close(): void;
}

/** Provides outgoing snapshots and stores incoming ones. */
export interface SnapshotPort {
  /** May reject once `cancel` is aborted, which happens when the peer is stopped. */
  openForSend(
    message: Message,
    cancel: AbortSignal,
    takesFiles: boolean,
  ): Promise<OutgoingSnapshot>;
  /**
   * Saves the database and then steps the message. Rejects when it could not be saved; `body` may
   * end with an error.
   */
  receive(message: Message, body: AsyncIterable<Uint8Array>): Promise<StepOutcome>;
  /** About the least space that a copy of the store takes; undefined if that is unknown. */
  leastBytes(): number | undefined;
  /** The free space for a received store, and the part of it that files may take. Never rejects. */
  room(): Promise<{ readonly freeBytes: number; readonly fileBytes: number }>;
  /** Reports whether a peer had room for its last snapshot. */
  notePeerRoom(id: MemberId, hasRoom: boolean): void;
}

/** TLS options for https peers. Called for each connection, so renewed certificates take effect. */
export type PeerTls = () => ConnectionOptions & {
  /** Called when the handshake is done. It may destroy the socket at any later time. */
  readonly onSecure?: (socket: TLSSocket) => void;
};

/**
 * Protocol timeouts and intervals, which tests shorten. etcd: rafthttp/peer.go, probing_status.go.
 */
export interface PeerTiming {
  /** A stream in either direction is considered dead after this long without data. */
  readonly streamSilenceMs: number;
  readonly linkHeartbeatMs: number;
  readonly redialMs: number;
  /** An unanswered dial of this age is restarted once the peer has been heard from. */
  readonly patienceMs: number;
  /** Timeout for establishing a connection. */
  readonly dialTimeoutMs: number;
  /**
   * Timeout for a message's response, and for the rest of a snapshot's response once it has begun.
   */
  readonly responseTimeoutMs: number;
  /** A snapshot is aborted if its receiver reads nothing for this long. */
  readonly snapshotStallMs: number;
  /** Timeout for a snapshot's response to begin. The receiver first saves the whole database. */
  readonly snapshotSaveMs: number;
  /** The pause after a snapshot for which there is no room. Raft would repeat it at once. */
  readonly snapshotRefusalMs: number;
  readonly probeIntervalMs: number;
  readonly unhealthyLogMs: number;
  readonly healthyLogMs: number;
}

export interface PeerTransportOptions {
  readonly localId: MemberId;
  readonly clusterId: bigint;
  /** Advertised peer URLs. */
  readonly localPeerUrls: readonly string[];
  /** Full semver, e.g. 3.7.1. */
  readonly serverVersion: string;
  readonly minClusterVersion: string;
  readonly leaderPriority?: number;
  readonly takesFiles?: boolean;
  readonly tls?: PeerTls;
  /** The source address for peer connections; by default the system chooses it. */
  readonly localAddress?: string;
  readonly logger: Logger;
  readonly metrics: MetricRegistry;
  readonly clock: Clock;
  readonly raft: RaftPort;
  readonly snapshots: SnapshotPort;
  /**
   * Called once when a peer reports that this member was removed. The member must stop permanently.
   */
  readonly onPermanentlyRemoved: () => void;
  readonly timing?: Partial<PeerTiming>;
}

/** Receives a request's outcome exactly once, possibly synchronously. */
export type Done<T> = (outcome: T | EtcdError) => void;

/** The response of /version. */
export interface ServerVersions {
  readonly etcdserver: string;
  /** "not_decided" before the first decision. */
  readonly etcdcluster: string;
  /** Absent from etcd 3.5. */
  readonly storage?: string;
}

/** The hash of one member's keys, for the corruption check. */
export interface PeerHashKv {
  /** Current revision of the store. */
  readonly revision: number;
  readonly hash: number;
  /** -1 when nothing was compacted yet. */
  readonly compactRevision: number;
  readonly hashRevision: number;
}

export interface LeaseRenewal {
  readonly id: bigint;
  readonly ttl: number;
}

export interface LeaseTimes extends LeaseRenewal {
  readonly grantedTtl: number;
  readonly keys: readonly Uint8Array[];
}

/** The node operations for non-Raft peer requests. */
export interface PeerNodePort {
  /** All members known here, in any order. */
  members(): readonly Member[];
  /** Undefined unless the member was restored. */
  lineage?(): Lineage | undefined;
  versions(): ServerVersions;
  isAuthEnabled(): boolean;
  status(): {
    readonly appliedIndex: number;
    readonly sizeBytes: number;
    /** About what a copy of its files takes; undefined for a member in memory. */
    readonly diskBytes?: number | undefined;
    readonly quotaBytes: number;
    /** Its disk is neither stalled nor damaged. */
    readonly isHealthy: boolean;
    /** The members that CORRUPT alarms name, in hexadecimal. */
    readonly corruptIds: readonly string[];
    readonly isLeader: boolean;
    readonly report: MemberReport;
  };
  /**
   * Returns all members. `authorization` is the token that the client gave to the forwarding
   * member.
   */
  promote(id: MemberId, authorization: string | undefined, done: Done<readonly Member[]>): void;
  /** Revision 0: the current one. Expected errors: compacted, futureRev. */
  hashKv(revision: number, done: Done<PeerHashKv>): void;
  /** Only the leader knows lease TTLs. Expected errors: leaseNotFound, notLeader, timeout. */
  renewLease(id: bigint, done: Done<LeaseRenewal>): void;
  leaseTimeToLive(id: bigint, wantsKeys: boolean, done: Done<LeaseTimes>): void;
  /** After a linearizable read. */
  downgradeEnabled(done: Done<boolean>): void;
}
