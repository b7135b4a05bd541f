// Shows usage by user and the quotas of prefixes, where a cluster has any.

import type { TenantUsage } from '../../server/console/api.ts';
import { Quotas } from '../access/quotas.tsx';
import { showNumber, showSize } from '../format.ts';
import { POLL_MS, TOP_ROWS_MAX } from '../limits.ts';
import { Table } from '../parts/display.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

export function TenantCards({ mayEdit }: { mayEdit: boolean }) {
  const query = useApi('tenants', {}, POLL_MS);
  return (
    <Loaded query={query}>
      {({ users, quotas }) => (
        <>
          {users.length > 0 && <Users users={users} />}
          {(mayEdit || quotas.length > 0) && (
            <Quotas quotas={quotas} mayEdit={mayEdit} onDone={query.reload} />
          )}
        </>
      )}
    </Loaded>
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
