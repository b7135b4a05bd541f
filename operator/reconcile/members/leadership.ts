// Moves leadership to a preferred zone. The operator does this itself, not with --leader-priority,
// because a Pod's flags are fixed before its zone is known, and Go etcd lacks that flag.

import { backoffMs } from '../../../lib/base/backoff.ts';
import { DEFAULTS } from '../../api/defaults.ts';
import { formatTime, parseDuration, parseTime } from '../../api/time.ts';
import { isReliable } from '../view/fitness.ts';
import { zoneOf, zoneRank } from '../view/placement.ts';
import type { Latches, Step } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';
import { lastingSuccessorsOf, moveLeader } from './successors.ts';

/**
 * The wait between moves to a preferred zone starts here and doubles, since each extends all
 * leases.
 */
const LEADER_BACKOFF_MS_MIN = 60_000;
/** A zone whose link keeps failing then costs one election an hour. */
const LEADER_BACKOFF_MS_MAX = 60 * 60_000;

type Leadership = NonNullable<Latches['leadership']>;

export function placeLeader(view: ClusterView): Step | undefined {
  const { leader, nowMs, spec } = view;
  const { successor, since, lastMove, recentMoves = 0 } = keptLeadership(view).leadership ?? {};
  const transferee = view.members.find(({ name }) => name === successor);
  if (leader === undefined || transferee === undefined) return undefined;
  const waitMs = parseDuration(spec.leadership?.moveAfter ?? DEFAULTS.leaderMoveAfter);
  if (waitMs === undefined || ageMs(view, since) < waitMs) return undefined;
  if (ageMs(view, lastMove) < moveWaitMs(recentMoves)) return undefined;
  const step = moveLeader(view, leader, 'Converged', transferee);
  const leadership = { recentMoves: recentMoves + 1, lastMove: formatTime(nowMs) };
  // The cluster stays ready: where its leader runs is only a preference.
  return step && { ...step, isMoving: false, latches: { leadership } };
}

export function keptLeadership(view: ClusterView): Latches {
  if ((view.spec.leadership?.preferredZones ?? []).length === 0) return {};
  const { recentMoves = 0, lastMove = '' } = view.cluster.status?.leadership ?? {};
  const isRecent = ageMs(view, lastMove) < moveWaitMs(recentMoves) + LEADER_BACKOFF_MS_MAX;
  const leadership = { ...(isRecent && { recentMoves, lastMove }), ...nextMove(view) };
  return Object.keys(leadership).length === 0 ? {} : { leadership };
}

function nextMove(view: ClusterView): Leadership {
  const { leader, cluster, nowMs } = view;
  if (leader === undefined || zoneRank(view, leader) === 0) return {};
  const zone = zoneOf(view, leader);
  const where =
    zone === undefined
      ? `the zone of ${leader.name} is unknown (its Node has no zone label, or cannot be read)`
      : `${leader.name} leads in zone ${zone}`;
  const better = lastingSuccessorsOf(view, leader).filter(
    (member) =>
      member.isPodReady && isReliable(member) && zoneRank(view, member) < zoneRank(view, leader),
  );
  const [best] = better;
  if (best === undefined) return { message: `${where}; no healthy voter is in a better zone` };
  const message = `${where}; leadership will move to zone ${zoneOf(view, best)}`;
  const { successor = '', since = '' } = cluster.status?.leadership ?? {};
  const isSteady =
    cluster.status?.leader === leader.name &&
    Number.isFinite(ageMs(view, since)) &&
    better.some(
      (member) => member.name === successor && zoneRank(view, member) === zoneRank(view, best),
    );
  return isSteady
    ? { message, successor, since }
    : { message, successor: best.name, since: formatTime(nowMs) };
}

function moveWaitMs(moves: number): number {
  return backoffMs(LEADER_BACKOFF_MS_MIN, moves - 1, LEADER_BACKOFF_MS_MAX);
}

/** Infinite without a time. */
function ageMs({ nowMs }: ClusterView, time: string | undefined): number {
  return nowMs - (parseTime(time) ?? Number.NEGATIVE_INFINITY);
}
