// The confirmation dialog before a change. The native dialog element traps and restores focus.

import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { t } from '../texts/language.ts';
import { useSubmit } from '../use-query.ts';
import { Problem } from './display.tsx';

interface Props {
  readonly verb: string;
  readonly question: string;
  /** Undefined while there is nothing to confirm. */
  readonly act: ((form: FormData) => Promise<void>) | undefined;
  readonly children?: ComponentChildren;
  readonly onClose: () => void;
}

export function Confirm({ verb, question, act, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const form = useRef<HTMLFormElement>(null);
  const close = (): void => dialog.current?.close();
  const { onSubmit, isBusy, error } = useSubmit(async () =>
    act?.(new FormData(form.current ?? undefined)).then(close),
  );
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog
      ref={dialog}
      aria-label={question}
      onClose={onClose}
      onCancel={(event) => isBusy && event.preventDefault()}
    >
      <form ref={form} class="card" onSubmit={onSubmit}>
        <p>{question}</p>
        {children && (
          <div class="preview" tabIndex={0}>
            {children}
          </div>
        )}
        <Problem error={error} isOfAction />
        <div class="bar">
          <button type="button" disabled={isBusy} onClick={close}>
            {t.cancel}
          </button>
          <button type="submit" disabled={isBusy || act === undefined}>
            {verb}
          </button>
        </div>
      </form>
    </dialog>
  );
}
