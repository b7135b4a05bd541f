// The view of leases. Listing them scans the keys, so only their remaining times are polled.
import { useState } from 'preact/hooks';
import type { LeaseRow, LeaseTime } from '../../server/console/api.ts';
import { showLease, showNumber } from '../format.ts';
import { revokeLease } from '../gateway.ts';
import { POLL_MS } from '../limits.ts';
import { Confirm } from '../parts/confirm.tsx';
import { KeyLink, Share, Table } from '../parts/display.tsx';
import { ParamField } from '../parts/fields.tsx';
import { Loaded } from '../parts/loaded.tsx';
import type { ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { settled, useApi } from '../use-query.ts';

export function Leases({ params: { prefix = '' }, session, mayEdit }: ViewProps) {
  const hasLeader = session.health.leaderlessSinceMs === undefined;
  const list = settled(useApi('leases', { prefix }));
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <button type="button" onClick={list.reload}>
          {t.refresh}
        </button>
      </div>
      <div class="card">
        <Loaded query={list}>
          {({ rows, hasMore }) => (
            <>
              <LeaseTable leases={rows} hasLeader={hasLeader} mayEdit={mayEdit} />
              {hasMore && <small>{t.hasMore}</small>}
            </>
          )}
        </Loaded>
      </div>
    </>
  );
}

interface TableProps {
  readonly leases: readonly LeaseRow[];
  /** Only the leader knows the remaining times. */
  readonly hasLeader: boolean;
  readonly mayEdit: boolean;
}

function LeaseTable({ leases, hasLeader, mayEdit }: TableProps) {
  const ids = hasLeader ? leases.map(({ id }) => id) : [];
  const times = settled(useApi('lease-times', { ids }, POLL_MS));
  const [revoked, setRevoked] = useState<string>();
  const head = [t.lease, t.remaining, t.keys, ...(mayEdit ? [t.actions] : [])];
  const rows = leases.flatMap((lease) => {
    const time = times.data?.find(({ id }) => id === lease.id);
    const hasEnded = hasLeader && times.data !== undefined && time === undefined;
    if (hasEnded) return [];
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
      <Loaded query={times} />
      <Table head={head} empty={t.noLeases}>
        {rows}
      </Table>
      {revoked && (
        <Confirm
          verb={t.revoke}
          question={t.askRevoke(showLease(revoked))}
          act={() => revokeLease(revoked)}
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
