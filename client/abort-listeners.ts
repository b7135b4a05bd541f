// Lets any number of watchers or streams end with one signal. Node.js walks a signal's listeners
// for each one that is added or removed, so they share one.

interface Shared {
  readonly listeners: Set<() => void>;
  readonly callAll: () => void;
}

const sharedOf = new WeakMap<AbortSignal, Shared>();

function createShared(): Shared {
  const listeners = new Set<() => void>();
  // Not every polyfill passes the signal as `this`.
  const callAll = (): void => {
    for (const listener of listeners) listener();
  };
  return { listeners, callAll };
}

/** Calls `listener` at the abort, or now if that is past. Returns the function that removes it. */
export function whenAborted(signal: AbortSignal, listener: () => void): () => void {
  const { listeners, callAll } = sharedOf.getOrInsertComputed(signal, createShared);
  listeners.add(listener);
  if (signal.aborted) listener();
  else if (listeners.size === 1) signal.addEventListener('abort', callAll);
  return () => {
    if (listeners.delete(listener) && listeners.size === 0) {
      signal.removeEventListener('abort', callAll);
    }
  };
}
