// Serializes a tree of nodes in chunks, because it may be too large for one event loop turn.

import type { Picture } from './event.ts';

/** Nodes serialized or read before yielding, at about 1 us each. */
const SLICE_NODES = 5000;

/** Names sorted or merged in one go: 2 ms. */
const SORT_RUN_NODES = 5000;

/** The text written before and after a node's children. */
export interface NodeText {
  before(node: Picture, path: string): string;
  after(node: Picture): string;
}

export interface TreeTextOptions {
  readonly text: NodeText;
  readonly isSorted: boolean;
}

interface Level {
  readonly nodes: readonly Picture[];
  /** The path of their directory, with a trailing slash. */
  readonly prefix: string;
  next: number;
}

/** Serializes sibling nodes, separated by commas. Each chunk takes about the same time. */
export function* treeText(
  nodes: readonly Picture[],
  prefix: string,
  { text, isSorted }: TreeTextOptions,
): Generator<string> {
  const levels: Level[] = [{ nodes, prefix, next: 0 }];
  let piece = '';
  let count = 0;
  for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
    const node = level.nodes[level.next];
    if (node === undefined) {
      levels.pop();
      const above = levels.at(-1);
      const directory = above?.nodes[above.next - 1];
      if (directory !== undefined) piece += text.after(directory);
      continue;
    }
    if (level.next > 0) piece += ',';
    level.next++;
    const path = `${level.prefix}${node.name}`;
    piece += text.before(node, path);
    const children = node.children ?? [];
    const ordered = isSorted && children.length > 1 ? yield* sorted(children) : children;
    levels.push({ nodes: ordered, prefix: `${path}/`, next: 0 });
    if (++count % SLICE_NODES !== 0) continue;
    yield piece;
    piece = '';
  }
  yield piece;
}

/** By name; a big directory is sorted in runs that are merged. */
function* sorted(nodes: readonly Picture[]): Generator<string, readonly Picture[]> {
  let runs: Picture[][] = [];
  for (let from = 0; from < nodes.length; from += SORT_RUN_NODES) {
    runs.push(nodes.slice(from, from + SORT_RUN_NODES).sort(compareNames));
    if (runs.length > 1) yield '';
  }
  while (runs.length > 1) {
    const merged: Picture[][] = [];
    for (let i = 0; i < runs.length; i += 2) {
      merged.push(yield* merge(runs[i] ?? [], runs[i + 1] ?? []));
    }
    runs = merged;
  }
  return runs[0] ?? [];
}

function* merge(a: readonly Picture[], b: readonly Picture[]): Generator<string, Picture[]> {
  const merged: Picture[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length || j < b.length) {
    const left = a[i];
    const right = b[j];
    const takesLeft = right === undefined || (left !== undefined && compareNames(left, right) <= 0);
    merged.push((takesLeft ? left : right) as Picture);
    if (takesLeft) i++;
    else j++;
    if (merged.length % SORT_RUN_NODES === 0) yield '';
  }
  return merged;
}

function compareNames(a: Picture, b: Picture): number {
  if (a.name === b.name) return 0;
  return a.name < b.name ? -1 : 1;
}
