// Keeps the current view in the URL, as #view?name=value, so that links and the Back button work.
import { useEffect, useState } from 'preact/hooks';
import type { Session } from '../server/console/api.ts';
import { parseKey, showKey } from './binary.ts';

export type Params = Readonly<
  Partial<
    Record<
      'prefix' | 'separator' | 'key' | 'from' | 'to' | 'user' | 'role' | 'text' | 'values',
      string
    >
  >
>;

/** The properties of every view. */
export interface ViewProps {
  readonly params: Params;
  readonly session: Session;
  /** The switch that ends read-only mode. */
  readonly mayEdit: boolean;
}

/** These hold bytes, which a link spells as the page shows them. */
const BINARY_PARAMS: readonly string[] = ['prefix', 'separator', 'key', 'text'];

function converted(entries: [string, string][], convert: (value: string) => string): Params {
  return Object.fromEntries(
    entries.map(([name, value]) => [name, BINARY_PARAMS.includes(name) ? convert(value) : value]),
  );
}

function currentRoute(): { view: string; params: Params } {
  const [view = '', ...query] = location.hash.slice(1).split('?');
  return { view, params: converted([...new URLSearchParams(query.join('?'))], parseKey) };
}

export function useRoute() {
  const [route, setRoute] = useState(currentRoute);
  useEffect(() => {
    const update = (): void => setRoute(currentRoute());
    update();
    addEventListener('hashchange', update);
    return () => removeEventListener('hashchange', update);
  }, []);
  return route;
}

export function linkTo(view: string, params: Params): string {
  return `#${view}?${new URLSearchParams(converted(Object.entries(params), showKey))}`;
}

/** Stays in the view, and keeps its other parameters. */
export function setParams(changed: Params): void {
  const { view, params } = currentRoute();
  location.hash = linkTo(view, { ...params, ...changed });
}

/** A link to the change that a revision made to a key. */
export function linkToChange(key: string, revision: number): string {
  return linkTo('compare', { key, from: `${revision - 1}`, to: `${revision}` });
}
