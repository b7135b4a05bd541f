// Classifies the API server's refusal of a write, without importing operator/kube's error class.
import { messageOf } from '../../lib/base/message-of.ts';
import type { Refusal } from '../model/outcome.ts';

/** Undefined for a conflict: the observed state was stale, and the next round refreshes it. */
export function refusalOf(cause: unknown): Refusal | undefined {
  const is = (name: string): boolean => cause instanceof Error && Reflect.get(cause, name) === true;
  if (is('isConflict')) return undefined;
  const words: unknown = cause instanceof Error ? Reflect.get(cause, 'words') : undefined;
  const message = typeof words === 'string' ? words : messageOf(cause);
  return { message, isForeign: is('isForeign'), isFinal: is('isFinal') };
}
