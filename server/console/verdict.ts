// Judges the members of a cluster, for the page. Pure.

import type { MemberRow } from './api.ts';

export type Trouble = 'unreachable' | 'repairing' | 'damaged' | 'stalled' | 'badDisk' | 'noLeader';

/** Why the cluster cannot count on this member, if it cannot. */
export function troubleOf({ status }: MemberRow): Trouble | undefined {
  if (status === undefined) return 'unreachable';
  const { report, isHealthy } = status;
  // Release 0.3.0 tells only whether its disk is healthy, and Go etcd not even that.
  if (report === undefined) return isHealthy === false ? 'badDisk' : undefined;
  if (report.isRepairing) return 'repairing';
  if (report.damage !== '') return 'damaged';
  if (report.stalledMs > 0) return 'stalled';
  return report.hasLeader ? undefined : 'noLeader';
}

export interface Tolerance {
  readonly voters: number;
  readonly healthy: number;
  readonly needed: number;
  /** How many more voters may fail. */
  readonly spare: number;
}

export function toleranceOf(members: readonly MemberRow[]): Tolerance {
  const voters = members.filter(({ role }) => role !== 'learner');
  const healthy = voters.filter((member) => troubleOf(member) === undefined).length;
  const needed = Math.floor(voters.length / 2) + 1;
  return { voters: voters.length, healthy, needed, spare: Math.max(0, healthy - needed) };
}
