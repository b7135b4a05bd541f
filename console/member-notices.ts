// The banners about members: who is down, has a bad disk or no space, and how the archive fares.
import type { Health, MemberRow } from '../server/console/api.ts';
import { blockageOf, toleranceOf, troubleOf } from '../server/console/verdict.ts';
import { showMoment, showQuota } from './format.ts';
import { QUOTA_WARNING_FRACTION } from './limits.ts';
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
      return member.status?.report?.isDiskNearlyFull ? t.steppedBack : t.stalledOrDamaged;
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

type Holder = Pick<MemberRow, 'name' | 'status'>;

export function storage({ members, alarms }: Health): Notice[] {
  const alarmed = (alarm: string): Holder[] =>
    alarms
      .filter(({ name }) => name === alarm)
      .map(
        ({ memberId }) =>
          members.find(({ id }) => id === memberId) ?? {
            name: `ID ${memberId}`,
            status: undefined,
          },
      );
  const [corrupt, full] = [alarmed('CORRUPT'), alarmed('NOSPACE')];
  const filling = members.filter(isNearlyFull);
  const notices: Notice[] = [];
  if (corrupt.length > 0) {
    const cause = t.corruptCause(corrupt.map(({ name }) => name).join(', '));
    notices.push({ tone: 'bad', title: t.corrupt, cause, step: t.corruptStep });
  }
  const cramped = members.filter(({ status }) => status?.report?.isDiskNearlyFull);
  if (cramped.length > 0) {
    const cause = t.diskFullCause(cramped.map(({ name }) => name).join(', '));
    const [tone, title] =
      full.length > 0 ? (['bad', t.noSpace] as const) : (['warn', t.diskFull] as const);
    notices.push({ tone, title, cause, step: t.diskFullStep });
  }
  // An alarm of another member is for its quota.
  const overQuota = full.filter(({ status }) => !status?.report?.isDiskNearlyFull);
  if (overQuota.length > 0) {
    notices.push({
      tone: 'bad',
      title: t.noSpace,
      cause: t.noSpaceCause(sizesOf(overQuota)),
      step: `${t.spaceStep} ${t.disarmStep}`,
    });
  } else if (filling.length > 0) {
    notices.push({
      tone: 'warn',
      title: t.nearlyFull,
      cause: t.nearlyFullCause(sizesOf(filling)),
      step: t.spaceStep,
    });
  }
  return notices;
}

function isNearlyFull({ status }: MemberRow): boolean {
  const { sizeBytes = 0, quotaBytes = 0 } = status ?? {};
  return quotaBytes > 0 && sizeBytes >= quotaBytes * QUOTA_WARNING_FRACTION;
}

function sizesOf(members: readonly Holder[]): string {
  return members
    .map(({ name, status }) =>
      status?.sizeBytes === undefined
        ? name
        : `${name} ${showQuota(status.sizeBytes, status.quotaBytes)}`,
    )
    .join(', ');
}
