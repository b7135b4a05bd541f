// Caches the objects of one kind, indexed by cluster. Both the informer and the responses to the
// operator's writes update it, so a plan sees a write before the watch reports it. The newer
// resource version wins, so a late event cannot revert the cache.

import type { ObjectMeta } from '../api/meta.ts';
import type { ClusterKey } from '../model/observed.ts';
import type { Kind, KindMap } from './resource.ts';

/** UIDs of deleted objects to remember: far more than the number of concurrent writes. */
const GONE_KNOWN_MAX = 1_000;

export interface Stored {
  readonly metadata: ObjectMeta;
}

export type Caches = { readonly [K in Kind]: ObjectCache<KindMap[K]> };

export class ObjectCache<T extends Stored> {
  readonly #objects: Map<string, T> = new Map();
  readonly #byOwner: Map<string, Set<string>> = new Map();
  readonly #ownerOf: (object: T) => string | undefined;
  /**
   * The resource version at which each UID was deleted. A write's response may arrive after the
   * deletion event. However, an object that only lost its label is also reported as deleted, and
   * returns with a newer version when the label is restored.
   */
  readonly #gone: Map<string, string | undefined> = new Map();

  /** `ownerOf` names the cluster of an object. */
  constructor(ownerOf: (object: T) => string | undefined) {
    this.#ownerOf = ownerOf;
  }

  get size(): number {
    return this.#objects.size;
  }

  get(namespace: string, name: string): T | undefined {
    return this.#objects.get(keyOf(namespace, name));
  }

  all(): Iterable<T> {
    return this.#objects.values();
  }

  ofCluster(namespace: string, cluster: string): readonly T[] {
    const keys = this.#byOwner.get(keyOf(namespace, cluster)) ?? [];
    return [...keys].flatMap((key) => this.#objects.get(key) ?? []);
  }

  /** Returns the previous object, or false if the cache has a newer version or a later deletion. */
  put(object: T): { readonly before: T | undefined } | false {
    const { uid = '', resourceVersion } = object.metadata;
    const order = compareVersions(resourceVersion, this.#gone.get(uid));
    if (order !== undefined && order <= 0) return false;
    const key = keyOfObject(object);
    const before = this.#objects.get(key);
    if (isNewer(before?.metadata.resourceVersion, resourceVersion)) return false;
    this.#unindex(key, before);
    this.#objects.set(key, object);
    const owner = this.#ownerKeyOf(object);
    if (owner !== undefined) this.#byOwner.getOrInsert(owner, new Set()).add(key);
    return { before };
  }

  /**
   * `goneAt` is the version of the deletion, or of a list that lacked the object. Keeps a cached
   * object of the same name if it has another UID or a newer version.
   */
  remove(object: T, goneAt: string | undefined = object.metadata.resourceVersion): boolean {
    this.#bury(object.metadata.uid ?? '', goneAt);
    const key = keyOfObject(object);
    const before = this.#objects.get(key);
    if (before === undefined || before.metadata.uid !== object.metadata.uid) return false;
    if (isNewer(before.metadata.resourceVersion, goneAt)) return false;
    this.#unindex(key, before);
    this.#objects.delete(key);
    return true;
  }

  /** The clusters that the objects refer to, including deleted ones. */
  clusters(): readonly ClusterKey[] {
    return [...this.all()].flatMap((object) => this.clusterOf(object) ?? []);
  }

  clusterOf(object: T): ClusterKey | undefined {
    const name = this.#ownerOf(object);
    const { namespace = 'default' } = object.metadata;
    return name === undefined ? undefined : { namespace, name };
  }

  #ownerKeyOf(object: T): string | undefined {
    const owner = this.#ownerOf(object);
    return owner === undefined ? undefined : keyOf(object.metadata.namespace ?? '', owner);
  }

  #bury(uid: string, goneAt: string | undefined): void {
    if (isNewer(this.#gone.get(uid), goneAt)) return;
    this.#gone.delete(uid);
    this.#gone.set(uid, goneAt);
    const [oldest] = this.#gone.keys();
    if (this.#gone.size > GONE_KNOWN_MAX && oldest !== undefined) this.#gone.delete(oldest);
  }

  #unindex(key: string, object: T | undefined): void {
    const owner = object === undefined ? undefined : this.#ownerKeyOf(object);
    if (owner === undefined) return;
    const keys = this.#byOwner.get(owner);
    keys?.delete(key);
    if (keys?.size === 0) this.#byOwner.delete(owner);
  }
}

export function keyOf(namespace: string, name: string): string {
  return `${namespace}/${name}`;
}

function keyOfObject({ metadata }: Stored): string {
  return keyOf(metadata.namespace ?? '', metadata.name);
}

export function isNewer(version: string | undefined, than: string | undefined): boolean {
  return (compareVersions(version, than) ?? 0) > 0;
}

/**
 * Negative if `a` is older, positive if it is newer. API servers use numeric versions. For any
 * other, the result is undefined and the incoming update wins.
 */
function compareVersions(a: string | undefined, b: string | undefined): number | undefined {
  if (a === undefined || b === undefined || !/^\d+$/.test(a) || !/^\d+$/.test(b)) return undefined;
  return Number(a) - Number(b);
}
