// The view of sizes, history, clients and hot keys. The member counts only while it is open.

import { type ComponentChildren, Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { escapeControls } from '../../lib/base/safe-text.ts';
import type { Binary, HistoryRow } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { showMs, showNumber, showSize } from '../format.ts';
import { CLIENT_COUNT_MS, HOT_COUNT_MS, POLL_MS, TOP_ROWS_MAX } from '../limits.ts';
import { KeyLink, Share, Table } from '../parts/display.tsx';
import { ParamField } from '../parts/fields.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { linkTo, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { settled, useApi } from '../use-query.ts';
import { TenantCards } from './tenants.tsx';

interface Level {
  readonly prefix: Binary;
  readonly separator: Binary;
}

export function Top({ session, mayEdit, params: { prefix = '', separator = '/' } }: ViewProps) {
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <ParamField name="separator" value={separator} />
      </div>
      <Sizes prefix={prefix} separator={separator} />
      <OnRequest
        key={`${separator} ${prefix}`}
        title={t.historySizes}
        note={t.historySizesNote}
        action={t.measure}
      >
        <History prefix={prefix} separator={separator} />
      </OnRequest>
      <OnRequest
        title={t.clients}
        note={t.clientsNote(CLIENT_COUNT_MS / 1000)}
        action={t.countClients}
      >
        <Clients />
      </OnRequest>
      <HotKeys key={prefix} prefix={prefix} separator={separator} />
      <TenantCards mayEdit={mayEdit && session.isAdmin} />
    </>
  );
}

function HotKeys({ prefix, separator }: Level) {
  const request = { prefix, durationMs: HOT_COUNT_MS, limit: TOP_ROWS_MAX };
  const query = useApi('hot-keys', request, POLL_MS);
  return (
    <section class="card" aria-label={t.hotKeys}>
      <div class="bar">
        <h2 class="grow">{t.hotKeys}</h2>
        <small>{t.hotKeysNote(HOT_COUNT_MS / 1000)}</small>
      </div>
      <Loaded query={query}>
        {(data) => (
          <Table
            head={[t.key, t.requests, t.received, t.sent, t.memberTime, t.share]}
            empty={t.noRequests}
            hasNumbers
          >
            {data.rows.map((row) => (
              <tr key={`${row.isPrefix} ${row.key}`}>
                <td>
                  {row.isPrefix ? (
                    <a href={linkTo('top', { prefix: row.key, separator })}>
                      <code>{showKey(row.key)}</code>*
                    </a>
                  ) : (
                    <KeyLink name={row.key} />
                  )}
                </td>
                <td>{showNumber(row.requests)}</td>
                <td>{showSize(row.receivedBytes)}</td>
                <td>{showSize(row.sentBytes)}</td>
                <td>{showMs(row.timeUs / 1000)}</td>
                <td>
                  <Share part={row.timeUs} whole={data.timeUs || 1} />
                </td>
              </tr>
            ))}
          </Table>
        )}
      </Loaded>
    </section>
  );
}

function Sizes({ prefix, separator }: Level) {
  const query = settled(useApi('sizes', { prefix, separator, depth: 1, limit: TOP_ROWS_MAX }));
  return (
    <section class="card" aria-label={t.sizes}>
      <div class="bar">
        <h2 class="grow">{t.sizes}</h2>
        {query.data && <small>{t.sizesNote(showSize(query.data.sizeBytes))}</small>}
        <button type="button" onClick={query.reload}>
          {t.refresh}
        </button>
      </div>
      <Loaded query={query}>
        {(data) => (
          <Table head={[t.prefix, t.keys, t.size, t.share]} empty={t.noKeys} hasNumbers>
            {data.prefixes.map((row) => (
              <tr key={row.prefix}>
                <td>
                  <GroupLink name={row.prefix} prefix={prefix} separator={separator} />
                </td>
                <td>{showNumber(row.keyCount)}</td>
                <td>{showSize(row.sizeBytes)}</td>
                <td>
                  <Share part={row.sizeBytes} whole={data.sizeBytes} />
                </td>
              </tr>
            ))}
          </Table>
        )}
      </Loaded>
    </section>
  );
}

