// Decides whether a damaged store may be replaced with a peer's, and whose.

import type { RepairMode } from '../../config/config-disk.ts';
import { COPY_SPACE_FACTOR, REPAIR_SPAN_MS, REPAIRS_MAX } from './limits.ts';

/** A member that has answered. */
export interface PeerState {
  readonly id: bigint;
  readonly url: string;
  readonly isVoter: boolean;
  readonly isHealthy: boolean;
  /** Undefined for Go etcd and releases before 0.3.0, which cannot send a copy. */
  readonly store:
    | { readonly appliedIndex: number; readonly sizeBytes: number; readonly isLeader: boolean }
    | undefined;
}

export interface ClusterSurvey {
  /** This member included, if it votes. */
  readonly voterCount: number;
  readonly isRemoved: boolean;
  readonly peers: readonly PeerState[];
}

export interface RepairFacts {
  readonly mode: RepairMode;
  readonly hasPeers: boolean;
  readonly attemptsMs: readonly number[];
  readonly nowMs: number;
}

/** `wait` may turn into `repair` by itself; `refuse` needs a person. */
export type RepairPlan =
  | { readonly kind: 'repair'; readonly source: PeerState }
  | { readonly kind: 'wait' | 'refuse'; readonly advice: string };

const REPLACE = 'stop it and run etcdctl member replace';
const RESTORE = 'restore a backup, or start with --disk-repair=off to read what is undamaged';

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
  return `this member has tried ${REPAIRS_MAX} repairs within a day: give it another disk, ${REPLACE}`;
}

export function planRepair(
  facts: RepairFacts,
  { voterCount, isRemoved, peers }: ClusterSurvey,
  freeBytes: number,
): RepairPlan {
  const obstacle = repairObstacle(facts);
  if (obstacle !== undefined) return { kind: 'refuse', advice: obstacle };
  if (isRemoved) return { kind: 'refuse', advice: 'this member was removed from the cluster' };
  const healthy = peers.filter(({ isHealthy }) => isHealthy);
  if (healthy.length === 0) {
    return { kind: 'wait', advice: `no healthy member answers: start the others, ${RESTORE}` };
  }
  if (
    facts.mode === 'quorum' &&
    2 * healthy.filter(({ isVoter }) => isVoter).length <= voterCount
  ) {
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
  if (freeBytes >= neededBytes) return { kind: 'repair', source };
  return { kind: 'wait', advice: `the repair needs ${neededBytes} bytes of free disk space` };
}
