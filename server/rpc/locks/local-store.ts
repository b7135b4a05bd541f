// An in-process client for locks and elections. Runs their transactions, reads and watches with the
// caller's permissions. etcd: server/etcdserver/api/v3client.

import { EMPTY_BYTES } from '../../../lib/base/bytes.ts';
import { EtcdError, isEtcdError } from '../../../lib/base/errors.ts';
import type { Cancel, Scheduler } from '../../../lib/process/scheduler.ts';
import {
  encodeLeaseGrantRequest,
  encodeLeaseRevokeRequest,
  encodeTxnRequest,
  type RangeRequest,
  type TxnRequest,
} from '../../../lib/proto/gen/rpc.ts';
import { PayloadField, type PayloadFieldNumber } from '../../../lib/proto/payload-field.ts';
import type { Command } from '../../apply/command.ts';
import type {
  ApplyOutcome,
  DeleteRangeResult,
  LeaseGrantResult,
  RangeResult,
  TxnResult,
} from '../../apply/result.ts';
import type { Identity } from '../../auth/types.ts';
import type { StreamedEvents } from '../../mvcc/watch/streamed-events.ts';
import type { WatchHub } from '../../mvcc/watch/watch-hub.ts';
import type { WatchStream } from '../../mvcc/watch/watch-stream.ts';
import type { WatchEvent, WatchResponse, WatchSink } from '../../mvcc/watch/watch-types.ts';
import type { Proposer } from '../../node/api.ts';
import type { CallAccess } from '../access.ts';
import type { GrpcCall } from '../grpc/types.ts';
import { checkDeleteRange, checkTxn, type Refusal } from '../kv-checks.ts';
import type { KvReader } from '../kv-service.ts';

/** Delay before retrying a read while a snapshot replaces the store. */
const STORE_RETRY_MS = 50;

export type Done<T> = (result: T | EtcdError) => void;

/** The call that is waiting for a result. */
export interface Waiting {
  readonly finished: boolean;
}

export interface LocalStoreDeps {
  readonly proposer: Proposer;
  readonly access: CallAccess;
  readonly reader: Pick<KvReader, 'range'>;
  readonly hub: WatchHub;
  /** Counts the hub's pending events. Decremented on delivery. */
  readonly stats: { pendingEvents: number };
  readonly scheduler: Pick<Scheduler, 'soon' | 'after'>;
  readonly nextLeaseId: () => bigint;
  readonly txnOpsMax: number;
}

/** The range, start revision and filters of a watch. */
export interface KeyWatch {
  readonly key: Uint8Array;
  /** Empty for a single key. */
  readonly rangeEnd: Uint8Array;
  /** The first revision that is new to the watcher. */
  readonly startRevision: number;
  readonly noPut: boolean;
  readonly noDelete: boolean;
}

export class LocalStore {
  readonly #deps: LocalStoreDeps;
  /** The user's name, or undefined for an anonymous call. */
  readonly #caller: string | undefined;

  constructor(deps: LocalStoreDeps, caller?: string) {
    this.#deps = deps;
    this.#caller = caller;
  }

  /**
   * Returns the store bound to the caller. Identity is resolved once, because a token can expire
   * while the call waits, but permissions are checked at every step. Throws invalidAuthToken or
   * authOldRevision.
   */
  of(call: GrpcCall): LocalStore {
    const { access } = this.#deps;
    const { rules } = access;
    if (!rules.isEnabled) return this;
    const identity = access.identityOf(call);
    rules.checkRevision(identity);
    return new LocalStore(this.#deps, identity?.name);
  }

  /** The proposal is dropped if `caller` finishes before raft accepts it. */
  txn(request: TxnRequest, done: Done<TxnResult>, caller?: Waiting): void {
    const check = (command: Command): Refusal =>
      command.kind === 'txn' ? checkTxn(command.request, this.#deps.txnOpsMax) : undefined;
    this.#propose(PayloadField.txn, encodeTxnRequest(request), check, { done, caller });
  }

  /** `raw`: an encoded DeleteRangeRequest. */
  deleteRange(raw: Uint8Array, done: Done<DeleteRangeResult>): void {
    const check = (command: Command): Refusal =>
      command.kind === 'deleteRange' ? checkDeleteRange(command.request) : undefined;
    this.#propose(PayloadField.deleteRange, raw, check, { done });
  }

  /** Any authenticated user may grant a lease. */
  grantLease(ttlSeconds: number, done: Done<bigint>): void {
    if (this.#deps.access.rules.isEnabled && this.#caller === undefined) {
      done(new EtcdError('userEmpty'));
      return;
    }
    const raw = encodeLeaseGrantRequest({ id: this.#deps.nextLeaseId(), ttl: ttlSeconds });
    this.#propose<LeaseGrantResult>(PayloadField.leaseGrant, raw, unchecked, {
      done: (result) => done(isEtcdError(result) ? result : result.id),
    });
  }

  /** Best effort: if it fails, the lease expires anyway. */
  revokeLease(id: bigint): void {
    const raw = encodeLeaseRevokeRequest({ id });
    this.#propose(PayloadField.leaseRevoke, raw, unchecked, { done: () => undefined });
  }

  /** Sees all writes committed before the call. */
  readLinearizable(request: RangeRequest, caller: Waiting, done: Done<RangeResult>): void {
    this.#deps.proposer.readIndex({
      caller,
      onReadable: (error) => {
        if (error === undefined) this.readLocal(request, caller, done);
        else done(error);
      },
    });
  }

