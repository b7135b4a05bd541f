// Shows above every view what is wrong with the cluster, why, and what to do next.
import type { JSX } from 'preact';
import type { Health, MemberRow, QuotaRow, Session } from '../server/console/api.ts';
import { fullness } from '../server/console/fullness.ts';
import { showUsage } from './access/quotas.tsx';
import { showQuota } from './format.ts';
import { QUOTA_WARNING_RATIO } from './limits.ts';
import { archive, availability, type Notice } from './member-notices.ts';
import { t } from './texts/language.ts';

export function Banners({ session: { health, fullQuotas } }: { session: Session }): JSX.Element {
  const notices = [
    ...availability(health),
    ...storage(health),
    ...archive(health),
    ...quotas(fullQuotas),
  ];
  return (
    <>
      {notices.map((notice) => (
        <Banner key={notice.title} {...notice} />
      ))}
    </>
  );
}

export function Banner({ tone, title, cause, step }: Notice): JSX.Element {
  return (
    <div class={`banner ${tone}`} role={tone === 'bad' ? 'alert' : 'status'}>
      <strong>{title}</strong>
      <p>{cause}</p>
      <p>
        <b>{t.nextStep}</b>{' '}
        {step.split('`').map((part, i) => (i % 2 === 0 ? part : <code key={part}>{part}</code>))}
      </p>
    </div>
  );
}

function quotas(rows: readonly QuotaRow[]): Notice[] {
  if (rows.length === 0) return [];
  const text = { cause: rows.map(showUsage).join('\n'), step: t.quotaStep };
  return rows.some((row) => fullness(row) >= 1)
    ? [{ tone: 'bad', title: t.quotaFull, ...text }]
    : [{ tone: 'warn', title: t.quotaNearlyFull, ...text }];
}

type Holder = Pick<MemberRow, 'name' | 'status'>;

function storage({ members, alarms }: Health): Notice[] {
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
  if (full.length > 0) {
    notices.push({
      tone: 'bad',
      title: t.noSpace,
      cause: t.noSpaceCause(sizesOf(full)),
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
  return quotaBytes > 0 && sizeBytes >= quotaBytes * QUOTA_WARNING_RATIO;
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
