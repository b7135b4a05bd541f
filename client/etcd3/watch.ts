// The public side of a watch: its builder, its events, and the revision at which it resumes.
import { Emitter } from './emitter.ts';
import { ClientClosedError } from './errors.ts';
import {
  FilterType,
  type IKeyValue,
  type IWatchCreateRequest,
  type IWatchRequest,
  type IWatchResponse,
} from './gen/rpc.ts';
import type { KeyPrefix } from './key-prefix.ts';
import { type Rangable, rangeFields, toBuffer } from './range.ts';
import type { WatchManager } from './watch-manager.ts';

/** Describes a watch: `const watcher = await client.watch().prefix('jobs/').create()`. */
export class WatchBuilder {
  readonly #manager: WatchManager;
  readonly #namespace: KeyPrefix;
  readonly #request: IWatchCreateRequest = { progress_notify: true };

  constructor(manager: WatchManager, namespace: KeyPrefix) {
    this.#manager = manager;
    this.#namespace = namespace;
  }

  /** Watches one key. */
  key(key: string | Buffer): this {
    return this.#set({ key: toBuffer(key) });
  }

  /** Watches the keys that start with `prefix`. */
  prefix(prefix: string | Buffer): this {
    return this.inRange({ prefix });
  }

  /** Watches the keys of a range. */
  inRange(keys: Rangable): this {
    return this.#set(rangeFields(keys));
  }

  /** Delivers only these kinds of events. */
  only(...kinds: ('put' | 'delete')[]): this {
    if (new Set(kinds).size !== 1) return this.#set({ filters: [] });
    return this.#set({ filters: [kinds[0] === 'put' ? FilterType.Nodelete : FilterType.Noput] });
  }

  /** @deprecated Despite its name, etcd3 makes this the same as `only`. */
  ignore(...kinds: ('put' | 'delete')[]): this {
    return this.only(...kinds);
  }

  /** Delivers the previous key and value with each event. */
  withPreviousKV(): this {
    return this.#set({ prev_kv: true });
  }

  /** Starts at `revision`, inclusive. The watcher emits 'error' if that was compacted. */
  startRevision(revision: string): this {
    return this.#set({ start_revision: Number(revision) });
  }

  /** Starts the watch without waiting for the server. */
  watcher(): Watcher {
    return new Watcher(this.#manager, this.#namespace, this.#namespace.apply(this.#request));
  }

  /** Resolves when the server has the watch. Throws EtcdPermissionDeniedError, for example. */
  create(): Promise<Watcher> {
    const watcher = this.watcher();
    return new Promise((resolve, reject) => {
      watcher.once('connected', () => resolve(watcher));
      // This one stays, as in etcd3: programs without a handler survive a canceled watch.
      watcher.once('error', reject);
      watcher.once('end', () => reject(new ClientClosedError('Watch')));
    });
  }

  #set(fields: IWatchCreateRequest): this {
    Object.assign(this.#request, fields);
    return this;
  }
}

/** The events of a watcher. */
export interface WatcherEvents {
  /** The request is about to be sent. etcd3 declares it as the enclosing IWatchRequest. */
  connecting: [request: IWatchCreateRequest & IWatchRequest];
  connected: [response: IWatchResponse];
  /** A batch, after its 'put' and 'delete' events; an empty one reports progress. */
  data: [response: IWatchResponse];
  put: [kv: IKeyValue, previous?: IKeyValue];
  delete: [kv: IKeyValue, previous?: IKeyValue];
  /** The stream broke; the watcher reconnects by itself. */
  disconnected: [error: Error];
  /** The watcher was canceled, or its client closed. */
  end: [];
  /** The server canceled the watch. Nothing follows. */
  error: [error: Error];
}

/** Emits each change once and in order, across reconnections: `watcher.on('put', handle)`. */
export class Watcher extends Emitter<WatcherEvents> {
  /** Sent at each connection; its start revision advances with the events. */
  readonly request: IWatchCreateRequest;
  readonly #manager: WatchManager;
  /** The first revision not yet delivered; 0 while unknown. */
  #next = 0;

  constructor(manager: WatchManager, namespace: KeyPrefix, request: IWatchCreateRequest) {
    super();
    this.request = request;
    this.#manager = manager;
    manager.add(this, {
      onCreated: (response) => this.#begin(response),
      onBatch: (response) => this.#deliver(response, namespace),
    });
  }

  /** The server's ID of the watch; null while it is not connected. */
  get id(): string | null {
    return this.#manager.idOf(this);
  }

  /** The revision to resume at. As in etcd3, it is in fact a string once connected. */
  lastRevision(): number | null {
    return this.request.start_revision as number;
  }

  /** Stops the watch; only 'end' follows. */
  cancel(): Promise<void> {
    return this.#manager.remove(this);
  }

  #begin(response: IWatchResponse): void {
    // Not the header's revision when one was asked for: the events up to there are still to come.
    const asked = Number(this.request.start_revision) || Number(response.header.revision) + 1;
    this.#resumeAt(Math.min(asked, this.#next || asked));
    isolated(() => this.emit('connected', response));
  }

  #deliver(response: IWatchResponse, namespace: KeyPrefix): void {
    const reached = Number(response.events.at(-1)?.kv.mod_revision ?? response.header.revision);
    for (const { type, kv, prev_kv } of response.events) {
      namespace.strip(kv);
      namespace.strip(prev_kv);
      isolated(() => this.emit(type === 'Put' ? 'put' : 'delete', kv, prev_kv));
      if (this.id === null) return;
    }
    this.#resumeAt(Math.max(this.#next, reached + 1));
    isolated(() => this.emit('data', response));
  }

  #resumeAt(revision: number): void {
    this.#next = revision;
    this.request.start_revision = String(revision);
  }
}

/** What a listener throws becomes an uncaught exception, without disturbing the shared stream. */
export function isolated(emit: () => void): void {
  try {
    emit();
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}
