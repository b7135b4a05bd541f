// A local copy of the keys under a prefix, like the informers of Kubernetes' client-go. It lists
// them at one revision, follows them with a watch, and lists again if the watch falls behind a
// compaction.

import { setTimeout as wait } from 'node:timers/promises';
import { maybeUtf8Text } from '../../lib/base/bytes.ts';
import { EventType, type KeyValue } from '../../lib/proto/gen/kv.ts';
import {
  BYTES,
  CLIENT,
  CODEC,
  check,
  checkOptions,
  FUNCTION,
  NUMBER,
  OBJECT,
} from '../arguments.ts';
import { stampOf } from '../await-change.ts';
import type { EtcdClient } from '../client.ts';
import { canceled, deadlineExceeded } from '../client-error.ts';
import { type Codec, invalidValue } from '../codec.ts';
import { keyRange } from '../key-range.ts';
import { LIST_PAGE_KEYS, REQUEST_TIMEOUT_MS, RETRY_WAIT_MAX_MS, RETRY_WAIT_MS } from '../limits.ts';
import type { CallOptions } from '../method.ts';
import { CALL_OPTIONS, WAIT_OPTIONS } from '../option-shapes.ts';
import { rangePages } from '../range-pages.ts';
import { isCompaction, type Watcher, WatchInterrupted, wasInterrupted } from '../watch.ts';
import { within } from '../within.ts';
import { IndexedMap, type Indexes } from './indexed-map.ts';

/** How an informer decodes, indexes and reports values. `signal` and `timeoutMs` end `open`. */
export interface InformerOptions<Value> extends Pick<CallOptions, 'signal' | 'timeoutMs'> {
  readonly codec: Codec<Value>;
  /** By index name, the function that says what a value is found under (default: none). */
  readonly indexes?: Indexes<Value>;
  /**
   * Called for each key of the first list, and for each change; `value` is undefined for a
   * deletion.
   */
  readonly onChange?: (key: string, value: Value | undefined) => void;
  /**
   * Called for a value that the codec or an index refuses. The key keeps its last good value
   * (default: `onError`, or a process warning without that).
   */
  readonly onInvalid?: (error: unknown, key: string) => void;
  /** Called for what other callbacks throw, and for a failed list or watch, which is retried. */
  readonly onError?: (error: unknown) => void;
}

/** A key, and its record unless it was deleted. */
type Change = readonly [key: string, kv: KeyValue | undefined];

/**
 * A local copy of the keys under a prefix, kept current by a watch. A key that is not UTF-8 counts
 * as invalid. Readers never see a part of a transaction.
 * @example
 * ```ts
 * await using web = await Informer.open(client, 'services/web/', { codec: textCodec });
 * const addresses = [...web.values.values()];
 * ```
 */
export class Informer<Value> implements AsyncDisposable {
  readonly #client: EtcdClient;
  readonly #prefix: string;
  readonly #options: InformerOptions<Value>;
  readonly #map: IndexedMap<Value>;
  readonly #stamps: Map<string, string> = new Map();
  readonly #closing: AbortController = new AbortController();
  readonly #signal: AbortSignal;
  #running: Promise<void> | undefined = undefined;
  #watcher: Watcher | undefined = undefined;
  #revision = 0;
  /** A monotonic time. The copy includes every write acknowledged before it. */
  #currentMs = 0;

  private constructor(client: EtcdClient, prefix: string, options: InformerOptions<Value>) {
    this.#client = client;
    this.#prefix = prefix;
    this.#options = options;
    this.#map = new IndexedMap(options.indexes ?? {});
    this.#signal = AbortSignal.any([this.#closing.signal, client.closed]);
  }

