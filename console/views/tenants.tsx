// Shows usage by user and the quotas of prefixes, where a cluster has any.

import type { TenantUsage } from '../../server/console/api.ts';
import { Quotas } from '../access/quotas.tsx';
import { showNumber, showSize } from '../format.ts';
import { POLL_MS, TOP_ROWS_MAX } from '../limits.ts';
import { Problem, Table } from '../parts/display.tsx';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

export function TenantCards({ mayEdit }: { mayEdit: boolean }) {
  const { data, error, reload } = useApi('tenants', {}, POLL_MS);
  return (
    <>
      <Problem error={error} />
      {data !== undefined && data.users.length > 0 && <Users users={data.users} />}
      {data !== undefined && (mayEdit || data.quotas.length > 0) && (
        <Quotas quotas={data.quotas} mayEdit={mayEdit} onDone={reload} />
      )}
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
        hasNumbers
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
