// Follows the value of one key, such as a program's configuration.

import { CLIENT, CODEC, check, checkOptions, FUNCTION } from '../arguments.ts';
import { awaitChange, stampOf } from '../await-change.ts';
import type { EtcdClient } from '../client.ts';
import type { Codec } from '../codec.ts';
import { WAIT_OPTIONS } from '../option-shapes.ts';
import type { WaitOptions } from '../queue-key.ts';

/** How `watchValue` decodes values. */
export interface WatchValueOptions<Value> extends WaitOptions {
  readonly codec: Codec<Value>;
  /** Called in place of a value that the codec refuses (default: the iteration throws). */
  readonly onInvalid?: (error: unknown, key: string) => void;
}

/**
 * Yields the current value, undefined while the key does not exist, and then the newest value after
 * each change: a slow consumer skips those in between. Throws when a read fails or the signal is
 * aborted.
 * @example
 * ```ts
 * for await (const config of watchValue(client, 'config', { codec, signal })) apply(config);
 * ```
 */
export async function* watchValue<Value>(
  client: EtcdClient,
  key: string,
  options: WatchValueOptions<Value>,
): AsyncGenerator<Value | undefined, void, undefined> {
  check('client', client, CLIENT);
  checkOptions(options, { ...WAIT_OPTIONS, onInvalid: FUNCTION });
  check('options.codec', options.codec, CODEC);
  const { codec, onInvalid, ...waiting } = options;
  const decoded = (bytes: Uint8Array | undefined): readonly (Value | undefined)[] => {
    try {
      return [bytes && codec.decode(bytes)];
    } catch (error) {
      if (onInvalid === undefined) throw error;
      onInvalid(error, key);
      return [];
    }
  };
  for (let seen: string | undefined; ;) {
    const { kvs, header } = await client.kv.get(key, waiting);
    const stamp = stampOf(kvs[0]);
    if (stamp !== seen) yield* decoded(kvs[0]?.value);
    seen = stamp;
    await awaitChange(client, key, { ...waiting, startRevision: (header?.revision ?? 0) + 1 });
  }
}
