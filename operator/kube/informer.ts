// Keeps the cache of one kind in sync with the API server: lists, then watches indefinitely.
//
//   list -> watch -> (ended by the server) -> watch from the last resource version -> ...
//     ^        |
//     |        +-- 410 Gone (at once, whatever failed before), or listed long ago
//     +-- any other failure, or an immediate end: back off with jitter, then resume; the wait ends when
//         the informer of another kind reaches the server
//
// No failure stops it, because a silently stopped informer would leave the operator with a frozen
// view.

import { messageOf } from '../../lib/base/message-of.ts';
import type { KubeApi, Selection } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { RELIST_AFTER_MS, RETRY_MS_MAX, RETRY_MS_MIN, WATCH_MS_MIN } from './limits.ts';
import type { Log } from './log.ts';
import type { ObjectCache, Stored } from './object-cache.ts';
import type { Outage } from './outage.ts';
import { retryWaitMs } from './pause.ts';
import type { Resource } from './resource.ts';

export interface InformerOptions<T extends Stored> {
  readonly api: Pick<KubeApi, 'list' | 'watch'>;
  readonly resource: Resource<T>;
  readonly selection: Selection;
  readonly cache: ObjectCache<T>;
  readonly log: Log;
  readonly onChange: (object: T) => void;
  /** Shared by all informers of a server. */
  readonly outage: Outage;
}

export class Informer<T extends Stored> {
  readonly #options: InformerOptions<T>;
  readonly #synced = Promise.withResolvers<void>();
  #isSynced: boolean = false;
  #resourceVersion: string = '';
  #listedAtMs: number = 0;
  #failures: number = 0;
  /** The server accepted the current or most recent watch. */
  #isOpen: boolean = false;
  /** Opening a watch has failed since the last success. */
  #isCutOff: boolean = false;

  constructor(options: InformerOptions<T>) {
    this.#options = options;
  }

  /** Resolves after the first complete list. */
  get synced(): Promise<void> {
    return this.#synced.promise;
  }

  get isSynced(): boolean {
    return this.#isSynced;
  }

  /** Ends when `signal` is aborted, and never fails. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#follow(signal);
      } catch (error) {
        if (signal.aborted) return;
        await this.#recover(error, signal);
      }
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { api, resource, selection } = this.#options;
    this.#isOpen = false;
    if (this.#resourceVersion === '' || performance.now() - this.#listedAtMs > RELIST_AFTER_MS) {
      await this.#relist(signal);
    }
    const from = {
      ...selection,
      resourceVersion: this.#resourceVersion,
      signal,
      onOpened: () => this.#opened(),
    };
    const sinceMs = performance.now();
    let isTold = false;
    for await (const event of api.watch(resource, from)) {
      this.#failures = 0;
      isTold = true;
      if (event.kind === 'changed') this.#changed(event.object);
      if (event.kind === 'deleted') this.#deleted(event.object);
      if (event.resourceVersion !== '') this.#resourceVersion = event.resourceVersion;
    }
    const isShort = !isTold && performance.now() - sinceMs < WATCH_MS_MIN;
    if (isShort && !signal.aborted) throw new KubeError('the watch ended at once');
    this.#failures = 0;
  }

  #opened(): void {
    this.#isOpen = true;
    if (!this.#isCutOff) return;
    this.#isCutOff = false;
    this.#options.outage.over();
  }

  async #relist(signal: AbortSignal): Promise<void> {
    const { api, resource, selection, cache } = this.#options;
    const { items, resourceVersion } = await api.list(resource, selection, signal);
    const uids = new Set(items.map(({ metadata }) => metadata.uid));
    for (const object of [...cache.all()]) {
      // The resource version protects objects that the operator wrote after the list was taken.
      if (!uids.has(object.metadata.uid)) this.#deleted(object, resourceVersion);
    }
    for (const object of items) this.#changed(object);
    this.#resourceVersion = resourceVersion;
    this.#listedAtMs = performance.now();
    this.#isSynced = true;
    this.#synced.resolve();
  }

  #changed(object: T): void {
    const put = this.#options.cache.put(object);
    const before = put === false ? object : put.before;
    const isSame = before?.metadata.resourceVersion === object.metadata.resourceVersion;
    // Skip versions that are already cached, from the operator's own write or an earlier list.
    if (put !== false && !isSame) this.#options.onChange(object);
  }

  #deleted(object: T, goneAt: string | undefined = object.metadata.resourceVersion): void {
    if (this.#options.cache.remove(object, goneAt)) this.#options.onChange(object);
  }

  async #recover(error: unknown, signal: AbortSignal): Promise<void> {
    const { log, resource, outage } = this.#options;
    // A watch that opened and then ended does not count, or two informers would keep ending each
    // other's backoff.
    if (!this.#isOpen) this.#isCutOff = true;
    if (error instanceof KubeError && error.isExpired) {
      log('info', 'listing again: the watch is too old', { kind: resource.plural });
      this.#resourceVersion = '';
      // The server responds, so relist immediately. Two expiries in quick succession are a failure.
      if (performance.now() - this.#listedAtMs > RETRY_MS_MIN) return;
    }
    this.#failures += 1;
    const waitMs = retryWaitMs(this.#failures, RETRY_MS_MAX);
    const fields = { kind: resource.plural, error: messageOf(error), retryInMs: waitMs };
    log('warn', 'watch failed; retrying', fields);
    await outage.wait(waitMs, signal);
  }
}
