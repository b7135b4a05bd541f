// Finds the key ranges that overlap a given one, without looking at the others. It is a treap in
// the order of the ranges' starts, in which each node knows the furthest end below it. Pure.
import { Prng } from '../../../lib/base/prng.ts';

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** Keys are held as Latin-1 text, so this follows all of them. */
const OPEN_END = '\u0100';

interface Node<Item> {
  readonly item: Item;
  readonly start: string;
  readonly end: string;
  /** Orders the nodes with the same start. */
  readonly serial: number;
  readonly priority: number;
  furthestEnd: string;
  left: Tree<Item>;
  right: Tree<Item>;
}

type Tree<Item> = Node<Item> | undefined;

export class RangeIndex<Item> {
  readonly #nodes: Map<Item, Node<Item>> = new Map();
  readonly #random: Prng = new Prng(1);
  #root: Tree<Item> = undefined;
  #serial = 0;

  /** The item must not be in the index. */
  add(range: KeyRange, item: Item): void {
    const [start, end] = boundsOf(range);
    const node: Node<Item> = {
      item,
      start,
      end,
      serial: this.#serial++,
      priority: this.#random.next(),
      furthestEnd: end,
      left: undefined,
      right: undefined,
    };
    this.#nodes.set(item, node);
    const [before, after] = split(this.#root, node);
    this.#root = joined(joined(before, node), after);
  }

  delete(item: Item): void {
    const node = this.#nodes.get(item);
    if (node === undefined) return;
    this.#nodes.delete(item);
    this.#root = joined(...split(this.#root, node));
  }

  overlapping(range: KeyRange): Item[] {
    const [start, end] = boundsOf(range);
    const items: Item[] = [];
    const visit = (node: Tree<Item>): void => {
      if (node === undefined || node.furthestEnd <= start) return;
      visit(node.left);
      if (node.start >= end) return;
      if (node.end > start) items.push(node.item);
      visit(node.right);
    };
    visit(this.#root);
    return items;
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

/** The nodes before `at`, and those after it. */
function split<Item>(tree: Tree<Item>, at: Node<Item>): [Tree<Item>, Tree<Item>] {
  if (tree === undefined || tree === at) return [tree?.left, tree?.right];
  if (tree.start === at.start ? tree.serial < at.serial : tree.start < at.start) {
    const [before, after] = split(tree.right, at);
    return [linked(tree, tree.left, before), after];
  }
  const [before, after] = split(tree.left, at);
  return [before, linked(tree, after, tree.right)];
}

function joined<Item>(before: Tree<Item>, after: Tree<Item>): Tree<Item> {
  if (before === undefined || after === undefined) return before ?? after;
  return before.priority > after.priority
    ? linked(before, before.left, joined(before.right, after))
    : linked(after, joined(before, after.left), after.right);
}

function linked<Item>(node: Node<Item>, left: Tree<Item>, right: Tree<Item>): Node<Item> {
  node.left = left;
  node.right = right;
  node.furthestEnd = node.end;
  if (left !== undefined && left.furthestEnd > node.furthestEnd)
    node.furthestEnd = left.furthestEnd;
  if (right !== undefined && right.furthestEnd > node.furthestEnd) {
    node.furthestEnd = right.furthestEnd;
  }
  return node;
}
