// A bare gRPC client with a loopback address of its own, which repeats requests until it is closed.

import { once } from 'node:events';
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import { createConnection } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { prefixRangeEnd } from '../../lib/base/bytes.ts';
import * as rpc from '../../lib/proto/gen/rpc.ts';
import type { TestMember } from '../support/cluster-member.ts';
import { delay } from '../support/until.ts';

/** Reads and sorts all values, for a tiny response. */
export const SORTED = { sortTarget: 4, sortOrder: 2, limit: 1, serializable: true };

export class Workload {
  #token: string | undefined = undefined;
  readonly #session: ClientHttp2Session;
  readonly #another: () => Workload;

  /** It ends when the member does. */
  constructor(
    { url, clientPort: port }: Pick<TestMember, 'url' | 'clientPort'>,
    localAddress = '127.0.0.1',
  ) {
    this.#another = () => new Workload({ url, clientPort: port }, localAddress);
    const socket = createConnection({ host: '127.0.0.1', port, localAddress });
    this.#session = connect(url, { createConnection: () => socket, maxSessionMemory: 1000 }).on(
      'error',
      () => undefined,
    );
  }

  put(key: string, sizeBytes = 10): Promise<unknown> {
    return this.#call(
      'KV/Put',
      rpc.encodePutRequest(
        rpc.createPutRequest({ key: Buffer.from(key), value: Buffer.alloc(sizeBytes, key) }),
      ),
    );
  }

  list(prefix: string, options: Partial<rpc.RangeRequest> = {}): Promise<unknown> {
    const key = Buffer.from(prefix);
    return this.#call(
      'KV/Range',
      rpc.encodeRangeRequest(
        rpc.createRangeRequest({ key, rangeEnd: prefixRangeEnd(key), ...options }),
      ),
    );
  }

  async fill(prefix: string, count: number, sizeBytes: number, lease = 0n): Promise<void> {
    for (let first = 0; first < count; first += 100) {
      const success = Array.from({ length: 100 }, (_, i) =>
        rpc.createRequestOp({
          requestPut: rpc.createPutRequest({
            key: Buffer.from(`${prefix}${first + i}`),
            value: Buffer.alloc(sizeBytes, `${i}`),
            lease,
          }),
        }),
      );
      await this.#call('KV/Txn', rpc.encodeTxnRequest(rpc.createTxnRequest({ success })));
    }
  }

  delete(prefix: string): Promise<unknown> {
    const key = Buffer.from(prefix);
    const request = rpc.createDeleteRangeRequest({ key, rangeEnd: prefixRangeEnd(key) });
    return this.#call('KV/DeleteRange', rpc.encodeDeleteRangeRequest(request));
  }

  grant(ttl: number, id = 0n): Promise<unknown> {
    return this.#call('Lease/LeaseGrant', rpc.encodeLeaseGrantRequest({ ttl, id }));
  }

  revoke(id: bigint): Promise<unknown> {
    return this.#call('Lease/LeaseRevoke', rpc.encodeLeaseRevokeRequest({ id }));
  }

  listLeases(): Promise<unknown> {
    return this.#call('Lease/LeaseLeases', new Uint8Array());
  }

  hash(): Promise<unknown> {
    return this.#call('Maintenance/HashKV', new Uint8Array());
  }

  /** Later calls carry the token. */
  async logIn(name: string, password: string): Promise<void> {
    const message = framed(rpc.encodeAuthenticateRequest({ name, password }));
    const response = await buffer(this.#open('Auth/Authenticate').end(message));
    this.#token = rpc.decodeAuthenticateResponse(response.subarray(5)).token;
  }

  /** Opens another connection from the same address, which ends with this one. */
  connect(): Workload {
    const other = this.#another();
    this.#session.setMaxListeners(0).once('close', () => other.close());
    return other;
  }

  close(): void {
    this.#session.destroy();
  }

  /** The stream is not read until it is resumed. */
  watch(key: string, count: number, startRevision = 0): ClientHttp2Stream {
    const createRequest = rpc.createWatchCreateRequest({ key: Buffer.from(key), startRevision });
    const message = framed(rpc.encodeWatchRequest(rpc.createWatchRequest({ createRequest })));
    const stream = this.#open('Watch/Watch');
    stream.write(Buffer.alloc(count * message.length, message));
    return stream;
  }

  repeat(pauseMs: number, act: (self: Workload) => Promise<unknown>): void {
    const again = (): void => this.repeat(pauseMs, act);
    if (this.#session.destroyed || this.#session.closed) return;
    act(this)
      .then(() => delay(pauseMs))
      .then(again, again);
  }

  #open(method: string): ClientHttp2Stream {
    return this.#session
      .request({
        ':method': 'POST',
        ':path': `/etcdserverpb.${method}`,
        'content-type': 'application/grpc',
        ...(this.#token && { token: this.#token }),
      })
      .on('error', () => undefined);
  }

  #call(method: string, message: Uint8Array): Promise<unknown> {
    return once(this.#open(method).end(framed(message)).resume(), 'close');
  }
}

function framed(message: Uint8Array): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(5), message]);
  bytes.writeUInt32BE(message.length, 1);
  return bytes;
}
