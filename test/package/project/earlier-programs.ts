// Programs that compiled with an earlier release, and that its own tests and pages do not cover.
import { compareCreate, type HeldLock, type ReadWriteLock } from 'etcd-ts';

/** 0.1.0 had no `lost`. */
export const handWritten: HeldLock = {
  fencingToken: 1,
  isOwner: () => compareCreate('a', '=', 1),
  release: async () => undefined,
  [Symbol.asyncDispose]: async () => undefined,
};

/** In 0.2.0 it was required. */
export async function signals(held: HeldLock, lock: ReadWriteLock): Promise<AbortSignal[]> {
  const { lost } = await lock.read();
  lost.addEventListener('abort', (event) => event.type);
  return held.lost.aborted ? [lost] : [lost, held.lost];
}
