// The view of hot keys and size by prefix. The member counts requests only while it is open.

import type { Binary } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { showNumber, showSize } from '../format.ts';
import { HOT_COUNT_MS, POLL_MS, TOP_ROWS_MAX } from '../limits.ts';
import { KeyLink, Problem, Share, Table } from '../parts/display.tsx';
import { ParamField } from '../parts/fields.tsx';
import { linkTo, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useApi } from '../use-query.ts';
import { TenantCards } from './tenants.tsx';

export function Top({ session, mayEdit, params: { prefix = '', separator = '/' } }: ViewProps) {
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <ParamField name="separator" value={separator} />
      </div>
      <Sizes prefix={prefix} separator={separator} />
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

function Sizes({ prefix, separator }: { prefix: Binary; separator: Binary }) {
  const query = { prefix, separator, depth: 1, limit: TOP_ROWS_MAX };
  const { data, error, isLoading, reload } = useApi('sizes', query);
  const link = (name: Binary) =>
    separator !== '' && name !== prefix && name.endsWith(separator) ? (
      <a href={linkTo('top', { prefix: name, separator })}>
        <code>{showKey(name)}</code>
      </a>
    ) : (
      <KeyLink name={name} />
    );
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
            <td>{link(row.prefix)}</td>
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
