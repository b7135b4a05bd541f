// The base class of the get, put and delete builders. Chained calls build a request, which is sent
// each time the builder is awaited.
import type { CallOptions } from '@grpc/grpc-js';
import type { IRequestOp } from './gen/rpc.ts';
import type { Keyed, KeyPrefix } from './key-prefix.ts';

/** Something that can be part of a transaction. */
export interface IOperation {
  /** The request as an operation of a transaction. */
  op(): Promise<IRequestOp>;
}

export abstract class Builder<Request extends Keyed, Result>
  implements PromiseLike<Result>, IOperation
{
  protected readonly namespace: KeyPrefix;
  protected readonly request: Request;
  protected callOptions: CallOptions | undefined;

  constructor(namespace: KeyPrefix, request: Request) {
    this.namespace = namespace;
    this.request = request;
  }

  /** Sets the gRPC options of the call, such as its deadline. */
  options(options: CallOptions | undefined): this {
    this.callOptions = options;
    return this;
  }

  /** Sends the request. */
  // biome-ignore lint/suspicious/noThenProperty: awaiting a builder sends it.
  then<Next = Result, Caught = never>(
    onResult?: ((result: Result) => Next | PromiseLike<Next>) | null,
    onError?: OnError<Caught> | null,
  ): Promise<Next | Caught> {
    return this.createPromise().then(onResult, onError);
  }

  /** Sends the request. */
  catch<Caught>(onError: OnError<Caught>): Promise<Result | Caught> {
    return this.createPromise().catch(onError);
  }

  /** The request as an operation of a transaction. */
  abstract op(): Promise<IRequestOp>;

  protected abstract createPromise(): Promise<Result>;

  protected set(fields: Request): this {
    Object.assign(this.request, fields);
    return this;
  }

  protected build(): Request {
    return this.namespace.apply(this.request);
  }
}

/** The reason is typed as a promise types it, so that existing handlers compile. */
type OnError<Caught> = (reason: PromiseRejectedResult['reason']) => Caught | PromiseLike<Caught>;
