// The view that compares two revisions: the keys that differ, and a diff of the selected one.
import { useState } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { readKey } from '../gateway.ts';
import { ParamField, RevisionField } from '../parts/fields.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { ValueDiff } from '../parts/value-diff.tsx';
import { linkTo, setParams, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { settled, useApi, useQuery } from '../use-query.ts';

const TONES = { created: 'good', modified: 'info', deleted: 'bad' };

export function Compare({ params, session }: ViewProps) {
  const [opened] = useState(session);
  const { prefix = '' } = params;
  const from = Number(params.from ?? opened.firstRevision);
  const to = Number(params.to ?? opened.revision);
  const query = settled(useApi('changes', { prefix, from, to }));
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
      <div class="split">
        <div class="card">
          <Loaded query={query}>
            {({ rows, hasMore }) => (
              <>
                <ul>
                  {rows.map(({ key, kind }) => (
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
                {rows.length === 0 && <p class="empty">{t.noChanges}</p>}
                {hasMore && <small>{t.hasMore}</small>}
              </>
            )}
          </Loaded>
        </div>
        <section class="card" aria-label={t.details} tabIndex={0}>
          {params.key ? (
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
  const query = useQuery([name, revisions], (signal) =>
    Promise.all(revisions.map((revision) => readKey(name, revision, signal))),
  );
  return (
    <>
      <h2>{showKey(name)}</h2>
      <Loaded query={settled(query)}>
        {([before, after]) => <ValueDiff before={before?.value} after={after?.value} />}
      </Loaded>
    </>
  );
}
