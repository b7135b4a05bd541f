// Manages the watchers of one client stream: assigns ids and responds to requests. The hub delivers
// the events. etcd: server/storage/mvcc/watcher.go, server/etcdserver/api/v3rpc/watch.go.

import { compareBytes } from '../../../lib/base/bytes.ts';
import { ERROR_TABLE } from '../../../lib/base/errors.ts';
import type { FairShare } from '../../../lib/base/fair-share.ts';
import { RESUMPTION_READS_MAX, SHORT_WATCHED_BYTES_MAX, WATCHER_BYTES } from '../limits.ts';
import type { StreamedEvents } from './streamed-events.ts';
import {
  NO_WATCH_ID,
  type WatchCreateRequest,
  type WatchEvent,
  type WatchResponse,
  type WatchSink,
} from './watch-types.ts';
import { isFromKey, Watcher, type WatcherOwner } from './watcher.ts';

/** Maximum watchers per stream, to bound memory. etcd has no limit. */
const WATCHERS_PER_STREAM_MAX = 1 << 20;

/** The hub interface that a stream uses. */
export interface StreamHost {
  /** The store's revision. */
  readonly revision: number;
  /** Some events up to that revision have not been sent to synced watchers yet. */
  readonly hasHeldEvents: boolean;
  readonly compactRevision: number;
  readonly memory: FairShare;
  readonly longKeys: FairShare;
  /** False only if that revision certainly changed none of the watcher's keys. */
  mayHaveChanged(watcher: Watcher, revision: number): boolean;
  start(watcher: Watcher): void;
  stop(watcher: Watcher): void;
  /** The stream's sink has room again: these watchers were waiting for it. */
  unblock(watchers: Watcher[]): void;
  forget(stream: WatchStream): void;
}

/** Stale entries tolerated in the blocked list before it is pruned. */
const BLOCKED_SWEPT = 64;

/** Shared by all streams: a bigint is an object of 24 bytes. */
const FIRST_IDS: readonly bigint[] = Array.from({ length: 256 }, (_, id) => BigInt(id));

const NO_EVENTS: readonly WatchEvent[] = [];

export class WatchStream implements WatcherOwner {
  syncedCount = 0;
  /** Total bytes of watched keys and range ends, and the share of long keys in that total. */
  keyBytes = 0;
  longKeyBytes = 0;
  /** The last events were not part of a replay of old history. */
  isLive = false;
  readonly #host: StreamHost;
  readonly #sink: WatchSink;
  readonly #watchers: Map<bigint, Watcher> = new Map();
  #blocked: Watcher[] = [];
  /** Watchers whose start revision was in the future when last checked. */
  #early: Set<Watcher> | undefined = undefined;
  #nextId = 0;
  #closed = false;

  constructor(host: StreamHost, sink: WatchSink) {
    this.#host = host;
    this.#sink = sink;
  }

  get watcherCount(): number {
    return this.#watchers.size;
  }

  ranges(): Iterable<Pick<Watcher, 'id' | 'key' | 'end'>> {
    return this.#watchers.values();
  }

