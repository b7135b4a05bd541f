// Counts the watchers of one stream against its user's limit, and against the user's share of the
// memory for watchers.

import { EtcdError } from '../../../lib/base/errors.ts';
import type { FairShare } from '../../../lib/base/fair-share.ts';
import type { WatchStream } from '../../mvcc/watch/watch-stream.ts';
import type { Tenant } from './tenant.ts';

/** The watch hub's two budgets, divided among users, and the cost of a watcher. */
export interface WatchBudgets {
  readonly memory: FairShare;
  readonly longKeys: FairShare;
  readonly watcherBytes: number;
  readonly shortKeyBytesMax: number;
}

export class WatchShare {
  readonly #budgets: WatchBudgets;
  readonly #stream: WatchStream;
  readonly #current: () => Tenant;
  readonly #tenant: Tenant;
  #count = 0;
  #sizeBytes = 0;
  #longKeyBytes = 0;

  /** `current` returns the tenant with its latest limits. */
  constructor(budgets: WatchBudgets, stream: WatchStream, current: () => Tenant) {
    this.#budgets = budgets;
    this.#stream = stream;
    this.#current = current;
    this.#tenant = current();
  }

  /** Why the user cannot have one more watcher. */
  refusal(keyBytes: number): EtcdError | undefined {
    const { memory, longKeys, watcherBytes, shortKeyBytesMax } = this.#budgets;
    const tenant = this.#tenant;
    const { watchers } = this.#current().limits;
    const isAtLimit = watchers > 0 && tenant.watchers >= watchers;
    const fits =
      memory.fits(tenant.owner, watcherBytes + keyBytes) &&
      (keyBytes <= shortKeyBytesMax || longKeys.fits(tenant.owner, keyBytes));
    if (fits && !isAtLimit) return undefined;
    tenant.refused++;
    const limit = isAtLimit ? `${watchers} watchers` : 'its share of the memory for watchers';
    return new EtcdError('limitExceeded', { detail: tenant.describe(limit) });
  }

  /** To be called after watchers were created or removed. */
  update(): void {
    const { memory, longKeys, watcherBytes } = this.#budgets;
    const { watcherCount, keyBytes, longKeyBytes } = this.#stream;
    const sizeBytes = watcherCount * watcherBytes + keyBytes;
    this.#tenant.watchers += watcherCount - this.#count;
    memory.add(this.#tenant.owner, sizeBytes - this.#sizeBytes);
    longKeys.add(this.#tenant.owner, longKeyBytes - this.#longKeyBytes);
    this.#count = watcherCount;
    this.#sizeBytes = sizeBytes;
    this.#longKeyBytes = longKeyBytes;
  }
}
