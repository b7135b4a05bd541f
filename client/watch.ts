// A watcher. It subscribes to a shared stream, and resubscribes after the last delivered revision,
// so that the consumer sees every event once and in order. It unsubscribes while the consumer is
// behind. etcd: client/v3/watch.go buffers without bound instead.

import { setMaxListeners } from 'node:events';
import { setTimeout as wait } from 'node:timers/promises';
import { EtcdError, type EtcdErrorCode, GrpcStatus, isEtcdError } from '../lib/base/errors.ts';
import type { Event } from '../lib/proto/gen/kv.ts';
import {
  createWatchCreateRequest,
  FilterType,
  type WatchCreateRequest,
  type WatchResponse,
} from '../lib/proto/gen/rpc.ts';
import { whenAborted } from './abort-listeners.ts';
import { checkOptions } from './arguments.ts';
import { AsyncQueue } from './async-queue.ts';
import type { Caller, StreamOptions } from './caller.ts';
import {
  type CallFailure,
  ClientError,
  canceled,
  maybeQuotedError,
  toCallFailure,
} from './client-error.ts';
import { type KeyRangeOptions, keyRange } from './key-range.ts';
import type { KeySpace } from './key-space.ts';
import {
  FRAGMENT_EVENTS_MAX,
  RETRY_WAIT_MAX_MS,
  RETRY_WAIT_MS,
  WATCH_OBJECT_BYTES,
  WATCH_QUEUE_BYTES_MAX,
} from './limits.ts';
import type { BytesLike, CallOptions } from './method.ts';
import { WAIT_OPTIONS, WATCH_OPTIONS } from './option-shapes.ts';
import { printable } from './printable.ts';
import { FixedToken } from './token.ts';
import type { Subscription } from './watch-stream.ts';
import { WatchStreams } from './watch-streams.ts';
import { within } from './within.ts';

/** Which events a watch delivers, and from which revision. */
export interface WatchOptions extends KeyRangeOptions {
  /** The first revision to deliver; 0 for future changes only. */
  readonly startRevision?: number;
  /** Includes the previous value in each event. */
  readonly prevKv?: boolean;
  /**
   * Periodically delivers an empty batch, which means that all events up to its header's revision
   * were delivered.
   */
  readonly progressNotify?: boolean;
  /** Leaves out puts. */
  readonly noPut?: boolean;
  /** Leaves out deletions. */
  readonly noDelete?: boolean;
  /** Lets the server split batches that exceed the message size. The client reassembles them. */
  readonly fragment?: boolean;
  /** Moves to another member when the current one loses its leader (default: true). */
  readonly requireLeader?: boolean;
  /** Ends the iteration without an error. */
  readonly signal?: AbortSignal;
  /** The token of another user, for whom the watch is opened. */
  readonly token?: string;
}

/**
 * The server ended the watch. `compactRevision` is not 0 when the start was already compacted.
 * @example
 * ```ts
 * if (error instanceof WatchCanceledError) resumeFrom(error.compactRevision);
 * ```
 */
export class WatchCanceledError extends ClientError {
  override readonly name: string = 'WatchCanceledError';
  /** The oldest revision that can still be watched; 0 unless a compaction is the reason. */
  readonly compactRevision: number;
  /** The server's response. */
  readonly response: WatchResponse;
  /** The known etcd error that caused it, if any. */
  readonly reason: EtcdError | undefined;

  constructor(response: WatchResponse) {
    const reason =
      response.compactRevision === 0
        ? maybeQuotedError(response.cancelReason)
        : new EtcdError('compacted');
    // etcd: clientv3 treats a cancellation without a reason as a future revision.
    const text = response.cancelReason === '' ? new EtcdError('futureRev').message : undefined;
    super(
      reason?.status ?? GrpcStatus.failedPrecondition,
      reason?.message ?? text ?? response.cancelReason,
      { origin: 'client', ...(reason === undefined ? {} : { cause: reason }) },
    );
    this.compactRevision = response.compactRevision;
    this.response = response;
    this.reason = reason;
  }
}

/**
 * Whether a read or a watch has failed because its revision was compacted.
 * @example
 * ```ts
 * if (isCompaction(error)) await listAgain();
 * ```
 */
export function isCompaction(error: unknown): boolean {
  const reason = error instanceof WatchCanceledError ? error.reason : error;
  return isEtcdError(reason) && reason.code === 'compacted';
}

