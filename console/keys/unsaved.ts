// Keeps what was typed into an editor until it is saved or canceled, while other keys, revisions,
// views or the sign-in form are shown. It is kept in memory only, since values may be secrets.
import type { Binary } from '../../server/console/api.ts';
import type { KeyValue } from '../gateway.ts';

export interface Unsaved {
  /** The key as it was when the editor opened; null for a new key. */
  readonly opened: KeyValue | null;
  readonly typedName: string;
  readonly ttl: string;
  /** Undefined if the value has not been changed. */
  readonly text: string | undefined;
}

/** Stands for the key that is being created. No real key is empty. */
export const NEW_KEY: Binary = '';

export const unsaved: Map<Binary, Unsaved> = new Map();

let owner = '';

/** One user never sees the text of another. The name is empty while authentication is off. */
export function keepUnsavedFor(user: string): void {
  if (user === '') return;
  if (owner !== '' && owner !== user) unsaved.clear();
  owner = user;
}

/** Makes the browser ask before the tab is closed or reloaded. */
export function guardUnsaved(): void {
  addEventListener('beforeunload', (event) => {
    if (unsaved.size > 0) event.preventDefault();
  });
}
