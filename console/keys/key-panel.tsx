// Shows one key's value and revisions, with buttons to edit or delete it.

import { useMemo, useState } from 'preact/hooks';
import type { Binary, Session } from '../../server/console/api.ts';
import { contains } from '../../server/console/intervals.ts';
import { maybeText, showKey, toBytes } from '../binary.ts';
import { showLease, showSize } from '../format.ts';
import { deleteKey, type KeyValue, readKey } from '../gateway.ts';
import { POLL_MS } from '../limits.ts';
import { Confirm } from '../parts/confirm.tsx';
import { Facts } from '../parts/display.tsx';
import { Loaded } from '../parts/loaded.tsx';
import { CopyButton, download } from '../parts/take-out.tsx';
import { linkToChange } from '../route.ts';
import { t } from '../texts/language.ts';
import { useQuery } from '../use-query.ts';
import { showValue } from '../value.ts';
import { KeyEditor } from './key-editor.tsx';
import { KeyHistory } from './key-history.tsx';
import { unsaved } from './unsaved.ts';
import { ValueView } from './value-view.tsx';

interface Props {
  readonly name: Binary;
  /** Undefined for the latest. */
  readonly revision: number | undefined;
  readonly session: Session;
  readonly mayEdit: boolean;
}

export function KeyPanel({ name, revision, session, mayEdit }: Props) {
  const load = (signal: AbortSignal) => readKey(name, revision ?? 0, signal);
  const query = useQuery(revision, load, revision ? undefined : POLL_MS);
  const { data, reload } = query;
  // The key as it was at the click guards the change, whatever is loaded meanwhile.
  const [edited, setEdited] = useState(unsaved.get(name)?.opened ?? undefined);
  const [deleted, setDeleted] = useState<KeyValue>();
  const [isHistory, setHistory] = useState(false);
  const finish = (): void => {
    setEdited(undefined);
    setDeleted(undefined);
    reload();
  };
  const isWritable = mayEdit && contains(session.write, name);
  // The editor outlasts the permission, so that its text can still be copied.
  const isEditing = mayEdit && edited !== undefined;
  return (
    <>
      <div class="bar">
        <h2 class="grow">{showKey(name)}</h2>
        {!isEditing && (
          <button type="button" aria-pressed={isHistory} onClick={() => setHistory(!isHistory)}>
            {t.history}
          </button>
        )}
        {mayEdit && !isWritable && <small>{t.mayOnlyReadKey}</small>}
        {data && isWritable && !isEditing && (
          <>
            <button type="button" onClick={() => setEdited(data)}>
              {t.edit}
            </button>
            <button type="button" class="bad" onClick={() => setDeleted(data)}>
              {t.delete}
            </button>
          </>
        )}
      </div>
      <Loaded query={query} />
      {isEditing && <KeyEditor name={name} opened={edited} latest={data} onDone={finish} />}
      {!isEditing && isHistory && data !== undefined && (
        <KeyHistory
          name={name}
          current={data}
          firstRevision={session.firstRevision}
          isWritable={isWritable}
        />
      )}
      {!isEditing && !isHistory && data && (
        <Details kv={data} firstRevision={session.firstRevision} />
      )}
      {data === null && !isHistory && <p class="empty">{t.noSuchKey}</p>}
      {deleted && (
        <Confirm
          verb={t.delete}
          question={t.askDelete(showKey(name))}
          act={(_, closed) => deleteKey(deleted, closed)}
          onClose={finish}
        />
      )}
    </>
  );
}

function Details({ kv, firstRevision }: { kv: KeyValue; firstRevision: number }) {
  const { key, value, modRevision } = kv;
  const { format, text } = useMemo(() => showValue(value), [value]);
  const plain = useMemo(() => maybeText(value), [value]);
  const facts = {
    [t.createRevision]: kv.createRevision,
    [t.modRevision]: modRevision,
    [t.version]: kv.version,
    [t.size]: showSize(value.length),
    [t.lease]: kv.lease === undefined ? t.none : showLease(kv.lease),
  };
  return (
    <>
      <Facts facts={facts} />
      <div class="bar">
        <span class="badge info">{t[format]}</span>
        {modRevision > firstRevision && <a href={linkToChange(key, modRevision)}>{t.lastChange}</a>}
      </div>
      <div class="bar">
        <CopyButton label={t.copyKey} text={() => maybeText(key) ?? showKey(key)} />
        <CopyButton
          label={plain === undefined ? t.copyBase64 : t.copyValue}
          text={() => plain ?? btoa(value)}
        />
        <button type="button" onClick={() => download(showKey(key), toBytes(value))}>
          {t.download}
        </button>
      </div>
      <ValueView name={key} format={format} text={text} />
    </>
  );
}
