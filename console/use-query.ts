// Hooks for a component's requests: queries that reload when their inputs change, and form actions.

import { useEffect, useState } from 'preact/hooks';
import type { Api } from '../server/console/api.ts';
import { POLL_MS, POLL_OVERDUE_MS } from './limits.ts';
import { ask, Passing } from './requests.ts';

interface Outcome<Data> {
  /** Kept while the next response loads, and when a poll fails. */
  readonly data?: Data | undefined;
  readonly error?: unknown;
  /** When `data` arrived, if later polls have failed or are overdue. */
  readonly oldSinceMs?: number | undefined;
}

export interface Query<Data> extends Outcome<Data> {
  readonly isLoading: boolean;
  readonly reload: () => void;
}

/**
 * Loads whenever `inputs` differ as JSON, and again `pauseMs` after each answer while the tab is
 * visible. After a failure that may pass, it tries again. A request that is no longer wanted is
 * aborted, which ends the member's work on it.
 */
export function useQuery<Data>(
  inputs: unknown,
  load: (signal: AbortSignal) => Promise<Data>,
  pauseMs?: number,
): Query<Data> {
  const [round, setRound] = useState(0);
  const [outcome, setOutcome] = useState<Outcome<Data> & { id?: string }>({});
  const id = JSON.stringify([inputs, round]);
  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    let data: Data | undefined;
    let oldSinceMs: number | undefined;
    const markOld = (): void => {
      if (!signal.aborted && data !== undefined) setOutcome({ id, data, oldSinceMs });
    };
    const run = async (): Promise<void> => {
      // A hung member neither answers nor fails.
      const overdue = setTimeout(markOld, POLL_OVERDUE_MS);
      let nextMs = pauseMs;
      try {
        data = await load(signal);
        oldSinceMs = Date.now();
        if (!signal.aborted) setOutcome({ id, data });
      } catch (error) {
        if (!signal.aborted) setOutcome({ id, data, error, oldSinceMs });
        if (error instanceof Passing) nextMs ??= POLL_MS;
      }
      clearTimeout(overdue);
      // A hidden tab gets no frames.
      if (nextMs !== undefined) setTimeout(() => requestAnimationFrame(start), nextMs);
    };
    const start = (): void => {
      if (!signal.aborted) void run();
    };
    start();
    return () => controller.abort();
  }, [id, pauseMs]);
  return { ...outcome, isLoading: outcome.id !== id, reload: () => setRound((last) => last + 1) };
}

/** Without the answer to earlier inputs, where that would mislead. */
export function settled<Data>(query: Query<Data>): Query<Data> {
  return query.isLoading ? { isLoading: true, reload: query.reload } : query;
}

export function useApi<Path extends keyof Api>(
  path: Path,
  request: Api[Path][0],
  pauseMs?: number,
): Query<Api[Path][1]> {
  return useQuery([path, request], (signal) => ask(path, request, signal), pauseMs);
}

/** Runs a form's action on submit, and tracks its progress and error. */
export function useSubmit(act: () => Promise<void>) {
  const [state, setState] = useState<{ isBusy: boolean; error?: unknown }>({ isBusy: false });
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    setState({ isBusy: true });
    act().then(
      () => setState({ isBusy: false }),
      (error) => setState({ isBusy: false, error }),
    );
  };
  return { ...state, onSubmit };
}
