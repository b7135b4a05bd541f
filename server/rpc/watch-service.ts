// The Watch service: passes client requests to the watch hub and sends its responses.
// watch-events.ts encodes those with events. etcd: server/etcdserver/api/v3rpc/watch.go.

import { must } from '../../lib/base/assert.ts';
import type { Clock } from '../../lib/base/clock.ts';
import { EtcdError, isEtcdError } from '../../lib/base/errors.ts';
import { FAILPOINTS } from '../../lib/base/failpoint.ts';
import {
  decodeWatchRequest,
  encodeWatchResponse,
  FilterType,
  type WatchCreateRequest,
} from '../../lib/proto/gen/rpc.ts';
import type { Rights } from '../auth/auth-store.ts';
import type { RevisionPin } from '../mvcc/revision-pins.ts';
import type { WatchHub } from '../mvcc/watch/watch-hub.ts';
import type { WatchStream } from '../mvcc/watch/watch-stream.ts';
import type { WatchEvent, WatchResponse, WatchSink } from '../mvcc/watch/watch-types.ts';
import { type CallAccess, readerOf } from './access.ts';
import type { BidiCall, BidiListener, GuardedStream, ServiceTable } from './grpc/types.ts';
import type { ResponseHeaderWriter } from './response-header.ts';
import { failCall, failWith, goStatusText } from './status.ts';
import type { WatchShare } from './tenants/watch-share.ts';
import { EventSender } from './watch-events.ts';

/**
 * Control responses queued on a full watch stream before it stops reading requests. etcd:
 * v3rpc/watch.go ctrlStreamBufLen.
 */
export const WATCH_RESPONSES_UNREAD_MAX = 128;

/**
 * A watch stream that was full for this long has a client that had stopped. Writes do not wait
 * while it catches up. An API server has stopped trusting its cache by then.
 */
const WATCH_STOPPED_MS = 3_000;

export interface WatchServiceDeps {
  readonly hub: WatchHub;
  readonly clock: Clock;
  /** Counts a stream's watchers for its user. */
  readonly openShare?: (call: BidiCall, stream: WatchStream) => WatchShare;
  /** Called for each create request, with its denial if any. May also refuse it. */
  readonly onCreate?: (
    call: BidiCall,
    request: WatchCreateRequest,
    denial: EtcdError | undefined,
  ) => EtcdError | undefined;
  readonly access: CallAccess;
  readonly header: ResponseHeaderWriter;
  /** Counts the hub's pending events. Decremented here on delivery. */
  readonly stats: { pendingEvents: number };
  /** From this size on a response is split for clients that asked for fragments. */
  readonly fragmentBytes: number;
  /** Runs `task` about every progress interval. Returns a function that stops it. */
  readonly everyProgressInterval: (task: () => void) => () => void;
}

export function createWatchService(deps: WatchServiceDeps): ServiceTable {
  const sender = new EventSender(deps.header, deps.fragmentBytes);
  deps.hub.fragmentBytes = sender.fragmentBytes;
  deps.hub.prepare = (events) => sender.prepare(events);
  return {
    '/etcdserverpb.Watch/Watch': {
      kind: 'bidi',
      open: (call) => new WatchCall(deps, sender, call),
    },
  };
}

/** etcd: an empty key means the smallest key. */
const SMALLEST_KEY: Uint8Array = new Uint8Array(1);

/** One client stream. */
class WatchCall implements BidiListener, WatchSink, GuardedStream {
  readonly #deps: WatchServiceDeps;
  readonly #sender: EventSender;
  readonly #call: BidiCall;
  readonly #stream: WatchStream;
  readonly #stopProgress: () => void;
  #share: WatchShare | undefined = undefined;
  #isFull = false;
  #fullSinceMs = 0;
  #awaitsRoom = false;
  /** Control responses sent since the call became full. */
  #unreadCount = 0;
  /** The events that filled the call. They count as pending until it drains. */
  #pendingCount = 0;
  /** Keeps the events of a streamed response. The call is full until they are all sent. */
  #pin: RevisionPin | undefined = undefined;
  /** Responses delayed by a failpoint. */
  #held: WatchResponse[] | undefined = undefined;

