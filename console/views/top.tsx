// The view of hot keys, sizes and history. The member counts requests only while it is open.

import { useState } from 'preact/hooks';
import type { Binary, HistoryRow } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { showNumber, showSize } from '../format.ts';
import { HOT_COUNT_MS, POLL_MS, TOP_ROWS_MAX } from '../limits.ts';
import { KeyLink, Problem, Share, Table } from '../parts/display.tsx';
import { ParamField } from '../parts/fields.tsx';
import { linkTo, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';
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
      <History key={`${separator} ${prefix}`} prefix={prefix} separator={separator} />
      <HotKeys key={prefix} prefix={prefix} />
      <TenantCards mayEdit={mayEdit && session.isAdmin} />
    </>
  );
}

function HotKeys({ prefix }: { prefix: Binary }) {
  const query = { prefix, durationMs: HOT_COUNT_MS, limit: TOP_ROWS_MAX };
  const { data, error } = useApi('hot-keys', query, POLL_MS);
  const rate = (count: number): string => showNumber((count * 1000) / HOT_COUNT_MS);
  return (
    <section class="card" aria-label={t.hotKeys}>
      <div class="bar">
        <h2 class="grow">{t.hotKeys}</h2>
        <small>{t.hotKeysNote}</small>
      </div>
      <Problem error={error} />
      <Table
        head={[t.key, t.readRate, t.writeRate, t.share]}
        empty={data ? t.noRequests : t.loading}
      >
        {data?.keys.map(({ key, reads, writes }) => (
          <tr key={key}>
            <td>
              <KeyLink name={key} />
            </td>
            <td>{rate(reads)}</td>
            <td>{rate(writes)}</td>
            <td>
              <Share part={reads + writes} whole={data.reads + data.writes} />
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

function Sizes({ prefix, separator }: Level) {
  const query = { prefix, separator, depth: 1, limit: TOP_ROWS_MAX };
  const { data, error, isLoading, reload } = useApi('sizes', query);
  return (
    <section class="card" aria-label={t.sizes}>
      <div class="bar">
        <h2 class="grow">{t.sizes}</h2>
        {data && <small>{isLoading ? t.loading : t.sizesNote(showSize(data.sizeBytes))}</small>}
        <button type="button" onClick={reload}>
          {t.refresh}
        </button>
      </div>
      <Problem error={error} />
      <Table head={[t.prefix, t.keys, t.size, t.share]} empty={isLoading ? t.loading : t.noKeys}>
        {data?.prefixes.map((row) => (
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

/** It reads every revision, so it waits to be asked. */
function History(level: Level) {
  const [runs, setRuns] = useState(0);
  return (
    <section class="card" aria-label={t.historySizes}>
      <div class="bar">
        <h2 class="grow">{t.historySizes}</h2>
        <small>{t.historySizesNote}</small>
        <button type="button" onClick={() => setRuns(runs + 1)}>
          {t.measure}
        </button>
      </div>
      {runs > 0 && <HistoryTables key={runs} {...level} />}
    </section>
  );
}

function HistoryTables(level: Level) {
  const { data, error, isLoading } = useApi('history-sizes', {
    ...level,
    depth: 1,
    limit: TOP_ROWS_MAX,
    sortBy: 'bytes',
  });
  const table = (title: string, rows: readonly HistoryRow[] | undefined, separator: Binary) => (
    <Table head={[title, t.oldRevisions, t.size, t.share]} empty={isLoading ? t.loading : t.noKeys}>
      {rows?.map((row) => (
        <tr key={row.name}>
          <td>
            <GroupLink name={row.name} prefix={level.prefix} separator={separator} />
          </td>
          <td>{showNumber(row.revisions)}</td>
          <td>{showSize(row.historyBytes)}</td>
          <td>
            <Share part={row.historyBytes} whole={data?.historyBytes || 1} />
          </td>
        </tr>
      ))}
    </Table>
  );
  return (
    <>
      <Problem error={error} />
      {table(t.prefix, data?.prefixes, level.separator)}
      {table(t.rewrittenKey, data?.keys, '')}
    </>
  );
}
