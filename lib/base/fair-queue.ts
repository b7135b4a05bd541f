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

  /** The item that `shift` returns next. */
  get first(): T | undefined {
    const [list] = this.#lists.values();
    return list?.[0];
  }

  /** With `keepsTurn`, the same owner is next. */
  shift(keepsTurn = false): T | undefined {
    const [first] = this.#lists;
    if (first === undefined) return undefined;
    const [owner, list] = first;
    if (!keepsTurn || list.length === 1) this.#lists.delete(owner);
    if (list.length > 1) this.#lists.set(owner, list);
    this.#size--;
    return list.shift();
  }

  /** Removes each owner's first items for as long as they are due, without changing the turns. */
  shiftDue(isDue: (item: T) => boolean): T[] {
    const due: T[] = [];
    for (const [owner, list] of this.#lists) {
      const count = list.findIndex((item) => !isDue(item));
      if (count < 0) this.#lists.delete(owner);
      for (const item of count < 0 ? list : list.splice(0, count)) due.push(item);
    }
    this.#size -= due.length;
    return due;
  }
}