  /** Reads the local store, waiting while a snapshot replaces it. */
  readLocal(request: RangeRequest, caller: Waiting, done: Done<RangeResult>): void {
    const refusal = this.#refusalOf(request);
    if (refusal !== undefined) {
      done(refusal);
      return;
    }
    const onRead = (result: RangeResult | EtcdError): void => {
      if (!isEtcdError(result) || result.code !== 'timeout' || caller.finished) done(result);
      else this.#deps.scheduler.after(STORE_RETRY_MS, () => this.readLocal(request, caller, done));
    };
    this.#deps.reader.range(request, onRead, undefined, caller);
  }

  /** Runs `task` in the next turn. Reactions to watch events must be deferred this way. */
  soon(task: () => void): void {
    this.#deps.scheduler.soon(task);
  }

  /** Watches until the listener closes it. The caller has read the same keys before. */
  watch(what: KeyWatch, listener: WatchListener): LocalWatch {
    const watch = new LocalWatch(this.#deps, listener);
    watch.start(what);
    return watch;
  }

  /**
   * Calls back once, when the key is deleted at or after `startRevision`, or when the watch is
   * canceled and the queue must be read again.
   */
  awaitDelete(key: Uint8Array, startRevision: number, done: () => void): Cancel {
    const what = { key, rangeEnd: EMPTY_BYTES, startRevision, noPut: true, noDelete: false };
    const watch = new LocalWatch(this.#deps, {
      isFull: () => false,
      onResponse: () => {
        watch.close();
        this.soon(done);
      },
    });
    watch.start(what);
    return () => watch.close();
  }

  #propose<T extends ApplyOutcome>(
    field: PayloadFieldNumber,
    raw: Uint8Array,
    check: (command: Command) => Refusal,
    { done, caller }: { readonly done: Done<T>; readonly caller?: Waiting | undefined },
  ): void {
    const { proposer } = this.#deps;
    const proposal = proposer.prepare(field, raw, this.#identity());
    const refusal = check(proposal.command);
    if (refusal !== undefined) done(new EtcdError(refusal));
    // The kind of an outcome follows from the payload that was proposed.
    else
      proposer.submit(proposal, { caller, onOutcome: (outcome) => done(outcome as T | EtcdError) });
  }

  #identity(): Identity | undefined {
    if (this.#caller === undefined) return undefined;
    return { name: this.#caller, revision: this.#deps.access.rules.revision };
  }

  #refusalOf({ key, rangeEnd }: RangeRequest): EtcdError | undefined {
    try {
      this.#deps.access.rules.checkRead(this.#identity(), key, rangeEnd);
      return undefined;
    } catch (error) {
      if (isEtcdError(error)) return error;
      throw error;
    }
  }
}

const unchecked = (): Refusal => undefined;

export interface WatchListener {
  isFull(): boolean;
  /**
   * Receives events or the cancellation. May close the watch, but must not use the store until the
   * next turn.
   */
  onResponse(response: WatchResponse): void;
}

/** One watcher with a stream of its own. */
export class LocalWatch implements WatchSink {
  readonly #stats: { pendingEvents: number };
  readonly #listener: WatchListener;
  readonly #stream: WatchStream;
  #isClosed = false;

  constructor({ hub, stats }: Pick<LocalStoreDeps, 'hub' | 'stats'>, listener: WatchListener) {
    this.#stats = stats;
    this.#listener = listener;
    this.#stream = hub.open(this);
  }

  start(what: KeyWatch): void {
    this.#stream.create({
      ...what,
      watchId: 0n,
      prevKv: false,
      progressNotify: false,
      fragment: false,
    });
  }

  /** The listener has room again. */
  drained(): void {
    this.#stream.drained();
  }

  close(): void {
    this.#isClosed = true;
    this.#stream.close();
  }

  isFull(): boolean {
    return this.#listener.isFull();
  }

  send(response: WatchResponse): void {
    this.#stats.pendingEvents -= response.events.length;
    if (this.#isClosed || response.created) return;
    const { streamed } = response;
    // One key has one event in a revision, and a listener to many needs only the first.
    if (streamed === undefined) this.#listener.onResponse(response);
    else this.#listener.onResponse({ ...response, events: firstEvents(streamed) });
  }
}

function firstEvents(streamed: StreamedEvents): readonly WatchEvent[] {
  for (const events of streamed.batches(streamed.whole)) if (events.length > 0) return events;
  return [];
}
