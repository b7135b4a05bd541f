// Calls one member over mutual TLS. It uses the load generator's connection, which leaves the
// processors to the members and never retries.

import { once } from 'node:events';
import { Agent, request as httpRequest } from 'node:https';
import { finished } from 'node:stream/promises';
import type { SecureContext } from 'node:tls';
import * as rpc from '../../lib/proto/gen/rpc.ts';
import { call } from '../load/call.ts';
import { Connection } from '../load/connection.ts';
import { Path } from '../load/task.ts';
import { WatchStream } from './watch-stream.ts';

export interface MemberAddress {
  readonly grpcUrl: string;
  readonly httpUrl: string;
  /** Without TLS, for setup. */
  readonly plainEndpoint: string;
  readonly secureContext: SecureContext;
}

export class MemberClient {
  readonly address: MemberAddress;
  readonly connection: Connection;
  readonly #agent: Agent;
  #watches: WatchStream | undefined;

  private constructor(address: MemberAddress, connection: Connection) {
    this.address = address;
    this.connection = connection;
    this.#agent = new Agent({ keepAlive: true, secureContext: address.secureContext });
  }

  static async open(address: MemberAddress, token?: string): Promise<MemberClient> {
    const { grpcUrl, secureContext } = address;
    return new MemberClient(address, await Connection.open(grpcUrl, token, { secureContext }));
  }

  get watches(): WatchStream {
    this.#watches ??= new WatchStream(this.connection);
    return this.#watches;
  }

  call(path: string, message: Uint8Array): Promise<Uint8Array> {
    return call(this.connection, path, message);
  }

  async put(key: Uint8Array, value: Uint8Array, lease = 0n): Promise<void> {
    await this.call(Path.put, rpc.encodePutRequest(rpc.createPutRequest({ key, value, lease })));
  }

  async range(request: Partial<rpc.RangeRequest>): Promise<rpc.RangeResponse> {
    const message = rpc.encodeRangeRequest(rpc.createRangeRequest(request));
    return rpc.decodeRangeResponse(await this.call(Path.range, message));
  }

  async txn(request: Partial<rpc.TxnRequest>): Promise<rpc.TxnResponse> {
    const message = rpc.encodeTxnRequest(rpc.createTxnRequest(request));
    const response = rpc.decodeTxnResponse(await this.call(Path.txn, message));
    if (!response.succeeded) throw new Error('a comparison failed');
    return response;
  }

  async grant(ttl: number): Promise<bigint> {
    const message = rpc.encodeLeaseGrantRequest({ ttl, id: 0n });
    return rpc.decodeLeaseGrantResponse(await this.call(Path.leaseGrant, message)).id;
  }

  /** On a stream of its own, like `KeepAliveOnce` of clientv3. */
  async renew(id: bigint): Promise<void> {
    const answer = await this.call(Path.leaseKeepAlive, rpc.encodeLeaseKeepAliveRequest({ id }));
    if (rpc.decodeLeaseKeepAliveResponse(answer).ttl <= 0) throw new Error('a renewal failed');
  }

  async revoke(id: bigint): Promise<void> {
    await this.call(Path.leaseRevoke, rpc.encodeLeaseRevokeRequest({ id }));
  }

  /** A POST if there is a body, and else a GET. */
  async http(path: string, body?: object): Promise<void> {
    const options = { agent: this.#agent, method: body === undefined ? 'GET' : 'POST' };
    const request = httpRequest(this.address.httpUrl + path, options).end(JSON.stringify(body));
    const [response] = await once(request, 'response');
    await finished(response.resume());
    if (response.statusCode !== 200) throw new Error(`${path} answered ${response.statusCode}`);
  }

  close(): void {
    this.connection.close();
    this.#agent.destroy();
  }
}
