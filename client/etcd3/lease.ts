// A lease, which is granted on construction and later revoked, released or lost.

import type { CallOptions } from '@grpc/grpc-js';
import type { LeasePromise } from '../keep-alive.ts';
import { castGrpcError } from './cast-error.ts';
import { Emitter } from './emitter.ts';
import { enumOf } from './enum.ts';
import { EtcdLeaseInvalidError, GRPCUnavailableError } from './errors.ts';
import { type ILeaseKeepAliveResponse, KVClient, LeaseClient } from './gen/rpc.ts';
import type { KeyPrefix } from './key-prefix.ts';
import { type LeaseEvents, Renewal } from './renewal.ts';
import type { Transport } from './transport.ts';
import { PutBuilder } from './writes.ts';

/** `Revoked` also stands for released and lost. */
export const LeaseState: Readonly<{ Pending: 0; Alive: 1; Revoked: 2 }> = enumOf({
  Pending: 0,
  Alive: 1,
  Revoked: 2,
});
/** The state of a lease. */
export type LeaseState = (typeof LeaseState)[keyof typeof LeaseState];

/** The options of a lease's calls; the deadline applies to the grant only. */
export interface ILeaseOptions extends CallOptions {
  /** Renews the lease three times per TTL (default: true). */
  autoKeepAlive?: boolean;
}

/** Keys that are deleted when this process stops: `await client.lease(10).put('me').value('up')`. */
export class Lease extends Emitter<LeaseEvents> {
  readonly #transport: Transport;
  readonly #namespace: KeyPrefix;
  readonly #client: LeaseClient;
  readonly #options: CallOptions;
  readonly #id: Promise<string>;
  readonly #onClosed = (): void => this.release();
  #state: LeaseState = LeaseState.Pending;
  #renewal: Renewal | undefined;

  constructor(
    transport: Transport,
    namespace: KeyPrefix,
    ttl: number,
    options: ILeaseOptions = {},
  ) {
    super();
    if (!(ttl >= 1)) {
      throw new RangeError(`The TTL in an etcd lease must be at least 1 second. Got: ${ttl}`);
    }
    const { autoKeepAlive = true, ...grantOptions } = options;
    const { deadline: _deadline, ...laterOptions } = grantOptions;
    this.#transport = transport;
    this.#namespace = namespace;
    this.#client = new LeaseClient(transport);
    this.#options = laterOptions;
    const askedMs = performance.now();
    this.#id = this.#client.leaseGrant({ TTL: ttl }, grantOptions).then(({ ID, TTL }) => {
      if (transport.closed.aborted) this.release();
      if (this.revoked()) return ID;
      this.#state = LeaseState.Alive;
      if (autoKeepAlive) this.#keepAlive(ID, ttl, { ttl: Number(TTL), askedMs });
      return ID;
    });
    // Handlers of 'lost' usually grant another lease, which on a closed client would never end.
    this.#id.catch((error) => (transport.closed.aborted ? this.release() : this.#lose(error)));
  }

  /** What this client knows; the server is not asked. */
  get state(): LeaseState {
    return this.#state;
  }

  /** Whether the lease was revoked, released or lost. */
  revoked(): boolean {
    return this.#state === LeaseState.Revoked;
  }

  /** The ID of the lease in decimal, once it is granted. Throws what the grant failed with. */
  grant(): Promise<string> {
    return this.#id;
  }

  /** Writes a key that is attached to the lease. */
  put(key: string | Buffer): PutBuilder {
    const put: KVClient['put'] = (request, options) =>
      this.#noticeLoss(new KVClient(this.#transport).put(request, options));
    return new PutBuilder({ put }, this.#namespace, key).lease(this.#id);
  }

  /** Renews the lease now. Throws EtcdLeaseInvalidError when it no longer exists. */
  async keepaliveOnce(
    options: CallOptions | undefined = this.#options,
  ): Promise<ILeaseKeepAliveResponse> {
    const id = await this.#id;
    const stream = await this.#client.leaseKeepAlive(options);
    const answer = new Promise<ILeaseKeepAliveResponse>((resolve, reject) => {
      stream.on('data', (response) =>
        Number(response.TTL) > 0 ? resolve(response) : reject(new EtcdLeaseInvalidError(id)),
      );
      stream.on('error', (error) => reject(castGrpcError(error)));
      stream.on('end', () => reject(new GRPCUnavailableError('the keep-alive stream ended')));
    });
    stream.write({ ID: id });
    return this.#noticeLoss(answer.finally(() => stream.end()));
  }

  /** Stops renewing; the keys stay until the lease expires. */
  release(): void {
    this.#state = LeaseState.Revoked;
    this.#renewal?.stop();
    this.#transport.closed.removeEventListener('abort', this.#onClosed);
  }

  /** Deletes the lease and its keys. A lease that is already gone is no error. */
  async revoke(options: CallOptions | undefined = this.#options): Promise<void> {
    this.release();
    const id = await this.#id.catch(() => undefined);
    if (id === undefined) return;
    await this.#client.leaseRevoke({ ID: id }, options).catch((error) => {
      if (!(error instanceof EtcdLeaseInvalidError)) throw error;
    });
  }

  #keepAlive(id: string, ttl: number, granted: LeasePromise): void {
    const onLost = (error: Error): void => this.#lose(error);
    this.#renewal = new Renewal(this.#client, {
      id,
      ttlMs: ttl * 1000,
      granted,
      events: this,
      onLost,
    });
    this.#transport.closed.addEventListener('abort', this.#onClosed);
  }

  #noticeLoss<Result>(call: Promise<Result>): Promise<Result> {
    return call.catch((error) => {
      if (error instanceof EtcdLeaseInvalidError) this.#lose(error);
      throw error;
    });
  }

  #lose(error: Error): void {
    if (this.revoked()) return;
    this.release();
    this.emit('lost', error);
  }
}
