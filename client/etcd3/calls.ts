// The interface between the service clients and the transport, or a program's mock of it.
import type { CallOptions, Client, Metadata, StatusObject } from '@grpc/grpc-js';
import type { Services } from './gen/rpc.ts';
import { type CallOptionsFactory, mergeCallOptions } from './options.ts';

export type ServiceName = keyof typeof Services;

/** The messages that the server sends on a stream. */
export interface IResponseStream<Response> {
  /** A response arrived. */
  on(event: 'data', listener: (response: Response) => void): this;
  /** The server sends no more responses. */
  on(event: 'end', listener: () => void): this;
  /** The call ended with this gRPC status. */
  on(event: 'status', listener: (status: StatusObject) => void): this;
  /** The call failed. */
  on(event: 'error', listener: (error: Error) => void): this;
}

/** The sending side of a stream. */
export interface IRequestStream<Request> {
  /** Sends a request. */
  write(request: Request): void;
  /** Tells the server that no more requests follow. */
  end(): void;
  /** Aborts the call in both directions. */
  cancel(): void;
}

/** A stream in both directions. */
export interface IDuplexStream<Request, Response>
  extends IRequestStream<Request>,
    IResponseStream<Response> {}

/** What a mock implements: `exec` for unary calls, the rest for streams. */
export interface ICallable<Resource> {
  /** Makes a unary call. */
  exec<Response>(
    service: ServiceName,
    method: string,
    params: unknown,
    options?: CallOptions,
  ): Promise<Response>;
  /** Calls `use` with a gRPC client of the service. */
  withConnection<Result>(
    service: ServiceName,
    use: (connection: {
      resource: Resource;
      client: Client;
      metadata: Metadata;
    }) => Promise<Result> | Result,
  ): Promise<Result>;
  /** Reports that a stream on this connection failed. */
  markFailed(resource: Resource, error: Error): void;
  readonly callOptionsFactory: CallOptionsFactory | undefined;
}

export interface Calls extends Pick<ICallable<unknown>, 'exec'> {
  open<Stream>(service: ServiceName, method: string, options?: CallOptions): Promise<Stream>;
}

export class ServiceClient {
  protected readonly calls: Calls;

  constructor(carrier: Calls | ICallable<unknown>) {
    this.calls = 'open' in carrier ? carrier : callsOf(carrier);
  }
}

export function callsOf(callable: ICallable<unknown>): Calls {
  return {
    exec: (...call) => callable.exec(...call),
    open: (service, method, options) =>
      callable.withConnection(service, ({ resource, client, metadata }) => {
        const context = { service, method, isStream: true };
        const merged = mergeCallOptions(context, callable.callOptionsFactory, options);
        const stream = Reflect.get(client, method).call(client, metadata, merged);
        // Mocks are partial.
        stream.on('error', (error: Error) => callable.markFailed?.(resource, error));
        return stream;
      }),
  };
}