  /**
   * Creates an informer, and resolves when all keys are loaded. Throws if that first list fails.
   * @example
   * ```ts
   * const web = await Informer.open(client, 'web/', { codec: textCodec, timeoutMs: 30_000 });
   * ```
   */
  static async open<Value>(
    client: EtcdClient,
    prefix: string,
    options: InformerOptions<Value>,
  ): Promise<Informer<Value>> {
    check('client', client, CLIENT);
    check('prefix', prefix, BYTES);
    checkOptions(options, {
      ...WAIT_OPTIONS,
      indexes: OBJECT,
      onChange: FUNCTION,
      onInvalid: FUNCTION,
      onError: FUNCTION,
    });
    check('options.codec', options.codec, CODEC);
    for (const [name, index] of Object.entries(options.indexes ?? {})) {
      check(`options.indexes.${name}`, index, FUNCTION);
    }
    const informer = new Informer(client, prefix, options);
    await informer.#start();
    return informer;
  }

  /** The values by full key, in no particular order. */
  get values(): ReadonlyMap<string, Value> {
    return this.#map.values;
  }

  /** The revision of the store that this is a copy of. */
  get revision(): number {
    return this.#revision;
  }

  /**
   * The values that have `term` in an index. Throws RangeError for an unknown index.
   * @example
   * ```ts
   * const nearby = web.find('zone', 'eu-1');
   * ```
   */
  find(index: string, term: string): Value[] {
    return this.#map.find(index, term);
  }

