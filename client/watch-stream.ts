// Carries many watches on one gRPC stream. The stream is always read: a watcher whose consumer is
// slow leaves it and subscribes again later. Watches are created one at a time, because a refusal
// does not say which request it answers. etcd: client/v3/watch.go.
import type { ClientDuplexStream } from '@grpc/grpc-js';
import { GrpcStatus } from '../lib/base/errors.ts';
import {
  createWatchRequest,
  decodeWatchResponse,
  encodeWatchRequest,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
} from '../lib/proto/gen/rpc.ts';
import { type Caller, type OpenStream, type StreamOptions, TOKEN_REFUSALS } from './caller.ts';
import { type CallFailure, ClientError, maybeQuotedError, toCallFailure } from './client-error.ts';
import { PROGRESS_RETRY_MS } from './limits.ts';
import type { Method } from './method.ts';
import type { MonitoredCall } from './stall-monitor.ts';

/** One watcher's subscription to a stream. */
export interface Subscription {
  readonly request: WatchCreateRequest;
  take(response: WatchResponse): void;
  /** The stream is gone. All events up to `revision`, if given, were delivered. */
  end(failure: CallFailure, revision?: number): void;
}

const WATCH: Method<WatchRequest, WatchResponse> = {
  path: '/etcdserverpb.Watch/Watch',
  encode: encodeWatchRequest,
  decode: decodeWatchResponse,
  repeatable: true,
};

/** The ID in the response to a progress request, which is about the whole stream. */
const ALL_WATCHES = -1n;

export class WatchStream {
  /** Its token is refused for new watches; those that run continue. */
  isRetired = false;
  readonly #caller: Caller;
  readonly #options: StreamOptions;
  readonly #onClosed: () => void;
  readonly #closing: AbortController = new AbortController();
  /** All subscriptions, with the server's ID once there is one. */
  readonly #ids: Map<Subscription, bigint | undefined> = new Map();
  readonly #byId: Map<bigint, Subscription> = new Map();
  readonly #toCreate: Set<Subscription> = new Set();
  /** Watches that start at a revision which the store had not reached when they were created. */
  readonly #early: Set<Subscription> = new Set();
  readonly #progressWanted: Set<Subscription> = new Set();
  readonly #progressAsked: Set<Subscription> = new Set();
  #progressTimer: NodeJS.Timeout | undefined;
  #creating: Subscription | undefined;
  #stream: OpenStream<ClientDuplexStream<WatchRequest, WatchResponse>> | undefined;
  #monitored: MonitoredCall | undefined;
  #revision = 0;
  #isDraining = false;

  constructor(caller: Caller, options: StreamOptions, onClosed: () => void) {
    this.#caller = caller;
    this.#options = options;
    this.#onClosed = onClosed;
    this.#open().catch((error: unknown) => this.#fail(toCallFailure(error)));
  }

  add(subscription: Subscription): void {
    this.#ids.set(subscription, undefined);
    this.#toCreate.add(subscription);
    this.#sendNext();
  }

