// Handles the CORRUPT alarm: replaces the named member with an empty one, ahead of other work. If
// too many members are corrupt, or the alarm names none, nothing is changed: an administrator must
// determine which data is correct. Alarms of removed members are disarmed, because any CORRUPT
// alarm blocks all writes.
import { type Action, normal, warning } from '../../model/action.ts';
import { blockedStep } from '../checks/blocked-step.ts';
import { preflight } from '../checks/preflight.ts';
import { corruptMembers } from '../view/fitness.ts';
import { changePhase, type Step } from '../view/step.ts';
import { type ClusterView, isLeaving } from '../view/view.ts';

/** The member ID in alarms that name no member. */
const NOBODY = '0';

export function disarmLeftovers({ observed, list }: ClusterView): readonly Action[] {
  if (list === undefined || observed.alarms === undefined) return [];
  const ids = new Set(list.map((entry) => entry.id));
  return observed.alarms
    .filter(({ memberId }) => memberId !== NOBODY && !ids.has(memberId))
    .map((alarm) => ({
      kind: 'disarmAlarm',
      alarm,
      chain: `alarm of ${alarm.memberId}`,
      event: normal(
        'AlarmDisarmed',
        `${alarm.type} of ${alarm.memberId}, which is no longer a member`,
      ),
    }));
}

export function replaceCorrupt(view: ClusterView): Step | undefined {
  if (isNamelessCorruption(view)) {
    const message = 'a member is corrupt, but the alarm does not say which';
    return { actions: [], reason: 'CorruptMembers', message, isMoving: false };
  }
  const first = corruptMembers(view).find((member) => !isLeaving(member));
  if (first === undefined) return undefined;
  const blocker = preflight(view, first, 'replaceCorrupt');
  if (blocker !== undefined) return blockedStep(view, blocker);
  const event = warning('PhaseChanged', `${first.name} is corrupt and will be replaced`);
  const change = { phase: 'Replacing', leaveReason: 'Corrupt' } as const;
  return {
    actions: [changePhase(view, first, change, event)],
    reason: 'Replacing',
    message: `replacing ${first.name}, which is corrupt`,
  };
}

export function isNamelessCorruption({ observed }: ClusterView): boolean {
  return (observed.alarms ?? []).some(
    ({ memberId, type }) => memberId === NOBODY && type === 'CORRUPT',
  );
}
