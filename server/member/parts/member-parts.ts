// The interfaces of the parts that a member consists of.

import type { ArchiveProblem } from '../../../lib/base/member-report.ts';
import type { LogShares } from '../../../lib/base/memory-budget.ts';
import type { MetricRegistry } from '../../../lib/base/metrics.ts';
import type { AlarmStore } from '../../alarm/alarm-store.ts';
import type { RecentLog } from '../../archive/recent-log.ts';
import type { AuthStore } from '../../auth/auth-store.ts';
import type { MembershipStore } from '../../cluster/membership-store.ts';
import type { ServerConfig } from '../../config/config.ts';
import type { Tokens } from '../../identity/tokens.ts';
import type { Lessor } from '../../lease/lessor.ts';
import type { MvccStore } from '../../mvcc/store.ts';
import type { ClusterDuties } from '../../node/duties/cluster-duties.ts';
import type { SnapshotKeeper } from '../../node/duties/snapshot-keeper.ts';
import type { NodeMetrics } from '../../node/metrics.ts';
import type { Node } from '../../node/node.ts';
import type { CatchUpJob } from '../../node/work/catch-up-job.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import type { V2Store } from '../../v2/store.ts';
import type { V2Traffic } from '../../v2/traffic.ts';
import type { ClusterChanges } from '../components/cluster-changes.ts';
import type { DiskHealth } from '../components/disk-health.ts';
import type { IndexKeeper } from '../components/index-keeper.ts';
import type { MemberAccess } from './call-access.ts';
import type { MemberHost } from './member-host.ts';
import type { DatabaseExports, MemberStorage } from './member-storage.ts';

/** A member without its network. */
export interface MemberParts {
  readonly host: MemberHost;
  readonly config: ServerConfig;
  readonly storage: MemberStorage;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly alarms: AlarmStore;
  readonly auth: AuthStore;
  readonly tokens: Tokens;
  readonly membership: MembershipStore;
  readonly v2: V2Store;
  /** Counted only for the v2 API. */
  readonly v2Traffic: V2Traffic | undefined;
  readonly raft: RawNode;
  readonly node: Node;
  readonly disk: DiskHealth;
  readonly access: MemberAccess;
  readonly duties: ClusterDuties;
  readonly catchUp: CatchUpJob;
  readonly indexKeeper: IndexKeeper;
  readonly snapshots: SnapshotKeeper;
  /** The Raft log's shares of memory. duties/memory-duties.ts changes them in place. */
  readonly logShares: LogShares;
  readonly exports: DatabaseExports;
  readonly changes: ClusterChanges;
  /** Undefined without --archive-url. */
  readonly recentLog: RecentLog | undefined;
  /** The archiver replaces it when it starts. */
  readonly archive: { problem: () => ArchiveProblem | undefined };
  readonly registry: MetricRegistry;
  readonly metrics: NodeMetrics;
}

/** The parts that one component uses. */
export type Parts<Name extends keyof MemberParts> = Pick<MemberParts, Name>;
