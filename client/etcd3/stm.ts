// Software transactions: builders that work on the current attempt, and a retry after a conflict.
import type { CallOptions } from '@grpc/grpc-js';
import { STMConflictError } from './errors.ts';
import type { KVClient } from './gen/rpc.ts';
import type { KeyPrefix } from './key-prefix.ts';
import { STM_RETRIES } from './limits.ts';
import { SingleRangeBuilder } from './reads.ts';
import { Attempt, Isolation } from './stm-attempt.ts';
import { DeleteBuilder, PutBuilder } from './writes.ts';

/** The settings of a software transaction. */
export interface ISTMOptions {
  /** Further attempts after conflicts (default: 3). */
  retries: number;
  /** Keys that the two serializable levels read at the start of each attempt. */
  prefetch: string[];
  /** (default: SerializableSnapshot) */
  isolation: Isolation;
  /** The gRPC options of the reads and the commit. */
  callOptions?: CallOptions;
}

/**
 * Reads and writes that commit together. One object runs one transaction at a time.
 *
 * @example
 * await client.stm().transact(async (tx) => tx.put('n').value(Number(await tx.get('n')) + 1));
 */
export class SoftwareTransaction {
  readonly #options: Partial<ISTMOptions>;
  readonly #namespace: KeyPrefix;
  readonly #kv: KVClient;
  #attempt: Attempt | undefined;

  constructor(options: Partial<ISTMOptions>, namespace: KeyPrefix, kv: KVClient) {
    this.#options = options;
    this.#namespace = namespace;
    this.#kv = kv;
  }

  /** Runs `work` and commits, again after each conflict. Throws STMConflictError after the last. */
  async transact<Result>(work: (tx: this) => Result | PromiseLike<Result>): Promise<Result> {
    const { retries = STM_RETRIES, isolation = Isolation.SerializableSnapshot } = this.#options;
    const { prefetch = [], callOptions } = this.#options;
    if (!(isolation in Isolation)) throw new Error(`Unknown isolation level "${isolation}"`);
    for (let retried = 0; ; retried++) {
      const attempt = new Attempt(this.#kv, isolation, callOptions);
      this.#attempt = attempt;
      // A failure is thrown where the key is used.
      if (attempt.readsOneRevision)
        for (const key of prefetch) void this.get(key).catch(() => null);
      const result = await work(this);
      if (await attempt.commit()) return result;
      if (retried === retries) throw new STMConflictError();
    }
  }

  /** Reads a key, or what this transaction wrote to it. */
  get(key: string): SingleRangeBuilder {
    return new SingleRangeBuilder(this.#current(), this.#namespace, key);
  }

  /** Writes a key at the commit. The builder must be awaited. */
  put(key: string | Buffer): PutBuilder {
    return new PutBuilder(this.#current(), this.#namespace, key);
  }

  /** Deletes keys at the commit. The builder must be awaited. */
  delete(): DeleteBuilder {
    return new DeleteBuilder(this.#current(), this.#namespace);
  }

  #current(): Attempt {
    if (this.#attempt === undefined)
      throw new Error('an STM transaction is used inside transact()');
    return this.#attempt;
  }
}
