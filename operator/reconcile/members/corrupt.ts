// Handles the CORRUPT alarm: replaces the named member with an empty one, ahead of other work. If
// too many members are corrupt, or the alarm names none, nothing is changed: an administrator must
// determine which data is correct. Alarms of removed members are disarmed, because any CORRUPT
// alarm blocks all writes.
import { type Action, normal, warning } from '../../model/action.ts';
import { mayReplace } from '../checks/replacement-budget.ts';
import { changePhase, type Step } from '../view/step.ts';
import { type ClusterView, isLeaving } from '../view/view.ts';
import { canRemove } from './removal.ts';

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
  const corrupt = view.members.filter(({ alarms }) => alarms.includes('CORRUPT'));
  const [first, second] = corrupt.filter((member) => !isLeaving(member));
  if (isNamelessCorruption(view))
    return stop('a member is corrupt, but the alarm does not say which');
  if (first === undefined) return undefined;
  if (first.listed === undefined || !canRemove(view, first)) {
    return stop(`${corrupt.map(({ name }) => name).join(', ')}: the rest would lose the quorum`);
  }
  if (second !== undefined && view.counts.voters - corrupt.length < corrupt.length + 1) {
    return stop(`${corrupt.length} members are corrupt: cannot determine which data is correct`);
  }
  if (!mayReplace(view)) return stop(`${first.name} waits for replacement.maxPerHour`);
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

function stop(message: string): Step {
  return { actions: [], reason: 'CorruptMembers', message, isMoving: false };
}
