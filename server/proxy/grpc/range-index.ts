// Finds the key ranges that overlap a given one, without looking at the others. Pure.
import { Interval, IntervalTree } from '@flatten-js/interval-tree';

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** Keys are held as Latin-1 text, so this follows all of them. */
const OPEN_END = '\u0100';

interface Entry<Item> {
  readonly item: Item;
  readonly bounds: readonly [start: string, end: string];
}

export class RangeIndex<Item> {
  readonly #entries: Map<Item, Entry<Item>> = new Map();
  readonly #tree: IntervalTree<Entry<Item>> = new IntervalTree();

  /** The item must not be in the index. */
  add(range: KeyRange, item: Item): void {
    const entry = { item, bounds: boundsOf(range) };
    this.#entries.set(item, entry);
    this.#tree.insert(new Interval(...entry.bounds), entry);
  }

  delete(item: Item): void {
    const entry = this.#entries.get(item);
    if (entry === undefined) return;
    this.#entries.delete(item);
    this.#tree.remove(new Interval(...entry.bounds), entry);
  }

  overlapping(range: KeyRange): Item[] {
    const [start, end] = boundsOf(range);
    // The tree's ends are inclusive.
    const found: Entry<Item>[] = this.#tree.search(new Interval(start, end));
    return found.flatMap(({ item, bounds }) =>
      bounds[0] < end && bounds[1] > start ? [item] : [],
    );
  }
}

export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

/** The end is exclusive. An empty `rangeEnd` stands for the key alone, and a zero for no end. */
function boundsOf({ key, rangeEnd }: KeyRange): readonly [string, string] {
  const start = latin1(key);
  const end = rangeEnd.length === 0 ? `${start}\0` : latin1(rangeEnd);
  return [start, rangeEnd.length === 1 && rangeEnd[0] === 0 ? OPEN_END : end];
}
