// Owns the form that creates or changes a key. When someone else changes the key meanwhile, saving
// fails until the user has looked at that change; what they typed stays.
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { encodeText, maybeText, parseKey, showKey } from '../binary.ts';
import { type KeyValue, putKey } from '../gateway.ts';
import { Problem } from '../parts/display.tsx';
import { Field } from '../parts/fields.tsx';
import { ValueDiff } from '../parts/value-diff.tsx';
import { setParams } from '../route.ts';
import { t } from '../texts/language.ts';
import { useSubmit } from '../use-query.ts';

interface Props {
  readonly name: Binary;
  /** Null for a new key, of which `name` is the start. */
  readonly opened: KeyValue | null;
  readonly latest?: KeyValue | null | undefined;
  readonly onDone: () => void;
}

export function KeyEditor({ name, opened, latest, onDone }: Props) {
  const [{ isBase64, text }, setDraft] = useState(() => draftOf(opened?.value ?? ''));
  const [typedName, setTypedName] = useState(showKey(name));
  const [seen, setSeen] = useState(opened);
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>('input, textarea')?.focus(), []);
  const { onSubmit, isBusy, error } = useSubmit(async () => {
    const key = opened?.key ?? parseKey(typedName);
    await putKey(key, isBase64 ? decodeBase64(text) : encodeText(text), seen);
    setParams({ key });
    onDone();
  });
  return (
    <form class="card" ref={form} onSubmit={onSubmit}>
      {opened === null && (
        <Field label={t.key}>
          <input
            required
            value={typedName}
            onInput={(event) => setTypedName(event.currentTarget.value)}
          />
        </Field>
      )}
      <Field label={isBase64 ? t.valueBase64 : t.value}>
        <textarea
          rows={10}
          spellcheck={false}
          value={text}
          onInput={(event) => setDraft({ isBase64, text: event.currentTarget.value })}
        />
      </Field>
      <Problem error={error} />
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
        <button type="submit" disabled={isBusy}>
          {t.save}
        </button>
        <button type="button" onClick={onDone}>
          {t.cancel}
        </button>
      </div>
    </form>
  );
}

/** A text area would turn carriage returns into line feeds. */
function draftOf(value: Binary) {
  const text = value.includes('\r') ? undefined : maybeText(value);
  return { isBase64: text === undefined, text: text ?? btoa(value) };
}

function decodeBase64(text: string): Binary {
  try {
    return atob(text);
  } catch (cause) {
    throw new Error(t.notBase64, { cause });
  }
}