  constructor(deps: WatchServiceDeps, sender: EventSender, call: BidiCall) {
    this.#deps = deps;
    this.#sender = sender;
    this.#call = call;
    this.#stream = deps.hub.open(this);
    call.watches = this.#stream;
    call.guarded = this;
    this.#stopProgress = deps.everyProgressInterval(() => this.#stream.progressTick());
  }

  // ---- the client's side

  onMessage(call: BidiCall, message: Uint8Array): void {
    try {
      const request = decodeWatchRequest(message);
      if (request.createRequest !== undefined) this.#create(request.createRequest);
      else if (request.cancelRequest !== undefined) {
        this.#stream.cancel(request.cancelRequest.watchId);
      } else if (request.progressRequest !== undefined) this.#stream.requestProgress();
    } catch (error) {
      failCall(call, error);
      this.#close();
    }
  }

  onHalfClosed(_call: BidiCall): void {
    // etcd: watches continue after a half-close, until the client ends the call.
  }

  onDrain(call: BidiCall): void {
    const isPaused = this.#unreadCount >= WATCH_RESPONSES_UNREAD_MAX;
    if (this.#held === undefined) this.#unpin();
    const fullMs = this.#isFull ? this.#deps.clock.monotonicMs() - this.#fullSinceMs : 0;
    if (fullMs >= WATCH_STOPPED_MS) this.#stream.treatAsReplay();
    this.#isFull = false;
    this.#releasePending();
    this.#unreadCount = 0;
    if (isPaused) call.resume();
    this.#stream.drained();
  }

  onCancelled(call: BidiCall): void {
    this.#close();
    failWith(call, 'watchCanceled');
  }

  // ---- the guard's side

  isPermitted(rights: Rights): boolean {
    return this.#forbiddenIds(rights).length === 0;
  }

  keepPermitted(rights: Rights): boolean {
    const ids = this.#forbiddenIds(rights);
    if (ids.length === this.#stream.watcherCount) return false;
    const reason = goStatusText(new EtcdError('permissionDenied'));
    for (const id of ids) this.#stream.cancel(id, reason);
    return true;
  }

  prepareResumption(): void {
    this.#deps.hub.deliverHeld();
    this.#stream.reportPositions();
  }

  #forbiddenIds({ read }: Rights): bigint[] {
    const ids: bigint[] = [];
    for (const { id, key, end = '\0' } of this.#stream.ranges()) {
      if (!read.covers(Buffer.from(key, 'latin1'), Buffer.from(end, 'latin1'))) ids.push(id);
    }
    return ids;
  }

  // ---- the hub's side

  addWork(tookMs: number): void {
    this.#call.addWork(tookMs);
  }

  get isCrowded(): boolean {
    return this.#call.spareBytes < Infinity;
  }

  get takesBurst(): boolean {
    return !this.#awaitsRoom && this.#held === undefined && this.#call.takesBurst;
  }

  /** True if the events must wait. Each stream copies large events, so streams take turns. */
  isFull(events?: readonly WatchEvent[]): boolean {
    if (this.#isFull || this.#awaitsRoom || this.#held !== undefined) return true;
    if (events === undefined || !this.isCrowded) return false;
    this.#awaitsRoom = !this.#call.reserve(sizeOf(events), this.#onRoom);
    return this.#awaitsRoom;
  }

  readonly #onRoom = (): void => {
    this.#awaitsRoom = false;
    this.#stream.drained();
  };

  send(response: WatchResponse): void {
    this.#pin ??= response.streamed?.pin();
    if (FAILPOINTS.beforeSendWatchResponse.isSet || this.#held !== undefined) this.#hold(response);
    else this.#sendNow(response);
  }

  /** A failpoint can delay this stream alone. Later responses queue up in order. */
  #hold(response: WatchResponse): void {
    if (this.#held !== undefined) {
      this.#held.push(response);
      return;
    }
    const isHeld = FAILPOINTS.beforeSendWatchResponse.holds(() => {
      const [first, ...others] = this.#held ?? [];
      this.#held = undefined;
      if (first !== undefined) this.#sendNow(first);
      for (const next of others) this.send(next);
      this.#stream.drained();
    });
    if (isHeld) this.#held = [response];
    else this.#sendNow(response);
  }

  #sendNow(response: WatchResponse): void {
    this.#deps.stats.pendingEvents -= response.events.length;
    if (this.#call.finished) return;
    const { streamed, events } = response;
    if (streamed !== undefined) {
      const pin = must(this.#pin, 'streamed events are pinned');
      if (this.#sender.sendStreamed(this.#call, response, streamed, pin)) this.#unpin();
      else this.#fill(1);
    } else if (events.length === 0) this.#sendControl(response);
    else if (!this.#sender.send(this.#call, response)) this.#fill(events.length);
  }

  #fill(eventCount: number): void {
    this.#noteFull();
    // Sending may have ended the call.
    if (this.#call.finished) return;
    if (this.#stream.isLive) this.#call.reportPostponed(this.#deps.hub.lag.notePostponed);
    this.#pendingCount += eventCount;
    this.#deps.stats.pendingEvents += eventCount;
  }

  #noteFull(): void {
    if (!this.#isFull) this.#fullSinceMs = this.#deps.clock.monotonicMs();
    this.#isFull = true;
  }

  #releasePending(): void {
    if (this.#pendingCount > 0) this.#call.reportPostponed(undefined);
    this.#deps.stats.pendingEvents -= this.#pendingCount;
    this.#pendingCount = 0;
  }

  #unpin(): void {
    this.#pin?.release();
    this.#pin = undefined;
  }

  #create(request: WatchCreateRequest): void {
    const denial = this.#deps.access.rules.isEnabled ? this.#refusalOf(request) : undefined;
    const refusal = this.#deps.onCreate?.(this.#call, request, denial) ?? denial;
    if (refusal !== undefined) {
      this.#stream.refuse(goStatusText(refusal));
      return;
    }
    const { watchId, key, rangeEnd, startRevision, prevKv, progressNotify, fragment } = request;
    this.#stream.create({
      watchId,
      key,
      rangeEnd,
      startRevision,
      prevKv,
      progressNotify,
      fragment,
      noPut: request.filters.includes(FilterType.noput),
      noDelete: request.filters.includes(FilterType.nodelete),
    });
  }

  /** etcd: an invalid revision is reported first. */
  #refusalOf({ key, rangeEnd, startRevision }: WatchCreateRequest): EtcdError | undefined {
    if (startRevision < 0) return undefined;
    const from = key.length === 0 ? SMALLEST_KEY : key;
    const reader = readerOf(this.#deps.access, this.#call, { key: from, rangeEnd });
    if (isEtcdError(reader)) return reader;
    this.#share ??= this.#deps.openShare?.(this.#call, this.#stream);
    return this.#share?.refusal(from.length + rangeEnd.length);
  }

  #sendControl(response: WatchResponse): void {
    this.#share?.update();
    const { watchId, created, canceled, compactRevision, cancelReason, revision } = response;
    const bytes = encodeWatchResponse({
      header: this.#deps.header.header(revision),
      watchId,
      created,
      canceled,
      compactRevision,
      cancelReason,
      fragment: false,
      events: [],
    });
    if (this.#call.sendBytes(bytes)) return;
    this.#noteFull();
    if (++this.#unreadCount >= WATCH_RESPONSES_UNREAD_MAX) this.#call.pause();
  }

  #close(): void {
    this.#unpin();
    this.#releasePending();
    this.#stopProgress();
    this.#stream.close();
    this.#share?.update();
  }
}

function sizeOf(events: readonly WatchEvent[]): number {
  let sizeBytes = 0;
  for (const { kv, prevKv } of events) sizeBytes += kv.length + (prevKv?.length ?? 0);
  return sizeBytes;
}
