// AbortSignal.any for sources that live long. Node.js 20 keeps a weak reference in each source for
// every signal made from it and never removes one: 60 bytes each, and an error after 16 million.
// Later versions remove them, and this finds nothing to do.

import { SIGNAL_REFERENCES_MIN } from './limits.ts';

type References = Set<WeakRef<AbortSignal>>;

/** The size of each set after it was last pruned. */
const prunedSizes: WeakMap<References, number> = new WeakMap();

export function anySignal(sources: AbortSignal[]): AbortSignal {
  const signal = AbortSignal.any(sources);
  // Not `sources`: a combined source stands for its own sources.
  for (const source of referencesOf(signal, 'kSourceSignals') ?? []) {
    const made = referencesOf(source.deref(), 'kDependantSignals');
    if (made === undefined) continue;
    if (made.size < SIGNAL_REFERENCES_MIN + 2 * (prunedSizes.get(made) ?? 0)) continue;
    for (const reference of made) if (reference.deref() === undefined) made.delete(reference);
    prunedSizes.set(made, made.size);
  }
  return signal;
}

function referencesOf(signal: AbortSignal | undefined, name: string): References | undefined {
  if (signal === undefined || !process.versions.node.startsWith('20.')) return undefined;
  const key = Object.getOwnPropertySymbols(signal).find(({ description }) => description === name);
  return key && Reflect.get(signal, key);
}
