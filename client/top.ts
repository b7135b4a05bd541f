// Calls the Top service, which only etcd-ts has: hot keys and size by prefix.
import {
  decodeHotKeysResponse,
  decodePrefixSizesResponse,
  encodeHotKeysRequest,
  encodePrefixSizesRequest,
  type HotKeysResponse,
  type PrefixSizesResponse,
} from '../lib/proto/gen/top.ts';
import { BYTES, check, checkOptions, INTEGER, NUMBER } from './arguments.ts';
import type { Caller } from './caller.ts';
import { toBytes } from './key-range.ts';
import { type BytesLike, type CallOptions, reading } from './method.ts';

const SERVICE = '/etcdtspb.Top';
const HOT_KEYS = reading(`${SERVICE}/HotKeys`, encodeHotKeysRequest, decodeHotKeysResponse);
const PREFIX_SIZES = reading(
  `${SERVICE}/PrefixSizes`,
  encodePrefixSizesRequest,
  decodePrefixSizesResponse,
);

/** What both calls of {@link Top} take. They have no timeout unless one is given. */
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

/** How {@link Top.prefixSizes} groups keys. */
export interface PrefixSizesOptions extends TopOptions {
  /** Separates the levels of a key (default: "/"). */
  readonly separator?: BytesLike;
  /** Levels below the prefix (default: 1). */
  readonly depth?: number;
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
    checkOptions(options, { prefix: BYTES });
    check('options.durationMs', options.durationMs, NUMBER);
    check('options.limit', options.limit, NUMBER);
    const { prefix = '', durationMs, limit } = options;
    const request = { prefix: toBytes(prefix), durationMs, limit };
    return this.#caller.unaryAt(endpoint, HOT_KEYS, request, patient(options));
  }

  /**
   * The largest prefixes, by the bytes of their keys and current values. Reads every value.
   * @example
   * ```ts
   * const { prefixes } = await client.top.prefixSizes({ depth: 2, limit: 10 });
   * ```
   */
  async prefixSizes(options: PrefixSizesOptions): Promise<PrefixSizesResponse> {
    checkOptions(options, { prefix: BYTES, separator: BYTES, depth: INTEGER });
    check('options.limit', options.limit, NUMBER);
    const { prefix = '', separator = '/', depth = 1, limit } = options;
    const request = { prefix: toBytes(prefix), separator: toBytes(separator), depth, limit };
    return this.#caller.unary(PREFIX_SIZES, request, patient(options));
  }
}

function patient(options: CallOptions): CallOptions {
  return { timeoutMs: Number.POSITIVE_INFINITY, ...options };
}
