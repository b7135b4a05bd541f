// Owns counting the keys that requests name. The handlers of the KV service are wrapped while
// somebody counts and restored afterwards: at other times a request runs no code of this file.
import { EtcdError } from '../../lib/base/errors.ts';
import type { Scheduler } from '../../lib/process/scheduler.ts';
import {
  decodeDeleteRangeRequest,
  decodePutRequest,
  decodeRangeRequest,
  decodeTxnRequest,
  type TxnRequest,
} from '../../lib/proto/gen/rpc.ts';
import { DecodeError } from '../../lib/proto/reader.ts';
import type { ServiceTable } from '../rpc/grpc/types.ts';
import { hasMoreOps } from '../rpc/txn-size.ts';
import type { Binary, HotKeys, HotQuery, Interval, Traffic } from './api.ts';
import { FrequentKeys } from './frequent-keys.ts';
import { binaryOf, contains, listed, withPrefix } from './intervals.ts';
import { HOT_COUNTS_MAX, HOT_TXN_OPS_MAX } from './limits.ts';
import type { Viewer } from './viewer.ts';

type Use = readonly [key: Binary, kind: keyof Traffic];
type UsesOf = (message: Uint8Array) => Iterable<Use>;

/** A range counts for its first key. */
const rangeUses: UsesOf = (message) => [[binaryOf(decodeRangeRequest(message).key), 'reads']];

const USES: Readonly<Record<string, UsesOf>> = {
  Range: rangeUses,
  RangeStream: rangeUses,
  Put: (message) => [[binaryOf(decodePutRequest(message).key), 'writes']],
  DeleteRange: (message) => [[binaryOf(decodeDeleteRangeRequest(message).key), 'writes']],
  Txn: (message) =>
    hasMoreOps(message, HOT_TXN_OPS_MAX) ? [] : txnUses(decodeTxnRequest(message), new Map()),
};

/** Each key once, and as a write if either branch writes it: the outcome is not known yet. */
function txnUses(txn: TxnRequest, uses: Map<Binary, keyof Traffic>): Iterable<Use> {
  const ops = [...txn.success, ...txn.failure];
  for (const read of [...txn.compare, ...ops.flatMap((op) => op.requestRange ?? [])]) {
    const key = binaryOf(read.key);
    if (!uses.has(key)) uses.set(key, 'reads');
  }
  for (const { requestPut, requestDeleteRange, requestTxn } of ops) {
    const write = requestPut ?? requestDeleteRange;
    if (write !== undefined) uses.set(binaryOf(write.key), 'writes');
    if (requestTxn !== undefined) txnUses(requestTxn, uses);
  }
  return uses;
}

export class KeyTraffic {
  readonly #kv: ServiceTable;
  readonly #scheduler: Scheduler;
  /** Each has the keys of its own viewer, so that those of others cannot show in its figures. */
  readonly #counts: Map<FrequentKeys, readonly Interval[]> = new Map();
  readonly #restores: (() => void)[] = [];

  /** `kv`: the table that the gRPC server calls. */
  constructor(kv: ServiceTable, scheduler: Scheduler) {
    this.#kv = kv;
    this.#scheduler = scheduler;
  }

  /** Counts for the duration, or until the viewer is gone. Rejects with tooManyRequests. */
  async count({ read, signal }: Viewer, { prefix, durationMs, limit }: HotQuery): Promise<HotKeys> {
    signal.throwIfAborted();
    if (this.#counts.size >= HOT_COUNTS_MAX) throw new EtcdError('tooManyRequests');
    if (this.#counts.size === 0) this.#wrapAll();
    const keys = new FrequentKeys();
    this.#counts.set(keys, withPrefix(read, prefix));
    await new Promise<void>((done) => {
      const cancel = this.#scheduler.after(durationMs, done);
      signal.addEventListener('abort', () => {
        cancel();
        done();
      });
    });
    this.#counts.delete(keys);
    if (this.#counts.size === 0) for (const restore of this.#restores.splice(0)) restore();
    return keys.top(limit);
  }

  #wrapAll(): void {
    for (const [name, usesOf] of Object.entries(USES)) {
      const method = this.#kv[`/etcdserverpb.KV/${name}`];
      if (method !== undefined && method.kind !== 'bidi') this.#wrap(method, usesOf);
    }
  }

  #wrap(method: { handle(call: { message: Uint8Array }): void }, usesOf: UsesOf): void {
    const { handle } = method;
    method.handle = (call) => {
      try {
        for (const use of usesOf(call.message)) this.#add(use);
      } catch (error) {
        // The handler refuses it, in etcd's words.
        if (!(error instanceof DecodeError)) throw error;
      }
      handle(call);
    };
    this.#restores.push(() => {
      method.handle = handle;
    });
  }

  #add([key, kind]: Use): void {
    for (const [keys, intervals] of this.#counts) {
      if (contains(intervals, key)) keys.add(listed(key), kind);
    }
  }
}
