// The search in keys and values. The query is in the address, so Back returns to the results.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { SearchQuery, SearchResult } from '../../server/console/api.ts';
import { SEARCH_HITS_MAX } from '../../server/console/limits.ts';
import { maybeText, parseKey, showKey } from '../binary.ts';
import { showNumber } from '../format.ts';
import { KeyLink, Table } from '../parts/display.tsx';
import { Field } from '../parts/fields.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { ask } from '../requests.ts';
import { setParams, type ViewProps } from '../route.ts';
import { t } from '../texts/language.ts';
import { useQuery } from '../use-query.ts';

export function Search({
  params: { prefix = '', text = '', values = '' },
}: ViewProps): JSX.Element {
  const [round, setRound] = useState(0);
  const [canceled, setCanceled] = useState<string>();
  const query = { prefix, text, inValues: values !== '' };
  const id = JSON.stringify([query, round]);
  const onSubmit = (event: Event & { currentTarget: HTMLFormElement }): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    const field = (name: string): string => parseKey(String(form.get(name) ?? ''));
    setParams({ text: field('text'), prefix: field('prefix'), values: field('values') });
    setRound(round + 1);
  };
  return (
    <>
      <form class="bar" onSubmit={onSubmit}>
        <Field label={t.contains}>
          <input name="text" required spellcheck={false} defaultValue={showKey(text)} />
        </Field>
        <Field label={t.prefix}>
          <input name="prefix" spellcheck={false} defaultValue={showKey(prefix)} />
        </Field>
        <label class="check">
          <input name="values" type="checkbox" defaultChecked={query.inValues} /> {t.inValues}
        </label>
        <button type="submit">{t.search}</button>
      </form>
      <div class="card">
        {text === '' || canceled === id ? (
          <p class="empty">{text === '' ? t.searchHint : t.searchCanceled}</p>
        ) : (
          <Results key={id} query={query} onCancel={() => setCanceled(id)} />
        )}
      </div>
    </>
  );
}

/** Sends short requests until there is a page of matches or no key is left. */
async function searchPage(
  query: SearchQuery,
  onProgress: (sum: SearchResult | undefined) => void,
  signal: AbortSignal,
): Promise<SearchResult> {
  let sum: SearchResult = { hits: [], keyCount: 0, totalKeys: 0, next: query.from };
  onProgress(undefined);
  while (sum.next !== undefined && sum.hits.length < SEARCH_HITS_MAX) {
    const part = await ask('search', { ...query, from: sum.next, isShort: true }, signal);
    sum = { ...part, hits: [...sum.hits, ...part.hits], keyCount: sum.keyCount + part.keyCount };
    onProgress(sum);
  }
  return sum;
}

/** Removing it aborts the request, which ends the member's scan. */
function Results({
  query,
  onCancel,
}: {
  query: Omit<SearchQuery, 'from'>;
  onCancel: () => void;
}): JSX.Element {
  const [from, setFrom] = useState('');
  const [progress, setProgress] = useState<SearchResult>();
  const page = useQuery(from, (signal) => searchPage({ ...query, from }, setProgress, signal));
  if (page.isLoading) {
    return (
      <div class="bar">
        <progress
          aria-label={t.search}
          {...(progress && { max: progress.totalKeys, value: progress.keyCount })}
        />
        <small role="status">
          {progress
            ? t.searching(
                showNumber(progress.hits.length),
                showNumber(progress.keyCount),
                showNumber(progress.totalKeys),
              )
            : t.loading}
        </small>
        <button type="button" onClick={onCancel}>
          {t.cancel}
        </button>
      </div>
    );
  }
  if (page.data === undefined) return <Loaded query={page} />;
  const { hits, keyCount, next } = page.data;
  return (
    <>
      <div class="bar">
        <small role="status">
          {t.searched(showNumber(hits.length), showNumber(keyCount))}{' '}
          {next !== undefined && t.searchStopped}
        </small>
        {next !== undefined && (
          <button type="button" onClick={() => setFrom(next)}>
            {t.searchOn}
          </button>
        )}
      </div>
      <Table head={query.inValues ? [t.key, t.inValue] : [t.key]} empty={t.noMatches}>
        {hits.map(({ key, excerpt = '' }) => (
          <tr key={key}>
            <td>
              <KeyLink name={key} />
            </td>
            {query.inValues && (
              <td>
                <code>{maybeText(excerpt) ?? showKey(excerpt)}</code>
              </td>
            )}
          </tr>
        ))}
      </Table>
    </>
  );
}
