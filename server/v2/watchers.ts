// Tracks v2 watchers in a separate tree keyed by path, so that one walk from the root finds the
// watchers of an event. etcd: server/etcdserver/api/v2store/watcher_hub.go.
//
//   watching  /1/a            /1/a, recursive      event at /1/a/_b/c
//             sees /1/a       sees /1/a/x          reaches only watchers at or below /1/a/_b
//                                                  and is hidden from those above

import { changeIndex, removesDirectory, type V2Event } from './event.ts';
import type { TreeNode } from './tree.ts';

export interface WatchRequest {
  /** Normalized, with a leading slash. */
  readonly path: string;
  /** Also changes below the path. */
  readonly isRecursive: boolean;
  /** Continues after the first event. */
  readonly isStream: boolean;
  /** Index of the first change it wants. */
  readonly sinceIndex: number;
}

/** Receives watch events. Must not throw. */
export interface WatchListener {
  onEvent(event: V2Event): void;
  /** The store was replaced. Events may have been missed, and no more will follow. */
  onCleared(): void;
}

export interface Watcher extends WatchRequest {
  readonly listener: WatchListener;
}

interface WatchPoint {
  readonly watchers: Set<Watcher>;
  readonly below: Map<string, WatchPoint>;
}

export class Watchers {
  #root: WatchPoint = newPoint();
  #count = 0;

  get count(): number {
    return this.#count;
  }

  add(watcher: Watcher): void {
    let point = this.#root;
    for (const name of namesOf(watcher.path)) {
      point = point.below.getOrInsertComputed(name, newPoint);
    }
    point.watchers.add(watcher);
    this.#count++;
  }

  /** Does nothing for a watcher that is not there any more. */
  remove(watcher: Watcher): void {
    const names = namesOf(watcher.path);
    const points = [this.#root];
    for (const name of names) {
      const next = points.at(-1)?.below.get(name);
      if (next === undefined) return;
      points.push(next);
    }
    if (points.at(-1)?.watchers.delete(watcher) !== true) return;
    this.#count--;
    for (let depth = names.length; depth > 0; depth--) {
      const point = points[depth] as WatchPoint;
      if (point.watchers.size > 0 || point.below.size > 0) return;
      points[depth - 1]?.below.delete(names[depth - 1] as string);
    }
  }

  /** Notifies the matching watchers. `removed` is the directory that the event deleted. */
  notify(event: V2Event, removed?: TreeNode): void {
    if (this.#count === 0) return;
    const names = namesOf(event.node.name);
    const hiddenDepth = names.findLastIndex((name) => name.startsWith('_'));
    const matching: Watcher[] = [];
    let point: WatchPoint | undefined = this.#root;
    for (let depth = 0; point !== undefined; depth++) {
      const isOwnPath = depth === names.length;
      if (isOwnPath || depth > hiddenDepth) {
        for (const watcher of point.watchers) {
          if (isOwnPath || watcher.isRecursive) matching.push(watcher);
        }
      }
      if (isOwnPath) break;
      point = point.below.get(names[depth] as string);
    }
    if (point !== undefined && removed !== undefined) gatherBelow(point, removed, matching);
    for (const watcher of matching) this.#tell(watcher, event);
  }

  clear(): void {
    const all: Watcher[] = [];
    const waiting = [this.#root];
    for (let point = waiting.pop(); point !== undefined; point = waiting.pop()) {
      all.push(...point.watchers);
      waiting.push(...point.below.values());
    }
    this.#root = newPoint();
    this.#count = 0;
    for (const watcher of all) watcher.listener.onCleared();
  }

  #tell(watcher: Watcher, event: V2Event): void {
    if (changeIndex(event) < watcher.sinceIndex) return;
    if (!watcher.isStream) this.remove(watcher);
    watcher.listener.onEvent(event);
  }
}

/** Collects the watchers of nodes deleted with their directory, recursive or not. */
function gatherBelow(at: WatchPoint, removed: TreeNode, matching: Watcher[]): void {
  const waiting: [WatchPoint, TreeNode][] = [[at, removed]];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    const [point, directory] = next;
    for (const [name, below] of point.below) {
      const node = directory.children?.get(name);
      if (node === undefined) continue;
      for (const watcher of below.watchers) matching.push(watcher);
      waiting.push([below, node]);
    }
  }
}

/** Whether a historical event matches the watch. */
export function concerns(event: V2Event, { path, isRecursive }: WatchRequest): boolean {
  const key = event.node.name;
  if (event.isRefresh || event.action === 'membership') return false;
  if (key === path) return true;
  if (isBelow(path, key)) return removesDirectory(event);
  if (!isRecursive || !isBelow(key, path)) return false;
  return !key.slice(path === '/' ? 0 : path.length).includes('/_');
}

function isBelow(path: string, directory: string): boolean {
  return directory === '/' || path.startsWith(`${directory}/`);
}

function newPoint(): WatchPoint {
  return { watchers: new Set(), below: new Map() };
}

/** The parts of a clean path; none for "/". */
export function namesOf(path: string): string[] {
  return path === '/' ? [] : path.slice(1).split('/');
}
