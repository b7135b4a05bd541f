// Writes single objects and caches the responses, so that the next round sees this round's writes.
// All object writes pass through here, so this is where foreign objects are protected
// (name-holder.ts): creates and applies address a name, and other writes a UID known to be the
// operator's. Each action gets its own writer and signal.
import type { ObjectMeta } from '../api/meta.ts';
import type { AgentPod } from '../model/backups.ts';
import { decodeMeta, isJson, type Json, recordAt, textAt } from './decode.ts';
import type { KubeApi, ObjectRef } from './kube-api.ts';
import { KubeError, unlessMissing } from './kube-error.ts';
import { foreignError, isOwn, lostMarks, surplusOf } from './name-holder.ts';
import type { Caches } from './object-cache.ts';
import { type Kind, type KindMap, type KubeObject, type Place, RESOURCES } from './resource.ts';

interface ObjectName {
  readonly namespace?: string | undefined;
  readonly name: string;
}

export class ObjectWriter {
  readonly caches: Caches;
  readonly #api: KubeApi;
  readonly #signal: AbortSignal;

  constructor(api: KubeApi, caches: Caches, signal: AbortSignal) {
    this.#api = api;
    this.caches = caches;
    this.#signal = signal;
  }

  /**
   * Throws isForeign if the name belongs to another owner. If the operator's own object exists but
   * lost its labels or owner, restores them and resolves with a description.
   */
  async create(object: KubeObject): Promise<string | undefined> {
    const { kind, metadata } = object;
    const place = placeOf(kind, metadata.namespace);
    try {
      this.#remember(kind, await this.#api.create(place, object, this.#signal));
      return undefined;
    } catch (error) {
      if (!(error instanceof KubeError && error.isConflict)) throw error;
      return await this.#markAgain(object, error);
    }
  }

  /**
   * Creates an agent Pod, which is never repaired later. A ResourceQuota may require the default
   * resources and a LimitRange may forbid them. The operator cannot read either, so it tries both
   * ways.
   */
  async createAgent({ plainContainers, ...pod }: AgentPod): Promise<void> {
    const create = (body: AgentPod): Promise<unknown> =>
      this.#api.create(placeOf('Pod', pod.metadata.namespace), body, this.#signal);
    const created = await create(pod).catch((error: unknown) => {
      if (plainContainers === undefined || !isAboutResources(error)) throw error;
      const spec = { ...pod.spec, containers: plainContainers };
      return create({ ...pod, spec }).catch((second: unknown) => {
        throw second instanceof KubeError && second.words.includes('must specify') ? error : second;
      });
    });
    this.#remember('Pod', created);
  }

  /** Resolves if the API server would create the object, and throws its error otherwise. */
  async check(object: KubeObject): Promise<void> {
    const { kind, metadata } = object;
    await this.#api.dryCreate(placeOf(kind, metadata.namespace), object, this.#signal);
  }

  /**
   * For objects that other writers may add to. Throws isForeign if the object has another owner.
   */
  async apply(object: KubeObject): Promise<void> {
    const { kind, metadata, spec } = object;
    const place = placeOfObject(kind, metadata);
    const found = await this.#get(kind, metadata);
    if (found !== undefined && !isOwn(found, object)) throw foreignError(found, object);
    // Force only the UID that was just checked, never an object that may have been created since.
    const uid = found === undefined ? undefined : textAt(recordAt(found, 'metadata'), 'uid');
    const body = uid === undefined ? object : { ...object, metadata: { ...metadata, uid } };
    const answer = await this.#api.apply(place, { body, force: uid !== undefined }, this.#signal);
    this.#remember(kind, answer);
    const selector = surplusOf(recordAt(spec, 'selector'), recordAt(answer, 'spec', 'selector'));
    if (selector !== undefined) {
      await this.patch(kind, refOf(decodeMeta(answer)), { spec: { selector } });
    }
  }

