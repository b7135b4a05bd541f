// Samples what is written to a store that is not compressed, and reopens it with compression once
// that pays. Its older tables stay as they are until RocksDB rewrites them.

import type { Logger } from '../../../lib/base/logger.ts';
import { StoreFatalError } from './errors.ts';
import { markCompressed, ValueSample } from './generations/compression.ts';
import type { Generation } from './generations/generation.ts';
import { REOPEN_TRIES, SAMPLED_BYTES } from './limits.ts';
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
  readonly #onFatal: (error: Error) => void;
  #sample: ValueSample = new ValueSample(SAMPLED_BYTES);
  #tries = 0;
  #isReopening = false;

  constructor(store: WatchedStore, logger: Logger, onFatal: (error: Error) => void) {
    this.#store = store;
    this.#logger = logger;
    this.#onFatal = onFatal;
  }

  onWritten(value: Uint8Array): void {
    const [sample, store] = [this.#sample, this.#store];
    if (!sample.add(value)) return;
    this.#sample = new ValueSample(SAMPLED_BYTES);
    if (!store.liveGeneration.mayCompress || store.hasOldLayout || store.replacer.isChanging)
      return;
    if (this.#isReopening || this.#tries === REOPEN_TRIES) return;
    if (sample.pays(store.sizeInUseBytes())) void this.#reopen();
  }

  async #reopen(): Promise<void> {
    this.#isReopening = true;
    try {
      await markCompressed(this.#store.liveGeneration.path);
      await this.#store.replacer.reopenLive();
      this.#logger.info('the store is compressed from now on');
    } catch (error) {
      if (error instanceof StoreFatalError) this.#onFatal(error);
      else if (++this.#tries === REOPEN_TRIES) {
        this.#logger.warn('the store is compressed only from the next start on', { error });
      }
    }
    this.#isReopening = false;
  }
}
