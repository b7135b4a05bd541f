// A priority queue for many producers and consumers. Keys are NAME/PRIORITY/RANDOM. Key order gives
// the priority, and create revisions give the order within one priority.
import { randomUUID } from 'node:crypto';
import { utf8Text } from '../../lib/base/bytes.ts';
import type { KeyValue } from '../../lib/proto/gen/kv.ts';
import { CLIENT, CODEC, check, checkOptions, kind, STRING } from '../arguments.ts';
import { awaitChange } from '../await-change.ts';
import type { EtcdClient } from '../client.ts';
import type { Codec } from '../codec.ts';
import { QUEUE_PRIORITY_MAX } from '../limits.ts';
import type { CallOptions } from '../method.ts';
import { frontOp, type TimedWaitOptions, timedWait, type WaitOptions } from '../queue-key.ts';

/**
 * A priority queue. It suits thousands of items, not millions, because the server scans all items
 * of a priority to find the oldest.
 * @example
 * ```ts
 * const jobs = new Queue(client, 'jobs', textCodec);
 * await jobs.push('resize', { priority: 1 });
 * const job = await jobs.pop({ signal });
 * ```
 */
export class Queue<Value> {
  readonly #client: EtcdClient;
  readonly #prefix: string;
  readonly #codec: Codec<Value>;

  constructor(client: EtcdClient, name: string, codec: Codec<Value>) {
    check('client', client, CLIENT);
    check('name', name, STRING);
    check('codec', codec, CODEC);
    this.#client = client;
    this.#prefix = `${name}/`;
    this.#codec = codec;
  }

  /**
   * Adds an item. `priority` is 0 to 65535, and lower ones come first (default: 0). Throws
   * RangeError for other priorities.
   * @example
   * ```ts
   * await jobs.push('resize', { priority: 1 });
   * ```
   */
  async push(
    value: Value,
    options: CallOptions & { readonly priority?: number } = {},
  ): Promise<void> {
    checkOptions(options, { priority: kind('a number', (given) => typeof given === 'number') });
    const { priority = 0 } = options;
    if (!Number.isInteger(priority) || priority < 0 || priority > QUEUE_PRIORITY_MAX) {
      throw new RangeError(
        `priority must be an integer from 0 to ${QUEUE_PRIORITY_MAX}, got ${priority}`,
      );
    }
    const rank = String(priority).padStart(String(QUEUE_PRIORITY_MAX).length, '0');
    await this.#client.kv.put(
      `${this.#prefix}${rank}/${randomUUID()}`,
      this.#codec.encode(value),
      options,
    );
  }

  /**
   * Waits for the first item and removes it. Delivery is at most once: the item is lost if the
   * consumer crashes. If the codec throws, the item is still removed, so that it does not block the
   * queue.
   * @throws ClientError when the signal is aborted; what reads and writes throw.
   * @example
   * ```ts
   * const job = await jobs.pop({ signal });
   * ```
   */
  async pop(waiting: TimedWaitOptions = {}): Promise<Value> {
    const options = timedWait(waiting);
    for (;;) {
      const item = await this.#front(options);
      // Not cancelable, because the item could be deleted without being returned.
      if (item !== undefined && (await this.#client.kv.delete(item.key)).deleted === 1) {
        return this.#codec.decode(item.value);
      }
    }
  }

  /** Returns undefined if the caller should try again. */
  async #front(options: WaitOptions): Promise<KeyValue | undefined> {
    const all = { ...options, prefix: true };
    const { kvs, header } = await this.#client.kv.get(this.#prefix, {
      ...all,
      limit: 1,
      keysOnly: true,
    });
    if (kvs[0] === undefined) {
      const startRevision = (header?.revision ?? 0) + 1;
      await awaitChange(this.#client, this.#prefix, { ...all, startRevision, noDelete: true });
      return undefined;
    }
    const key = utf8Text(kvs[0].key);
    const success = [frontOp(key.slice(0, key.lastIndexOf('/') + 1))];
    return (await this.#client.kv.txn({ success }, options)).responses[0]?.responseRange?.kvs[0];
  }
}
