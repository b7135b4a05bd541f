// The interface to everything of a member that speaks over sockets: peers, clients and the archive.
// socket-edges.ts implements it, and the simulator has its own. Types only.

import type { RecentLog } from '../../archive/recent-log.ts';
import type { Member } from '../../cluster/member.ts';
import type {
  PeerHashKv,
  PeerNodePort,
  RaftPort,
  SnapshotPort,
} from '../../cluster/transport/types.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { Logging } from '../../log/logging.ts';
import type { VersionMonitorDeps } from '../../node/duties/version-monitor.ts';
import type { LeaderLeases, LeaseAccess } from '../../node/lease/lease-access.ts';
import type { Message, SoftState } from '../../raft/types.ts';
import type { RepairMachine } from '../../repair/repair-machine.ts';
import type { ClusterPortDeps } from '../components/cluster-changes.ts';
import type { Lifecycle } from '../components/lifecycle.ts';
import type { MembershipListener } from '../components/raft-membership.ts';
import type { RepairPeers } from './disk-ports.ts';
import type { MemberParts } from './member-parts.ts';
import type { MemberStorage } from './member-storage.ts';

export interface EdgeContext {
  readonly config: ServerConfig;
  readonly logging: Logging;
  /** Edges declare their components here. */
  readonly life: Lifecycle;
}

/** What exists before the store is opened. */
export interface MemberEdges {
  readonly repairPeers: RepairPeers;
  /** Answers probes for as long as `wait` takes. */
  probeDuring(repair: RepairMachine, wait: () => Promise<void>): Promise<void>;
  /** Undefined without an archive. */
  openRecentLog(storage: MemberStorage): Promise<RecentLog | undefined>;
  /** Opens no socket yet. */
  connect(member: MemberParts, ports: PeerPorts): MemberLinks;
  /** Writes out the audit log. */
  beforeRestart(): Promise<void>;
}

/** The member, as its peers use it. */
export interface PeerPorts {
  readonly raft: RaftPort;
  readonly snapshots: SnapshotPort;
  readonly node: PeerNodePort;
  readonly leases: LeaseAccess;
  /** A remaining member has reported that this one was removed. */
  readonly onRemoved: () => void;
}

/** Callbacks into the peer network and the listeners, which are created after the member. */
export interface NetworkHooks {
  readonly send: (messages: readonly Message[]) => void;
  /** Flushes this turn's responses. */
  readonly flush: () => void;
  readonly onLeaderChanged: (state: SoftState) => void;
  readonly onChanged: MembershipListener;
  readonly onRestored: () => void;
  readonly activeSinceMs: ClusterPortDeps['activeSinceMs'];
  readonly promoteAtLeader: ClusterPortDeps['promoteAtLeader'];
  readonly othersVersions: VersionMonitorDeps['othersVersions'];
}

export interface MemberLinks extends NetworkHooks {
  readonly leader: LeaderLeases;
  /** With the real port in place of a port 0; empty until they are open. */
  readonly urls: { readonly client: readonly string[]; readonly peer: readonly string[] };
  /** Closes or reopens all Raft connections. Peers take a suspended member for down. */
  setSuspended(isSuspended: boolean): void;
  activePeers(): number;
  readonly raiseVerdict?: () => RaiseVerdict;
  /** Whether this member's directory comes from a restore. Known after `openPeers`. */
  readonly isRestored?: () => boolean;
  askHash(peer: Member, revision: number): Promise<PeerHashKv>;
  openPeers(): Promise<void>;
  /** Probes are answered from then on, and calls wait for `serve`. */
  openClients(isRemoved: () => boolean): Promise<void>;
  /** Starts what needs a quorum, and lets the calls in. */
  serve(): Promise<void>;
}

/** A raise of the revision waits for a quorum that can apply it, unless a member cannot. */
export type RaiseVerdict = 'propose' | 'wait' | 'skip';
