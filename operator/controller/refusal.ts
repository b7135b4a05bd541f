// Owns reading what the API server meant by refusing a write, off errors whose class is the edge's.
import { messageOf } from '../../lib/base/message-of.ts';
import type { Refusal } from '../model/outcome.ts';

/** Undefined for a conflict: what was seen is old, and the next round sees better. */
export function refusalOf(cause: unknown): Refusal | undefined {
  const is = (name: string): boolean => cause instanceof Error && Reflect.get(cause, name) === true;
  if (is('isConflict')) return undefined;
  const words: unknown = cause instanceof Error ? Reflect.get(cause, 'words') : undefined;
  const message = typeof words === 'string' ? words : messageOf(cause);
  return { message, isForeign: is('isForeign'), isFinal: is('isFinal') };
}
