// The v2 store: a tree of files and directories, its current index and its watchers. Synchronous
// and deterministic: the same commands produce the same tree and indexes on every member, including
// etcd 3.5 members.
//
//   set /1/a    index 4    /1/a created 4, modified 4
//   set /1/a    index 5    /1/a created 5, modified 5: a set recreates the file
//   swap /1/a   index 6    /1/a created 5, modified 6
//
// Keys are under /1, and users and roles under /2. etcd keeps the membership under /0. Ours is in
// server/cluster and only advances the index here. etcd: server/etcdserver/api/v2store/store.go.

import { cleanPath } from '../../lib/base/clean-path.ts';
import { refuse, V2Code, type V2Refusal } from './errors.ts';
import type { NodeRecord, Picture, V2Action, V2Event } from './event.ts';
import { EventHistory } from './history.ts';
import { type CountedAction, V2Stats } from './stats.ts';
import { pathOf, pictureOf, Tree, type TreeNode } from './tree.ts';
import {
  concerns,
  namesOf,
  type Watcher,
  Watchers,
  type WatchListener,
  type WatchRequest,
} from './watchers.ts';

export type V2Outcome = V2Event | V2Refusal;

/** The data that a write stores. */
export interface Content {
  readonly isDirectory: boolean;
  readonly value: string;
  /** 0n: it does not expire. */
  readonly expirationNs: bigint;
  /** Changes only the expiration, without changing the value or notifying watchers. */
  readonly isRefresh: boolean;
}

/** The precondition of a write. An empty value and index 0 match anything. */
export interface Comparison {
  readonly value: string;
  readonly index: number;
}

/** An accepted watch and its historical events. */
export interface Watch {
  readonly kind: 'watch';
  /** The store's index when it began. */
  readonly index: number;
  /** Retained events since the requested index. A non-streaming watch ends after the first. */
  readonly past: readonly V2Event[];
  /** Cancels the watch. Idempotent. */
  cancel(): void;
}

/** The store's entire content at one index. */
export interface V2Image {
  readonly index: number;
  /** The directories at the top. */
  readonly nodes: readonly Picture[];
  readonly origin?: string | undefined;
}

/** Directories that are always there. */
const READ_ONLY: ReadonlySet<string> = new Set(['/', '/0', '/1']);

/** The year 2000. etcd: some clients send an earlier time to mean no expiry. */
const EXPIRATION_MIN_NS = 946_684_800_000_000_000n;

/** The comparison that every file passes. */
const ANYTHING: Comparison = { value: '', index: 0 };

const ALONE = { depth: 'none', hidden: false } as const;
const WHOLE = { depth: 'all', hidden: true } as const;

export class V2Store {
  /**
   * Tells apart clusters that began empty under one ID: the request ID of the first publication in
   * their log, and empty until then. Not in etcd. It is kept here because Raft snapshots bring this
   * store to every new member, while backups lack it, so that a restored cluster has none. Nor has
   * one that etcd or a release up to 0.7.0 founded, and those drop it from their snapshots.
   */
  origin: string | undefined = undefined;
  readonly stats: V2Stats = new V2Stats();
  readonly #nowNs: () => bigint;
  readonly #history: EventHistory = new EventHistory();
  readonly #watchers: Watchers = new Watchers();
  #tree: Tree = newTree();
  #index = 0;

  /** The clock is used only for responses. Commands decide which keys expire. */
  constructor(nowNs: () => bigint) {
    this.#nowNs = nowNs;
  }

  /** The total number of changes, including membership changes. */
  get index(): number {
    return this.#index;
  }

  /** The approximate JSON size of `image`. */
  get imageBytes(): number {
    return this.#tree.imageBytes;
  }

  get watcherCount(): number {
    return this.#watchers.count;
  }

  /** Whether the store has any keys, not counting user and role records. */
  get hasKeys(): boolean {
    const node = this.#find('/1');
    return !isRefusal(node) && (node.children?.size ?? 0) > 0;
  }

  get hasExpiringKeys(): boolean {
    return this.#tree.expiringCount > 0;
  }

