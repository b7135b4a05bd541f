// A button that opens a dialog with fields, and makes one change when the dialog is confirmed.
import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { maybeAmount } from '../../lib/base/amount.ts';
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
  /** Why it cannot be done. The dialog shows this in place of its fields. */
  readonly refusal?: string | undefined;
  readonly onDone: () => void;
  readonly children?: ComponentChildren;
}

export function Action({
  label,
  subject,
  verb = t.save,
  act,
  refusal,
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
          act={
            refusal === undefined
              ? (form) => act((name) => String(form.get(name) ?? '')).then(onDone)
              : undefined
          }
          onClose={() => setOpen(undefined)}
        >
          {refusal === undefined ? open.fields : <p>{refusal}</p>}
        </Confirm>
      )}
    </>
  );
}

/** What was typed into a LimitField; undefined if it is empty. Throws for anything unreadable. */
export function limitOf(label: string, typed: string): number | undefined {
  if (typed.trim() === '') return undefined;
  const amount = maybeAmount(typed.trim());
  if (amount === undefined) throw new Error(t.notAnAmount(label, typed));
  return amount;
}

/** An amount as etcdctl takes it; empty means that no limit is set. */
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
        autocomplete="off"
        spellcheck={false}
        placeholder={t.notSet}
        defaultValue={value === 0 ? '' : String(value)}
      />
    </Field>
  );
}
