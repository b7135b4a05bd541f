// A namespace: the entry point for all operations on the keys under one prefix.
import { Election } from './election.ts';
import { KVClient, LeaseClient, WatchClient } from './gen/rpc.ts';
import { KeyPrefix } from './key-prefix.ts';
import { type ILeaseOptions, Lease } from './lease.ts';
import { Lock } from './lock.ts';
import { type Rangable, Range, toBuffer } from './range.ts';
import { MultiRangeBuilder, SingleRangeBuilder } from './reads.ts';
import { type ISTMOptions, SoftwareTransaction } from './stm.ts';
import type { Transport } from './transport.ts';
import { ComparatorBuilder, type comparator, type compareTarget } from './txn.ts';
import { WatchBuilder } from './watch.ts';
import type { WatchManager } from './watch-manager.ts';
import { DeleteBuilder, PutBuilder } from './writes.ts';

/** A view of the keys under a prefix: `client.namespace('app/').get('a')` reads `app/a`. */
export class Namespace {
  readonly prefix: Buffer;
  /** The raw KV service; like the next two, it ignores the prefix. */
  readonly kv: KVClient;
  readonly leaseClient: LeaseClient;
  readonly watchClient: WatchClient;
  // Not #private: frameworks wrap clients in proxies, through which such fields cannot be read.
  protected readonly transport: Transport;
  private readonly watchManager: WatchManager;
  private readonly keyPrefix: KeyPrefix;

  protected constructor(prefix: Buffer, transport: Transport, watchManager: WatchManager) {
    this.prefix = prefix;
    this.kv = new KVClient(transport);
    this.leaseClient = new LeaseClient(transport);
    this.watchClient = new WatchClient(transport);
    this.transport = transport;
    this.watchManager = watchManager;
    this.keyPrefix = new KeyPrefix(prefix);
  }

  /** Reads one key. */
  get(key: string | Buffer): SingleRangeBuilder {
    return new SingleRangeBuilder(this.kv, this.keyPrefix, key);
  }

  /** Reads many keys (default: all). */
  getAll(): MultiRangeBuilder {
    return new MultiRangeBuilder(this.kv, this.keyPrefix);
  }

  /** Writes one key. */
  put(key: string | Buffer): PutBuilder {
    return new PutBuilder(this.kv, this.keyPrefix, key);
  }

  /** Deletes keys. */
  delete(): DeleteBuilder {
    return new DeleteBuilder(this.kv, this.keyPrefix);
  }

  /** Watches keys. */
  watch(): WatchBuilder {
    return new WatchBuilder(this.watchManager, this.keyPrefix);
  }

  /** Grants a lease of `ttl` seconds and keeps it alive. Throws RangeError below 1. */
  lease(ttl: number, options?: ILeaseOptions): Lease {
    return new Lease(this.transport, this.keyPrefix, ttl, options);
  }

  /** A lock on `key`, not yet acquired. */
  lock(key: string | Buffer): Lock {
    return new Lock(this, key);
  }

  /** An election whose candidates have leases of `ttl` seconds (default: 60). */
  election(name: string, ttl?: number): Election {
    return new Election(this, name, ttl);
  }

  /** Reads and writes that commit together, and are retried after a conflict. */
  stm(options: Partial<ISTMOptions> = {}): SoftwareTransaction {
    return new SoftwareTransaction(options, this.keyPrefix, this.kv);
  }

  /** Starts a transaction with its first comparison. */
  if(
    key: string | Buffer,
    column: keyof typeof compareTarget,
    sign: keyof typeof comparator,
    value: string | Buffer | number,
  ): ComparatorBuilder {
    return new ComparatorBuilder(this.kv, this.keyPrefix).and(key, column, sign, value);
  }

  /** The same as `Range.from`; the prefix is not applied. */
  range(keys: Rangable): Range {
    return Range.from(keys);
  }

  /** A namespace inside this one, on the same connections. */
  namespace(prefix: string | Buffer): Namespace {
    const joined = Buffer.concat([this.prefix, toBuffer(prefix)]);
    return new Namespace(joined, this.transport, this.watchManager);
  }
}
