// Owns the address of what is shown, #view?name=value: links can be shared, and Back works.
import { useEffect, useState } from 'preact/hooks';
import type { Session } from '../server/console/api.ts';

export type Params = Readonly<
  Partial<
    Record<
      'prefix' | 'separator' | 'key' | 'from' | 'to' | 'user' | 'role' | 'text' | 'values',
      string
    >
  >
>;

/** What every view is given. */
export interface ViewProps {
  readonly params: Params;
  readonly session: Session;
  /** The switch that ends read-only mode. */
  readonly mayEdit: boolean;
}

function currentRoute(): { view: string; params: Params } {
  const [view = '', query] = location.hash.slice(1).split('?');
  return { view, params: Object.fromEntries(new URLSearchParams(query)) };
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
  return `#${view}?${new URLSearchParams(params)}`;
}

/** Stays in the view, and keeps its other parameters. */
export function setParams(changed: Params): void {
  const { view, params } = currentRoute();
  location.hash = linkTo(view, { ...params, ...changed });
}

/** What a revision did to a key. */
export function linkToChange(key: string, revision: number): string {
  return linkTo('compare', { key, from: `${revision - 1}`, to: `${revision}` });
}
