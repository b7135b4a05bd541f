// The settings of a node, and the components and ports that it is given.

import type { Backend } from '../../lib/base/backend.ts';
import type { Clock } from '../../lib/base/clock.ts';
import type { Logger } from '../../lib/base/logger.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import type { AlarmStore } from '../alarm/alarm-store.ts';
import type { AuthStore } from '../auth/auth-store.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { MvccStore } from '../mvcc/store.ts';
import type { RawNode } from '../raft/raw-node.ts';
import type { Entry, Message, SoftState } from '../raft/types.ts';
import type { SnapshotKeeper } from './duties/snapshot-keeper.ts';
import type { NodeMetrics } from './metrics.ts';
import type { Membership, SnapshotInstaller } from './ports.ts';
import type { LogWriter } from './ready-loop.ts';
import type { StoreCommitOptions } from './store-commits.ts';
import type { BackgroundOptions } from './work/compactions.ts';

export interface NodeOptions extends BackgroundOptions, StoreCommitOptions {
  readonly heartbeatIntervalMs: number;
  readonly electionTimeoutMs: number;
  readonly maxRequestBytes: number;
  /** Total size of pending proposals (default: no limit). */
  readonly proposalBytesMax?: number;
  /**
   * Committed entries that wait to be applied before a follower slows its leader (default: any).
   */
  readonly backlogBytesMax?: () => number;
  /** Negative: no quota. */
  readonly quotaBytes: number;
  /** Whether lease checkpoints are persisted. Called for each checkpoint. */
  readonly persistLeaseCheckpoints: () => boolean;
  /** Accept lease revocations even when apply lag causes other requests to be rejected. */
  readonly priorityRequests: boolean;
  /** An apply that takes longer is logged and counted. */
  readonly warningApplyMs: number;
}

export interface NodeDeps {
  readonly memberId: bigint;
  readonly raft: RawNode;
  readonly log: LogWriter;
  readonly backend: Backend;
  readonly store: MvccStore;
  readonly lessor: Lessor;
  readonly alarms: AlarmStore;
  readonly auth: AuthStore;
  readonly membership: Membership;
  /** The store's consistent index and term. */
  readonly position: { readonly index: number; readonly term: number };
  readonly snapshots: SnapshotKeeper;
  readonly installer: SnapshotInstaller;
  /** Sends messages to other members. */
  readonly send: (messages: readonly Message[]) => void;
  /** Flushes this turn's responses. */
  readonly flush: () => void;
  readonly onLeaderChanged: (state: SoftState) => void;
  /** Receives committed entries in order, before they are applied. */
  readonly onCommitted?: ((entries: readonly Entry[]) => void) | undefined;
  /** Reports a fatal error; called at most once. */
  readonly onFatal: (error: unknown) => void;
  readonly clock: Clock;
  /** The clock for lease expiry (default: `clock`). */
  readonly leaseClock?: Clock;
  readonly scheduler: Scheduler;
  readonly logger: Logger;
  readonly metrics: NodeMetrics;
}