  /** The stream closes with its last subscription. */
  remove(subscription: Subscription): void {
    const id = this.#ids.get(subscription);
    if (!this.#ids.delete(subscription)) return;
    for (const set of [this.#toCreate, this.#early, this.#progressWanted, this.#progressAsked]) {
      set.delete(subscription);
    }
    if (this.#ids.size === 0) this.#close();
    else if (id !== undefined) this.#cancel(id);
  }

  requestProgress(subscription: Subscription): void {
    this.#progressWanted.add(subscription);
    this.#sendNext();
  }

  /** Ends the stream once its watches are current, so that none resumes before a compaction. */
  drain(): void {
    this.#isDraining = true;
    this.#sendNext();
  }

  async #open(): Promise<void> {
    const { signal } = this.#closing;
    const stream = await this.#caller.bidiStream(WATCH, { ...this.#options, signal });
    const { call, connection } = stream;
    call.on('error', (error: unknown) => this.#fail(toCallFailure(error)));
    if (signal.aborted) return;
    call.on('data', (response: WatchResponse) => this.#take(response));
    call.on('end', () => this.#fail(streamEnded()));
    this.#stream = stream;
    if (this.#options.requireLeader === true) {
      const abandon = (failure: CallFailure): void => this.#fail(failure);
      this.#monitored = { connection, abandonWhen: 'partitioned', waited: undefined, abandon };
      this.#caller.pool.stalls.add(this.#monitored);
    }
    this.#sendNext();
  }

  #sendNext(): void {
    if (this.#stream === undefined || this.#creating !== undefined) return;
    const wantsProgress = this.#isDraining || this.#progressWanted.size > 0;
    const early = wantsProgress ? this.#nextEarly() : undefined;
    if (wantsProgress && early === undefined) this.#askProgress();
    const [next] = early === undefined ? this.#toCreate : [early];
    if (next === undefined) return;
    this.#toCreate.delete(next);
    this.#creating = next;
    this.#write({
      createRequest: next === early ? { ...next.request, startRevision: 0 } : next.request,
    });
  }

  /**
   * etcd reports no progress while any watch of the stream starts in the future, as one that
   * follows a read does until the next write. Such a watch is replaced by one that starts now.
   */
  #nextEarly(): Subscription | undefined {
    for (const subscription of this.#early) {
      this.#early.delete(subscription);
      if (subscription.request.startRevision > this.#revision) return subscription;
    }
    return undefined;
  }

  /** One request at a time, so that nobody gets the answer to an earlier one. */
  #askProgress(): void {
    if (this.#progressTimer !== undefined) return;
    for (const subscription of this.#progressWanted) {
      if (this.#ids.get(subscription) === undefined) continue;
      this.#progressWanted.delete(subscription);
      this.#progressAsked.add(subscription);
    }
    if (this.#progressAsked.size === 0 && !this.#isDraining) return;
    this.#write({ progressRequest: {} });
    // The server drops the request while any watch of the stream is catching up.
    this.#progressTimer = setTimeout(() => {
      for (const subscription of this.#endProgress()) this.#progressWanted.add(subscription);
      this.#sendNext();
    }, PROGRESS_RETRY_MS);
  }

  #endProgress(): readonly Subscription[] {
    clearTimeout(this.#progressTimer);
    this.#progressTimer = undefined;
    const asked = [...this.#progressAsked];
    this.#progressAsked.clear();
    return asked;
  }

  #take(response: WatchResponse): void {
    if (this.#stream === undefined) return;
    const revision = response.header?.revision ?? 0;
    this.#revision = Math.max(this.#revision, revision);
    if (response.created) this.#takeCreated(response, revision);
    else if (response.watchId !== ALL_WATCHES) this.#byId.get(response.watchId)?.take(response);
    else {
      for (const subscription of this.#endProgress()) subscription.take(response);
      if (this.#isDraining)
        for (const one of [...this.#ids.keys()]) one.end(streamEnded(), revision);
    }
    this.#sendNext();
  }

  #takeCreated(response: WatchResponse, revision: number): void {
    const subscription = this.#creating;
    this.#creating = undefined;
    if (subscription === undefined) return;
    const replaced = this.#ids.get(subscription);
    const isEarly = subscription.request.startRevision > revision;
    const isWanted = this.#ids.has(subscription) && (replaced === undefined || isEarly);
    if (response.canceled) {
      this.#retireIfStale(response);
      if (isWanted && replaced === undefined) subscription.take(response);
      // It has missed nothing, so it can start again elsewhere.
      else if (isWanted && revision > 0) subscription.end(streamEnded());
    } else if (isWanted) {
      this.#ids.set(subscription, response.watchId);
      this.#byId.set(response.watchId, subscription);
      if (replaced !== undefined) this.#cancel(replaced);
      else if (isEarly) this.#early.add(subscription);
      subscription.take(response);
    } else this.#cancel(response.watchId);
  }

  #retireIfStale(response: WatchResponse): void {
    const reason = maybeQuotedError(response.cancelReason);
    if (this.isRetired || reason === undefined || !TOKEN_REFUSALS.has(reason.code)) return;
    this.isRetired = true;
    this.#report(reason);
    for (const waiting of [...this.#toCreate]) waiting.take(response);
  }

  #cancel(watchId: bigint): void {
    this.#byId.delete(watchId);
    this.#write({ cancelRequest: { watchId } });
  }

  #write(request: Partial<WatchRequest>): void {
    this.#stream?.call.write(createWatchRequest(request));
  }

  #report(failure: CallFailure): void {
    if (this.#stream === undefined) return;
    this.#caller.reportStreamFailure(this.#stream.connection, failure, this.#options);
  }

  #fail(failure: CallFailure): void {
    this.#report(failure);
    this.#close();
    for (const subscription of [...this.#ids.keys()]) subscription.end(failure);
  }

  #close(): void {
    if (this.#closing.signal.aborted) return;
    this.#stream = undefined;
    this.#closing.abort();
    this.#endProgress();
    if (this.#monitored !== undefined) this.#caller.pool.stalls.delete(this.#monitored);
    this.#onClosed();
  }
}

function streamEnded(): ClientError {
  return new ClientError(GrpcStatus.unavailable, 'the stream ended');
}
