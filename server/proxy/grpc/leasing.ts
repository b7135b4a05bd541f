// Implements --experimental-leasing-prefix. The proxy serves linearizable reads of a key locally
// while an entry under the prefix marks it as the owner. A write through any proxy with the same
// prefix first revokes that entry. The entries are compatible with etcd's proxies, which can run
// alongside ours. etcd: client/v3/leasing.

import type { EtcdClient } from '../../../client/client.ts';
import {
  compareCreate,
  compareLease,
  compareRange,
  deleteOp,
  getOp,
  putOp,
  type TxnOptions,
  txnRequest,
} from '../../../client/op.ts';
import { concatBytes, equalBytes, prefixRangeEnd, utf8Text } from '../../../lib/base/bytes.ts';
import type { Clock } from '../../../lib/base/clock.ts';
import { EtcdError } from '../../../lib/base/errors.ts';
import type { Logger } from '../../../lib/base/logger.ts';
import { type Event, EventType, type KeyValue } from '../../../lib/proto/gen/kv.ts';
import {
  type Compare,
  createRequestOp,
  decodeTxnResponse,
  encodeRangeResponse,
  encodeTxnRequest,
  type RangeRequest,
  type RequestOp,
  type TxnResponse,
} from '../../../lib/proto/gen/rpc.ts';
import type { UnaryCall } from '../../rpc/grpc/types.ts';
import { CALLS_GRACE_MS } from '../limits.ts';
import { type LeasedAnswer, LeasedKeys } from './leased-keys.ts';
import type { KeyRange } from './range-index.ts';
import { keepTrying } from './registration.ts';
import { tokenOf, type Upstream } from './upstream.ts';

/** How long a crashed proxy blocks writes to its keys. etcd: client/v3/concurrency. */
const LEASING_TTL_SECONDS = 60;

export interface LeasingOptions {
  readonly client: EtcdClient;
  readonly upstream: Upstream;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The proxy's namespace, which contains both keys and entries. */
  readonly namespace: Uint8Array;
  readonly prefix: Uint8Array;
}

/** The lease that all of this proxy's entries are attached to. */
interface LeasingSession {
  readonly leaseId: bigint;
  /** The entries cannot expire before this time, even if the cluster is unreachable. */
  validUntilMs: number;
}

/** Another proxy writes this value to an entry to request the key. */
const REVOKE = 'REVOKE';

export class Leasing {
  readonly #options: LeasingOptions;
  /** The common prefix of all entries. */
  readonly #entryPrefix: Uint8Array;
  readonly #keys: LeasedKeys = new LeasedKeys();
  readonly #abort: AbortController = new AbortController();
  #session: LeasingSession | undefined = undefined;
  #ended: Promise<void> = Promise.resolve();

  constructor(options: LeasingOptions) {
    this.#options = options;
    this.#entryPrefix = concatBytes([options.namespace, options.prefix]);
  }

