// Decides whether a damaged store may be replaced with a peer's, and whose.

import { backoffMs } from '../../lib/base/backoff.ts';
import type { RepairMode } from '../config/config-disk.ts';
import { REPAIR_SPAN_MS, REPAIRS_MAX } from './limits.ts';
import type { RepairRecord } from './repair-record.ts';

/** The wait after a failed repair doubles within these bounds, since each one loads a peer. */
const RETRY_MS_MIN = 1000;
const RETRY_MS_MAX = 60_000;

/** Free space for a copy, per byte of the peer's database: its tables, and some of its logs. */
const COPY_SPACE_FACTOR = 1.25;

/** A member that has answered. */
export interface PeerState {
  readonly id: bigint;
  readonly url: string;
  readonly isVoter: boolean;
  readonly isHealthy: boolean;
  /** A CORRUPT alarm says that its data may differ from the cluster's. */
  readonly isCorrupt: boolean;
  /** Undefined for Go etcd, which cannot send a copy. */
  readonly store:
    | { readonly appliedIndex: number; readonly sizeBytes: number; readonly isLeader: boolean }
    | undefined;
}

export interface ClusterSurvey {
  /** This member included, if it votes. */
  readonly voterCount: number;
  readonly isVoter: boolean;
  readonly isRemoved: boolean;
  readonly peers: readonly PeerState[];
}

export interface RepairFacts extends Pick<RepairRecord, 'attemptsMs' | 'failures' | 'failedMs'> {
  readonly mode: RepairMode;
  readonly hasPeers: boolean;
  /** The member cannot run on its store, so it has no vote to give until it is repaired. */
  readonly isDown: boolean;
  readonly nowMs: number;
}

/** `wait` may turn into `repair` by itself; `refuse` needs a person. */
export type RepairPlan =
  | { readonly kind: 'repair'; readonly source: PeerState }
  | { readonly kind: 'wait' | 'refuse'; readonly advice: string };

const REPLACE = 'stop it and run etcdctl member replace';
const RESTORE =
  'restore a backup, or stop it and run etcdutl snapshot salvage to save what is readable';

/** Why no repair is tried, whatever the peers say. */
export function repairObstacle({
  mode,
  hasPeers,
  attemptsMs,
  nowMs,
}: RepairFacts): string | undefined {
  if (mode === 'off') return 'repair is disabled by --disk-repair=off';
  if (!hasPeers) return `this is the only member: ${RESTORE}`;
  const recent = attemptsMs.filter((timeMs) => Math.abs(nowMs - timeMs) < REPAIR_SPAN_MS);
  if (recent.length < REPAIRS_MAX) return undefined;
  return `this member has needed ${REPAIRS_MAX} repairs within a day: give it another disk, ${REPLACE}`;
}

export function planRepair(
  facts: RepairFacts,
  { voterCount, isVoter, isRemoved, peers }: ClusterSurvey,
  freeBytes: number,
): RepairPlan {
  const obstacle = repairObstacle(facts);
  if (obstacle !== undefined) return { kind: 'refuse', advice: obstacle };
  if (isRemoved) return { kind: 'refuse', advice: 'this member was removed from the cluster' };
  const healthy = peers.filter(({ isHealthy, isCorrupt }) => isHealthy && !isCorrupt);
  if (healthy.length === 0) {
    const advice = peers.some(({ isHealthy }) => isHealthy)
      ? 'the members that answer are under a CORRUPT alarm: resolve and disarm it'
      : `no healthy member answers: start the others, ${RESTORE}`;
    return { kind: 'wait', advice };
  }
  // A member that is down loses no vote by a repair, and may complete the quorum afterwards.
  const votes = healthy.filter((peer) => peer.isVoter).length + (facts.isDown && isVoter ? 1 : 0);
  if (facts.mode === 'quorum' && 2 * votes <= voterCount) {
    const advice =
      'the healthy members are no quorum: start the others, or restart this member with --disk-repair=any-peer';
    return { kind: 'wait', advice };
  }
  // The leader keeps the log that follows its copy.
  const rank = ({ store }: PeerState): number =>
    store?.isLeader === true ? Number.MAX_SAFE_INTEGER : (store?.appliedIndex ?? -1);
  const [source] = healthy.sort((a, b) => rank(b) - rank(a));
  if (source?.store === undefined) {
    return { kind: 'refuse', advice: `no peer can send this member a copy: ${REPLACE}` };
  }
  const neededBytes = Math.ceil(COPY_SPACE_FACTOR * source.store.sizeBytes);
  if (freeBytes < neededBytes) {
    return {
      kind: 'wait',
      advice: `the repair needs ${neededBytes} bytes of free disk space, beside that for the log`,
    };
  }
  const retryMs = backoffMs(RETRY_MS_MIN, facts.failures - 1, RETRY_MS_MAX);
  // The wall clock may have been set back.
  if (facts.failures > 0 && Math.abs(facts.nowMs - facts.failedMs) < retryMs) {
    return { kind: 'wait', advice: 'the last repair has failed, and is tried again shortly' };
  }
  return { kind: 'repair', source };
}
