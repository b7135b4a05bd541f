// The one form in which every view shows that a query is loading or has failed.
import { type ComponentChildren, type Context, createContext, type JSX } from 'preact';
import { useContext } from 'preact/hooks';
import { messageOf } from '../../lib/base/message-of.ts';
import { Passing } from '../requests.ts';
import { t } from '../texts/language.ts';
import type { Query } from '../use-query.ts';

/** True below a banner which says that everything shown is old. */
export const IsOutageShown: Context<boolean> = createContext(false);

interface Props<Data> {
  readonly query: Query<Data>;
  /** Only called with an answer, so that a failure never reads as "nothing found". */
  readonly children?: (data: Data) => ComponentChildren;
}

export function Loaded<Data>({ query, children }: Props<Data>): JSX.Element {
  const { data, error, reload } = query;
  const isPassing = error instanceof Passing;
  const isRepeated = useContext(IsOutageShown) && isPassing && data !== undefined;
  return (
    <>
      {error !== undefined && !isRepeated && (
        <p class="problem bad bar" role="alert">
          <span class="grow">{t.couldNotLoad(messageOf(error))}</span>
          {isPassing ? (
            t.retrying
          ) : (
            <button type="button" onClick={reload}>
              {t.retry}
            </button>
          )}
        </p>
      )}
      {error === undefined && data === undefined && <p class="empty">{t.loading}</p>}
      {data !== undefined && children?.(data)}
    </>
  );
}
