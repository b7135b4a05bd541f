// The transaction builder: `if`, `and`, `then`, `else`, `commit`.
import type { CallOptions } from '@grpc/grpc-js';
import type { IOperation } from './builder.ts';
import { choose } from './enum.ts';
import {
  CompareResult,
  CompareTarget,
  type ICompare,
  type IRequestOp,
  type ITxnResponse,
  type KVClient,
} from './gen/rpc.ts';
import type { KeyPrefix } from './key-prefix.ts';
import { toBuffer } from './range.ts';

/** The comparison operators. */
export const comparator: Record<'==' | '===' | '>' | '<' | '!=' | '!==', CompareResult> = {
  '==': CompareResult.Equal,
  '===': CompareResult.Equal,
  '>': CompareResult.Greater,
  '<': CompareResult.Less,
  '!=': CompareResult.NotEqual,
  '!==': CompareResult.NotEqual,
};

/** What can be compared, with the field of the comparison that holds the operand. */
export const compareTarget: Record<keyof typeof CompareTarget, keyof ICompare> = {
  Value: 'value',
  Version: 'version',
  Create: 'create_revision',
  Mod: 'mod_revision',
  Lease: 'lease',
};

/** A transaction: `await client.if('a', 'Create', '==', 0).then(client.put('a')).commit()`. */
export class ComparatorBuilder {
  readonly #kv: KVClient;
  readonly #namespace: KeyPrefix;
  readonly #compare: ICompare[] = [];
  #success: Promise<IRequestOp>[] = [];
  #failure: Promise<IRequestOp>[] = [];
  #options: CallOptions | undefined;

  constructor(kv: KVClient, namespace: KeyPrefix) {
    this.#kv = kv;
    this.#namespace = namespace;
  }

  /** Sets the gRPC options of the commit. */
  options(options: CallOptions | undefined): this {
    this.#options = options;
    return this;
  }

  /** Adds a comparison. Throws for an unknown column or sign. */
  and(
    key: string | Buffer,
    column: keyof typeof CompareTarget,
    sign: keyof typeof comparator,
    value: string | Buffer | number,
  ): this {
    const field = choose(compareTarget, column, 'comparison target in client.and(...)');
    this.#compare.push({
      ...this.#namespace.apply({ key: toBuffer(key) }),
      result: choose(comparator, sign, 'comparator in client.and(...)'),
      target: CompareTarget[column],
      [field]: field === 'value' ? toBuffer(value) : value,
    });
    return this;
  }

  /** Sets what runs when all comparisons hold. The builder is no promise: await `commit()`. */
  // biome-ignore lint/suspicious/noThenProperty: etcd3's name for the branch.
  then(...operations: (IRequestOp | IOperation)[]): this {
    this.#success = this.mapOperations(operations);
    return this;
  }

  /** Sets what runs otherwise. */
  else(...operations: (IRequestOp | IOperation)[]): this {
    this.#failure = this.mapOperations(operations);
    return this;
  }

  /** Sends the transaction; `succeeded` tells which branch ran. */
  async commit(): Promise<ITxnResponse> {
    const [success, failure] = await Promise.all([
      Promise.all(this.#success),
      Promise.all(this.#failure),
    ]);
    return this.#kv.txn({ compare: this.#compare, success, failure }, this.#options);
  }

  /** Turns builders into raw operations. */
  mapOperations(operations: (IRequestOp | IOperation)[]): Promise<IRequestOp>[] {
    return operations.map(async (operation) => ('op' in operation ? operation.op() : operation));
  }
}
