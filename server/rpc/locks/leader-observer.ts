// Serves an Observe call: streams the values of the leader and its successors. A value replaced
// before the client could receive it may be skipped, but the latest never is. etcd:
// client/v3/concurrency/election.go observe.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import { encodeLeaderResponse } from '../../../lib/proto/gen/election.ts';
import { decodeKeyValue } from '../../../lib/proto/gen/kv.ts';
import type { RangeResult } from '../../apply/result.ts';
import type { WatchResponse } from '../../mvcc/watch/watch-types.ts';
import type { ServerStreamCall, ServerStreamListener } from '../grpc/types.ts';
import { failAsClient, failCall } from '../status.ts';
import type { KeyWatch, LocalWatch, WatchListener } from './local-store.ts';
import type { QueueServiceDeps } from './lock-service.ts';
import { frontRequest, type QueueRange } from './requests.ts';

export class LeaderObserver implements ServerStreamListener, WatchListener {
  readonly #deps: QueueServiceDeps;
  readonly #call: ServerStreamCall;
  readonly #queue: QueueRange;
  #watch: LocalWatch | undefined = undefined;
  /** Whether there is a leader whose key is watched. */
  #isFollowing = false;
  #isFull = false;

  constructor(deps: QueueServiceDeps, call: ServerStreamCall, queue: QueueRange) {
    this.#deps = deps;
    this.#call = call;
    this.#queue = queue;
  }

  start(): void {
    const { places, store } = this.#deps;
    if (!places.enter(this.#call.account?.owner)) {
      failCall(this.#call, new EtcdError('tooManyRequests'));
      return;
    }
    this.#call.listener = this;
    const { key, rangeEnd } = this.#queue;
    this.#call.guarded = { isPermitted: ({ read }) => read.covers(key, rangeEnd) };
    store.readLinearizable(frontRequest(this.#queue), this.#call, this.#onFront);
  }

  onCancelled(): void {
    this.#stopWatch();
    this.#deps.places.exit(this.#call.account?.owner);
  }

  onDrain(): void {
    this.#isFull = false;
    this.#watch?.drained();
  }

  isFull(): boolean {
    return this.#isFull;
  }

  /** Handles the leader's proclamations and deletion or, without a leader, the first candidate. */
  onResponse({ events, revision, canceled }: WatchResponse): void {
    for (const { kv, tombstone } of events) {
      if (tombstone || !this.#isFollowing) {
        this.#lookAgain();
        return;
      }
      this.#send(kv, revision);
    }
    if (canceled) this.#lookAgain();
  }

  /** After the first linearizable read, local reads suffice because they never go back in time. */
  readonly #onFront = (result: RangeResult | EtcdError): void => {
    if (this.#call.finished) return;
    if (isEtcdError(result)) {
      this.#deps.places.exit(this.#call.account?.owner);
      failAsClient(this.#call, result);
      return;
    }
    const startRevision = result.revision + 1;
    const [row] = result.kvs;
    this.#isFollowing = row !== undefined;
    if (row === undefined) {
      this.#watchKeys({ ...this.#queue, startRevision, noPut: false, noDelete: true });
      return;
    }
    this.#send(row, result.revision);
    const { key } = decodeKeyValue(row);
    this.#watchKeys({
      key,
      rangeEnd: EMPTY_BYTES,
      startRevision,
      noPut: false,
      noDelete: false,
    });
  };

  #watchKeys(what: KeyWatch): void {
    this.#watch = this.#deps.store.watch(what, this);
  }

  #lookAgain(): void {
    this.#stopWatch();
    const { store } = this.#deps;
    store.soon(() => {
      if (this.#call.finished) return;
      store.readLocal(frontRequest(this.#queue), this.#call, this.#onFront);
    });
  }

  #stopWatch(): void {
    this.#watch?.close();
    this.#watch = undefined;
  }

  #send(row: Uint8Array, revision: number): void {
    const header = this.#deps.header.header(revision);
    const message = encodeLeaderResponse({ header, kv: decodeKeyValue(row) });
    if (!this.#call.sendBytes(message)) this.#isFull = true;
  }
}
