// Keeps the pages around the visible rows loaded, one request at a time.
import { useEffect, useState } from 'preact/hooks';
import { POLL_MS } from '../limits.ts';
import type { RowPages } from './row-pages.ts';

/**
 * Returns why the last page failed, while it is retried. A request is not aborted when the rows
 * move on: that would close its connection, at every frame of a drag.
 */
export function usePages(pages: RowPages, row: number): unknown {
  const [last, setLast] = useState<{ error?: unknown }>({});
  const [page] = pages.missingNear(row);
  const isMissing = page !== undefined;
  useEffect(() => {
    if (!isMissing) return undefined;
    const controller = new AbortController();
    const { signal } = controller;
    const load = (): void => {
      pages.load(page, signal).then(
        () => setLast({}),
        (error) => signal.aborted || setLast({ error }),
      );
    };
    setTimeout(load, last.error === undefined ? 0 : POLL_MS);
    return () => controller.abort();
  }, [pages, isMissing, last]);
  return isMissing ? last.error : undefined;
}
