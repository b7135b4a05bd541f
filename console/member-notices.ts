// The banners about members: who is down or has a bad disk, and what is wrong with the archive.
import type { Health, MemberRow } from '../server/console/api.ts';
import { blockageOf, toleranceOf, troubleOf } from '../server/console/verdict.ts';
import { showMoment } from './format.ts';
import { t } from './texts/language.ts';

export interface Notice {
  readonly tone: 'bad' | 'warn';
  readonly title: string;
  readonly cause: string;
  /** Commands are in backticks. */
  readonly step: string;
}

export function availability(health: Health): Notice[] {
  const { members, leaderlessSinceMs } = health;
  const { voters, healthy, needed, spare } = toleranceOf(members);
  const troubled = members.filter((member) => troubleOf(member) !== undefined);
  const lines = troubled.flatMap(troubleLine);
  const down = troubled.filter(({ role, outage }) => role !== 'learner' && outage).length;
  const reached = t.votersReached(voters - down, voters, needed);
  const hasBadDisk = troubled.some((member) => diskTrouble(member) !== '');
  // Only the member that serves the page has no round trip.
  const own = troubled.find(({ status }) => status && status.roundTripMs === undefined);
  if (own !== undefined && diskTrouble(own) !== '') lines.push(t.ownDataStale(own.name));
  const blockage = blockageOf(health);
  if (blockage !== undefined) {
    const since = leaderlessSinceMs === undefined ? undefined : showMoment(leaderlessSinceMs);
    const title = {
      noLeader: t.noLeaderSince(since ?? ''),
      noQuorum: since === undefined ? t.noQuorumOfDisks : t.noQuorumSince(since),
      unreached: t.quorumUnreached,
      refused: t.allRefuse,
    }[blockage];
    const usual = blockage === 'noLeader' ? t.noLeaderStep : t.noQuorumStep;
    const step = hasBadDisk && blockage !== 'noLeader' ? t.disksStep : usual;
    return [{ tone: 'bad', title, cause: [reached, ...lines].join('\n'), step }];
  }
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
