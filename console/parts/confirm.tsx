// The confirmation dialog before a change. The native dialog element traps and restores focus.

import type { ComponentChildren } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { POLL_MS } from '../limits.ts';
import { t } from '../texts/language.ts';
import { useSubmit } from '../use-query.ts';
import { Problem } from './display.tsx';

interface Props {
  readonly verb: string;
  readonly question: string;
  /** Undefined while there is nothing to confirm. The signal tells that the dialog has closed. */
  readonly act: ((form: FormData, closed: AbortSignal) => Promise<void>) | undefined;
  readonly children?: ComponentChildren;
  readonly onClose: () => void;
}

export function Confirm({ verb, question, act, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const form = useRef<HTMLFormElement>(null);
  const [closed] = useState(() => new AbortController());
  const close = (): void => dialog.current?.close();
  const { onSubmit, isBusy, error } = useSubmit(async () =>
    act?.(new FormData(form.current ?? undefined), closed.signal).then(close),
  );
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog
      ref={dialog}
      aria-label={question}
      onClose={() => {
        closed.abort();
        onClose();
      }}
    >
      <form ref={form} class="card" onSubmit={onSubmit}>
        <p>{question}</p>
        {children && (
          <div class="preview" tabIndex={0}>
            {children}
          </div>
        )}
        <Problem error={error} />
        {isBusy && <StillWaiting />}
        <div class="bar">
          <button type="button" onClick={close}>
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

function StillWaiting() {
  const [isLate, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), POLL_MS);
    return () => clearTimeout(timer);
  }, []);
  return isLate ? <p role="status">{t.stillWaiting}</p> : null;
}
