// A binary min-heap ordered by due time. Each item stores its index, so it can be rescheduled or
// removed.

/** An item can be in one heap at a time. While it is, only the heap writes these fields. */
export interface DueItem {
  dueMs: number;
  /** Starts at -1. It says nothing once the item has left the heap; ask `has`. */
  heapIndex: number;
}

export class DueHeap<T extends DueItem> {
  #items: T[] = [];

  get size(): number {
    return this.#items.length;
  }

  /** The item that is due soonest. */
  peek(): T | undefined {
    return this.#items[0];
  }

  has(item: T): boolean {
    return item.heapIndex >= 0 && this.#items[item.heapIndex] === item;
  }

  /** Inserts or reschedules the item. */
  schedule(item: T, dueMs: number): void {
    if (!this.has(item)) {
      item.dueMs = dueMs;
      item.heapIndex = this.#items.length;
      this.#items.push(item);
      this.#up(item.heapIndex);
      return;
    }
    const sooner = dueMs < item.dueMs;
    item.dueMs = dueMs;
    if (sooner) this.#up(item.heapIndex);
    else this.#down(item.heapIndex);
  }

  /** Does nothing if the item is not in the heap. */
  remove(item: T): void {
    if (!this.has(item)) return;
    const index = item.heapIndex;
    item.heapIndex = -1;
    const last = this.#items.pop() as T;
    if (last === item) return;
    this.#items[index] = last;
    last.heapIndex = index;
    this.#up(index);
    this.#down(last.heapIndex);
  }

  clear(): void {
    this.#items = [];
  }

  #up(from: number): void {
    const items = this.#items;
    const item = items[from] as T;
    let index = from;
    while (index > 0) {
      const parentIndex = (index - 1) >> 1;
      const parent = items[parentIndex] as T;
      if (parent.dueMs <= item.dueMs) break;
      items[index] = parent;
      parent.heapIndex = index;
      index = parentIndex;
    }
    items[index] = item;
    item.heapIndex = index;
  }

  #down(from: number): void {
    const items = this.#items;
    const count = items.length;
    const item = items[from] as T;
    let index = from;
    for (;;) {
      let childIndex = 2 * index + 1;
      if (childIndex >= count) break;
      const right = childIndex + 1;
      if (right < count && (items[right] as T).dueMs < (items[childIndex] as T).dueMs) {
        childIndex = right;
      }
      const child = items[childIndex] as T;
      if (item.dueMs <= child.dueMs) break;
      items[index] = child;
      child.heapIndex = index;
      index = childIndex;
    }
    items[index] = item;
    item.heapIndex = index;
  }
}
