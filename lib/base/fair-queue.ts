// A queue in which owners take turns. The items of one owner keep their order.

import type { Owner } from './fair-share.ts';

export class FairQueue<T> {
  /** The first owner is next. No list is empty. */
  readonly #lists: Map<Owner, T[]> = new Map();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  push(owner: Owner, item: T): void {
    const list = this.#lists.get(owner);
    if (list === undefined) this.#lists.set(owner, [item]);
    else list.push(item);
    this.#size++;
  }

  shift(): T | undefined {
    const [first] = this.#lists;
    if (first === undefined) return undefined;
    const [owner, list] = first;
    this.#lists.delete(owner);
    if (list.length > 1) this.#lists.set(owner, list);
    this.#size--;
    return list.shift();
  }

  /** Removes the newest item of the owner with the most. */
  evict(): T | undefined {
    if (this.#size === 0) return undefined;
    const [owner, list] = [...this.#lists].reduce((a, b) => (b[1].length > a[1].length ? b : a));
    if (list.length === 1) this.#lists.delete(owner);
    this.#size--;
    return list.pop();
  }
}
