// A button that opens a dialog with fields, and makes one change when the dialog is confirmed.
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { Confirm } from '../parts/confirm.tsx';
import { Field } from '../parts/fields.tsx';
import { t } from '../texts/language.ts';

interface Props {
  readonly label: string;
  /** The user, role or prefix that is changed. */
  readonly subject?: string;
  /** Labels the confirming button; Save by default. */
  readonly verb?: string;
  readonly act: (field: (name: string) => string) => Promise<void>;
  readonly onDone: () => void;
  readonly children?: ComponentChildren;
}

export function Action({
  label,
  subject,
  verb = t.save,
  act,
  onDone,
  children,
}: Props): JSX.Element {
  // The fields keep the values that they opened with, whatever is loaded meanwhile.
  const [open, setOpen] = useState<{ fields: ComponentChildren }>();
  const question = subject === undefined ? label : `${label}: ${subject}`;
  return (
    <>
      <button type="button" aria-label={question} onClick={() => setOpen({ fields: children })}>
        {label}
      </button>
      {open && (
        <Confirm
          verb={verb}
          question={question}
          act={(form) => act((name) => String(form.get(name) ?? '')).then(onDone)}
          onClose={() => setOpen(undefined)}
        >
          {open.fields}
        </Confirm>
      )}
    </>
  );
}

/** A whole number; empty means that no limit is set. */
export function LimitField({
  label,
  name,
  value,
}: {
  label: string;
  name: string;
  value: number;
}): JSX.Element {
  return (
    <Field label={label}>
      <input
        name={name}
        type="number"
        min={1}
        max={Number.MAX_SAFE_INTEGER}
        placeholder={t.notSet}
        defaultValue={value === 0 ? '' : String(value)}
      />
    </Field>
  );
}
