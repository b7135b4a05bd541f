// Owns the content of the v2 API: a tree of files and directories, the index of its last change,
// and who is told of changes. Synchronous and deterministic: the same commands give the same tree
// and the same indexes on every member, members of etcd 3.5 included.
//
//   set /1/a    index 4    /1/a created 4, modified 4
//   set /1/a    index 5    /1/a created 5, modified 5: a set makes the file anew
//   swap /1/a   index 6    /1/a created 5, modified 6
//
// Users' keys are below /1, users and roles of the API below /2. What etcd keeps below /0, the
// membership, is in server/cluster; here it only moves the index on.
// etcd: server/etcdserver/api/v2store/store.go.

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

/** What a write gives a key. */
export interface Content {
  readonly isDirectory: boolean;
  readonly value: string;
  /** 0n: it does not expire. */
  readonly expirationNs: bigint;
  /** Only the expiration changes: the value stays, and watchers are not told. */
  readonly isRefresh: boolean;
}

/** What must be true for a write; an empty value and index 0 ask for nothing. */
export interface Comparison {
  readonly value: string;
  readonly index: number;
}

/** A watcher that was taken, and what it missed. */
export interface Watch {
  readonly kind: 'watch';
  /** The store's index when it began. */
  readonly index: number;
  /** Known events since the index it asked for; without a stream the first one ends it. */
  readonly past: readonly V2Event[];
  /** Ends it; does nothing when it has ended. */
  cancel(): void;
}

/** All there is, as of one index. */
export interface V2Image {
  readonly index: number;
  /** The directories at the top. */
  readonly nodes: readonly Picture[];
}

/** Directories that are always there. */
const READ_ONLY: ReadonlySet<string> = new Set(['/', '/0', '/1']);

/** The year 2000. etcd: earlier times come from clients that know no other way to say none. */
const EXPIRATION_MIN_NS = 946_684_800_000_000_000n;

/** The comparison that every file passes. */
const ANYTHING: Comparison = { value: '', index: 0 };

const ALONE = { depth: 'none', hidden: false } as const;
const WHOLE = { depth: 'all', hidden: true } as const;

export class V2Store {
  readonly stats: V2Stats = new V2Stats();
  readonly #nowNs: () => bigint;
  readonly #history: EventHistory = new EventHistory();
  readonly #watchers: Watchers = new Watchers();
  #tree: Tree = newTree();
  #index = 0;

  /** The time is only told to clients; what expires is decided by the commands. */
  constructor(nowNs: () => bigint) {
    this.#nowNs = nowNs;
  }

  /** Counts all changes there ever were, those of the membership included. */
  get index(): number {
    return this.#index;
  }

  /** About what `image` takes as JSON. */
  get imageBytes(): number {
    return this.#tree.imageBytes;
  }

  get watcherCount(): number {
    return this.#watchers.count;
  }

  /** Whether users keep anything here; the records of users and roles do not count. */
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

  /** Refused when the history does not reach back to the index asked for. */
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
      ...{ path, isRecursive: request.isRecursive, isStream: request.isStream, listener },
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

  /** Makes a key that must not be there; `isUnique`: one with a name of its own below the path. */
  create(path: string, content: Content, isUnique: boolean): V2Outcome {
    const name = isUnique ? `/${String(this.#index + 1).padStart(20, '0')}` : '';
    return this.#counted('create', this.#make('create', `${path}${name}`, content));
  }

  /** Makes a key, in place of a file with that name. */
  set(path: string, content: Content): V2Outcome {
    const known = this.#find(cleanPath(`/${path}`));
    if (isRefusal(known) && (known.code !== V2Code.keyNotFound || content.isRefresh)) {
      return this.#counted('set', known);
    }
    const value = content.isRefresh && !isRefusal(known) ? textOf(known) : content.value;
    return this.#counted('set', this.#make('set', path, { ...content, value }));
  }

  /** Gives a file another value and expiration. */
  update(path: string, content: Content): V2Outcome {
    return this.#counted('update', this.#change('update', path, content, ANYTHING));
  }

  compareAndSwap(path: string, comparison: Comparison, content: Content): V2Outcome {
    const outcome = this.#change('compareAndSwap', path, content, comparison);
    return this.#counted('compareAndSwap', outcome);
  }

  /** A directory is deleted where that is allowed, and with its content where that is. */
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

  /** Ends all keys whose time was up at `cutoffNs`, each by a change of its own. */
  expire(cutoffNs: bigint): void {
    for (const node of this.#tree.due(cutoffNs)) {
      // Its directory may have gone just before it.
      if (!this.#tree.isExpiring(node)) continue;
      this.#remove('expire', node);
      this.stats.countExpired();
    }
  }

  /** The time to expire keys up to, so that not too many go at once; undefined when none is due. */
  expiryCutoff(nowNs: bigint, limit: number): bigint | undefined {
    return this.#tree.cutoffOf(nowNs, limit);
  }

  /** The membership changed: in etcd its records are keys of this store, too. */
  passMembership(count: number): void {
    for (let i = 0; i < count; i++) {
      const record = newDirectoryRecord(this.#index + 1);
      this.#accept('membership', { name: '/0', record, children: undefined }, undefined);
    }
  }

  // ---- the whole

  image(): V2Image {
    const { root } = this.#tree;
    return { index: this.#index, nodes: pictureOf(root, '/', WHOLE).children ?? [] };
  }

  /** Replaces everything. Who waits is told to ask again. */
  restore({ index, nodes }: V2Image): void {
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

  // ---- inside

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

  /** The directory of these names; what is missing of it is made, and never expires. */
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
    // etcd: the time to live of a directory cannot be changed, whatever its documents say, and the
    // error is one of another kind.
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

  /** Why a node is not the file that was expected. */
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
      ...{ createdIndex, modifiedIndex: this.#index + 1 },
      ...{ expirationNs: 0n, isDirectory, value: undefined },
    };
    const gone = { name: key, record, children: undefined };
    return this.#accept(action, gone, previous, undefined, node);
  }

  /** The store has changed: moves on to the change's index and tells whoever waits for it. */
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
    ...{ createdIndex: index, modifiedIndex: index },
    ...{ expirationNs, isDirectory, value: isDirectory ? undefined : value },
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