  /** Conditional on the object's resource version. */
  async replaceStatus(
    object: Extract<KubeObject, { readonly kind: `Etcd${string}` }>,
  ): Promise<void> {
    const { kind, metadata } = object;
    const place = { ...placeOfObject(kind, metadata), subresource: 'status' };
    const answer = await this.#api.replace(place, object, this.#signal);
    // The CRD of an earlier release drops new fields. The cache keeps them, because the planner
    // takes no step until a member's status is stored, and would write it again in every round.
    const written = kind === 'EtcdMember' && { status: object.status };
    this.#remember(kind, { ...recordAt(answer), ...written });
  }

  /** Merges `change` into the object that has this UID. */
  async patch(kind: Kind, ref: ObjectRef, change: Json): Promise<void> {
    const body = { ...change, metadata: { ...recordAt(change, 'metadata'), uid: ref.uid } };
    this.#remember(kind, await this.#api.patch(placeOfObject(kind, ref), body, this.#signal));
  }

  /** The resource version protects a finalizer that another writer has just added. */
  async setFinalizer(
    { kind, metadata }: KubeObject,
    name: string,
    isWanted: boolean,
  ): Promise<void> {
    const { resourceVersion, finalizers: before = [] } = metadata;
    const others = before.filter((finalizer) => finalizer !== name);
    const finalizers = isWanted ? [...others, name] : others;
    await this.patch(kind, refOf(metadata), { metadata: { resourceVersion, finalizers } });
  }

  /**
   * For an object that the spec hands to the operator. No informer follows it, so it is not cached.
   */
  async patchForeign(kind: Kind, name: ObjectName, change: Json): Promise<void> {
    await this.#api.patch(placeOfObject(kind, name), change, this.#signal);
  }

  /** Succeeds if the object no longer exists. */
  async delete(kind: Kind, ref: ObjectRef): Promise<void> {
    const answer = this.#api.delete(placeOfObject(kind, ref), ref.uid, this.#signal);
    this.#remember(kind, await answer.catch(unlessMissing));
  }

  /** Reads the live object; undefined if none has this UID. */
  async read<K extends Kind>(kind: K, ref: ObjectRef): Promise<KindMap[K] | undefined> {
    const object = await this.find(kind, ref);
    return object?.metadata.uid === ref.uid ? object : undefined;
  }

  /** Reads the live object with this name, regardless of its owner. */
  async find<K extends Kind>(kind: K, meta: ObjectName): Promise<KindMap[K] | undefined> {
    const found = await this.#get(kind, meta);
    return found === undefined ? undefined : RESOURCES[kind].decode(found);
  }

  /** Handles a name conflict: the object is the operator's own (uncached or edited) or foreign. */
  async #markAgain(object: KubeObject, conflict: KubeError): Promise<string> {
    const { kind, metadata } = object;
    const found = await this.#get(kind, metadata);
    if (found === undefined) throw conflict;
    if (!isOwn(found, object)) throw foreignError(found, object);
    const marks = lostMarks(found, object);
    this.#remember(kind, { ...found, kind });
    if (marks === undefined) throw conflict;
    await this.patch(kind, refOf(decodeMeta(found)), { metadata: marks });
    return `restored ${Object.keys(marks).join(' and ')} of ${kind} ${metadata.name}`;
  }

  async #get(kind: Kind, name: ObjectName): Promise<Json | undefined> {
    const found = await this.#api.get(placeOfObject(kind, name), this.#signal).catch(unlessMissing);
    return isJson(found) ? found : undefined;
  }

  /** An immediate deletion returns a Status instead of the object, and the watch reports it. */
  #remember<K extends Kind>(kind: K, answer: unknown): void {
    if (!isJson(answer) || answer['kind'] !== kind) return;
    this.caches[kind].put(RESOURCES[kind].decode(answer));
  }
}

export function refOf({ namespace = 'default', name, uid = '' }: ObjectMeta): ObjectRef {
  return { namespace, name, uid };
}

function placeOfObject(kind: Kind, { namespace, name }: ObjectName): Place {
  return { ...placeOf(kind, namespace), name };
}

function placeOf(kind: Kind, namespace: string | undefined): Place {
  const { apiVersion, plural } = RESOURCES[kind];
  return { apiVersion, plural, namespace: namespace ?? 'default' };
}

function isAboutResources(error: unknown): boolean {
  return error instanceof KubeError && error.isFinal && /\b(?:cpu|memory)\b/i.test(error.words);
}
