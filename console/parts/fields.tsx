// Labeled input fields.
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Binary } from '../../server/console/api.ts';
import { parseKey, showKey } from '../binary.ts';
import { setParams } from '../route.ts';
import { t } from '../texts/language.ts';

export function Field({ label, children }: { label: string; children: ComponentChildren }) {
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: the control is among the children.
    <label class="field">
      <small>{label}</small>
      {children}
    </label>
  );
}

/** Properties of an input that keeps what is typed, whatever `value` does, until Enter or Tab. */
function useDraft(value: string, commit: (typed: string) => void) {
  const [draft, setDraft] = useState<string>();
  type InputEvent = { currentTarget: HTMLInputElement };
  return {
    value: draft ?? value,
    onInput: ({ currentTarget }: InputEvent) => setDraft(currentTarget.value),
    onChange: ({ currentTarget }: InputEvent) => {
      commit(currentTarget.value);
      setDraft(undefined);
    },
  };
}

/** An input for bytes that is bound to a parameter of the URL. */
export function ParamField({ name, value }: { name: 'prefix' | 'separator'; value: Binary }) {
  const draft = useDraft(showKey(value), (typed) => setParams({ [name]: parseKey(typed) }));
  return (
    <Field label={t[name]}>
      <input size={name === 'prefix' ? 24 : 4} spellcheck={false} {...draft} />
    </Field>
  );
}

interface RevisionProps {
  readonly label: string;
  readonly value: number;
  readonly min: number;
  readonly max: number;
  readonly onChange: (revision: number) => void;
}

/** A slider, and a box for the exact number. */
export function RevisionField({ label, value, min, max, onChange }: RevisionProps) {
  const draft = useDraft(String(value), (typed) =>
    onChange(Math.min(Math.max(Math.trunc(Number(typed)), min), max)),
  );
  return (
    <div class="bar revision">
      <Field label={label}>
        <input type="number" min={min} max={max} {...draft} />
      </Field>
      <input type="range" class="grow" aria-label={label} min={min} max={max} {...draft} />
    </div>
  );
}
