// Reads and watches the keys of an election, for campaigns and observers.
import { ClientClosedError, EtcdError } from './errors.ts';
import type { IKeyValue, IRangeResponse, IResponseHeader } from './gen/rpc.ts';
import type { Namespace } from './namespace.ts';
import type { WatchBuilder, Watcher } from './watch.ts';

/** The candidate with the oldest key leads. */
export function readLeader(candidates: Namespace): Promise<IRangeResponse> {
  return candidates.getAll().sort('Create', 'Ascend').limit(1).exec();
}

export function valueAs(
  kv: IKeyValue | undefined,
  encoding: BufferEncoding | 'buffer',
): string | Buffer | undefined {
  return encoding === 'buffer' ? kv?.value : kv?.value.toString(encoding);
}

/** Watches what has happened since the read that returned `header`. */
export function watchAfter(header: IResponseHeader, builder: WatchBuilder): Watcher {
  return builder.startRevision(String(Number(header.revision) + 1)).watcher();
}

/**
 * Waits for `event`, for a compaction that may have removed it, or for `signal`, and then cancels
 * the watcher. Callers read the keys again.
 */
export async function awaitEvent(
  watcher: Watcher,
  event: 'put' | 'delete',
  signal: AbortSignal,
): Promise<void> {
  const stop = (): void => void watcher.cancel();
  signal.addEventListener('abort', stop);
  if (signal.aborted) stop();
  try {
    await new Promise<void>((resolve, reject) => {
      watcher.once(event, () => resolve(watcher.cancel()));
      watcher.once('end', () =>
        signal.aborted ? resolve() : reject(new ClientClosedError('Watch')),
      );
      watcher.once('error', (error) => (isCompacted(error) ? resolve() : reject(error)));
    });
  } finally {
    signal.removeEventListener('abort', stop);
  }
}

function isCompacted(error: Error): boolean {
  return error instanceof EtcdError && error.message.endsWith('compacted');
}
