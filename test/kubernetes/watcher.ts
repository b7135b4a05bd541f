// A client that watches what the writer writes, from the first revision to the last, and says
// what it was told. It goes on at another member when one ends, as programs do.
import { EtcdClient } from '../../client/client.ts';
import type { TlsOptions } from '../../client/tls.ts';
import type { Credentials } from '../../client/token.ts';
import { isCompaction, type Watcher as Watch } from '../../client/watch.ts';
import { until } from '../support/until.ts';
import { WRITTEN_PREFIX } from './writer.ts';

export interface WatcherOptions {
  readonly endpoints: readonly string[];
  readonly tls?: TlsOptions;
  readonly credentials?: Credentials;
  /** After a compaction of what it has not seen it lists the keys, and watches from there. */
  readonly listsAgain?: boolean;
}

export class Watcher {
  readonly #client: EtcdClient;
  #watch: Watch;
  readonly #seen: Set<string>;
  readonly #loop: Promise<void>;
  #failure: unknown;

  constructor(options: WatcherOptions) {
    this.#client = new EtcdClient(options);
    this.#watch = this.#client.watches.open(WRITTEN_PREFIX, { prefix: true, startRevision: 1 });
    this.#seen = new Set();
    this.#loop = this.#run()
      .catch((error: unknown) => {
        if (!isCompaction(error) || options.listsAgain !== true) throw error;
        return this.#listAgain();
      })
      .catch((error: unknown) => {
        this.#failure = error;
      });
  }

  /** Members of now: those of the beginning may be gone. */
  follow(endpoints: readonly string[]): void {
    this.#client.setEndpoints(endpoints);
  }

  /** Those it was told of. Throws when the watch has ended. */
  get keys(): Iterable<string> {
    if (this.#failure !== undefined) throw new Error('the watch ended', { cause: this.#failure });
    return this.#seen;
  }

  async stop(): Promise<void> {
    await this.#watch.cancel();
    await this.#loop;
    this.#client.close();
  }

  async #listAgain(): Promise<void> {
    const { header, kvs } = await until('the keys are listed', () =>
      this.#client.kv.get(WRITTEN_PREFIX, { prefix: true }),
    );
    for (const { key } of kvs) this.#seen.add(Buffer.from(key).toString());
    const startRevision = (header?.revision ?? 0) + 1;
    this.#watch = this.#client.watches.open(WRITTEN_PREFIX, { prefix: true, startRevision });
    await this.#run();
  }

  async #run(): Promise<void> {
    for await (const { events } of this.#watch) {
      for (const { kv } of events) this.#seen.add(Buffer.from(kv?.key ?? []).toString());
    }
  }
}
