// An interval tree of watched ranges.
//
// The tree is a treap ordered by (key, end). Each node stores the furthest end in its subtree,
// which is skipped if that end is <= the key. Example, searching for "f":
//            [c, m) furthest z
//           /                 \
//   [a, e) furthest e     [g, z) furthest z     left: e <= f, skipped; [c, m) matches; right: begins after f

import { assert } from '../../../lib/base/assert.ts';
import { compareWatched } from './watched-key.ts';
import { isFromKey } from './watcher.ts';

export interface RangeNode<N> {
  readonly key: string;
  /** Undefined for no upper bound. */
  readonly end: string | undefined;
  /** A random number. */
  readonly priority: number;
  left: N | undefined;
  right: N | undefined;
  furthestEnd: string | undefined;
}

/** Appends the ranges that contain `key`. */
export function collect<N extends RangeNode<N>>(
  node: N,
  key: Uint8Array,
  into: { push(node: N): void },
): void {
  if (node.furthestEnd !== undefined && compareWatched(node.furthestEnd, key) <= 0) return;
  if (node.left !== undefined) collect(node.left, key, into);
  if (compareWatched(node.key, key) > 0) return;
  if (node.end === undefined || compareWatched(node.end, key) > 0) into.push(node);
  if (node.right !== undefined) collect(node.right, key, into);
}

/** True if some range overlaps the keys from `key` to `end`, where `end` is as in a request. */
export function overlaps<N extends RangeNode<N>>(
  root: N | undefined,
  key: Uint8Array,
  end: Uint8Array,
): boolean {
  for (let node = root; node !== undefined;) {
    if (isAfter(node.end, key) && beginsBefore(node.key, key, end)) return true;
    // If a range on the left ends late enough but begins too late, so do all on the right.
    const { left } = node;
    node = left !== undefined && isAfter(left.furthestEnd, key) ? left : node.right;
  }
  return false;
}

function isAfter(end: string | undefined, key: Uint8Array): boolean {
  return end === undefined || compareWatched(end, key) > 0;
}

function beginsBefore(begin: string, key: Uint8Array, end: Uint8Array): boolean {
  if (end.length === 0) return compareWatched(begin, key) <= 0;
  return isFromKey(end) || compareWatched(begin, end) < 0;
}

export function collectAll<N extends RangeNode<N>>(
  node: N | undefined,
  into: { push(node: N): void },
): void {
  if (node === undefined) return;
  collectAll(node.left, into);
  into.push(node);
  collectAll(node.right, into);
}

export function findRange<N extends RangeNode<N>>(
  root: N | undefined,
  key: string,
  end: string | undefined,
): N | undefined {
  let node = root;
  while (node !== undefined) {
    const order = compareRanges(key, end, node);
    if (order === 0) return node;
    node = order < 0 ? node.left : node.right;
  }
  return undefined;
}

/** Returns the new root, as `removeRange` does. */
export function insertRange<N extends RangeNode<N>>(root: N | undefined, node: N): N {
  if (root === undefined) return node;
  if (compareRanges(node.key, node.end, root) < 0) {
    root.left = insertRange(root.left, node);
    if (root.left.priority > root.priority) return rotateRight(root, root.left);
  } else {
    root.right = insertRange(root.right, node);
    if (root.right.priority > root.priority) return rotateLeft(root, root.right);
  }
  updateFurthest(root);
  return root;
}

export function removeRange<N extends RangeNode<N>>(root: N | undefined, node: N): N | undefined {
  assert(root !== undefined, 'the range is in the tree');
  if (root === node) return merge(root.left, root.right);
  if (compareRanges(node.key, node.end, root) < 0) root.left = removeRange(root.left, node);
  else root.right = removeRange(root.right, node);
  updateFurthest(root);
  return root;
}

function merge<N extends RangeNode<N>>(a: N | undefined, b: N | undefined): N | undefined {
  if (a === undefined) return b;
  if (b === undefined) return a;
  if (a.priority > b.priority) {
    a.right = merge(a.right, b);
    updateFurthest(a);
    return a;
  }
  b.left = merge(a, b.left);
  updateFurthest(b);
  return b;
}

function rotateRight<N extends RangeNode<N>>(root: N, pivot: N): N {
  root.left = pivot.right;
  pivot.right = root;
  updateFurthest(root);
  updateFurthest(pivot);
  return pivot;
}

function rotateLeft<N extends RangeNode<N>>(root: N, pivot: N): N {
  root.right = pivot.left;
  pivot.left = root;
  updateFurthest(root);
  updateFurthest(pivot);
  return pivot;
}

function updateFurthest<N extends RangeNode<N>>(node: N): void {
  let furthest = node.end;
  if (node.left !== undefined) furthest = further(furthest, node.left.furthestEnd);
  if (node.right !== undefined) furthest = further(furthest, node.right.furthestEnd);
  node.furthestEnd = furthest;
}

function further(a: string | undefined, b: string | undefined): string | undefined {
  if (a === undefined || b === undefined) return undefined;
  return a >= b ? a : b;
}

function compareRanges<N extends RangeNode<N>>(
  key: string,
  end: string | undefined,
  node: N,
): number {
  if (key !== node.key) return key < node.key ? -1 : 1;
  if (end === node.end) return 0;
  return further(end, node.end) === end ? 1 : -1;
}
