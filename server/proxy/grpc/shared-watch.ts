// One upstream watch that fans out to many client watchers. Events are encoded once for all
// watchers that receive the same data. etcd: server/proxy/grpcproxy/watch_broadcast.go.
import type { EtcdClient } from '../../../client/client.ts';
import { type CallFailure, toCallFailure } from '../../../client/client-error.ts';
import type { Watcher } from '../../../client/watch.ts';
import { type Event, sizeEvent } from '../../../lib/proto/gen/kv.ts';
import {
  createWatchResponse,
  encodeWatchResponse,
  type ResponseHeader,
  type WatchResponse,
} from '../../../lib/proto/gen/rpc.ts';

/** The ID in answers that belong to no watcher, such as those to a request for progress. */
export const NO_WATCH_ID = -1n;

/** One response of a shared watch, with events and keys as clients see them. */
export class SharedBatch {
  readonly header: ResponseHeader | undefined;
  readonly events: readonly Event[];
  #withPrevious: Uint8Array | undefined = undefined;
  #withoutPrevious: Uint8Array | undefined = undefined;

  constructor(header: ResponseHeader | undefined, events: readonly Event[]) {
    this.header = header;
    this.events = events;
  }

  /** All events as a part of a response. */
  encoded(prevKv: boolean): Uint8Array {
    if (prevKv) {
      this.#withPrevious ??= encodeEvents(this.events, true);
      return this.#withPrevious;
    }
    this.#withoutPrevious ??= encodeEvents(this.events, false);
    return this.#withoutPrevious;
  }
}

export function encodeEvents(events: readonly Event[], prevKv: boolean): Uint8Array {
  const shown = prevKv ? events : events.map((event) => ({ ...event, prevKv: undefined }));
  return encodeWatchResponse(createWatchResponse({ events: shown }));
}

/** Divides events into lists of about `bytesMax` at most. */
export function fragmentsOf(
  events: readonly Event[],
  prevKv: boolean,
  bytesMax: number,
): Event[][] {
  const fragments: Event[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    const eventBytes = sizeEvent(prevKv ? event : { ...event, prevKv: undefined });
    bytes += eventBytes;
    if (bytes > bytesMax) {
      fragments.push([]);
      bytes = eventBytes;
    }
    fragments.at(-1)?.push(event);
  }
  return fragments;
}

/** A watcher of a client, as a shared watch sees it. */
export interface Receiver {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly token: string;
  readonly nextRevision: number;
  created(header: ResponseHeader | undefined, startRevision: number): void;
  take(batch: SharedBatch): void;
}

export interface SharedWatchOptions {
  readonly client: EtcdClient;
  /** Lets the watch leave a member that is cut off, but not begin while none has a leader. */
  readonly requireLeader: boolean;
  readonly visible: (event: Event) => Event;
  /** Called after each upstream response that went to all receivers. */
  readonly onDelivered: () => void;
  /** Called after the creation, and after each response. */
  readonly onAdvanced: () => void;
  readonly onFailed: (failure: CallFailure) => void;
}

export class SharedWatch<Member extends Receiver> {
  /** The watcher that opened the watch. It may have left since. */
  readonly first: Member;
  /** 0 stands for now. */
  readonly startRevision: number;
  readonly receivers: Set<Member>;
  /** Resolves when the cluster has created or rejected the watch. */
  readonly settled: Promise<void>;
  /** Receivers that wait for progress; true if the next report may answer an earlier request. */
  readonly asking: Map<Member, boolean> = new Map();
  readonly #options: SharedWatchOptions;
  readonly #source: Watcher;
  #isCurrent = false;
  #isStopped = false;
  #wasAsked = false;
  #nextRevision = 0;
  #passedRevision = 0;

  constructor(options: SharedWatchOptions, first: Member) {
    const { key, rangeEnd, nextRevision: startRevision, token } = first;
    this.#options = options;
    this.first = first;
    this.startRevision = startRevision;
    this.receivers = new Set([first]);
    this.#source = options.client.watches.open(key, {
      ...(rangeEnd.length === 0 ? {} : { rangeEnd }),
      startRevision,
      token,
      requireLeader: options.requireLeader,
      prevKv: true,
      progressNotify: true,
      fragment: true,
    });
    this.settled = this.#begin();
    void this.#run();
  }

  get requiresLeader(): boolean {
    return this.#options.requireLeader;
  }

  get isCreated(): boolean {
    return this.#nextRevision > 0;
  }

  /** True once the watch has caught up on historical events. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }

  /** All events from this revision on are still to come. */
  get nextRevision(): number {
    return this.#nextRevision;
  }

  /** The revision of the last event or report of progress; 0 before the first. */
  get passedRevision(): number {
    return this.#passedRevision;
  }

  /** True when a watcher that begins at `startRevision` would miss nothing; 0 stands for now. */
  admits(startRevision: number): boolean {
    return this.#isCurrent && (startRevision === 0 || startRevision >= this.#nextRevision);
  }

  /** False while only the watch itself has asked for progress, to learn that it is current. */
  get wasAsked(): boolean {
    return this.#wasAsked;
  }

  requestProgress(receiver: Member): void {
    this.#wasAsked = true;
    this.asking.set(receiver, this.asking.size > 0);
    this.#source.requestProgress();
  }

  stop(): void {
    this.#isStopped = true;
    this.#isCurrent = false;
    this.receivers.clear();
    this.asking.clear();
    void this.#source.cancel();
  }

  async #begin(): Promise<void> {
    try {
      const { header } = await this.#source.whenCreated();
      // The source's own position may already be past events that wait in its queue.
      this.#nextRevision = this.startRevision || (header?.revision ?? 0) + 1;
      this.#isCurrent = !this.#isStopped && this.#nextRevision > (header?.revision ?? 0);
      for (const receiver of this.receivers) receiver.created(header, this.#nextRevision);
      if (!this.#isCurrent) {
        for (const receiver of this.receivers) this.asking.set(receiver, false);
        this.#source.requestProgress();
      }
    } catch {
      // The iteration in #run throws the same error and handles it.
    }
    this.#options.onAdvanced();
  }

  async #run(): Promise<void> {
    try {
      await this.settled;
      for await (const response of this.#source) this.#deliver(response);
    } catch (error) {
      if (!this.#isStopped) this.#options.onFailed(toCallFailure(error));
    }
  }

  #deliver({ header, events, watchId }: WatchResponse): void {
    if (this.#isStopped) return;
    const revision = header?.revision ?? 0;
    const reached = events.at(-1)?.kv?.modRevision ?? revision;
    this.#nextRevision = Math.max(this.#nextRevision, reached + 1);
    this.#passedRevision = Math.max(this.#passedRevision, reached);
    this.#isCurrent ||= reached >= revision;
    const batch = new SharedBatch(header, events.map(this.#options.visible));
    if (watchId === NO_WATCH_ID) {
      for (const [receiver, wantsNext] of this.asking) {
        if (wantsNext) this.asking.set(receiver, false);
        else this.asking.delete(receiver);
        receiver.take(batch);
      }
    } else {
      for (const receiver of this.receivers) receiver.take(batch);
      this.#options.onDelivered();
    }
    this.#options.onAdvanced();
  }
}
