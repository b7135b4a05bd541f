// The view of leases. Listing them scans the keys, so only their remaining times are polled.
import { useState } from 'preact/hooks';
import type { LeaseRow, LeaseTime } from '../../server/console/api.ts';
import { showLease, showNumber } from '../format.ts';
import { revokeLease } from '../gateway.ts';
import { POLL_MS } from '../limits.ts';
import { Confirm } from '../parts/confirm.tsx';
import { KeyLink, Problem, Share, Table } from '../parts/display.tsx';
import { ParamField } from '../parts/fields.tsx';
import type { ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';

export function Leases({ params: { prefix = '' }, session, mayEdit }: ViewProps) {
  // Only the leader knows the remaining times.
  const hasLeader = session.health.leaderlessSinceMs === undefined;
  const list = useApi('leases', { prefix });
  const leases = list.data?.rows ?? [];
  const times = useApi(
    'lease-times',
    { ids: hasLeader ? leases.map(({ id }) => id) : [] },
    POLL_MS,
  );
  const [revoked, setRevoked] = useState<string>();
  const head = [t.lease, t.remaining, t.keys, ...(mayEdit ? [t.actions] : [])];
  const rows = leases.flatMap((lease) => {
    const time = times.data?.find(({ id }) => id === lease.id);
    if (time === undefined && hasLeader) return [];
    return (
      <tr key={lease.id}>
        <Cells {...lease} time={time} />
        {mayEdit && (
          <td>
            <button type="button" class="bad" onClick={() => setRevoked(lease.id)}>
              {t.revoke}
            </button>
          </td>
        )}
      </tr>
    );
  });
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <button type="button" onClick={list.reload}>
          {t.refresh}
        </button>
      </div>
      <Problem error={list.error ?? times.error} />
      <div class="card">
        <Table head={head} empty={list.isLoading || times.isLoading ? t.loading : t.noLeases}>
          {rows}
        </Table>
        {list.data?.hasMore && <small>{t.hasMore}</small>}
      </div>
      {revoked && (
        <Confirm
          verb={t.revoke}
          question={t.askRevoke(showLease(revoked))}
          act={() => revokeLease(revoked).then(times.reload)}
          onClose={() => setRevoked(undefined)}
        />
      )}
    </>
  );
}

function Cells({ id, keys, keyCount, time }: LeaseRow & { time: LeaseTime | undefined }) {
  return (
    <>
      <td>
        <code>{showLease(id)}</code>
      </td>
      <td>
        {time ? (
          <>
            {showNumber(time.ttlSeconds)} s <small>/ {showNumber(time.grantedSeconds)} s</small>
            <Share part={time.ttlSeconds} whole={time.grantedSeconds} />
          </>
        ) : (
          '–'
        )}
      </td>
      <td>
        {keys.map((key) => (
          <p key={key}>
            <KeyLink name={key} />
          </p>
        ))}
        {keyCount === 0 && <small>{t.none}</small>}
        {keyCount > keys.length && <small>{t.moreKeys(showNumber(keyCount - keys.length))}</small>}
      </td>
    </>
  );
}
