// A call that waits until it is first in a queue. It creates its key and watches the preceding one,
// so each departure wakes only one contender. If the call fails or is canceled, its writes are
// undone. etcd: client/v3/concurrency/mutex.go Lock, election.go Campaign.
//
//     lease? -> place taken -> in front? -> answered
//                    |            ^
//                    +-> wait for the key before mine, look again

import { equalBytes } from '../../../lib/base/bytes.ts';
import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Cancel } from '../../../lib/process/scheduler.ts';
import { decodeKeyValue, type KeyValue } from '../../../lib/proto/gen/kv.ts';
import { createRangeRequest } from '../../../lib/proto/gen/rpc.ts';
import type { TxnResult } from '../../apply/result.ts';
import type { CancelListener, UnaryCall } from '../grpc/types.ts';
import { SESSION_TTL_SECONDS } from '../limits.ts';
import { failAsClient, failCall } from '../status.ts';
import type { LocalStore } from './local-store.ts';
import type { Places } from './places.ts';
import {
  contenderKey,
  leaveRequest,
  nextAheadRequest,
  proclaimRequest,
  type QueueRange,
  queueRange,
  takePlaceRequest,
} from './requests.ts';

/** A request to join a queue. */
export interface Contender {
  readonly name: Uint8Array;
  /** 0n requests a new lease, which is not kept alive. */
  readonly lease: bigint;
  readonly value: Uint8Array;
}

/** A key in its queue. */
export interface Place {
  readonly key: Uint8Array;
  readonly createRevision: number;
  readonly lease: bigint;
  /** The store's revision when the place was taken. */
  readonly revision: number;
}

/** The responses specific to locks or elections. */
export interface QueueKind {
  /** The error for a contender whose key was deleted while it waited. */
  readonly lostMessage: string;
  /** `revision` is that of the read that showed this place to be first. */
  answer(call: UnaryCall, place: Place, revision: number): void;
}

export interface QueueDeps {
  readonly store: LocalStore;
  readonly places: Places;
}

export class QueuedCall implements CancelListener {
  readonly #deps: QueueDeps;
  readonly #call: UnaryCall;
  readonly #contender: Contender;
  readonly #kind: QueueKind;
  readonly #queue: QueueRange;
  #ownLease = 0n;
  #place: Place | undefined = undefined;
  #stopWatch: Cancel | undefined = undefined;
  #isOver = false;

  constructor(deps: QueueDeps, call: UnaryCall, contender: Contender, kind: QueueKind) {
    this.#deps = deps;
    this.#call = call;
    this.#contender = contender;
    this.#kind = kind;
    this.#queue = queueRange(contender.name);
  }

  start(): void {
    if (!this.#deps.places.enter(this.#call.account?.owner)) {
      failCall(this.#call, new EtcdError('tooManyRequests'));
      return;
    }
    this.#call.listener = this;
    const { lease } = this.#contender;
    if (lease === 0n) this.#grantLease();
    else this.#takePlace(lease);
  }

  /** A proposal still in flight is undone when its outcome arrives. */
  onCancelled(): void {
    if (this.#place !== undefined) this.#leave();
  }

  #grantLease(): void {
    this.#deps.store.grantLease(SESSION_TTL_SECONDS, (lease) => {
      if (isEtcdError(lease)) {
        this.#fail(lease);
        return;
      }
      this.#ownLease = lease;
      if (this.#call.finished) this.#leave();
      else this.#takePlace(lease);
    });
  }

  #takePlace(lease: bigint): void {
    const { value, name } = this.#contender;
    const key = contenderKey(name, lease);
    this.#deps.store.txn(takePlaceRequest(this.#queue, key, { value, lease }), (result) => {
      if (isEtcdError(result)) {
        this.#fail(result);
        return;
      }
      const existing = result.succeeded ? undefined : firstOf(result, 0);
      const createRevision = existing?.createRevision ?? result.revision;
      const place = { key, createRevision, lease, revision: result.revision };
      this.#place = place;
      this.#deps.places.take(key, result.succeeded);
      const isInFront = firstOf(result, 1)?.createRevision === createRevision;
      if (this.#call.finished) this.#leave();
      else if (existing !== undefined && !equalBytes(existing.value, value))
        this.#renameTo(place, value);
      else if (isInFront) this.#win(place, result.revision);
      else this.#waitForNext(place);
    });
  }

  /** Updates the value of a contender that was already queued. */
  #renameTo(place: Place, value: Uint8Array): void {
    const { key, createRevision, lease } = place;
    this.#deps.store.txn(proclaimRequest(key, createRevision, { value, lease }), (result) => {
      if (isEtcdError(result)) this.#fail(result);
      else if (!result.succeeded) this.#fail(new Error(this.#kind.lostMessage));
      else if (!this.#isOver) this.#waitForNext(place);
    });
  }

  /**
   * A local read suffices: this member has applied the creation of this key and all earlier ones,
   * and the set of keys ahead can only shrink.
   */
  #waitForNext(place: Place): void {
    const { store } = this.#deps;
    const request = nextAheadRequest(this.#queue, place.createRevision);
    store.readLocal(request, this.#call, (result) => {
      if (this.#isOver) return;
      if (isEtcdError(result)) {
        this.#fail(result);
        return;
      }
      const [ahead] = result.kvs;
      if (ahead === undefined) {
        this.#confirm(place);
        return;
      }
      const { key } = decodeKeyValue(ahead);
      this.#stopWatch = store.awaitDelete(key, result.revision + 1, () => {
        this.#stopWatch = undefined;
        if (!this.#isOver) this.#waitForNext(place);
      });
    });
  }

  /** Reads linearizably, because this member may not have applied the lease's expiry yet. */
  #confirm(place: Place): void {
    const request = createRangeRequest({ key: place.key });
    this.#deps.store.readLinearizable(request, this.#call, (result) => {
      if (this.#isOver) return;
      if (isEtcdError(result)) {
        this.#fail(result);
        return;
      }
      const [mine] = result.kvs;
      const isThere =
        mine !== undefined && decodeKeyValue(mine).createRevision === place.createRevision;
      if (isThere) this.#win(place, result.revision);
      else this.#fail(new Error(this.#kind.lostMessage));
    });
  }

  #win(place: Place, revision: number): void {
    this.#end();
    this.#deps.places.keep(place.key);
    this.#kind.answer(this.#call, place, revision);
  }

  #fail(error: Error): void {
    if (this.#isOver) return;
    this.#leave();
    failAsClient(this.#call, error);
  }

  /** Undoes the call's writes. */
  #leave(): void {
    if (this.#isOver) return;
    this.#end();
    const { store, places } = this.#deps;
    const place = this.#place;
    const isLast = place !== undefined && places.leave(place.key);
    if (this.#ownLease !== 0n) store.revokeLease(this.#ownLease);
    else if (isLast) store.txn(leaveRequest(place.key, place.createRevision), () => undefined);
  }

  #end(): void {
    this.#isOver = true;
    this.#stopWatch?.();
    this.#stopWatch = undefined;
    this.#deps.places.exit(this.#call.account?.owner);
  }
}

/** The first row of a range inside a transaction. */
function firstOf(result: TxnResult, index: number): KeyValue | undefined {
  const response = result.responses[index];
  const [row] = response?.kind === 'range' ? response.kvs : [];
  return row === undefined ? undefined : decodeKeyValue(row);
}
