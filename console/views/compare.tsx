// The view that compares two revisions: the keys that differ, and a diff of the selected one.
import { useState } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { readKey } from '../gateway.ts';
import { Problem } from '../parts/display.tsx';
import { ParamField, RevisionField } from '../parts/fields.tsx';
import { ValueDiff } from '../parts/value-diff.tsx';
import { linkTo, setParams, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useApi, useQuery } from '../use-query.ts';

const TONES = { created: 'good', modified: 'info', deleted: 'bad' };

export function Compare({ params, session }: ViewProps) {
  const [opened] = useState(session);
  const { prefix = '' } = params;
  const from = Number(params.from ?? opened.firstRevision);
  const to = Number(params.to ?? opened.revision);
  const { data, error, isLoading } = useApi('changes', { prefix, from, to });
  const bounds = { min: session.firstRevision, max: session.revision };
  return (
    <>
      <div class="bar">
        <ParamField name="prefix" value={prefix} />
        <RevisionField
          label={t.from}
          value={from}
          {...bounds}
          onChange={(value) => setParams({ from: `${value}` })}
        />
        <RevisionField
          label={t.to}
          value={to}
          {...bounds}
          onChange={(value) => setParams({ to: `${value}` })}
        />
      </div>
      <Problem error={error} />
      <div class="split">
        <div class="card">
          <ul>
            {data?.rows.map(({ key, kind }) => (
              <li key={key}>
                <a
                  class="choice"
                  href={linkTo('compare', { ...params, key })}
                  aria-current={key === params.key}
                >
                  <code class="grow">{showKey(key)}</code>
                  <span class={`badge ${TONES[kind]}`}>{t[kind]}</span>
                </a>
              </li>
            ))}
          </ul>
          {isLoading && <small>{t.loading}</small>}
          {data?.rows.length === 0 && <p class="empty">{t.noChanges}</p>}
          {data?.hasMore && <small>{t.hasMore}</small>}
        </div>
        <section class="card" aria-label={t.details} tabIndex={0}>
          {params.key && data ? (
            <KeyDiff name={params.key} revisions={[from, to]} />
          ) : (
            <p class="empty">{t.selectKey}</p>
          )}
        </section>
      </div>
    </>
  );
}

function KeyDiff({ name, revisions }: { name: Binary; revisions: readonly number[] }) {
  const { data, error, isLoading } = useQuery([name, revisions], (signal) =>
    Promise.all(revisions.map((revision) => readKey(name, revision, signal))),
  );
  return (
    <>
      <h2>{showKey(name)}</h2>
      <Problem error={error} />
      {data && !isLoading && <ValueDiff before={data[0]?.value} after={data[1]?.value} />}
    </>
  );
}
