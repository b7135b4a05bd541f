// Follows the leader of an election: reads its key, watches it until it is deleted, and repeats.

import { awaitEvent, readLeader, valueAs, watchAfter } from './candidates.ts';
import { Emitter } from './emitter.ts';
import { ClientClosedError } from './errors.ts';
import type { IKeyValue } from './gen/rpc.ts';
import type { Namespace } from './namespace.ts';

/** The events of an observer. */
export interface ObserverEvents {
  /** The leader's value changed; undefined when there is no leader. */
  change: [value: string | undefined];
  /** The watch stream broke; the observer reconnects by itself. */
  disconnected: [error: Error];
  /** The observer has stopped. */
  error: [error: Error];
}

/** Follows the leader: `(await election.observe()).on('change', route)`. */
export class ElectionObserver extends Emitter<ObserverEvents> {
  readonly #stop = new AbortController();
  readonly #stopped: Promise<void>;
  #leader: IKeyValue | undefined;
  #isKnown = false;

  constructor(candidates: Namespace) {
    super();
    this.#stopped = this.#follow(candidates).catch((error) => {
      const isClosed = this.#isKnown && error instanceof ClientClosedError;
      if (!isClosed && !this.#stop.signal.aborted) this.emit('error', error);
    });
  }

  /** Whether the election had a leader when last seen. */
  get hasLeader(): boolean {
    return this.#leader !== undefined;
  }

  /** The leader's value as last seen. */
  leader(encoding?: BufferEncoding): string | undefined;
  leader(encoding: 'buffer'): Buffer | undefined;
  leader(encoding: BufferEncoding | 'buffer' = 'utf8'): string | Buffer | undefined {
    return valueAs(this.#leader, encoding);
  }

  /** Stops observing. */
  cancel(): Promise<void> {
    this.#stop.abort();
    return this.#stopped;
  }

  async #follow(candidates: Namespace): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      const { kvs, header } = await readLeader(candidates);
      if (signal.aborted) return;
      const [leader] = kvs;
      this.#see(leader);
      const watcher = watchAfter(header, candidates.watch().inRange(leader?.key ?? { prefix: '' }));
      watcher.on('disconnected', (error) => this.emit('disconnected', error));
      // Either the leader proclaims, or the first candidate arrives and so leads.
      watcher.on('put', (kv) => this.#see(kv));
      await awaitEvent(watcher, leader === undefined ? 'put' : 'delete', signal);
    }
  }

  #see(leader: IKeyValue | undefined): void {
    const isNews = !this.#isKnown || valueAs(leader, 'hex') !== this.leader('hex');
    this.#leader = leader;
    this.#isKnown = true;
    if (isNews) this.emit('change', this.leader());
  }
}
