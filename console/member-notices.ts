// The banners about members: who is down or has a bad disk, and what is wrong with the archive.
import type { Health, MemberRow } from '../server/console/api.ts';
import { toleranceOf, troubleOf } from '../server/console/verdict.ts';
import { showMoment } from './format.ts';
import { t } from './texts/language.ts';

export interface Notice {
  readonly tone: 'bad' | 'warn';
  readonly title: string;
  readonly cause: string;
  /** Commands are in backticks. */
  readonly step: string;
}

export function availability({ members, leaderlessSinceMs }: Health): Notice[] {
  const { voters, healthy, needed, spare } = toleranceOf(members);
  const troubled = members.filter((member) => troubleOf(member) !== undefined);
  const lines = troubled.flatMap(troubleLine);
  const down = troubled.filter(({ role, outage }) => role !== 'learner' && outage).length;
  const reached = t.votersReached(voters - down, voters, needed);
  if (leaderlessSinceMs !== undefined) {
    const since = showMoment(leaderlessSinceMs);
    const [title, step] =
      voters - down < needed
        ? [t.noQuorumSince(since), t.noQuorumStep]
        : [t.noLeaderSince(since), t.noLeaderStep];
    return [{ tone: 'bad', title, cause: [reached, ...lines].join('\n'), step }];
  }
  const hasBadDisk = troubled.some((member) => diskTrouble(member) !== '');
  // A learner that has yet to start is no outage.
  if (healthy === voters && !hasBadDisk) return [];
  const onlyDown = healthy + down === voters && !hasBadDisk;
  const first = onlyDown ? reached : t.votersHealthy(healthy, voters, needed);
  return [
    {
      tone: healthy < needed ? 'bad' : 'warn',
      title: `${onlyDown ? t.degraded : t.unhealthy}. ${t.mayFail(spare)}`,
      cause: [first, ...lines].join('\n'),
      step: hasBadDisk ? t.diskStep : t.degradedStep,
    },
  ];
}

export function archive({ members }: Health): Notice[] {
  const lines = members.flatMap(({ name, status }) => {
    const problem = status?.report?.archiveProblem;
    return problem === undefined ? [] : `${name}: ${t.archiveProblems[problem]}`;
  });
  if (lines.length === 0) return [];
  return [{ tone: 'warn', title: t.archiveFails, cause: lines.join('\n'), step: t.archiveStep }];
}

/** What is wrong with a member's disk, and what it is doing about it; empty if nothing is. */
export function diskTrouble(member: MemberRow): string {
  const { stalledMs = 0, damage = '', advice = '' } = member.status?.report ?? {};
  switch (troubleOf(member)) {
    case 'stalled':
      return t.stalledFor(Math.ceil(stalledMs / 1000));
    case 'repairing':
      return advice === '' ? t.repairRuns(damage) : t.repairWaits(damage, advice);
    case 'damaged':
      return advice === '' ? t.damageFound(damage) : t.repairWaits(damage, advice);
    case 'badDisk':
      return t.stalledOrDamaged;
    default:
      return '';
  }
}

function troubleLine(member: MemberRow): string[] {
  const { id, role, outage } = member;
  const name = member.name || id;
  if (outage) {
    return role === 'learner'
      ? []
      : [t.memberDown(name, showMoment(outage.sinceMs), outage.reason)];
  }
  return [`${name}: ${diskTrouble(member) || t.noLeader}`];
}
