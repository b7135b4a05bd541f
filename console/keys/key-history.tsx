// Shows the revisions of a key, what each changed, and the way to restore one.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { Binary, KeyRevision } from '../../server/console/api.ts';
import { showKey } from '../binary.ts';
import { type KeyValue, putKey, readKey } from '../gateway.ts';
import { Confirm } from '../parts/confirm.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { ValueDiff } from '../parts/value-diff.tsx';
import { ask } from '../requests.ts';
import { t } from '../texts/language.ts';
import { useQuery } from '../use-query.ts';

interface Props {
  readonly name: Binary;
  readonly current: KeyValue | null;
  readonly firstRevision: number;
  readonly isWritable: boolean;
}

const LATEST = Number.MAX_SAFE_INTEGER;

export function KeyHistory(props: Props): JSX.Element {
  const { name, current, firstRevision } = props;
  const [upTo, setUpTo] = useState(LATEST);
  const [chosen, setChosen] = useState<KeyRevision>();
  const query = useQuery([upTo, current?.modRevision, firstRevision], (signal) =>
    ask('history', { key: name, upTo }, signal),
  );
  const rows = query.data?.rows ?? [];
  const selected = chosen ?? rows[0];
  return (
    <>
      <Loaded query={query} />
      <ul class="revisions" aria-label={t.history}>
        {rows.map((row) => (
          <li key={row.revision}>
            <button
              type="button"
              class="choice"
              aria-current={row.revision === selected?.revision}
              onClick={() => setChosen(row)}
            >
              <span class="grow">
                {t.revision} {row.revision}
              </span>
              <span class={row.version === 0 ? 'badge bad' : 'badge'}>
                {[t.deleted, t.created][row.version] ?? t.modified}
              </span>
            </button>
          </li>
        ))}
      </ul>
      <div class="bar">
        {upTo !== LATEST && (
          <button type="button" onClick={() => setUpTo(LATEST)}>
            {t.newest}
          </button>
        )}
        {query.data?.hasMore && (
          <button type="button" onClick={() => setUpTo((rows.at(-1)?.revision ?? 1) - 1)}>
            {t.older}
          </button>
        )}
        {firstRevision > 1 && <small>{t.compactedBefore(firstRevision)}</small>}
      </div>
      {selected && <Revision key={selected.revision} {...props} revision={selected.revision} />}
    </>
  );
}

function Revision({
  name,
  current,
  firstRevision,
  isWritable,
  revision,
}: Props & { revision: number }): JSX.Element {
  // The key as it was at the click guards the write.
  const [replaced, setReplaced] = useState<KeyValue | null>();
  const query = useQuery(null, async (signal) => {
    // A value written before the compaction is readable only at the compaction's revision.
    const read = (at: number): Promise<KeyValue | null> =>
      readKey(name, Math.max(at, firstRevision), signal);
    return { before: await read(revision - 1), after: await read(revision) };
  });
  if (query.data === undefined) return <Loaded query={query} />;
  const { before, after } = query.data;
  return (
    <>
      <ValueDiff before={before?.value} after={after?.value} />
      {isWritable && after && after.value !== current?.value && (
        <button type="button" onClick={() => setReplaced(current)}>
          {t.restoreRevision}
        </button>
      )}
      {after && replaced !== undefined && (
        <Confirm
          verb={t.restore}
          question={t.askRestore(showKey(name), after.modRevision)}
          act={(_, closed) => putKey(name, after.value, replaced, closed)}
          onClose={() => setReplaced(undefined)}
        >
          <ValueDiff before={replaced?.value} after={after.value} />
        </Confirm>
      )}
    </>
  );
}