function GroupLink({ name, prefix, separator }: Level & { name: Binary }) {
  return separator !== '' && name !== prefix && name.endsWith(separator) ? (
    <a href={linkTo('top', { prefix: name, separator })}>
      <code>{showKey(name)}</code>
    </a>
  ) : (
    <KeyLink name={name} />
  );
}

interface OnRequestProps {
  readonly title: string;
  readonly note: string;
  readonly action: string;
  readonly children: ComponentChildren;
}

/** For what reads every revision, or takes one of the few counts that etcdctl needs too. */
function OnRequest({ title, note, action, children }: OnRequestProps) {
  const [runs, setRuns] = useState(0);
  return (
    <section class="card" aria-label={title}>
      <div class="bar">
        <h2 class="grow">{title}</h2>
        <small>{note}</small>
        <button type="button" onClick={() => setRuns(runs + 1)}>
          {action}
        </button>
      </div>
      {runs > 0 && <Fragment key={runs}>{children}</Fragment>}
    </section>
  );
}

function Clients() {
  // A client that connects anew for each request stands out only in the sum of its host.
  const [byPort, setByPort] = useState(true);
  const [byLeases, setByLeases] = useState(false);
  const sortBy = byLeases ? 'leases' : 'time';
  const request = { durationMs: CLIENT_COUNT_MS, limit: TOP_ROWS_MAX, sortBy, byPort } as const;
  const query = settled(useApi('clients', request));
  const head = [
    t.client,
    t.requests,
    t.received,
    t.sent,
    t.watchers,
    t.leases,
    t.memberTime,
    t.share,
  ];
  return (
    <>
      <div class="bar">
        <label class="check">
          <input type="checkbox" checked={byPort} onChange={() => setByPort(!byPort)} /> {t.byPort}
        </label>
        <label class="check">
          <input type="checkbox" checked={byLeases} onChange={() => setByLeases(!byLeases)} />{' '}
          {t.byLeases}
        </label>
      </div>
      <Loaded query={query}>
        {(data) => (
          <Table head={head} empty={t.noRequests} hasNumbers>
            {data.clients.map((row) => {
              const names = [row.address, row.certificate, row.user];
              return (
                <tr key={JSON.stringify(names)}>
                  <td>
                    <code>{escapeControls(names.filter((name) => name !== '').join(' · '))}</code>
                  </td>
                  <td>{showNumber(row.requests)}</td>
                  <td>{showSize(row.receivedBytes)}</td>
                  <td>{showSize(row.sentBytes)}</td>
                  <td>{showNumber(row.watchers)}</td>
                  <td>{showNumber(row.leases)}</td>
                  <td>{showMs(row.timeUs / 1000)}</td>
                  <td>
                    <Share part={row.timeUs} whole={data.timeUs || 1} />
                  </td>
                </tr>
              );
            })}
          </Table>
        )}
      </Loaded>
    </>
  );
}

function History(level: Level) {
  const query = useApi('history-sizes', {
    ...level,
    depth: 1,
    limit: TOP_ROWS_MAX,
    sortBy: 'bytes',
  });
  const table = (title: string, rows: readonly HistoryRow[], separator: Binary) => (
    <Table head={[title, t.oldRevisions, t.size, t.share]} empty={t.noHistory} hasNumbers>
      {rows
        .filter((row) => row.revisions > 0)
        .map((row) => (
          <tr key={row.name}>
            <td>
              <GroupLink name={row.name} prefix={level.prefix} separator={separator} />
            </td>
            <td>{showNumber(row.revisions)}</td>
            <td>{showSize(row.historyBytes)}</td>
            <td>
              <Share part={row.historyBytes} whole={query.data?.historyBytes || 1} />
            </td>
          </tr>
        ))}
    </Table>
  );
  return (
    <Loaded query={query}>
      {({ historyBytes, sizeBytes, prefixes, keys }) => (
        <>
          <p>{t.historyTotal(showSize(historyBytes), showSize(sizeBytes))}</p>
          {table(t.prefix, prefixes, level.separator)}
          {keys.length > 0 && table(t.rewrittenKey, keys, '')}
        </>
      )}
    </Loaded>
  );
}