/** Marks the options of `Watches.follow`. */
const FOLLOWING: unique symbol = Symbol('following');

/** Ends a watcher of `Watches.follow`. */
export class WatchInterrupted extends ClientError {
  constructor() {
    super(GrpcStatus.aborted, 'the watch was interrupted');
  }
}

/** True when a watch cannot vouch for what it has missed, so its keys have to be read again. */
export function needsRead(error: unknown): boolean {
  return error instanceof WatchInterrupted || isCompaction(error);
}

const interrupted = new WeakSet<Watcher>();

/** Whether the watcher has lost its stream. One of `Watches.follow` may not have ended yet. */
export function wasInterrupted(watcher: Watcher | undefined): boolean {
  return watcher !== undefined && interrupted.has(watcher);
}

/** What the watchers of a client share. */
interface WatchSource {
  readonly caller: Caller;
  readonly streams: WatchStreams;
  readonly closed: AbortSignal;
  readonly space: KeySpace | undefined;
}

/** Failures after which another member, or the same one later, may serve the watch. */
const PASSING_STATUSES: ReadonlySet<number> = new Set([
  GrpcStatus.unavailable,
  GrpcStatus.internal,
  // A member that shuts down ends its streams with this status.
  GrpcStatus.canceled,
  // From the login; the stream itself has no deadline.
  GrpcStatus.deadlineExceeded,
]);
const PASSING_CODES: ReadonlySet<EtcdErrorCode> = new Set(['invalidAuthToken', 'authOldRevision']);

/**
 * A watch that resumes after lost connections, and delivers each event once and in order.
 * @throws WatchCanceledError from the iteration, after a compaction or without permission.
 * @example
 * ```ts
 * for await (const { events } of client.watches.open('a')) use(events);
 * ```
 */
export class Watcher implements AsyncIterable<WatchResponse>, AsyncDisposable {
  readonly #caller: Caller;
  readonly #space: KeySpace | undefined;
  readonly #request: WatchCreateRequest;
  readonly #streamOptions: StreamOptions;
  readonly #queue: AsyncQueue<WatchResponse>;
  readonly #abort: AbortController;
  readonly #created: Set<() => void>;
  readonly #finished: Promise<void>;
  readonly #streams: WatchStreams;
  #requestProgress: (() => void) | undefined;
  #onDrained: (() => void) | undefined;
  #queuedBytes = 0;
  #needsOwnStream = false;
  readonly #endsAfterInterruption: boolean;
  /** Where to resume after the stream breaks; 0 until the server reports where the watch began. */
  #nextRevision: number;
  /** The response that confirmed the creation of the watch. */
  #createdBy: WatchResponse | undefined;
  #failure: CallFailure | undefined;
  #fragments: Event[];

