// Manages the stream that all watchers of a client share. It is open while there are watchers, and
// reopens when it breaks. Watches are created one at a time, to keep etcd3's order of events.
import { TOKEN_REFUSALS } from '../caller.ts';
import { maybeQuotedError } from '../client-error.ts';
import { RETRY_WAIT_MAX_MS, RETRY_WAIT_MS } from '../limits.ts';
import type { IDuplexStream } from './calls.ts';
import { castGrpcError, castGrpcErrorMessage } from './cast-error.ts';
import { EtcdWatchStreamEnded } from './errors.ts';
import { type IWatchRequest, type IWatchResponse, WatchClient } from './gen/rpc.ts';
import type { Backoff } from './options.ts';
import type { Transport } from './transport.ts';
import { isolated, type Watcher } from './watch.ts';

export interface WatchSink {
  readonly onCreated: (response: IWatchResponse) => void;
  readonly onBatch: (response: IWatchResponse) => void;
}

type Stream = IDuplexStream<IWatchRequest, IWatchResponse>;

/** The state of one stream. */
interface Link {
  /** Missing while it is being opened. */
  stream?: Stream;
  /** The watcher whose create request is pending. */
  creating?: Watcher | undefined;
  readonly waiting: Set<Watcher>;
  readonly byId: Map<string, Watcher>;
  readonly ids: Map<Watcher, string>;
}

export class WatchManager {
  readonly #transport: Transport;
  readonly #firstBackoff: Backoff;
  readonly #sinks = new Map<Watcher, WatchSink>();
  #backoff: Backoff;
  #link: Link | undefined;
  #retry: NodeJS.Timeout | undefined;

  constructor(transport: Transport, backoff: Backoff = doubling(RETRY_WAIT_MS)) {
    this.#transport = transport;
    this.#firstBackoff = backoff;
    this.#backoff = backoff;
    transport.closed.addEventListener('abort', () => this.#removeAll());
  }

  /** A copy: listeners add and cancel watchers while it is walked. */
  get watchers(): Watcher[] {
    return [...this.#sinks.keys()];
  }

  idOf(watcher: Watcher): string | null {
    return this.#link?.ids.get(watcher) ?? null;
  }

  add(watcher: Watcher, sink: WatchSink): void {
    this.#sinks.set(watcher, sink);
    if (this.#link === undefined) this.#open();
    this.#link?.waiting.add(watcher);
    // After the caller has attached its listeners.
    queueMicrotask(() => this.#createNext());
  }

  /** Does not wait for the server, which may be unreachable. */
  async remove(watcher: Watcher): Promise<void> {
    if (!this.#sinks.has(watcher)) return;
    this.#cancel(this.idOf(watcher));
    this.#forget(watcher);
    await Promise.resolve();
    isolated(() => watcher.emit('end'));
  }

  #removeAll(): void {
    this.#drop();
    for (const watcher of this.watchers) void this.remove(watcher);
  }

  #cancel(id: string | null): void {
    if (id !== null) this.#link?.stream?.write({ cancel_request: { watch_id: id } });
  }

  #forget(watcher: Watcher): void {
    this.#link?.byId.delete(this.idOf(watcher) ?? '');
    this.#link?.ids.delete(watcher);
    this.#link?.waiting.delete(watcher);
    this.#sinks.delete(watcher);
    if (this.#sinks.size === 0) this.#drop();
  }

  #open(): void {
    clearTimeout(this.#retry);
    const link: Link = { waiting: new Set(this.watchers), byId: new Map(), ids: new Map() };
    this.#link = link;
    new WatchClient(this.#transport).watch().then(
      (stream) => (link === this.#link ? this.#adopt(link, stream) : stream.cancel()),
      (error) => (this.#transport.closed.aborted ? this.#removeAll() : this.#fail(link, error)),
    );
  }

  #adopt(link: Link, stream: Stream): void {
    link.stream = stream;
    stream.on('data', (response) => link === this.#link && this.#take(link, response));
    stream.on('error', (error) => this.#fail(link, error));
    stream.on('end', () => this.#fail(link, new EtcdWatchStreamEnded()));
    this.#createNext();
  }

  #drop(): void {
    const stream = this.#link?.stream;
    this.#link = undefined;
    clearTimeout(this.#retry);
    stream?.cancel();
  }

  #fail(link: Link, error: Error): void {
    if (link !== this.#link) return;
    this.#drop();
    this.#backoff = this.#backoff.next(undefined) ?? this.#backoff;
    this.#retry = setTimeout(() => this.#open(), this.#backoff.duration);
    for (const watcher of this.watchers) isolated(() => watcher.emit('disconnected', error));
  }

  #createNext(): void {
    const link = this.#link;
    if (link?.stream === undefined || link.creating !== undefined) return;
    const [watcher] = link.waiting;
    if (watcher === undefined) return;
    link.waiting.delete(watcher);
    link.creating = watcher;
    isolated(() => watcher.emit('connecting', watcher.request));
    if (link === this.#link) link.stream.write({ create_request: watcher.request });
  }

  #take(link: Link, response: IWatchResponse): void {
    const { created, canceled, watch_id: id } = response;
    const watcher = created ? link.creating : link.byId.get(id);
    if (watcher === undefined) return;
    if (created) link.creating = undefined;
    const sink = this.#sinks.get(watcher);
    if (sink === undefined) this.#cancel(canceled ? null : id);
    else if (canceled) this.#refuse(link, watcher, response);
    else if (!created) sink.onBatch(response);
    else {
      this.#backoff = this.#firstBackoff;
      link.byId.set(id, watcher);
      link.ids.set(watcher, id);
      sink.onCreated(response);
    }
    this.#createNext();
  }

  #refuse(link: Link, watcher: Watcher, response: IWatchResponse): void {
    const { cancel_reason: text, compact_revision: compacted } = response;
    const reason = maybeQuotedError(text);
    // The token belongs to the stream, so a new one needs a new stream.
    if (reason !== undefined && TOKEN_REFUSALS.has(reason.code) && this.#transport.forgetToken()) {
      this.#fail(link, castGrpcError(reason));
      return;
    }
    this.#forget(watcher);
    const why = Number(compacted) > 0 ? `revisions before ${compacted} have been compacted` : text;
    isolated(() => watcher.emit('error', castGrpcErrorMessage(`Watcher canceled: ${why}`)));
  }
}

function doubling(duration: number): Backoff {
  return { duration, next: () => doubling(Math.min(duration * 2, RETRY_WAIT_MAX_MS)) };
}
