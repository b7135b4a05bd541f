// Judges the members of a cluster, for the page. Pure.

import type { Health, MemberRow } from './api.ts';

export type Trouble = 'unreachable' | 'repairing' | 'damaged' | 'stalled' | 'badDisk' | 'noLeader';

/** Why the cluster cannot count on this member, if it cannot. */
export function troubleOf({ status }: MemberRow): Trouble | undefined {
  if (status === undefined) return 'unreachable';
  const { report, isHealthy } = status;
  // Go etcd tells nothing of its disk.
  if (report === undefined) return undefined;
  if (report.isRepairing) return 'repairing';
  if (report.damage !== '') return 'damaged';
  if (report.stalledMs > 0) return 'stalled';
  // The member has stepped back because of its full disk.
  if (report.isDiskNearlyFull && isHealthy === false) return 'badDisk';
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

/**
 * Why writes fail, if the members' states are the cause:
 *   noLeader    this member has none, although enough voters answer
 *   noQuorum    too few voters answer or can write to their logs
 *   unreached   too few answer this member, but it has a leader, which may reach more
 *   refused     every member that answers has a bad disk, and so refuses clients
 */
export type Blockage = 'noLeader' | 'noQuorum' | 'unreached' | 'refused';

export function blockageOf({ members, leaderlessSinceMs }: Health): Blockage | undefined {
  const voters = members.filter(({ role }) => role !== 'learner');
  const reached = voters.filter(({ status }) => status !== undefined);
  // A stalled member still answers heartbeats, so its leader stays. One with damage still votes.
  const storing = reached.filter(
    ({ status }) =>
      !status?.report?.stalledMs &&
      !status?.report?.isRepairing &&
      !(status?.report?.isDiskNearlyFull && status.isHealthy === false),
  );
  // The list is empty until the members have been asked for the first time.
  const isShort = voters.length > 0 && storing.length < toleranceOf(members).needed;
  if (leaderlessSinceMs !== undefined) return isShort ? 'noQuorum' : 'noLeader';
  if (isShort) return storing.length === reached.length ? 'unreached' : 'noQuorum';
  if (voters.length === 0) return undefined;
  return reached.every(({ status }) => status?.isHealthy === false) ? 'refused' : undefined;
}
