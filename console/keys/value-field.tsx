// Holds the value that is being edited: its text, its syntax, and the editor that shows it.
import type { JSX, RefObject } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { encodeText, maybeText } from '../binary.ts';
import { indentJson, isJson } from '../json-text.ts';
import { VALIDATE_PAUSE_MS } from '../limits.ts';
import { Problem } from '../parts/display.tsx';
import { Field } from '../parts/fields.tsx';
import { t } from '../texts/language.ts';
import { useQuery } from '../use-query.ts';
import type { Editor, Syntax } from './editor.ts';
import { guessSyntax } from './syntax.ts';

/** The bytes to save, and what is wrong with their syntax. */
export interface Draft {
  readonly value: Binary;
  readonly warning: string | undefined;
}

interface Props {
  readonly name: Binary;
  /** Undefined for a new key. */
  readonly original: Binary | undefined;
  /** The text, if it has been changed. */
  readonly typed: string | undefined;
  readonly onTyped: (typed: string | undefined) => void;
  /** Receives the function that returns the draft, or throws for bad base64. */
  readonly reader: RefObject<(() => Draft) | null>;
}

const SYNTAXES = ['text', 'json', 'yaml'] as const;

export function ValueField({ name, original, typed, onTyped, reader }: Props): JSX.Element {
  const [opened] = useState(() => maybeText(original ?? ''));
  const isBase64 = opened === undefined;
  const [unchanged] = useState(() => opened ?? btoa(original ?? ''));
  const text = typed ?? unchanged;
  const setText = (next: string): void => onTyped(next === unchanged ? undefined : next);
  const [chosen, setChosen] = useState<Syntax | undefined>(isBase64 ? 'text' : undefined);
  const [warning, setWarning] = useState<string>();
  const syntax = chosen ?? guessSyntax(name, opened ?? '') ?? guessSyntax(name, text) ?? 'text';
  const label = isBase64 ? t.valueBase64 : t.value;
  const host = useRef<HTMLDivElement>(null);
  const { data: editor, error } = useQuery(null, async (signal) => {
    const module = await import('./editor.ts');
    if (signal.aborted || host.current === null) return undefined;
    const created = new module.Editor(host.current, text, setText);
    signal.addEventListener('abort', () => created.destroy());
    if (original !== undefined) created.focus();
    return created;
  });
  useLayoutEffect(() => editor?.configure(syntax, label), [editor, syntax, label]);
  useEffect(() => {
    const timer = setTimeout(() => setWarning(warningOf(editor, syntax)), VALIDATE_PAUSE_MS);
    return () => clearTimeout(timer);
  }, [editor, syntax, text]);
  reader.current = () => ({
    value: isBase64 ? decodeBase64(text) : encodeText(text),
    warning: warningOf(editor, syntax),
  });
  return (
    <>
      <div class="bar">
        <small class="grow">
          {label}
          {text.includes('\r\n') && ' · CRLF'}
        </small>
        {syntax === 'json' && (
          <button type="button" onClick={() => isJson(text) && editor?.replace(indentJson(text))}>
            {t.format}
          </button>
        )}
        {!isBase64 && (
          <Field label={t.syntax}>
            <select
              value={syntax}
              onChange={(event) => setChosen(SYNTAXES[event.currentTarget.selectedIndex])}
            >
              {SYNTAXES.map((one) => (
                <option key={one} value={one}>
                  {t[one]}
                </option>
              ))}
            </select>
          </Field>
        )}
      </div>
      <div ref={host} />
      <Problem error={error} />
      <div class="validation" role="status">
        {warning && <p class="problem warn">{warning}</p>}
      </div>
    </>
  );
}

function warningOf(editor: Editor | undefined, syntax: Syntax): string | undefined {
  const problem = editor?.problem(syntax);
  return problem && t.notValid(t[syntax], problem);
}

function decodeBase64(text: string): Binary {
  try {
    return atob(text);
  } catch (cause) {
    throw new Error(t.notBase64, { cause });
  }
}
