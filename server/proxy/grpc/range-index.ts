// Finds the items whose key ranges overlap a given one, without looking at the others. It uses the
// watchers' interval tree, and holds keys as Latin-1 text. Pure.
import { Prng } from '../../../lib/base/prng.ts';
import {
  findRange,
  insertRange,
  type RangeNode,
  removeRange,
} from '../../mvcc/watch/range-tree.ts';

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** The items of one range. */
interface Place<Item> extends RangeNode<Place<Item>> {
  readonly items: Set<Item>;
}

export class RangeIndex<Item> {
  readonly #places: Map<Item, Place<Item>> = new Map();
  readonly #random: Prng = new Prng(1);
  #root: Place<Item> | undefined = undefined;

  /** The item must not be in the index. */
  add(range: KeyRange, item: Item): void {
    const [key, end] = boundsOf(range);
    let place = findRange(this.#root, key, end);
    if (place === undefined) {
      const leaf = { left: undefined, right: undefined, furthestEnd: end };
      place = { key, end, priority: this.#random.next(), ...leaf, items: new Set() };
      this.#root = insertRange(this.#root, place);
    }
    place.items.add(item);
    this.#places.set(item, place);
  }

  delete(item: Item): void {
    const place = this.#places.get(item);
    this.#places.delete(item);
    place?.items.delete(item);
    if (place?.items.size === 0) this.#root = removeRange(this.#root, place);
  }

  overlapping(range: KeyRange): Item[] {
    const [start, end] = boundsOf(range);
    const reaches = (bound: string | undefined): boolean => bound === undefined || bound > start;
    const items: Item[] = [];
    const visit = (place: Place<Item> | undefined): void => {
      if (place === undefined || !reaches(place.furthestEnd)) return;
      visit(place.left);
      if (end !== undefined && place.key >= end) return;
      if (reaches(place.end)) for (const item of place.items) items.push(item);
      visit(place.right);
    };
    visit(this.#root);
    return items;
  }
}

export function latin1(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

/** The end is exclusive. An empty `rangeEnd` stands for the key alone, and a zero for no end. */
function boundsOf({ key, rangeEnd }: KeyRange): readonly [string, string | undefined] {
  const start = latin1(key);
  const end = rangeEnd.length === 0 ? `${start}\0` : latin1(rangeEnd);
  return [start, rangeEnd.length === 1 && rangeEnd[0] === 0 ? undefined : end];
}