  /** Creates a watcher. The response precedes all of its events. */
  create(request: WatchCreateRequest): void {
    if (this.#closed) return;
    if (request.startRevision < 0) {
      this.refuse(ERROR_TABLE.compacted[1]);
      return;
    }
    // etcd: an empty key means the smallest key.
    const key = request.key.length === 0 ? new Uint8Array(1) : request.key;
    const { rangeEnd } = request;
    if (rangeEnd.length > 0 && !isFromKey(rangeEnd) && compareBytes(key, rangeEnd) >= 0) {
      this.refuse('mvcc: watcher range is empty');
      return;
    }
    if (this.#watchers.has(request.watchId) && request.watchId !== 0n) {
      this.refuse('mvcc: duplicate watch ID provided on the WatchStream');
      return;
    }
    if (this.#watchers.size >= WATCHERS_PER_STREAM_MAX) {
      this.refuse('mvcc: too many watchers on the WatchStream');
      return;
    }
    if (!this.#fits(key.length + rangeEnd.length)) {
      this.refuse('mvcc: not enough memory for another watcher');
      return;
    }
    this.#start(request, key);
  }

  /** Rejects a create request. The rpc layer also calls this when permission is denied. */
  refuse(reason: string): void {
    if (!this.#closed) this.#control(NO_WATCH_ID, true, true, 0, reason);
  }

  /** Cancels a watcher and responds. Unknown ids are ignored. */
  cancel(watchId: bigint, reason = ''): void {
    const watcher = this.#watchers.get(watchId);
    if (watcher === undefined) return;
    this.#remove(watcher);
    this.#control(watchId, false, true, 0, reason);
  }

  /**
   * Sends one progress response for the stream if every watcher is synced. Otherwise, or without
   * watchers, the request is dropped, as in etcd.
   */
  requestProgress(): void {
    if (this.#watchers.size === 0 || this.#sink.isFull()) return;
    // Avoid visiting each watcher: a client may have a million and request progress at any rate.
    if (this.#host.hasHeldEvents || this.syncedCount < this.#watchers.size) return;
    for (const watcher of this.#early ?? []) {
      if (watcher.startRevision > this.#host.revision) return;
      this.#early?.delete(watcher);
    }
    this.#control(NO_WATCH_ID, false, false, 0, '');
  }

  /**
   * Sends periodic progress notifications to watchers that requested them and had no event in this
   * interval.
   */
  progressTick(): void {
    for (const watcher of this.#watchers.values()) {
      if (!watcher.progressNotify) continue;
      if (watcher.progressDue && this.#hasSeenAll(watcher) && !this.#sink.isFull()) {
        this.#control(watcher.id, false, false, 0, '');
      }
      watcher.progressDue = true;
    }
  }

  /**
   * clientv3 resumes after the last event or progress report, which may be compacted, or else at
   * the creation's revision, whose events it has not asked for. Only such watchers get a report.
   */
  reportPositions(): void {
    const host = this.#host;
    let reads = 0;
    for (const watcher of this.#watchers.values()) {
      if (!this.#hasSeenAll(watcher)) continue;
      const { startRevision, minRevision, id } = watcher;
      const from = startRevision === 0 ? minRevision - 1 : startRevision;
      const isUnsafe =
        from < host.compactRevision ||
        (startRevision === 0 &&
          (++reads > RESUMPTION_READS_MAX || host.mayHaveChanged(watcher, from)));
      if (isUnsafe) this.#control(id, false, false, 0, '');
    }
  }

  /** The sink has room again. */
  drained(): void {
    if (this.#blocked.length === 0 || this.#sink.isFull()) return;
    const waiting = this.#blocked.filter(isBlocked);
    this.#blocked = [];
    this.#host.unblock(waiting);
  }

  /** The blocked watchers no longer count as current, until they have caught up. */
  treatAsReplay(): void {
    for (const watcher of this.#blocked.filter(isBlocked)) watcher.forgetSync();
  }

  /** Cancels all watchers without sending responses. */
  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    for (const watcher of this.#watchers.values()) {
      this.#countKey(watcher, -1);
      if (watcher.state !== 'gone') this.#host.stop(watcher);
    }
    this.#watchers.clear();
    this.#early = undefined;
    this.#blocked = [];
    this.#host.forget(this);
  }

  get isCrowded(): boolean {
    return this.#sink.isCrowded === true;
  }

  get takesBurst(): boolean {
    return this.#sink.takesBurst === true;
  }

  isFull(events?: readonly WatchEvent[]): boolean {
    return this.#sink.isFull(events);
  }

  /** For the hub: events of a watcher. */
  sendEvents(
    watcher: Watcher,
    revision: number,
    events: readonly WatchEvent[],
    streamed?: StreamedEvents,
  ): void {
    this.isLive = watcher.wasSynced;
    watcher.progressDue = false;
    watcher.startRevision = events[events.length - 1]?.modRevision ?? revision;
    this.#sink.send({
      watchId: watcher.id,
      revision,
      events,
      streamed,
      created: false,
      canceled: false,
      compactRevision: 0,
      cancelReason: '',
      fragment: watcher.fragment,
    });
  }

  /** For the hub: the events of one revision, which stay in the store until they are sent. */
  sendStreamed(watcher: Watcher, revision: number, streamed: StreamedEvents): void {
    this.sendEvents(watcher, revision, NO_EVENTS, streamed);
  }

  /**
   * For the hub: the watcher's next revision was compacted. etcd: the header of this response has
   * no revision.
   */
  cancelCompacted(watcher: Watcher, compactRevision: number): void {
    this.#remove(watcher);
    this.#control(watcher.id, false, true, compactRevision, '');
  }

  /** For the hub: the watcher waits until `drained`. */
  block(watcher: Watcher): void {
    this.#blocked.push(watcher);
  }

  addWork(tookMs: number): void {
    this.#sink.addWork?.(tookMs);
  }

  #start(request: WatchCreateRequest, key: Uint8Array): void {
    const current = this.#host.revision;
    const { startRevision } = request;
    const minRevision = startRevision === 0 ? current + 1 : startRevision;
    const id = request.watchId === 0n ? this.#chooseId() : request.watchId;
    const watcher = new Watcher(this, id, { ...request, key }, minRevision);
    this.#watchers.set(id, watcher);
    this.#countKey(watcher, 1);
    if (startRevision > current) {
      this.#early ??= new Set();
      this.#early.add(watcher);
    }
    this.#control(id, true, false, 0, '');
    if (!this.#closed) this.#host.start(watcher);
  }

  #fits(keyBytes: number): boolean {
    const { memory, longKeys } = this.#host;
    if (!memory.fits(undefined, WATCHER_BYTES + keyBytes)) return false;
    return keyBytes <= SHORT_WATCHED_BYTES_MAX || longKeys.fits(undefined, keyBytes);
  }

  #countKey({ key, end = '' }: Watcher, sign: number): void {
    const sizeBytes = key.length + end.length;
    this.keyBytes += sign * sizeBytes;
    this.#host.memory.add(undefined, sign * (WATCHER_BYTES + sizeBytes));
    if (sizeBytes <= SHORT_WATCHED_BYTES_MAX) return;
    this.longKeyBytes += sign * sizeBytes;
    this.#host.longKeys.add(undefined, sign * sizeBytes);
  }

  #chooseId(): bigint {
    while (this.#watchers.has(BigInt(this.#nextId))) this.#nextId++;
    const id = this.#nextId++;
    return FIRST_IDS[id] ?? BigInt(id);
  }

  #remove(watcher: Watcher): void {
    if (this.#watchers.delete(watcher.id)) this.#countKey(watcher, -1);
    this.#early?.delete(watcher);
    this.#host.stop(watcher);
    // Prune canceled watchers once they make up most of the list.
    if (this.#blocked.length > 2 * this.#watchers.size + BLOCKED_SWEPT) {
      this.#blocked = this.#blocked.filter(isBlocked);
    }
  }

  #hasSeenAll(watcher: Watcher): boolean {
    if (this.#host.hasHeldEvents) return false;
    return watcher.state === 'synced' && watcher.startRevision <= this.#host.revision;
  }

  #control(
    watchId: bigint,
    created: boolean,
    canceled: boolean,
    compactRevision: number,
    cancelReason: string,
  ): void {
    const response: WatchResponse = {
      watchId,
      revision: compactRevision === 0 ? this.#host.revision : 0,
      events: NO_EVENTS,
      streamed: undefined,
      created,
      canceled,
      compactRevision,
      cancelReason,
      fragment: false,
    };
    this.#sink.send(response);
  }
}

function isBlocked(watcher: Watcher): boolean {
  return watcher.state === 'blocked';
}
