// The node tree of the v2 store and its expiry schedule, without indexes or events. Nothing here is
// recursive, because etcd 3.5 members can create very deep trees.

import { assert } from '../../lib/base/assert.ts';
import { DueHeap, type DueItem } from '../../lib/base/due-heap.ts';
import type { NodeRecord, Picture } from './event.ts';

/** A file, or a directory with its children by name. */
export class TreeNode implements DueItem {
  readonly name: string;
  /** Undefined for the root, and after the node was removed. */
  parent: TreeNode | undefined;
  record: NodeRecord;
  readonly children: Map<string, TreeNode> | undefined;
  /** Length of the whole path. */
  readonly pathLength: number;
  /** Milliseconds, rounded: the heap's order. `record.expirationNs` is exact. */
  dueMs = 0;
  heapIndex = -1;

  constructor(name: string, parent: TreeNode | undefined, record: NodeRecord) {
    this.name = name;
    this.parent = parent;
    this.record = record;
    this.children = record.isDirectory ? new Map() : undefined;
    this.pathLength = (parent?.pathLength ?? 0) + 1 + name.length;
  }
}

const ROOT_RECORD: NodeRecord = {
  createdIndex: 0,
  modifiedIndex: 0,
  expirationNs: 0n,
  isDirectory: true,
  value: undefined,
};

const NS_PER_MS = 1_000_000n;

export class Tree {
  readonly root: TreeNode = new TreeNode('', undefined, ROOT_RECORD);
  readonly #expiring: DueHeap<TreeNode> = new DueHeap();
  #imageBytes = 0;

  /** The approximate JSON size of the tree. */
  get imageBytes(): number {
    return this.#imageBytes;
  }

  get expiringCount(): number {
    return this.#expiring.size;
  }

  add(parent: TreeNode, name: string, record: NodeRecord): TreeNode {
    const node = new TreeNode(name, parent, record);
    assert(parent.children?.has(name) === false, `${name} is new in its directory`);
    parent.children.set(name, node);
    this.#imageBytes += imageBytesOf(node);
    this.#schedule(node);
    return node;
  }

  /** Replaces a node's record. It cannot change between file and directory. */
  change(node: TreeNode, record: NodeRecord): void {
    assert(record.isDirectory === node.record.isDirectory, 'a node stays what it is');
    this.#imageBytes -= imageBytesOf(node);
    node.record = record;
    this.#imageBytes += imageBytesOf(node);
    this.#schedule(node);
  }

  /** Removes a node and its descendants. */
  remove(node: TreeNode): void {
    node.parent?.children?.delete(node.name);
    node.parent = undefined;
    const waiting = [node];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      this.#imageBytes -= imageBytesOf(next);
      this.#expiring.remove(next);
      for (const child of next.children?.values() ?? []) waiting.push(child);
    }
  }

  /**
   * Returns the nodes that expire by `cutoffNs`, earliest first, without removing them. Ties are in
   * creation order, so that all members agree.
   */
  due(cutoffNs: bigint): readonly TreeNode[] {
    return this.#soonest(cutoffNs, Number.POSITIVE_INFINITY)
      .filter((node) => node.record.expirationNs <= cutoffNs)
      .sort(compareDue);
  }

  /**
   * A time up to which about `limit` nodes expire, and `nowNs` when there are fewer. Undefined when
   * none does.
   */
  cutoffOf(nowNs: bigint, limit: number): bigint | undefined {
    const soonest = this.#soonest(nowNs, limit);
    const last = soonest.at(-1);
    if (last === undefined) return undefined;
    return soonest.length < limit ? nowNs : last.record.expirationNs;
  }

  #soonest(cutoffNs: bigint, limit: number): TreeNode[] {
    const found: TreeNode[] = [];
    const cutoffMs = Number(cutoffNs / NS_PER_MS);
    while (found.length < limit) {
      const next = this.#expiring.peek();
      if (next === undefined || next.dueMs > cutoffMs) break;
      this.#expiring.remove(next);
      found.push(next);
    }
    for (const node of found) this.#schedule(node);
    return found;
  }

  /** False once it or a directory above it was removed. */
  isExpiring(node: TreeNode): boolean {
    return this.#expiring.has(node);
  }

  #schedule(node: TreeNode): void {
    const { expirationNs } = node.record;
    if (expirationNs === 0n) this.#expiring.remove(node);
    else this.#expiring.schedule(node, Number(expirationNs / NS_PER_MS));
  }
}

/** Bytes for a node's field names, indexes and times in a snapshot. */
const NODE_BYTES = 160;

/** The path appears at most twice in a snapshot. */
function imageBytesOf({ pathLength, record }: TreeNode): number {
  return NODE_BYTES + 2 * pathLength + jsonLength(record.value ?? '');
}

/** An upper bound on a string's JSON size. A control character takes six bytes. */
export function jsonLength(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code < 0x20 || code === 0x3c || code === 0x3e || code === 0x26) length += 5;
    else if (code === 0x22 || code === 0x5c) length++;
    else if (code >= 0x80) length += 2;
  }
  return length;
}

function compareDue(a: TreeNode, b: TreeNode): number {
  if (a.record.expirationNs !== b.record.expirationNs) {
    return a.record.expirationNs < b.record.expirationNs ? -1 : 1;
  }
  return a.record.createdIndex - b.record.createdIndex || (a.name < b.name ? -1 : 1);
}

/** The node's absolute path, or "/" for the root. */
export function pathOf(node: TreeNode): string {
  const names: string[] = [];
  for (let next: TreeNode | undefined = node; next?.parent !== undefined; next = next.parent) {
    names.push(next.name);
  }
  return `/${names.reverse().join('/')}`;
}

/** How much of a tree a Picture includes. */
export interface PictureOptions {
  /** none: only the node; own: also its children; all: all descendants. */
  readonly depth: 'none' | 'own' | 'all';
  /** Whether to include names starting with "_", which are hidden from clients. */
  readonly hidden: boolean;
}

/** Copies a node's current state under the given name. */
export function pictureOf(node: TreeNode, name: string, options: PictureOptions): Picture {
  const top = newPicture(name, node, options.depth !== 'none');
  const waiting: (readonly [TreeNode, Picture[] | undefined])[] = [[node, top.children]];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const [directory, shown] = next;
    if (shown === undefined) continue;
    for (const child of directory.children?.values() ?? []) {
      if (!options.hidden && child.name.startsWith('_')) continue;
      const picture = newPicture(child.name, child, options.depth === 'all');
      shown.push(picture);
      if (picture.children !== undefined) waiting.push([child, picture.children]);
    }
  }
  return top;
}

interface OpenPicture extends Picture {
  readonly children: Picture[] | undefined;
}

function newPicture(name: string, { record }: TreeNode, withChildren: boolean): OpenPicture {
  return { name, record, children: withChildren && record.isDirectory ? [] : undefined };
}
