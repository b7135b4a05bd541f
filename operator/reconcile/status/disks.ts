// Turns the members' reports on their disks into the DisksHealthy condition and into Events.

import { type ConditionDraft, findCondition } from '../../api/conditions.ts';
import { MESSAGE_LENGTH_MAX } from '../../api/limits.ts';
import { formatTime } from '../../api/time.ts';
import { type Action, warning } from '../../model/action.ts';
import { type ClusterView, isLeaving } from '../view/view.ts';

/** A repair can be over between two rounds, so it stays in the condition for a while. */
const REPAIR_SHOWN_MS = 60 * 60_000;

const type = 'DisksHealthy';
const WORST_FIRST = ['DiskDamaged', 'DiskStalled', 'DiskRepaired'] as const;

interface Finding {
  readonly reason: (typeof WORST_FIRST)[number];
  readonly message: string;
}

export function evaluateDisks(view: ClusterView): ConditionDraft | undefined {
  const isKnown = findCondition(view.cluster.status?.conditions, type) !== undefined;
  const silent = view.members.filter(
    (member) => member.phase === 'Voter' && member.answer === undefined && !isLeaving(member),
  );
  const isReported = view.members.some(({ answer }) => answer?.disk !== undefined);
  const findings = findingsOf(view);
  if (!isReported && findings.length === 0 && !(isKnown && silent.length > 0)) return undefined;
  const reason = findings[0]?.reason ?? 'NoDiskFaults';
  const message = joined(findings);
  if (reason === 'DiskDamaged' || reason === 'DiskStalled')
    return { type, status: 'False', reason, message };
  if (silent.length === 0) return { type, status: 'True', reason, message };
  const names = silent.map(({ name }) => name).join(', ');
  const unknown = `no report from ${names}, which may be down or blocked by its disk`;
  return {
    type,
    status: 'Unknown',
    reason: 'NoContact',
    message: [message, unknown].filter(Boolean).join('; '),
  };
}

/** An Event for each finding that the stored condition does not have yet. */
export function noteDisks(view: ClusterView): readonly Action[] {
  const known = findCondition(view.cluster.status?.conditions, type)?.message ?? '';
  const findings = findingsOf(view);
  // A long message is stored truncated, without its last findings.
  if (joined(findings).slice(0, MESSAGE_LENGTH_MAX) === known) return [];
  return findings
    .filter(({ message }) => !known.includes(message.slice(0, MESSAGE_LENGTH_MAX)))
    .map(({ reason, message }) => ({ kind: 'recordEvent', event: warning(reason, message) }));
}

function joined(findings: readonly Finding[]): string {
  return findings.map(({ message }) => message).join('; ');
}

function findingsOf({ members, nowMs, observed }: ClusterView): readonly Finding[] {
  const findings: Finding[] = [];
  for (const { name, answer } of members) {
    const status = observed.statuses.get(name);
    const fault = status?.kind === 'failed' ? status.diskFault : undefined;
    if (fault === 'damaged') {
      const message = `${name} is damaged, and serves no calls until it is repaired`;
      findings.push({ reason: 'DiskDamaged', message });
    }
    if (fault === 'stalled' || answer?.disk?.isStalled === true) {
      findings.push({ reason: 'DiskStalled', message: `the disk of ${name} is stalled` });
    }
    if (answer?.disk === undefined) continue;
    const { damage, advice, lastRepairMs, lastRepaired } = answer.disk;
    if (damage !== '') {
      const message = `${name} is damaged: ${damage}${advice === '' ? '' : ` (${advice})`}`;
      findings.push({ reason: 'DiskDamaged', message });
    }
    if (lastRepairMs > 0 && nowMs - lastRepairMs < REPAIR_SHOWN_MS) {
      const message = `${name} was repaired at ${formatTime(lastRepairMs)}: ${lastRepaired}`;
      findings.push({ reason: 'DiskRepaired', message });
    }
  }
  return findings.sort((a, b) => WORST_FIRST.indexOf(a.reason) - WORST_FIRST.indexOf(b.reason));
}