  // ---- reading

  get(path: string, isRecursive: boolean): V2Outcome {
    const key = cleanPath(`/${path}`);
    const node = this.#find(key);
    this.stats.count('get', !isRefusal(node));
    if (isRefusal(node)) return node;
    const depth = isRecursive ? 'all' : 'own';
    return this.#event('get', pictureOf(node, key, { depth, hidden: false }), undefined, false);
  }

  /** Fails if the requested index is no longer in the history. */
  watch(request: WatchRequest, listener: WatchListener): Watch | V2Refusal {
    const path = cleanPath(`/${request.path}`);
    const sinceIndex = request.sinceIndex || this.#index + 1;
    const { startIndex } = this.#history;
    if (sinceIndex < startIndex) {
      const cause = `the requested history has been cleared [${startIndex}/${sinceIndex}]`;
      return refuse(V2Code.eventIndexCleared, cause, this.#index);
    }
    const past = this.#past({ ...request, path, sinceIndex });
    const watcher: Watcher = {
      path,
      isRecursive: request.isRecursive,
      isStream: request.isStream,
      listener,
      sinceIndex: Math.max(sinceIndex, this.#index + 1),
    };
    if (request.isStream || past.length === 0) this.#watchers.add(watcher);
    const cancel = (): void => this.#watchers.remove(watcher);
    return { kind: 'watch', index: this.#index, past, cancel };
  }

  #past(request: WatchRequest): readonly V2Event[] {
    const past: V2Event[] = [];
    for (const event of this.#history.since(request.sinceIndex)) {
      if (!concerns(event, request)) continue;
      past.push(event);
      if (!request.isStream) break;
    }
    return past;
  }

  // ---- writing

  /** Creates a key that must not exist. With `isUnique`, generates a name under the path. */
  create(path: string, content: Content, isUnique: boolean): V2Outcome {
    const name = isUnique ? `/${String(this.#index + 1).padStart(20, '0')}` : '';
    return this.#counted('create', this.#make('create', `${path}${name}`, content));
  }

  /** Creates a key, replacing any file with that name. */
  set(path: string, content: Content): V2Outcome {
    const known = this.#find(cleanPath(`/${path}`));
    if (isRefusal(known) && (known.code !== V2Code.keyNotFound || content.isRefresh)) {
      return this.#counted('set', known);
    }
    const value = content.isRefresh && !isRefusal(known) ? textOf(known) : content.value;
    return this.#counted('set', this.#make('set', path, { ...content, value }));
  }

  /** Changes a file's value and expiration. */
  update(path: string, content: Content): V2Outcome {
    return this.#counted('update', this.#change('update', path, content, ANYTHING));
  }

  compareAndSwap(path: string, comparison: Comparison, content: Content): V2Outcome {
    const outcome = this.#change('compareAndSwap', path, content, comparison);
    return this.#counted('compareAndSwap', outcome);
  }

  /** Deleting a directory requires `isDirectory`, or `isRecursive` if it is not empty. */
  delete(path: string, allowed: { isDirectory: boolean; isRecursive: boolean }): V2Outcome {
    return this.#counted('delete', this.#delete(cleanPath(`/${path}`), allowed));
  }

  compareAndDelete(path: string, comparison: Comparison): V2Outcome {
    const key = cleanPath(`/${path}`);
    const node = this.#find(key);
    if (isRefusal(node)) return this.#counted('compareAndDelete', node);
    const outcome = this.#mismatch(node, key, comparison) ?? this.#remove('compareAndDelete', node);
    return this.#counted('compareAndDelete', outcome);
  }

  /** Deletes all keys that have expired by `cutoffNs`, each as a separate change. */
  expire(cutoffNs: bigint): void {
    for (const node of this.#tree.due(cutoffNs)) {
      // Its directory may have just expired.
      if (!this.#tree.isExpiring(node)) continue;
      this.#remove('expire', node);
      this.stats.countExpired();
    }
  }

  /** A cutoff time that expires about `limit` keys at most, or undefined if none is due. */
  expiryCutoff(nowNs: bigint, limit: number): bigint | undefined {
    return this.#tree.cutoffOf(nowNs, limit);
  }

  /** Advances the index for a membership change, because etcd stores members in this store. */
  passMembership(count: number): void {
    for (let i = 0; i < count; i++) {
      const record = newDirectoryRecord(this.#index + 1);
      this.#accept('membership', { name: '/0', record, children: undefined }, undefined);
    }
  }

  // ---- snapshots

  image(): V2Image {
    const { root } = this.#tree;
    const nodes = pictureOf(root, '/', WHOLE).children ?? [];
    return { index: this.#index, nodes, origin: this.origin };
  }

  /** Replaces all content and ends all watches, so that clients retry. */
  restore({ index, nodes, origin }: V2Image): void {
    this.origin = origin;
    this.#tree = newTree();
    this.#index = index;
    this.#history.clear(index + 1);
    const waiting: (readonly [TreeNode, readonly Picture[]])[] = [[this.#tree.root, nodes]];
    for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
      const [directory, pictures] = next;
      for (const { name, record, children } of pictures) {
        const node = directory.children?.get(name) ?? this.#tree.add(directory, name, record);
        if (children !== undefined) waiting.push([node, children]);
      }
    }
    this.#watchers.clear();
  }

  // ---- internals

  #find(key: string): TreeNode | V2Refusal {
    let node = this.#tree.root;
    for (const name of namesOf(key)) {
      if (node.children === undefined) {
        return refuse(V2Code.notDirectory, pathOf(node), this.#index);
      }
      const child = node.children.get(name);
      if (child === undefined) {
        return refuse(V2Code.keyNotFound, cleanPath(`${pathOf(node)}/${name}`), this.#index);
      }
      node = child;
    }
    return node;
  }

  #make(action: 'create' | 'set', path: string, content: Content): V2Outcome {
    const key = cleanPath(`/${path}`);
    if (READ_ONLY.has(key)) return refuse(V2Code.rootReadOnly, '/', this.#index);
    const names = namesOf(key);
    const name = names.pop() ?? '';
    const directory = this.#makeDirectories(names);
    if (isRefusal(directory)) return directory;
    const replaced = directory.children?.get(name);
    if (replaced !== undefined) {
      if (action === 'create') return refuse(V2Code.nodeExists, key, this.#index);
      if (replaced.record.isDirectory) return refuse(V2Code.notFile, key, this.#index);
      this.#tree.remove(replaced);
    }
    const { expirationNs } = content;
    const record = {
      ...newRecord(this.#index + 1, content),
      expirationNs: expirationNs < EXPIRATION_MIN_NS ? 0n : expirationNs,
    };
    const node = this.#tree.add(directory, name, record);
    const previous = replaced === undefined ? undefined : pictureOf(replaced, key, ALONE);
    return this.#accept(action, pictureOf(node, key, ALONE), previous, content);
  }

  /** Returns the directory at this path. Missing directories are created without expiry. */
  #makeDirectories(names: readonly string[]): TreeNode | V2Refusal {
    let node = this.#tree.root;
    for (const name of names) {
      const known = node.children?.get(name);
      if (known?.record.isDirectory === false) {
        return refuse(V2Code.notDirectory, pathOf(known), this.#index);
      }
      node = known ?? this.#tree.add(node, name, newDirectoryRecord(this.#index + 1));
    }
    return node;
  }

  #change(
    action: 'update' | 'compareAndSwap',
    path: string,
    content: Content,
    comparison: Comparison,
  ): V2Outcome {
    const key = cleanPath(`/${path}`);
    if (READ_ONLY.has(key)) return refuse(V2Code.rootReadOnly, '/', this.#index);
    const node = this.#find(key);
    if (isRefusal(node)) return node;
    // etcd: despite its documentation, a directory's TTL cannot be changed, and the attempt fails
    // with an internal error.
    if (action === 'update' && node.record.isDirectory && content.value === '') {
      return refuse(V2Code.raftInternal, `nodePath ${key} : Not a file ()`, 0);
    }
    const problem = this.#mismatch(node, key, comparison);
    if (problem !== undefined) return problem;
    const previous = pictureOf(node, key, ALONE);
    const value = content.isRefresh ? textOf(node) : content.value;
    const { createdIndex } = node.record;
    const record = newRecord(this.#index + 1, { ...content, value, isDirectory: false });
    this.#tree.change(node, { ...record, createdIndex });
    return this.#accept(action, pictureOf(node, key, ALONE), previous, content);
  }

  /** Returns an error if the node is a directory or fails the comparison. */
  #mismatch(node: TreeNode, key: string, { value, index }: Comparison): V2Refusal | undefined {
    if (node.record.isDirectory) return refuse(V2Code.notFile, key, this.#index);
    const { modifiedIndex } = node.record;
    const current = textOf(node);
    const parts: string[] = [];
    if (value !== '' && value !== current) parts.push(`[${value} != ${current}]`);
    if (index !== 0 && index !== modifiedIndex) parts.push(`[${index} != ${modifiedIndex}]`);
    if (parts.length === 0) return undefined;
    return refuse(V2Code.testFailed, parts.join(' '), this.#index);
  }

  #delete(key: string, allowed: { isDirectory: boolean; isRecursive: boolean }): V2Outcome {
    if (READ_ONLY.has(key)) return refuse(V2Code.rootReadOnly, '/', this.#index);
    const node = this.#find(key);
    if (isRefusal(node)) return node;
    if (node.children !== undefined && !allowed.isRecursive) {
      if (!allowed.isDirectory) return refuse(V2Code.notFile, key, this.#index);
      if (node.children.size > 0) return refuse(V2Code.directoryNotEmpty, key, this.#index);
    }
    return this.#remove('delete', node);
  }

  #remove(action: V2Action, node: TreeNode): V2Event {
    const key = pathOf(node);
    const previous = pictureOf(node, key, ALONE);
    this.#tree.remove(node);
    const { createdIndex, isDirectory } = node.record;
    const record: NodeRecord = {
      createdIndex,
      modifiedIndex: this.#index + 1,
      expirationNs: 0n,
      isDirectory,
      value: undefined,
    };
    const gone = { name: key, record, children: undefined };
    return this.#accept(action, gone, previous, undefined, node);
  }

  /** Records a change: advances the index and notifies watchers. */
  #accept(
    action: V2Action,
    node: Picture,
    previous: Picture | undefined,
    content?: Content,
    removed?: TreeNode,
  ): V2Event {
    this.#index++;
    const event = this.#event(action, node, previous, content?.isRefresh ?? false);
    this.#history.add(event);
    if (!event.isRefresh && action !== 'membership') this.#watchers.notify(event, removed);
    return event;
  }

  #event(
    action: V2Action,
    node: Picture,
    previous: Picture | undefined,
    isRefresh: boolean,
  ): V2Event {
    const index = this.#index;
    return { kind: 'event', action, node, previous, index, isRefresh, timeNs: this.#nowNs() };
  }

  #counted(action: CountedAction, outcome: V2Outcome): V2Outcome {
    this.stats.count(action, !isRefusal(outcome));
    return outcome;
  }
}

function isRefusal(value: TreeNode | V2Outcome): value is V2Refusal {
  return 'kind' in value && value.kind === 'refused';
}

function textOf(node: TreeNode): string {
  return node.record.value ?? '';
}

function newRecord(index: number, { isDirectory, value, expirationNs }: Content): NodeRecord {
  return {
    createdIndex: index,
    modifiedIndex: index,
    expirationNs,
    isDirectory,
    value: isDirectory ? undefined : value,
  };
}

function newDirectoryRecord(index: number): NodeRecord {
  const content = { isDirectory: true, value: '', expirationNs: 0n, isRefresh: false };
  return newRecord(index, content);
}

/** A store has the directory for users' keys from the start. */
function newTree(): Tree {
  const tree = new Tree();
  tree.add(tree.root, '1', newDirectoryRecord(0));
  return tree;
}
