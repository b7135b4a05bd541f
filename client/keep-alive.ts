// Keeps leases alive. All leases of a client share one stream, which reopens on another member when
// it breaks. A keeper reports its lease as lost if the server does not know it, or if it could not
// be renewed in time. etcd: client/v3/lease.go.

import { EventEmitter } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import type { ClientDuplexStream } from '@grpc/grpc-js';
import { EtcdError, GrpcStatus } from '../lib/base/errors.ts';
import {
  decodeLeaseKeepAliveResponse,
  encodeLeaseKeepAliveRequest,
  type LeaseKeepAliveRequest,
  type LeaseKeepAliveResponse,
} from '../lib/proto/gen/rpc.ts';
import { type Caller, isUnavailable, type OpenStream } from './caller.ts';
import { type CallFailure, ClientError, canceled, toCallFailure } from './client-error.ts';
import { LeaderSearch } from './leader-search.ts';
import {
  KEEP_ALIVE_END_MS,
  KEEP_ALIVE_PAUSE_MS_MIN,
  KEEP_ALIVE_RECONNECT_MS,
  KEEP_ALIVES_PER_TTL,
  LEASE_TRUSTED_FRACTION,
  RETRY_WAIT_MS,
  TIMER_MS_MAX,
  UNKNOWN_TTL_SECONDS,
} from './limits.ts';
import { type CallOptions, reading } from './method.ts';
import type { MonitoredCall } from './stall-monitor.ts';
import { within } from './within.ts';

const KEEP_ALIVE = reading(
  '/etcdserverpb.Lease/LeaseKeepAlive',
  encodeLeaseKeepAliveRequest,
  decodeLeaseKeepAliveResponse,
);

type KeepAliveCall = ClientDuplexStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>;

interface LeaseKeeperEvents {
  /** The server renewed the lease. */
  renewed: [response: LeaseKeepAliveResponse];
  /** The lease has expired, or must be assumed to have. No event follows. */
  lost: [failure: CallFailure];
}

/** The server's guarantee: the lease lives for at least `ttl` seconds after `askedMs`. */
export interface LeasePromise {
  /** In seconds. */
  readonly ttl: number;
  /** When the request was sent, by performance.now(). */
  readonly askedMs: number;
}

/**
 * Keeps one lease alive until it is stopped or the lease is lost.
 * @example
 * ```ts
 * client.leases.keepAlive(id).on('lost', stopWorking);
 * ```
 */
export class LeaseKeeper extends EventEmitter<LeaseKeeperEvents> {
  /** The ID of the lease. */
  readonly id: bigint;
  /** Resolves when the keeper ends, with the failure when the lease was lost. */
  readonly done: Promise<CallFailure | undefined>;
  /** @internal Set when its stream breaks, as it does when the cluster is restored. */
  wasInterrupted = false;
  readonly #send: (keeper: LeaseKeeper) => void;
  readonly #release: (keeper: LeaseKeeper) => void;
  readonly #resolveDone: (failure: CallFailure | undefined) => void;
  #timer: NodeJS.Timeout | undefined;
  #deadlineMs: number;
  #ended: boolean;

  constructor(
    id: bigint,
    granted: LeasePromise,
    send: (keeper: LeaseKeeper) => void,
    release: (keeper: LeaseKeeper) => void,
  ) {
    super();
    this.id = id;
    this.#send = send;
    this.#release = release;
    const { promise, resolve } = Promise.withResolvers<CallFailure | undefined>();
    this.done = promise;
    this.#resolveDone = resolve;
    this.#timer = undefined;
    this.#deadlineMs = deadlineOf(granted);
    this.#ended = false;
    this.#schedule();
  }

  /**
   * Stops renewing. The lease expires after its remaining TTL.
   * @example
   * ```ts
   * process.once('SIGTERM', () => keeper.stop());
   * ```
   */
  stop(): void {
    this.#end(undefined);
  }

  /** As `stop`. */
  [Symbol.dispose](): void {
    this.stop();
  }

