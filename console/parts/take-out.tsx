// Takes data out of the page: to the clipboard, or to a file.
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { POLL_MS } from '../limits.ts';
import { t } from '../texts/language.ts';

export function CopyButton({ label, text }: { label: string; text: () => string }): JSX.Element {
  const [outcome, setOutcome] = useState<string>();
  const onClick = (): void => {
    void copy(text()).then((isCopied) => {
      setOutcome(isCopied ? t.copied : t.notCopied);
      setTimeout(() => setOutcome(undefined), POLL_MS);
    });
  };
  return (
    <button type="button" aria-live="polite" onClick={onClick}>
      {outcome ?? label}
    </button>
  );
}

async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    // Over plain HTTP, only localhost has the clipboard API.
    const fill = (event: ClipboardEvent): void => {
      event.clipboardData?.setData('text/plain', text);
      event.preventDefault();
    };
    document.addEventListener('copy', fill);
    const isCopied = document.execCommand('copy');
    document.removeEventListener('copy', fill);
    return isCopied;
  }
}

export function download(name: string, content: BlobPart): void {
  const link = document.createElement('a');
  link.download = name.replace(/[^\p{L}\p{N}.]+/gu, '-').replace(/^-|-(?=\.|$)/g, '');
  link.href = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), POLL_MS);
}