  constructor(
    { caller, streams, closed, space }: WatchSource,
    key: BytesLike,
    options: WatchOptions,
  ) {
    this.#space = space;
    this.#endsAfterInterruption = FOLLOWING in options;
    this.#caller = caller;
    const request = createRequest(key, options);
    this.#request = space?.range(request) ?? request;
    const { requireLeader = true, token } = options;
    this.#streamOptions = { requireLeader, ...(token === undefined ? {} : { token }) };
    this.#queue = new AsyncQueue((batch) => {
      this.#queuedBytes -= sizeOf(batch);
      if (this.#queue.length === 0) this.#onDrained?.();
    });
    this.#abort = new AbortController();
    this.#created = new Set();
    this.#streams = streams;
    this.#nextRevision = this.#request.startRevision;
    this.#createdBy = undefined;
    this.#failure = undefined;
    this.#fragments = [];
    this.#finished = this.#run(options.signal ? [closed, options.signal] : [closed]);
  }

  /** The first revision that was not delivered yet; 0 before the watch began. */
  get nextRevision(): number {
    return this.#nextRevision;
  }

  /**
   * Resolves with the server's response once the watch is created. All later writes are delivered.
   * @throws What ended the watch; ClientError at the signal or deadline (default: none), which end
   * only this wait.
   * @example
   * ```ts
   * await watcher.whenCreated({ timeoutMs: 5000 });
   * ```
   */
  async whenCreated(
    options: Pick<CallOptions, 'signal' | 'timeoutMs'> = {},
  ): Promise<WatchResponse> {
    checkOptions(options, WAIT_OPTIONS);
    if (
      this.#createdBy === undefined &&
      this.#failure === undefined &&
      !this.#abort.signal.aborted
    ) {
      const { promise: created, resolve } = Promise.withResolvers<void>();
      this.#created.add(resolve);
      await within(created, options.signal, options.timeoutMs);
    }
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#createdBy === undefined) throw canceled();
    return this.#createdBy;
  }

  /**
   * Requests an empty batch that reports the watch's revision. The request is lost if the
   * connection breaks, and the server may ignore it.
   * @example
   * ```ts
   * setInterval(() => watcher.requestProgress(), 5000);
   * ```
   */
  requestProgress(): void {
    this.#requestProgress?.();
  }

  /**
   * Ends the watch. The iteration ends after the batches already received.
   * @example
   * ```ts
   * await watcher.cancel();
   * ```
   */
  async cancel(): Promise<void> {
    this.#abort.abort();
    await this.#finished;
  }

  /** Ends the watch at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.cancel();
  }

  /**
   * Batches of events, and empty batches as signs of progress. Throws WatchCanceledError when the
   * server ends the watch.
   */
  [Symbol.asyncIterator](): AsyncIterator<WatchResponse, undefined> {
    return {
      next: () => this.#queue.next(),
      return: async () => {
        await this.cancel();
        return { done: true, value: undefined };
      },
    };
  }

  async #run(ends: readonly AbortSignal[]): Promise<void> {
    const onAbort = (): void => this.#abort.abort();
    const removals = ends.map((end) => whenAborted(end, onAbort));
    try {
      await this.#serveUntilEnd();
      this.#queue.end();
    } catch (error) {
      if (this.#abort.signal.aborted) {
        this.#queue.end();
      } else {
        this.#failure = toCallFailure(error);
        this.#queue.end(this.#failure);
      }
    }
    for (const remove of removals) remove();
    this.#announce();
  }

  async #serveUntilEnd(): Promise<void> {
    const { signal } = this.#abort;
    let waitMs = RETRY_WAIT_MS;
    while (!signal.aborted) {
      const failure = await this.#serveOnce(() => {
        waitMs = RETRY_WAIT_MS;
      });
      if (signal.aborted) return;
      if (failure === undefined) {
        await this.#whenDrained();
        continue;
      }
      // An oversized message ends a whole stream. On separate streams, only the watcher that caused
      // it fails.
      if (!this.#needsOwnStream && failure.message.includes('larger than max')) {
        this.#needsOwnStream = true;
        continue;
      }
      const renewsToken =
        this.#streamOptions.token === undefined && !(this.#caller.tokens instanceof FixedToken);
      if (!isPassing(failure, { renewsToken, hasUser: this.#caller.tokens !== undefined })) {
        throw failure;
      }
      interrupted.add(this);
      await wait(waitMs, undefined, { signal });
      waitMs = Math.min(waitMs * 2, RETRY_WAIT_MAX_MS);
    }
  }

  async #whenDrained(): Promise<void> {
    if (this.#queue.length === 0) return;
    const { promise: drained, resolve } = Promise.withResolvers<void>();
    this.#onDrained = resolve;
    await within(drained, this.#abort.signal);
  }

  /** Subscribes until a failure, which it returns, or until it is canceled or its queue is full. */
  #serveOnce(onCreated: () => void): Promise<CallFailure | undefined> {
    const { signal } = this.#abort;
    const stream = this.#needsOwnStream
      ? this.#streams.exclusive(this.#streamOptions)
      : this.#streams.shared(this.#streamOptions);
    this.#fragments = [];
    return new Promise((resolve) => {
      const onAbort = (): void => end(undefined);
      const end = (failure: CallFailure | undefined, revision?: number): void => {
        if (revision !== undefined) this.#nextRevision = Math.max(this.#nextRevision, revision + 1);
        this.#requestProgress = undefined;
        signal.removeEventListener('abort', onAbort);
        stream.remove(subscription);
        resolve(failure);
      };
      const take = (response: WatchResponse): void => {
        if (response.created && !response.canceled) onCreated();
        const failure = this.#take(response, request.startRevision);
        if (failure !== undefined || this.#queuedBytes >= WATCH_QUEUE_BYTES_MAX) end(failure);
      };
      const request = { ...this.#request, startRevision: this.#nextRevision };
      const subscription: Subscription = { request, take, end };
      signal.addEventListener('abort', onAbort);
      this.#requestProgress = () => stream.requestProgress(subscription);
      stream.add(subscription);
    });
  }

  /** Delivers one response, and returns the failure that it reports, if any. */
  #take(response: WatchResponse, startRevision: number): CallFailure | undefined {
    if (response.canceled) return new WatchCanceledError(printable(response));
    const revision = response.header?.revision ?? 0;
    if (response.created) {
      if (this.#endsAfterInterruption && wasInterrupted(this)) return new WatchInterrupted();
      if (this.#nextRevision === 0) this.#nextRevision = revision + 1;
      this.#createdBy ??= printable(response);
      this.#announce();
      return undefined;
    }
    if (response.fragment) {
      if (this.#fragments.length + response.events.length > FRAGMENT_EVENTS_MAX) {
        return new ClientError(GrpcStatus.resourceExhausted, 'too many events in fragments');
      }
      for (const event of response.events) this.#fragments.push(event);
      return undefined;
    }
    const received = [...this.#fragments, ...response.events];
    this.#fragments = [];
    // The stream may have started this watch before its start revision.
    const events = received.filter(({ kv }) => (kv?.modRevision ?? 0) >= startRevision);
    if (events.length === 0 && received.length > 0) return undefined;
    const reached = events.at(-1)?.kv?.modRevision ?? revision;
    this.#nextRevision = Math.max(this.#nextRevision, reached + 1);
    const space = this.#space;
    const batch = printable({
      ...response,
      events: space === undefined ? events : events.map((event) => space.event(event)),
    });
    this.#queuedBytes += sizeOf(batch);
    this.#queue.push(batch);
    return undefined;
  }

  /** Wakes the callers of `whenCreated`. */
  #announce(): void {
    for (const wake of this.#created) wake();
    this.#created.clear();
  }
}

/** Opens watches. */
export class Watches {
  readonly #source: WatchSource;

  /** All watches end when `closed` is aborted. */
  constructor(caller: Caller, closed: AbortSignal, space?: KeySpace) {
    this.#source = { caller, streams: new WatchStreams(caller), closed, space };
    setMaxListeners(0, closed);
  }

  /**
   * Opens a watch. Use `Watcher.whenCreated` to wait until the server has created it.
   * @example
   * ```ts
   * await using watcher = client.watches.open('jobs/', { prefix: true });
   * ```
   */
  open(key: BytesLike, options: WatchOptions = {}): Watcher {
    checkOptions(options, WATCH_OPTIONS);
    return new Watcher(this.#source, key, options);
  }

  /**
   * As `open`, but it throws WatchInterrupted once it has reconnected: the cluster may have been
   * restored meanwhile, and its revisions then name other changes.
   * @internal
   */
  follow(key: BytesLike, options: WatchOptions): Watcher {
    const marked = { ...options, [FOLLOWING]: true };
    return this.open(key, marked);
  }
}

function sizeOf({ events }: WatchResponse): number {
  let bytes = WATCH_OBJECT_BYTES * (1 + events.length);
  for (const { kv, prevKv } of events) {
    bytes += (kv?.key.length ?? 0) + (kv?.value.length ?? 0) + (prevKv?.value.length ?? 0);
  }
  return bytes;
}

function createRequest(key: BytesLike, options: WatchOptions): WatchCreateRequest {
  const filters: number[] = [];
  if (options.noPut === true) filters.push(FilterType.noput);
  if (options.noDelete === true) filters.push(FilterType.nodelete);
  return createWatchCreateRequest({
    ...keyRange(key, options),
    startRevision: options.startRevision ?? 0,
    progressNotify: options.progressNotify ?? false,
    filters,
    prevKv: options.prevKv ?? false,
    fragment: options.fragment ?? false,
  });
}

/** `renewsToken`: a token that is refused is followed by a new one. */
function isPassing(
  failure: CallFailure,
  { renewsToken, hasUser }: { readonly renewsToken: boolean; readonly hasUser: boolean },
): boolean {
  const reason = failure instanceof WatchCanceledError ? failure.reason : failure;
  // Authentication was enabled meanwhile, so a client with credentials logs in now.
  if (isEtcdError(reason) && reason.code === 'userEmpty') return renewsToken && hasUser;
  if (isEtcdError(reason) && PASSING_CODES.has(reason.code)) return renewsToken;
  return !(failure instanceof WatchCanceledError) && PASSING_STATUSES.has(failure.status);
}
