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
  const isChanged = latest !== undefined && latest?.modRevision !== seen?.modRevision;
  const replaced = isChanged ? latest : seen;
  const hasLostLease = opened?.lease !== undefined && replaced?.lease === undefined;
  const leaseWarning = hasLostLease && (replaced !== null || ttl === '') ? t.leaseLost : undefined;
  const save = async (value: Binary, signal: AbortSignal): Promise<void> => {
    await (seen !== null || ttl === ''
      ? putKey(key, value, seen, signal)
      : putExpiringKey(key, value, Number(ttl), signal));
    setParams({ key });
    close();
  };
  return (
    <>
      <form class="stack" onSubmit={onSubmit}>
        {opened === null && <NameField name={typedName} onName={setTypedName} />}
        {seen === null && <TtlField ttl={ttl} onTtl={setTtl} />}
        <ValueField
          name={key}
          original={opened?.value}
          typed={text}
          onTyped={setText}
          reader={reader}
        />
        {isChanged && (
          <>
            <p role="status">{t.changedMeanwhile}</p>
            <ValueDiff before={seen?.value} after={latest?.value} />
          </>
        )}
        <div class="stack pinned">
          <Problem error={error ?? leaseWarning} />
          <div class="bar">
            <button type="submit">{t.save}</button>
            <button type="button" onClick={close}>
              {t.cancel}
            </button>
            {isChanged && (
              <button type="button" class="warn" onClick={() => setSeen(latest)}>
                {t.allowOverwrite}
              </button>
            )}
          </div>
        </div>
      </form>
      {draft && (
        <ConfirmSave
          name={key}
          before={seen?.value}
          draft={draft}
          leaseWarning={leaseWarning}
          save={save}
          onClose={() => setDraft(undefined)}
        />
      )}
    </>
  );
}

interface SaveProps {
  readonly name: Binary;
  readonly before: Binary | undefined;
  readonly draft: Draft;
  readonly leaseWarning: string | undefined;
  readonly save: (value: Binary, signal: AbortSignal) => Promise<void>;
  readonly onClose: () => void;
}

function ConfirmSave({ name, before, draft, leaseWarning, save, onClose }: SaveProps): JSX.Element {
  return (
    <Confirm
      verb={draft.warning || leaseWarning ? t.saveAnyway : t.save}
      question={t.askSave(showKey(name))}
      act={(_, closed) => save(draft.value, closed)}
      onClose={onClose}
    >
      <Problem error={leaseWarning} />
      <Problem error={draft.warning} />
      {draft.value === before && <small>{t.sameValue}</small>}
      <ValueDiff before={before} after={draft.value} />
    </Confirm>
  );
}

function NameField({
  name,
  onName,
}: {
  name: string;
  onName: (typed: string) => void;
}): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  return (
    <Field label={t.key}>
      <input
        ref={input}
        required
        value={name}
        onInput={(event) => onName(event.currentTarget.value)}
      />
    </Field>
  );
}

function TtlField({ ttl, onTtl }: { ttl: string; onTtl: (typed: string) => void }): JSX.Element {
  return (
    <Field label={t.ttl}>
      <input
        type="number"
        min={1}
        placeholder={t.none}
        defaultValue={ttl}
        onInput={(event) => onTtl(event.currentTarget.value)}
      />
    </Field>
  );
}
