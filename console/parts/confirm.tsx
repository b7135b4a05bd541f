// Owns the question before something is destroyed. The browser's dialog holds and returns focus.
import { useLayoutEffect, useRef } from 'preact/hooks';
import { t } from '../texts/language.ts';
import { useSubmit } from '../use-query.ts';
import { Problem } from './display.tsx';

interface Props {
  readonly verb: string;
  readonly question: string;
  readonly act: () => Promise<void>;
  readonly onClose: () => void;
}

export function Confirm({ verb, question, act, onClose }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const close = (): void => dialog.current?.close();
  const { onSubmit, isBusy, error } = useSubmit(() => act().then(close));
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-label={question} onClose={onClose}>
      <form class="card" onSubmit={onSubmit}>
        <p>{question}</p>
        <Problem error={error} />
        <div class="bar">
          <button type="button" onClick={close}>
            {t.cancel}
          </button>
          <button type="submit" disabled={isBusy}>
            {verb}
          </button>
        </div>
      </form>
    </dialog>
  );
}
