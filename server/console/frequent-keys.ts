// Finds the most frequent keys of a stream in bounded memory (Misra and Gries, 1982). Counts are
// exact until the table is full, and then too low by at most total / HOT_KEYS_MAX.
import type { Binary, HotKeys, Traffic } from './api.ts';
import { HOT_KEYS_MAX } from './limits.ts';

interface Counter extends Traffic {
  /** The key is evicted at zero. */
  credit: number;
}

export class FrequentKeys {
  readonly #counters: Map<Binary, Counter> = new Map();
  readonly #total: Traffic = { reads: 0, writes: 0 };

  add(key: Binary, kind: keyof Traffic): void {
    this.#total[kind]++;
    let counter = this.#counters.get(key);
    if (counter === undefined) {
      if (this.#counters.size === HOT_KEYS_MAX) {
        this.#chargeAll();
        return;
      }
      counter = { reads: 0, writes: 0, credit: 0 };
      this.#counters.set(key, counter);
    }
    counter[kind]++;
    counter.credit++;
  }

  top(limit: number): HotKeys {
    const keys = [...this.#counters].map(([key, { reads, writes }]) => ({ key, reads, writes }));
    keys.sort((a, b) => b.reads + b.writes - a.reads - a.writes);
    return { keys: keys.slice(0, limit), ...this.#total };
  }

  /** Each step uses a credit from an earlier `add`, so the amortized cost is constant. */
  #chargeAll(): void {
    for (const [key, counter] of this.#counters) {
      if (--counter.credit === 0) this.#counters.delete(key);
    }
  }
}
