// Waits for keys to change, for callers that read them again afterwards.

import { crc32c } from '../lib/base/crc32c.ts';
import type { KeyValue } from '../lib/proto/gen/kv.ts';
import type { EtcdClient } from './client.ts';
import { canceled } from './client-error.ts';
import type { BytesLike } from './method.ts';
import { needsRead, type WatchOptions } from './watch.ts';

/**
 * Resolves at the first event, and when a compaction or a restore may have hidden one. Throws
 * ClientError (canceled) when the signal is aborted.
 */
export async function awaitChange(
  client: EtcdClient,
  key: BytesLike,
  options: WatchOptions,
): Promise<void> {
  try {
    for await (const { events } of client.watches.follow(key, options)) {
      if (events.length > 0) return;
    }
  } catch (error) {
    if (needsRead(error)) return;
    throw error;
  }
  throw canceled(options.signal?.reason);
}

/** Identifies a state of a key. After a restore, one revision can stand for another value. */
export function stampOf(kv: KeyValue | undefined): string {
  return kv === undefined ? '' : `${kv.modRevision}:${crc32c(0, kv.value, 0, kv.value.length)}`;
}
