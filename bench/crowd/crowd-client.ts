// One client of a crowd. It renews a lease and watches a key of its own, each on its own stream,
// and opens these again after a failure, as clientv3 does.

import { setTimeout as sleep } from 'node:timers/promises';
import * as rpc from '../../lib/proto/gen/rpc.ts';
import type { MemberLink } from '../cluster-load/member-link.ts';
import { call } from '../load/call.ts';
import type { CallStream } from '../load/call-stream.ts';
import { Path } from '../load/task.ts';

export const TTL_SECONDS = 15;
/** Every lease has one key below it. */
export const SESSIONS = 'sessions/';
/** etcd: clientv3's retryConnWait. */
const RENEWAL_RETRY_MS = 500;
const WATCH_RETRY_MS = 20;

export class CrowdClient {
  readonly watchedKey: Uint8Array;
  /** When its watcher got the first event. */
  currentAt: number | undefined;
  /** Set if the watcher was canceled or missed an event. */
  fault: string | undefined;
  readonly #link: MemberLink;
  readonly #number: number;
  #nextRevision = 0;
  #version = 0;
  #renew: (() => void) | undefined;

  constructor(link: MemberLink, number: number) {
    this.#link = link;
    this.#number = number;
    this.watchedKey = Buffer.from(`orders/${number}`);
  }

  /** Resolves once it has its lease and its watcher. It ends with its link. */
  async start(): Promise<void> {
    const connection = await this.#link.connection();
    const grant = rpc.encodeLeaseGrantRequest({ ttl: TTL_SECONDS, id: 0n });
    const { id } = rpc.decodeLeaseGrantResponse(await call(connection, Path.leaseGrant, grant));
    const put = rpc.createPutRequest({ key: Buffer.from(SESSIONS + this.#number), lease: id });
    await call(connection, Path.put, rpc.encodePutRequest(put));
    const renewal = rpc.encodeLeaseKeepAliveRequest({ id });
    const onOpen = (stream: CallStream): void => {
      this.#renew = () => stream.send(renewal, false);
      this.#renew();
    };
    void this.#keepOpen(Path.leaseKeepAlive, RENEWAL_RETRY_MS, onOpen, () => undefined);
    await new Promise<void>((resolve) => {
      const onMessage = (bytes: Uint8Array): void => {
        this.#take(rpc.decodeWatchResponse(bytes));
        resolve();
      };
      void this.#keepOpen(Path.watch, WATCH_RETRY_MS, (stream) => this.#watch(stream), onMessage);
    });
  }

  renew(): void {
    this.#renew?.();
  }

  #watch(stream: CallStream): void {
    const createRequest = rpc.createWatchCreateRequest({
      key: this.watchedKey,
      startRevision: this.#nextRevision,
    });
    stream.send(rpc.encodeWatchRequest(rpc.createWatchRequest({ createRequest })), false);
  }

  #take({ header, canceled, cancelReason, events }: rpc.WatchResponse): void {
    if (canceled) this.fault = `a watch was canceled: ${cancelReason}`;
    this.#nextRevision ||= (header?.revision ?? 0) + 1;
    for (const { kv } of events) {
      if (kv?.version !== ++this.#version) this.fault = 'a watcher missed or repeated an event';
      this.#nextRevision = (kv?.modRevision ?? 0) + 1;
      this.currentAt ??= performance.now();
    }
  }

  async #keepOpen(
    path: string,
    retryMs: number,
    onOpen: (stream: CallStream) => void,
    onMessage: (bytes: Uint8Array) => void,
  ): Promise<void> {
    for (;;) {
      const connection = await this.#link.connection().catch(() => undefined);
      if (connection === undefined) return;
      await new Promise((onEnd) => {
        onOpen(
          connection.stream(path, {
            onMessage: (bytes, start, end) => onMessage(bytes.subarray(start, end)),
            onEnd,
          }),
        );
      });
      if (path === Path.leaseKeepAlive) this.#renew = undefined;
      await sleep(retryMs);
    }
  }
}
