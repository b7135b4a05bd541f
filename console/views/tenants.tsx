// Shows usage by user and the quotas of prefixes, where a cluster has any.

import type { TenantUsage } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { showNumber, showSize } from '../format.ts';
import { POLL_MS, TOP_ROWS_MAX } from '../limits.ts';
import { Problem, Share, Table } from '../parts/display.tsx';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

type Quota = TenantUsage['quotas'][number];

export function TenantCards() {
  const { data, error } = useApi('tenants', {}, POLL_MS);
  return (
    <>
      <Problem error={error} />
      {data !== undefined && data.users.length > 0 && <Users users={data.users} />}
      {data !== undefined && data.quotas.length > 0 && <Quotas quotas={data.quotas} />}
    </>
  );
}

function Users({ users }: Pick<TenantUsage, 'users'>) {
  const busiest = [...users].sort((a, b) => b.requests - a.requests).slice(0, TOP_ROWS_MAX);
  return (
    <section class="card" aria-label={t.userUsage}>
      <div class="bar">
        <h2 class="grow">{t.userUsage}</h2>
        <small>{t.userUsageNote}</small>
      </div>
      <Table
        head={[t.user, t.requests, t.refused, t.userReceived, t.sent, t.watchers, t.leases]}
        empty=""
      >
        {busiest.map((row) => (
          <tr key={row.user}>
            <td>{row.user}</td>
            <td>{showNumber(row.requests)}</td>
            <td>{showNumber(row.refused)}</td>
            <td>{showSize(row.receivedBytes)}</td>
            <td>{showSize(row.sentBytes)}</td>
            <td>{showNumber(row.watchers)}</td>
            <td>{showNumber(row.leases)}</td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

function Quotas({ quotas }: Pick<TenantUsage, 'quotas'>) {
  const fullest = [...quotas].sort((a, b) => fullness(b) - fullness(a)).slice(0, TOP_ROWS_MAX);
  return (
    <section class="card" aria-label={t.quotas}>
      <div class="bar">
        <h2 class="grow">{t.quotas}</h2>
      </div>
      <Table head={[t.prefix, t.keys, t.size, t.share]} empty="">
        {fullest.map((row) => (
          <tr key={row.prefix}>
            <td>
              <code>{showKey(row.prefix)}</code>
            </td>
            <td>{ofLimit(row.usedKeys, row.maxKeys, showNumber)}</td>
            <td>{ofLimit(row.usedBytes, row.maxBytes, showSize)}</td>
            <td>
              <Share part={fullness(row)} whole={1} />
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

function ofLimit(used: number, limit: number, show: (value: number) => string): string {
  return limit === 0 ? show(used) : `${show(used)} / ${show(limit)}`;
}

function fullness({ usedBytes, maxBytes, usedKeys, maxKeys }: Quota): number {
  return Math.max(maxBytes && usedBytes / maxBytes, maxKeys && usedKeys / maxKeys);
}
