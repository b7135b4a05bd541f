// Keeps the pages around the visible rows loaded, one request at a time.
import { useEffect, useState } from 'preact/hooks';
import { POLL_MS } from '../limits.ts';
import type { Query } from '../use-query.ts';
import type { RowPages } from './row-pages.ts';

/**
 * The result has the error of the last page, while that is retried. A request is not aborted when
 * the rows move on: that would close its connection, at every frame of a drag.
 */
export function usePages(pages: RowPages, row: number): Query<RowPages> {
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
  const error = isMissing ? last.error : undefined;
  return { data: pages, error, isLoading: isMissing, reload: () => setLast({}) };
}
