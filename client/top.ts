// Calls the Top service, which only etcd-ts has: load by key and client, and size by prefix.
import {
  type ClientsResponse,
  decodeClientsResponse,
  decodeHistoryResponse,
  decodeHotKeysResponse,
  decodeKeyBytesResponse,
  decodePrefixSizesResponse,
  encodeClientsRequest,
  encodeHistoryRequest,
  encodeHotKeysRequest,
  encodePrefixSizesRequest,
  type HistoryResponse,
  type HotKeysRequest,
  type HotKeysResponse,
  type KeyBytesResponse,
  type PrefixSizesRequest,
  type PrefixSizesResponse,
} from '../lib/proto/gen/top.ts';
import { BOOLEAN, BYTES, check, checkOptions, INTEGER, NUMBER, STRING } from './arguments.ts';
import type { Caller } from './caller.ts';
import { toBytes } from './key-range.ts';
import { type BytesLike, type CallOptions, reading } from './method.ts';

const SERVICE = '/etcdtspb.Top';
const HOT_KEYS = reading(`${SERVICE}/HotKeys`, encodeHotKeysRequest, decodeHotKeysResponse);
const KEY_BYTES = reading(`${SERVICE}/KeyBytes`, encodeHotKeysRequest, decodeKeyBytesResponse);
const HISTORY = reading(`${SERVICE}/History`, encodeHistoryRequest, decodeHistoryResponse);
const CLIENTS = reading(`${SERVICE}/Clients`, encodeClientsRequest, decodeClientsResponse);
const PREFIX_SIZES = reading(
  `${SERVICE}/PrefixSizes`,
  encodePrefixSizesRequest,
  decodePrefixSizesResponse,
);

/** What the calls of {@link Top} take. They have no timeout unless one is given. */
export interface TopOptions extends CallOptions {
  /** Only keys with this prefix (default: all that the user may read). */
  readonly prefix?: BytesLike;
  /** Maximum number of rows, from 1 to 1000. */
  readonly limit: number;
}

/** What {@link Top.hotKeys} counts. */
export interface HotKeysOptions extends TopOptions {
  /** How long to count, in milliseconds; five minutes at most. */
  readonly durationMs: number;
}

/** How {@link Top.keyBytes} ranks keys. */
export interface KeyBytesOptions extends HotKeysOptions {
  /** Ranks by the member's time instead (default: false). */
  readonly byTime?: boolean;
}

/** How {@link Top.prefixSizes} groups keys. */
export interface PrefixSizesOptions extends TopOptions {
  /** Separates the levels of a key (default: "/"). */
  readonly separator?: BytesLike;
  /** Levels below the prefix (default: 1). */
  readonly depth?: number;
}

/** How {@link Top.history} groups and ranks keys. */
export interface TopHistoryOptions extends PrefixSizesOptions {
  /** Ranks by the size or the number of old revisions (default: "bytes"). */
  readonly sortBy?: 'bytes' | 'revisions';
}

/** How {@link Top.clients} groups and ranks clients. */
export interface TopClientsOptions extends Omit<HotKeysOptions, 'prefix'> {
  /** What to rank by (default: "bytes", received and sent). */
  readonly sortBy?: 'bytes' | 'time' | 'requests' | 'watchers' | 'leases' | 'connections';
  /** Gives each connection a row of its own (default: false). */
  readonly byPort?: boolean;
}

/**
 * Where load and space go. Keys are those of the store: a namespace does not apply. Calls reject
 * with the status InvalidArgument for an option out of range, and Unimplemented on Go etcd.
 *
 * @example
 * ```ts
 * const { prefixes } = await client.top.prefixSizes({ prefix: '/registry/', limit: 10 });
 * ```
 */
export class Top {
  readonly #caller: Caller;

  /** @internal */
  constructor(caller: Caller) {
    this.#caller = caller;
  }

  /**
   * Counts the requests that one member receives, and returns the most requested keys.
   * @example
   * ```ts
   * await client.top.hotKeys('10.0.0.1:2379', { durationMs: 5000, limit: 10 });
   * ```
   */
  async hotKeys(endpoint: string, options: HotKeysOptions): Promise<HotKeysResponse> {
    return this.#caller.unaryAt(endpoint, HOT_KEYS, countRequest(options), patient(options));
  }

  /**
   * The largest prefixes, by the bytes of their keys and current values. Reads every value.
   * @example
   * ```ts
   * const { prefixes } = await client.top.prefixSizes({ depth: 2, limit: 10 });
   * ```
   */
  async prefixSizes(options: PrefixSizesOptions): Promise<PrefixSizesResponse> {
    return this.#caller.unary(PREFIX_SIZES, sizesRequest(options), patient(options));
  }

  /**
   * Like {@link Top.hotKeys}, but ranks keys by the bytes of their requests and responses.
   * @example
   * ```ts
   * await client.top.keyBytes('10.0.0.1:2379', { durationMs: 5000, limit: 10 });
   * ```
   */
  async keyBytes(endpoint: string, options: KeyBytesOptions): Promise<KeyBytesResponse> {
    checkOptions(options, { byTime: BOOLEAN });
    const request = { ...countRequest(options), byTime: options.byTime ?? false };
    return this.#caller.unaryAt(endpoint, KEY_BYTES, request, patient(options));
  }

  /**
   * The prefixes and keys with the most history that is not compacted. Reads every revision.
   * @example
   * ```ts
   * const { prefixes, keys } = await client.top.history({ limit: 10 });
   * ```
   */
  async history(options: TopHistoryOptions): Promise<HistoryResponse> {
    checkOptions(options, { sortBy: STRING });
    const request = { ...sizesRequest(options), sortBy: options.sortBy ?? 'bytes' };
    return this.#caller.unary(HISTORY, request, patient(options));
  }

  /**
   * Counts one member's requests, bytes, time, watchers and leases by address, certificate name
   * and user. A user without the root role sees only its own.
   * @example
   * ```ts
   * await client.top.clients('10.0.0.1:2379', { durationMs: 5000, limit: 10 });
   * ```
   */
  async clients(endpoint: string, options: TopClientsOptions): Promise<ClientsResponse> {
    checkOptions(options, { sortBy: STRING, byPort: BOOLEAN });
    const { durationMs, limit } = countRequest(options);
    const { sortBy = 'bytes', byPort = false } = options;
    const request = { durationMs, limit, sortBy, byPort };
    return this.#caller.unaryAt(endpoint, CLIENTS, request, patient(options));
  }
}

function patient(options: CallOptions): CallOptions {
  return { timeoutMs: Number.POSITIVE_INFINITY, ...options };
}

function countRequest(options: HotKeysOptions): HotKeysRequest {
  checkOptions(options, { prefix: BYTES });
  check('options.durationMs', options.durationMs, NUMBER);
  check('options.limit', options.limit, NUMBER);
  const { prefix = '', durationMs, limit } = options;
  return { prefix: toBytes(prefix), durationMs, limit, byTime: false };
}

function sizesRequest(options: PrefixSizesOptions): PrefixSizesRequest {
  checkOptions(options, { prefix: BYTES, separator: BYTES, depth: INTEGER });
  check('options.limit', options.limit, NUMBER);
  const { prefix = '', separator = '/', depth = 1, limit } = options;
  return { prefix: toBytes(prefix), separator: toBytes(separator), depth, limit };
}
