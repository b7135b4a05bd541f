// Handles the NOSPACE alarm: etcd refuses all writes while any member has it, and never disarms it
// by itself. The operator always reports the largest prefixes, and disarms the alarm when
// storage.autoGrow has made space. The other steps discard history, so they require
// maintenance.noSpaceRemedy:
//
//    just raised                 -> an event with the largest prefixes
//    over 80 % of a quota        -> compact, and wait for it
//    space to free               -> defragment one member after the other, the leader last
//    under 80 % everywhere       -> disarm
//    a nearly full volume        -> compact; the member disarms by itself (quotaMode in-use)
//    full of what is needed      -> left to a person, who deletes keys or raises the quota

import { formatTime, parseTime } from '../../api/time.ts';
import { type Action, normal, warning } from '../../model/action.ts';
import { FREE_ENOUGH_FRACTION } from '../view/limits.ts';
import { hasFullVolume, hasShortDisk } from '../view/pod-problems.ts';
import type { Step } from '../view/step.ts';
import { type Usage, usageOf } from '../view/usage.ts';
import type { ClusterView } from '../view/view.ts';
import { namesOf } from '../view/view.ts';
import { isGrowing } from './auto-grow.ts';
import { defragmentNext, type SpaceStatus, spaceOf, withoutCompaction } from './space.ts';

/** A defragmentation that frees less of the database is not worth the pause. */
const RECLAIM_FRACTION_MIN = 0.05;
/** Compaction frees records in the background after the call returns. */
const COMPACTION_MS = 5_000;
/** Without a new revision, a compaction is repeated only in case it failed. */
const COMPACT_AGAIN_MS = 300_000;
/**
 * A new revision means that keys were deleted. Still wait, since leases expire constantly and a
 * roll needs a chance to run.
 */
const COMPACT_DELETED_MS = 30_000;

export function remedyNoSpace(view: ClusterView): Step | undefined {
  const { list, observed, members, spec, nowMs } = view;
  const alarms = (observed.alarms ?? []).filter(({ type }) => type === 'NOSPACE');
  if (list === undefined || alarms.length === 0) return undefined;
  const space = spaceOf(view);
  if (space.fullSince === undefined) return report(view, space);
  // The usage of a member is unknown until its EtcdMember is recreated.
  if (view.orphans.length > 0 || isGrowing(view)) return undefined;
  if (!spec.noSpaceRemedy && spec.storage.autoGrow === undefined) return undefined;
  const full = members.filter((member) => {
    const usage = usageOf(view, member);
    if (member.listed === undefined || usage === undefined) return false;
    return isFull(usage) || hasShortDisk(member);
  });
  if (full.length === 0) {
    const actions = alarms.map((alarm): Action => {
      const event = normal('AlarmDisarmed', `NOSPACE of ${alarm.memberId}: there is space again`);
      return { kind: 'disarmAlarm', alarm, event };
    });
    // The next alarm may be raised before any round sees this one gone.
    return { ...step('disarming NOSPACE', actions), latches: { space: withoutCompaction(space) } };
  }
  if (!spec.noSpaceRemedy) return undefined;
  const compactedMs = nowMs - (parseTime(space.compacted) ?? 0);
  if (compactedMs >= COMPACT_AGAIN_MS) return compact(view, space);
  if (compactedMs < COMPACTION_MS) return step('waiting for the compaction');
  const hasDeletions =
    compactedMs >= COMPACT_DELETED_MS && revisionOf(view) > (space.compactedRevision ?? 0);
  return (
    defragmentNext(view, 'FreeingSpace', isReclaimable) ??
    (hasDeletions ? compact(view, space) : undefined)
  );
}

function revisionOf({ members }: ClusterView): number {
  return Math.max(0, ...members.map(({ answer }) => answer?.revision ?? 0));
}

function isFull({ sizeBytes, quotaBytes }: Usage): boolean {
  return sizeBytes >= quotaBytes * FREE_ENOUGH_FRACTION;
}

function isReclaimable(usage: Usage): boolean {
  const { sizeBytes, inUseBytes } = usage;
  return isFull(usage) && sizeBytes - inUseBytes >= sizeBytes * RECLAIM_FRACTION_MIN;
}

function report(view: ClusterView, space: SpaceStatus): Step {
  const short = view.members.filter((member) => hasShortDisk(member) || hasFullVolume(member));
  const isAtQuota = view.members.flatMap((member) => usageOf(view, member) ?? []).some(isFull);
  const event =
    short.length > 0 && !isAtQuota
      ? warning('VolumeFull', `nearly full volumes (NOSPACE): ${namesOf(short)}; largest prefixes`)
      : warning('DatabaseFull', 'the database is full (NOSPACE), largest prefixes');
  return {
    ...step('finding the largest prefixes', [
      { kind: 'maintain', work: { kind: 'survey' }, event },
    ]),
    latches: { space: { ...space, fullSince: formatTime(view.nowMs) } },
  };
}

function compact(view: ClusterView, space: SpaceStatus): Step {
  const event = normal('Compacted', 'compacted the history of all keys');
  return {
    ...step('compacting', [{ kind: 'maintain', work: { kind: 'compact' }, event }]),
    latches: {
      space: { ...space, compacted: formatTime(view.nowMs), compactedRevision: revisionOf(view) },
    },
  };
}

function step(message: string, actions: readonly Action[] = []): Step {
  return { actions, reason: 'FreeingSpace', message };
}
