// Enforces replacement.maxPerHour, so that a fault that every new member meets does not cause
// endless replacements.
import { parseTime } from '../../api/time.ts';
import type { Latches } from '../view/step.ts';
import type { ClusterView } from '../view/view.ts';

/** The number of replacement times to retain; covers the largest maxPerHour. */
const REPLACEMENTS_KEPT = 60;

const HOUR_MS = 3_600_000;

export function mayReplace(view: ClusterView): boolean {
  return recentReplacements(view).length < view.spec.replacementsPerHour;
}

/** Changes only when a replacement has begun, so that a quiet cluster's status is not written. */
export function keptReplacements(view: ClusterView): Latches {
  const noted = view.cluster.status?.recentReplacements;
  const recent = recentReplacements(view);
  if (recent.some((time) => noted?.includes(time) !== true)) {
    return { recentReplacements: recent.slice(-REPLACEMENTS_KEPT) };
  }
  return noted === undefined ? {} : { recentReplacements: noted };
}

/**
 * A replacement counts only once its member is observed in the Replacing phase, because the write
 * that starts it may be refused.
 */
function recentReplacements({ cluster, members, nowMs }: ClusterView): readonly string[] {
  const begun = members.flatMap(({ object: { status } }) => {
    const isFault = status?.leaveReason === 'Unhealthy' || status?.leaveReason === 'Corrupt';
    return status?.phase === 'Replacing' && isFault ? (status.phaseSince ?? []) : [];
  });
  return [...new Set([...(cluster.status?.recentReplacements ?? []), ...begun])].filter(
    (time) => (parseTime(time) ?? 0) > nowMs - HOUR_MS,
  );
}
