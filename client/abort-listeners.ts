// Lets any number of watchers or streams end with one signal. Node.js walks a signal's listeners
// for each one that is added or removed, so they share one.

const listenersOf = new WeakMap<AbortSignal, Set<() => void>>();

function callAll(this: AbortSignal): void {
  for (const listener of listenersOf.get(this) ?? []) listener();
}

/** Calls `listener` at the abort, or now if that is past. Returns the function that removes it. */
export function whenAborted(signal: AbortSignal, listener: () => void): () => void {
  const listeners = listenersOf.get(signal) ?? new Set();
  listenersOf.set(signal, listeners.add(listener));
  if (signal.aborted) listener();
  else if (listeners.size === 1) signal.addEventListener('abort', callAll);
  return () => {
    if (listeners.delete(listener) && listeners.size === 0) {
      signal.removeEventListener('abort', callAll);
    }
  };
}