  /** Called by the stream with the response to a renewal that was sent at `askedMs`. */
  take(response: LeaseKeepAliveResponse, askedMs: number): void {
    if (this.#ended) return;
    if (response.ttl <= 0) {
      this.#end(new EtcdError('leaseNotFound'));
      return;
    }
    this.#deadlineMs = deadlineOf({ ttl: response.ttl, askedMs });
    this.#schedule();
    this.emit('renewed', response);
  }

  /** Called by the stream when it has failed permanently. */
  fail(failure: CallFailure): void {
    this.#end(failure);
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    // Waits for a fraction of the remaining time, so that a slow response leaves time for another
    // try.
    const leftMs = Math.max(0, this.#deadlineMs - performance.now());
    const partMs = Math.max(leftMs / KEEP_ALIVES_PER_TTL, KEEP_ALIVE_PAUSE_MS_MIN);
    const delayMs = Math.min(partMs, leftMs, TIMER_MS_MAX);
    this.#timer = setTimeout(() => this.#renew(), delayMs);
  }

  #renew(): void {
    if (performance.now() >= this.#deadlineMs) {
      this.#end(new EtcdError('leaseNotFound'));
      return;
    }
    this.#send(this);
    this.#schedule();
  }

  #end(failure: CallFailure | undefined): void {
    if (this.#ended) return;
    this.#ended = true;
    clearTimeout(this.#timer);
    this.#release(this);
    if (failure !== undefined) this.emit('lost', failure);
    this.#resolveDone(failure);
  }
}

/** The stream that all keepers of a client share. */
export class KeepAliveStream {
  readonly #caller: Caller;
  readonly #keepers: Map<bigint, Set<LeaseKeeper>>;
  #abort: AbortController | undefined;
  /** Sends a renewal on the stream that is open. */
  #write: ((id: bigint) => void) | undefined;

  constructor(caller: Caller) {
    this.#caller = caller;
    this.#keepers = new Map();
    this.#abort = undefined;
    this.#write = undefined;
  }

  keep(id: bigint, granted: LeasePromise | undefined): LeaseKeeper {
    const keeper = new LeaseKeeper(
      id,
      granted ?? { ttl: UNKNOWN_TTL_SECONDS, askedMs: performance.now() },
      (due) => this.#send(due.id),
      (ended) => this.#release(ended),
    );
    const sameLease = this.#keepers.get(id) ?? new Set();
    sameLease.add(keeper);
    this.#keepers.set(id, sameLease);
    if (this.#abort === undefined) this.#start();
    else this.#send(id);
    return keeper;
  }

  /** One renewal on a stream of its own, retried as a read is. */
  async once(id: bigint, options: CallOptions): Promise<LeaseKeepAliveResponse> {
    const deadlineMs = this.#caller.deadlineMs(options);
    const search = new LeaderSearch(this.#caller.pool, options, deadlineMs);
    for (;;) {
      const timeoutMs = deadlineMs - Date.now();
      const stream = await this.#caller.bidiStream(KEEP_ALIVE, {
        ...options,
        timeoutMs,
        requireLeader: search.requireLeader,
      });
      const monitored: MonitoredCall = {
        connection: stream.connection,
        abandonWhen: 'silent',
        waited: 0,
      };
      this.#caller.pool.stalls.add(monitored);
      let waitMs = KEEP_ALIVE_RECONNECT_MS;
      try {
        const response = await firstAnswer(stream.call, id, monitored);
        finish(stream);
        return response;
      } catch (error) {
        stream.release();
        const failure = toCallFailure(error);
        const isStale = this.#caller.reportStreamFailure(stream.connection, failure, options);
        if (!(isStale || isUnavailable(failure)) || options.signal?.aborted === true) throw failure;
        if (search.retries(failure, stream.connection)) waitMs = RETRY_WAIT_MS;
      } finally {
        this.#caller.pool.stalls.delete(monitored);
      }
      await within(wait(waitMs), options.signal, deadlineMs - Date.now());
    }
  }

  close(): void {
    for (const keepers of [...this.#keepers.values()]) {
      for (const keeper of [...keepers]) keeper.stop();
    }
  }

  #start(): void {
    const abort = new AbortController();
    this.#abort = abort;
    void this.#serve(abort.signal);
  }

  #release(keeper: LeaseKeeper): void {
    const sameLease = this.#keepers.get(keeper.id);
    sameLease?.delete(keeper);
    if (sameLease?.size === 0) this.#keepers.delete(keeper.id);
    if (this.#keepers.size > 0) return;
    this.#abort?.abort();
    this.#abort = undefined;
  }

  #send(id: bigint): void {
    this.#write?.(id);
  }

  /** Runs while there are keepers. A permanent failure ends all of them. */
  async #serve(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const failure = await this.#serveOnce(signal);
      if (signal.aborted) return;
      if (failure !== undefined && !isPassing(failure)) {
        this.#failAll(failure);
        return;
      }
      for (const keepers of this.#keepers.values()) {
        for (const keeper of keepers) keeper.wasInterrupted = true;
      }
      await wait(KEEP_ALIVE_RECONNECT_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Why the stream ended; undefined when it only needs a new token. */
  async #serveOnce(signal: AbortSignal): Promise<CallFailure | undefined> {
    let stream: OpenStream<KeepAliveCall>;
    // Once the stream is open, the signal must not cancel it.
    const opening = new AbortController();
    const giveUp = (): void => opening.abort();
    signal.addEventListener('abort', giveUp);
    try {
      stream = await this.#caller.bidiStream(KEEP_ALIVE, {
        signal: opening.signal,
        requireLeader: true,
      });
    } catch (error) {
      return toCallFailure(error);
    } finally {
      signal.removeEventListener('abort', giveUp);
    }
    const failure = await this.#pump(stream, signal);
    if (signal.aborted && !opening.signal.aborted) finish(stream);
    else stream.release();
    return this.#caller.reportStreamFailure(stream.connection, failure) ? undefined : failure;
  }

  async #pump(
    { call, connection }: OpenStream<KeepAliveCall>,
    signal: AbortSignal,
  ): Promise<CallFailure> {
    const { stalls } = this.#caller.pool;
    const monitored: MonitoredCall = { connection, abandonWhen: 'silent', waited: undefined };
    /** The send times of unanswered renewals, by lease, oldest first. */
    const asked = new Map<bigint, number[]>();
    const write = (id: bigint): void => {
      asked.set(id, [...(asked.get(id) ?? []), performance.now()]);
      monitored.waited ??= 0;
      stalls.add(monitored);
      call.write({ id });
    };
    this.#write = write;
    const stop = (): void => monitored.abandon?.(canceled());
    signal.addEventListener('abort', stop);
    const failure = await new Promise<CallFailure>((resolve) => {
      monitored.abandon = resolve;
      call.on('data', (response: LeaseKeepAliveResponse) => {
        const { id } = response;
        const askedMs = asked.get(id)?.shift();
        if (askedMs === undefined) return;
        if (asked.get(id)?.length === 0) asked.delete(id);
        monitored.waited = asked.size === 0 ? undefined : 0;
        for (const keeper of [...(this.#keepers.get(id) ?? [])]) keeper.take(response, askedMs);
      });
      call.on('error', (error: unknown) => resolve(toCallFailure(error)));
      call.on('end', () => resolve(new ClientError(GrpcStatus.unavailable, 'the stream ended')));
      for (const id of this.#keepers.keys()) write(id);
    });
    stalls.delete(monitored);
    signal.removeEventListener('abort', stop);
    // A stream that was canceled may end after the next one was opened.
    if (this.#write === write) this.#write = undefined;
    return failure;
  }

  #failAll(failure: CallFailure): void {
    for (const keepers of [...this.#keepers.values()]) {
      for (const keeper of [...keepers]) keeper.fail(failure);
    }
  }
}

/** Counts from the request, because the server started its countdown before it responded. */
/** @internal When the holder must take the lease for lost, by performance.now(). */
export function deadlineOf({ ttl, askedMs }: LeasePromise): number {
  return askedMs + ttl * 1000 * LEASE_TRUSTED_FRACTION;
}

/**
 * Lets the member end a stream. Node.js half-closes one that it cancels, so the member's trailers
 * would meet a closed stream, and Node.js gives up a connection with over 33 of those a second.
 */
function finish({ call, release }: OpenStream<KeepAliveCall>): void {
  const timer = setTimeout(release, KEEP_ALIVE_END_MS).unref();
  call.once('status', () => clearTimeout(timer));
  call.end();
}

function firstAnswer(
  call: KeepAliveCall,
  id: bigint,
  monitored: MonitoredCall,
): Promise<LeaseKeepAliveResponse> {
  return new Promise((resolve, reject) => {
    monitored.abandon = reject;
    call.once('data', resolve);
    call.on('error', (error: unknown) => reject(toCallFailure(error)));
    call.on('end', () => reject(new ClientError(GrpcStatus.unavailable, 'the stream ended')));
    call.write({ id });
  });
}

function isPassing(failure: CallFailure): boolean {
  const { status } = failure;
  return (
    status === GrpcStatus.unavailable ||
    status === GrpcStatus.internal ||
    status === GrpcStatus.canceled ||
    status === GrpcStatus.deadlineExceeded ||
    status === GrpcStatus.unauthenticated
  );
}