  /**
   * Resolves when the copy has every write that was acknowledged more than `maxAgeMs` ago (default:
   * 0); without a call if that is known already. Throws as a read does, after 10 s by default.
   * @example
   * ```ts
   * await web.sync({ maxAgeMs: 1000 });
   * ```
   */
  async sync(options: CallOptions & { readonly maxAgeMs?: number } = {}): Promise<void> {
    checkOptions(options, { ...CALL_OPTIONS, maxAgeMs: NUMBER });
    const { maxAgeMs = 0, timeoutMs = REQUEST_TIMEOUT_MS, signal } = options;
    const askedMs = performance.now();
    if (askedMs - this.#currentMs < maxAgeMs) return;
    const pause = async (): Promise<void> => {
      if (this.#signal.aborted || signal?.aborted === true) throw canceled(signal?.reason);
      if (performance.now() - askedMs > timeoutMs) throw deadlineExceeded();
      await wait(RETRY_WAIT_MS);
    };
    let revision = await this.#currentRevision(options);
    for (; revision === undefined; revision = await this.#currentRevision(options)) {
      // The watch may be waiting to reconnect. Its end leads to a new list.
      void this.#watcher?.cancel();
      await pause();
    }
    // The server ignores a request for progress while the watch is behind, so it is repeated.
    while (this.#revision < revision) {
      this.#watcher?.requestProgress();
      await pause();
    }
    this.#currentMs = Math.max(this.#currentMs, askedMs);
  }

  /**
   * Ends the watch; the values stay as they are.
   * @example
   * ```ts
   * await web.close();
   * ```
   */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#running;
  }

  /** Closes the informer at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** The cluster's revision, or undefined if it was restored and the copy has yet to follow. */
  async #currentRevision(options: CallOptions): Promise<number | undefined> {
    const { key } = keyRange(this.#prefix, { prefix: true });
    const ownRevision = this.#revision;
    const { header } = await this.#client.kv.get(key, { ...options, countOnly: true });
    const revision = header?.revision ?? 0;
    if (revision > ownRevision) return revision;
    if (revision === ownRevision && !wasInterrupted(this.#watcher)) return revision;
    const isSame = await within(this.#isSameHistory(), options.signal, options.timeoutMs);
    return isSame && this.#revision <= revision ? revision : undefined;
  }

  async #start(): Promise<void> {
    try {
      await within(this.#list(), this.#options.signal, this.#options.timeoutMs);
    } catch (error) {
      this.#closing.abort();
      throw error;
    }
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    const signal = this.#signal;
    for (let isListed = true; !signal.aborted; isListed = false) {
      try {
        if (!isListed) await this.#list();
        do await this.#watch().catch(unlessInterrupted);
        while (!signal.aborted && (await this.#isSameHistory()));
      } catch (error) {
        if (signal.aborted || isCompaction(error)) continue;
        this.#options.onError?.(error);
        await wait(RETRY_WAIT_MAX_MS, undefined, { signal }).catch(() => undefined);
      }
    }
  }

  async #list(): Promise<void> {
    const askedMs = performance.now();
    const paging = { limit: LIST_PAGE_KEYS, signal: this.#signal };
    const listed = new Map<string, KeyValue>();
    let revision = 0;
    for await (const { header, kvs } of rangePages(this.#client.kv, this.#prefix, paging)) {
      revision ||= header?.revision ?? 0;
      for (const kv of kvs) listed.set(keyOf(kv), kv);
    }
    const deleted = [...this.#stamps.keys()].filter((key) => !listed.has(key));
    // Key by key: after a restore of the cluster a record may be older than the one here.
    const changed = [...listed].filter(([key, kv]) => this.#stamps.get(key) !== stampOf(kv));
    this.#apply([...deleted.map((key): Change => [key, undefined]), ...changed], revision);
    this.#currentMs = askedMs;
  }

  /** False when a restore has taken back changes that this copy has. It saves a new list. */
  async #isSameHistory(): Promise<boolean> {
    const newest = { prefix: true, sortTarget: 'mod', sortOrder: 'descend', limit: 1 } as const;
    const call = { ...newest, revision: this.#revision, signal: this.#signal };
    const then = await this.#client.kv.get(this.#prefix, call).catch(() => undefined);
    if (then?.count !== this.#stamps.size) return false;
    const [kv] = then.kvs;
    if (kv === undefined) return true;
    for (const stamp of this.#stamps.values())
      if (Number.parseInt(stamp, 10) > kv.modRevision) return false;
    return this.#stamps.get(keyOf(kv)) === stampOf(kv);
  }

  async #watch(): Promise<void> {
    const watcher = this.#client.watches.follow(this.#prefix, {
      prefix: true,
      startRevision: this.#revision + 1,
      progressNotify: true,
      signal: this.#signal,
    });
    this.#watcher = watcher;
    for await (const { header, events } of watcher) {
      const changes = events.flatMap(({ type, kv }): Change[] =>
        kv === undefined ? [] : [[keyOf(kv), type === EventType.delete ? undefined : kv]],
      );
      const reached = events.at(-1)?.kv?.modRevision ?? header?.revision ?? 0;
      this.#apply(changes, Math.max(this.#revision, reached));
    }
  }

  /** Callbacks come last, when the copy is that of `revision`. */
  #apply(changes: readonly Change[], revision: number): void {
    const reports = changes.map((change) => this.#store(change));
    this.#revision = revision;
    for (const report of reports) {
      try {
        report();
      } catch (error) {
        this.#options.onError?.(error);
      }
    }
  }

  /** Applies one change, and returns the function that reports it. */
  #store([key, kv]: Change): () => void {
    const { codec, onChange, onInvalid, onError = warn } = this.#options;
    if (kv === undefined) {
      this.#map.delete(key);
      this.#stamps.delete(key);
      return () => onChange?.(key, undefined);
    }
    this.#stamps.set(key, stampOf(kv));
    try {
      if (maybeUtf8Text(kv.key) === undefined) throw new TypeError('the key is not UTF-8 text');
      const value = codec.decode(kv.value);
      this.#map.set(key, value);
      return () => onChange?.(key, value);
    } catch (cause) {
      return () => (onInvalid ? onInvalid(cause, key) : onError(invalidValue(key, cause)));
    }
  }
}

/** A key that is not text gets a name with a lone surrogate, which no other key can have. */
function keyOf({ key }: KeyValue): string {
  return maybeUtf8Text(key) ?? `\ud800${Buffer.from(key).toString('hex')}`;
}

function warn(error: Error): void {
  process.emitWarning(error.message, { code: 'ETCD_INVALID_VALUE' });
}

function unlessInterrupted(error: unknown): void {
  if (!(error instanceof WatchInterrupted)) throw error;
}
