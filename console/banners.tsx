// Shows above every view what is wrong with the cluster, why, and what to do next.
import type { JSX } from 'preact';
import type { QuotaRow, Session } from '../server/console/api.ts';
import { fullness } from '../server/console/fullness.ts';
import { showUsage } from './access/quotas.tsx';
import { archive, availability, type Notice, storage } from './member-notices.ts';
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
        <Banner key={notice.title + notice.cause} {...notice} />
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
