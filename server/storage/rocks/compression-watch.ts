// Samples what is written to a store that is not compressed, and turns compression on once that
// pays. Its older tables stay as they are until RocksDB rewrites them.

import type { Logger } from '../../../lib/base/logger.ts';
import { markCompressed, ValueSample } from './generations/compression.ts';
import type { Generation } from './generations/generation.ts';
import { SAMPLED_BYTES } from './limits.ts';
import type { Replacer } from './replacer.ts';

export interface WatchedStore {
  readonly liveGeneration: Generation;
  readonly hasOldLayout: boolean;
  readonly replacer: Replacer;
  sizeInUseBytes(): number;
}

export class CompressionWatch {
  readonly #store: WatchedStore;
  readonly #logger: Logger;
  #sample: ValueSample = new ValueSample(SAMPLED_BYTES);
  /** The generation for which compression was last asked. */
  #asked: Generation | undefined = undefined;

  constructor(store: WatchedStore, logger: Logger) {
    this.#store = store;
    this.#logger = logger;
  }

  onWritten(value: Uint8Array): void {
    const [sample, store] = [this.#sample, this.#store];
    if (!sample.add(value)) return;
    this.#sample = new ValueSample(SAMPLED_BYTES);
    const live = store.liveGeneration;
    if (!live.mayCompress || store.hasOldLayout || store.replacer.isChanging) return;
    if (live !== this.#asked && sample.pays(store.sizeInUseBytes())) void this.#compress(live);
  }

  async #compress(live: Generation): Promise<void> {
    this.#asked = live;
    try {
      await markCompressed(live.path);
    } catch {
      // The next sample tries again.
      this.#asked = undefined;
      return;
    }
    if (await live.compress()) this.#logger.info('the store is compressed from now on');
    else this.#logger.info('the store is compressed only from the next start on');
  }
}