  start(): void {
    const { logger } = this.#options;
    this.#ended = keepTrying(this.#abort.signal, logger, 'lost the leased keys', () =>
      this.#hold(),
    );
  }

  /** Releases the keys, so that other proxies can write them without waiting for lease expiry. */
  async stop(): Promise<void> {
    this.#abort.abort();
    await this.#ended;
  }

  /** Serves a linearizable read. Returns undefined if it must be forwarded as usual. */
  async read(call: UnaryCall, request: RangeRequest): Promise<Uint8Array | undefined> {
    const session = this.#session;
    const nowMs = this.#options.clock.monotonicMs();
    if (session === undefined || nowMs >= session.validUntilMs || !isPlain(request)) {
      return undefined;
    }
    const { key } = request;
    const known = this.#keys.answer(key, tokenOf(call));
    if (known !== undefined) return known;
    if (!this.#keys.mayLease(key, nowMs)) return undefined;
    const attempt = this.#keys.begin(key);
    let answer: LeasedAnswer | undefined;
    try {
      answer = await this.#lease(call, request, session);
      return answer.bytes;
    } finally {
      // An entry is invalid once its session has ended.
      this.#keys.end(attempt, key, session === this.#session ? answer : undefined);
    }
  }

  /** Runs `operation`, which writes only to `ranges`, once no proxy serves those keys locally. */
  async write(
    call: UnaryCall,
    ranges: readonly KeyRange[],
    operation: RequestOp,
  ): Promise<TxnResponse> {
    for (;;) {
      const end = this.#keys.beginWrite(ranges);
      try {
        const response = await this.#txn(call, {
          compare: ranges.map((range) => this.#isFree(range)),
          success: [operation],
          failure: ranges.map(({ key, rangeEnd }) =>
            getOp(this.#entryOf(key), this.#entryEnd(rangeEnd)),
          ),
        });
        if (response.succeeded) return response;
        const entries = response.responses.flatMap(({ responseRange }) => responseRange?.kvs ?? []);
        for (const entry of entries) await this.#free(call, entry);
      } finally {
        end();
      }
      if (call.finished) throw new EtcdError('canceled');
    }
  }

  /** Reads the key, and acquires it if it has no owner and no lease that could expire. */
  async #lease(
    call: UnaryCall,
    request: RangeRequest,
    { leaseId }: LeasingSession,
  ): Promise<LeasedAnswer> {
    const entry = this.#entryOf(request.key);
    const read = createRequestOp({ requestRange: request });
    const { succeeded, header, responses } = await this.#txn(call, {
      compare: [compareCreate(entry, '=', 0), compareLease(request.key, '=', 0n)],
      success: [read, putOp(entry, '', { lease: leaseId })],
      failure: [read, getOp(entry)],
    });
    const range = responses[0]?.responseRange;
    if (range === undefined) throw new Error('a transaction was answered without its read');
    const owner = responses[1]?.responseRange?.kvs[0];
    const isOurs = owner?.lease === leaseId && range.kvs[0]?.lease === 0n;
    return {
      revision: succeeded ? (header?.revision ?? 0) : isOurs ? owner.createRevision : 0,
      token: tokenOf(call),
      bytes: encodeRangeResponse({ ...range, header }),
    };
  }

  /** A comparison that holds if the keys have no entry other than one this proxy knows it owns. */
  #isFree({ key, rangeEnd }: KeyRange): Compare {
    if (rangeEnd.length === 0) {
      return compareCreate(this.#entryOf(key), '<', this.#keys.revisionOf(key) + 1);
    }
    return compareRange(compareCreate(this.#entryOf(key), '=', 0), this.#entryEnd(rangeEnd));
  }

  /** Makes the owner of an entry delete it. */
  async #free(call: UnaryCall, entry: KeyValue): Promise<void> {
    const { key, createRevision, lease } = entry;
    if (lease === this.#session?.leaseId) {
      await this.#giveUp(entry);
      return;
    }
    const response = await this.#txn(call, {
      compare: [compareCreate(key, '=', createRevision)],
      success: [putOp(key, REVOKE, { ignoreLease: true })],
    });
    if (!response.succeeded) return;
    const abort = new AbortController();
    call.listener = { onCancelled: () => abort.abort() };
    const options = {
      startRevision: (response.header?.revision ?? 0) + 1,
      noPut: true,
      signal: abort.signal,
      token: tokenOf(call),
    };
    for await (const { events } of this.#options.client.watches.open(key, options)) {
      if (events.length > 0) return;
    }
  }

  async #giveUp({ key, createRevision }: KeyValue): Promise<void> {
    this.#keys.remove(this.#keyOf(key), createRevision);
    await this.#options.client.kv.txn({
      compare: [compareCreate(key, '=', createRevision)],
      success: [deleteOp(key)],
    });
  }

  /** Holds a lease and watches its entries until the lease or the watch fails. */
  async #hold(): Promise<void> {
    const { client, clock } = this.#options;
    const { signal } = this.#abort;
    const startMs = clock.monotonicMs();
    const { id: leaseId, ttl } = await client.leases.grant(LEASING_TTL_SECONDS, { signal });
    const session = { leaseId, validUntilMs: startMs + validMs(ttl) };
    const keeper = client.leases.keepAlive(leaseId);
    keeper.on('renewed', (renewed) => {
      session.validUntilMs = clock.monotonicMs() + validMs(renewed.ttl);
    });
    const watcher = client.watches.open(this.#entryPrefix, { prefix: true, signal });
    void keeper.done.then(() => watcher.cancel());
    try {
      await watcher.whenCreated();
      this.#session = session;
      for await (const { events } of watcher) {
        for (const event of events) await this.#take(event, leaseId);
      }
    } finally {
      this.#session = undefined;
      this.#keys.clear();
      keeper.stop();
      await client.leases.revoke(leaseId, { timeoutMs: CALLS_GRACE_MS }).catch(() => undefined);
    }
  }

  async #take({ type, kv }: Event, leaseId: bigint): Promise<void> {
    if (kv === undefined) return;
    const key = this.#keyOf(kv.key);
    if (type === EventType.delete) {
      this.#keys.remove(key, kv.modRevision);
    } else if (kv.lease === leaseId && utf8Text(kv.value) === REVOKE) {
      this.#keys.pause(key, this.#options.clock.monotonicMs());
      await this.#giveUp(kv);
    }
  }

  async #txn(call: UnaryCall, options: TxnOptions): Promise<TxnResponse> {
    const request = encodeTxnRequest(txnRequest(options));
    const { upstream } = this.#options;
    return decodeTxnResponse(await upstream.unary(call, request, '/etcdserverpb.KV/Txn'));
  }

  #entryOf(key: Uint8Array): Uint8Array {
    const { length } = this.#options.namespace;
    return concatBytes([this.#entryPrefix, key.subarray(length)]);
  }

  #entryEnd(rangeEnd: Uint8Array): { readonly rangeEnd?: Uint8Array } {
    if (rangeEnd.length === 0) return {};
    // A range that is open or ends with the namespace extends to the last entry.
    const { namespace } = this.#options;
    const isInside = equalBytes(rangeEnd.subarray(0, namespace.length), namespace);
    const isOpen = !isInside || (rangeEnd.length === 1 && rangeEnd[0] === 0);
    return { rangeEnd: isOpen ? prefixRangeEnd(this.#entryPrefix) : this.#entryOf(rangeEnd) };
  }

  #keyOf(entry: Uint8Array): Uint8Array {
    const key = entry.subarray(this.#entryPrefix.length);
    return concatBytes([this.#options.namespace, key]);
  }
}

/** The cluster starts counting the TTL before we do, so a third is left as a safety margin. */
function validMs(ttlSeconds: number): number {
  return (ttlSeconds * 1000 * 2) / 3;
}

/** True for a read of one key's current value, without filters. */
function isPlain(request: RangeRequest): boolean {
  const { key, rangeEnd, revision, keysOnly, countOnly } = request;
  const bounds = [
    request.minModRevision,
    request.maxModRevision,
    request.minCreateRevision,
    request.maxCreateRevision,
  ];
  const isNow = revision === 0 && bounds.every((bound) => bound === 0);
  return isNow && key.length > 0 && rangeEnd.length === 0 && !keysOnly && !countOnly;
}
