// The form that creates or changes a key. If someone else changes the key meanwhile, saving fails
// until the user has reviewed that change. The typed text is kept.

import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { parseKey, showKey } from '../binary.ts';
import { type KeyValue, putExpiringKey, putKey } from '../gateway.ts';
import { Confirm } from '../parts/confirm.tsx';
import { Problem } from '../parts/display.tsx';
import { Field } from '../parts/fields.tsx';
import { ValueDiff } from '../parts/value-diff.tsx';
import { setParams } from '../route.ts';
import { t } from '../texts/language.ts';
import { useSubmit } from '../use-query.ts';
import { NEW_KEY, unsaved } from './unsaved.ts';
import { type Draft, ValueField } from './value-field.tsx';

interface Props {
  readonly name: Binary;
  /** Null for a new key; `name` is then its suggested prefix. */
  readonly opened: KeyValue | null;
  readonly latest?: KeyValue | null | undefined;
  readonly onDone: () => void;
}

export function KeyEditor({ name, opened, latest, onDone }: Props) {
  const id = opened?.key ?? NEW_KEY;
  const kept = unsaved.get(id);
  const [suggestedName] = useState(showKey(name));
  const [typedName, setTypedName] = useState(kept?.typedName ?? suggestedName);
  const [ttl, setTtl] = useState(kept?.ttl ?? '');
  const [text, setText] = useState(kept?.text);
  useLayoutEffect(() => {
    if (text === undefined && ttl === '' && typedName === suggestedName) unsaved.delete(id);
    else unsaved.set(id, { opened, typedName, ttl, text });
  }, [typedName, ttl, text]);
  const close = (): void => {
    unsaved.delete(id);
    onDone();
  };
  const [seen, setSeen] = useState(opened);
  const [draft, setDraft] = useState<Draft>();
  const reader = useRef<() => Draft>(null);
  const key = opened?.key ?? parseKey(typedName);
  const { onSubmit, error } = useSubmit(async () => setDraft(reader.current?.()));
  const save = async (value: Binary, signal: AbortSignal): Promise<void> => {
    await (ttl === ''
      ? putKey(key, value, seen, signal)
      : putExpiringKey(key, value, Number(ttl), signal));
    setParams({ key });
    close();
  };
  return (
    <>
      <form class="stack" onSubmit={onSubmit}>
        {opened === null && (
          <NewKeyFields name={typedName} ttl={ttl} onName={setTypedName} onTtl={setTtl} />
        )}
        <ValueField
          name={key}
          original={opened?.value}
          typed={text}
          onTyped={setText}
          reader={reader}
        />
        <Problem error={error} isOfAction />
        {latest !== undefined && latest?.modRevision !== seen?.modRevision && (
          <>
            <p role="status">{t.changedMeanwhile}</p>
            <ValueDiff before={seen?.value} after={latest?.value} />
            <button type="button" onClick={() => setSeen(latest)}>
              {t.allowOverwrite}
            </button>
          </>
        )}
        <div class="bar">
          <button type="submit">{t.save}</button>
          <button type="button" onClick={close}>
            {t.cancel}
          </button>
        </div>
      </form>
      {draft && (
        <Confirm
          verb={draft.warning ? t.saveAnyway : t.save}
          question={t.askSave(showKey(key))}
          act={(_, closed) => save(draft.value, closed)}
          onClose={() => setDraft(undefined)}
        >
          <Problem error={draft.warning} />
          {draft.value === seen?.value && <small>{t.sameValue}</small>}
          <ValueDiff before={seen?.value} after={draft.value} />
        </Confirm>
      )}
    </>
  );
}

interface NewKeyProps {
  readonly name: string;
  readonly ttl: string;
  readonly onName: (typed: string) => void;
  readonly onTtl: (typed: string) => void;
}

function NewKeyFields({ name, ttl, onName, onTtl }: NewKeyProps): JSX.Element {
  const first = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => first.current?.focus(), []);
  return (
    <>
      <Field label={t.key}>
        <input
          ref={first}
          required
          value={name}
          onInput={(event) => onName(event.currentTarget.value)}
        />
      </Field>
      <Field label={t.ttl}>
        <input
          type="number"
          min={1}
          placeholder={t.none}
          defaultValue={ttl}
          onInput={(event) => onTtl(event.currentTarget.value)}
        />
      </Field>
    </>
  );
}
