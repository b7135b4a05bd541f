// Writes single objects and caches the responses, so that the next round sees this round's writes.
// All object writes pass through here, so this is where foreign objects are protected
// (name-holder.ts): creates and applies address a name, and other writes a UID known to be the
// operator's. Each action gets its own writer and signal.
import type { AgentPod } from '../model/backups.ts';
import { decodeMeta, isJson, type Json, recordAt, textAt } from './decode.ts';
import type { KubeApi, ObjectRef } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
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
    await this.#api.dryCreate(
      placeOf(object.kind, object.metadata.namespace),
      object,
      this.#signal,
    );
  }

  /**
   * For objects that other writers may add to. Throws isForeign if the object has another owner.
   */
  async apply(object: KubeObject): Promise<void> {
    const { kind, metadata, spec } = object;
    const place = { ...placeOf(kind, metadata.namespace), name: metadata.name };
    const found = await this.#get(kind, metadata);
    if (found !== undefined && !isOwn(found, object)) throw foreignError(found, object);
    // Force only the UID that was just checked, never an object that may have been created since.
    const uid = found === undefined ? undefined : textAt(recordAt(found, 'metadata'), 'uid');
    const body = uid === undefined ? object : { ...object, metadata: { ...metadata, uid } };
    const answer = await this.#api.apply(place, { body, force: uid !== undefined }, this.#signal);
    this.#remember(kind, answer);
    const selector = surplusOf(recordAt(spec, 'selector'), recordAt(answer, 'spec', 'selector'));
    if (selector !== undefined) {
      const ref = { ...refOf(answer), namespace: metadata.namespace ?? 'default' };
      await this.patch(kind, ref, { spec: { selector } });
    }
  }

  /** Conditional on the object's resource version. */
  async replaceStatus(
    object: KindMap[
      | 'EtcdCluster'
      | 'EtcdMember'
      | 'EtcdBackup'
      | 'EtcdBackupSchedule'
      | 'EtcdUser'],
  ): Promise<void> {
    const { kind, metadata } = object;
    const place = { ...placeOf(kind, metadata.namespace), name: metadata.name };
    const answer = await this.#api.replace(
      { ...place, subresource: 'status' },
      object,
      this.#signal,
    );
    // The CRD of an earlier release drops new fields. The cache keeps them, because the planner
    // takes no step until a member's status is stored, and would write it again in every round.
    const written = kind === 'EtcdMember' && { status: object.status };
    this.#remember(kind, { ...recordAt(answer), ...written });
  }

  /** Merges `change` into the object that has this UID. */
  async patch(
    kind: Kind,
    ref: ObjectRef,
    change: Readonly<Record<string, unknown>>,
  ): Promise<void> {
    const metadata = isJson(change['metadata']) ? change['metadata'] : {};
    const body = { ...change, metadata: { ...metadata, uid: ref.uid } };
    const place = { ...placeOf(kind, ref.namespace), name: ref.name };
    this.#remember(kind, await this.#api.patch(place, body, this.#signal));
  }

  /**
   * For an object that the spec hands to the operator. No informer follows it, so it is not cached.
   */
  async patchForeign(kind: Kind, { namespace, name }: ObjectName, change: Json): Promise<void> {
    await this.#api.patch({ ...placeOf(kind, namespace), name }, change, this.#signal);
  }

  /** Succeeds if the object no longer exists. */
  async delete(kind: Kind, ref: ObjectRef): Promise<void> {
    try {
      const place = { ...placeOf(kind, ref.namespace), name: ref.name };
      this.#remember(kind, await this.#api.delete(place, ref.uid, this.#signal));
    } catch (error) {
      if (!(error instanceof KubeError && error.isNotFound)) throw error;
    }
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
    const ref = { ...refOf(found), namespace: metadata.namespace ?? 'default' };
    await this.patch(kind, ref, { metadata: marks });
    return `restored ${Object.keys(marks).join(' and ')} of ${kind} ${metadata.name}`;
  }

  async #get(kind: Kind, { namespace, name }: ObjectName): Promise<Json | undefined> {
    try {
      const found = await this.#api.get({ ...placeOf(kind, namespace), name }, this.#signal);
      return isJson(found) ? found : undefined;
    } catch (error) {
      if (error instanceof KubeError && error.isNotFound) return undefined;
      throw error;
    }
  }

  /** An immediate deletion returns a Status instead of the object, and the watch reports it. */
  #remember<K extends Kind>(kind: K, answer: unknown): void {
    if (!isJson(answer) || answer['kind'] !== kind) return;
    this.caches[kind].put(RESOURCES[kind].decode(answer));
  }
}

function refOf(object: unknown): { readonly name: string; readonly uid: string } {
  const { name, uid } = decodeMeta(object);
  return { name, uid: uid ?? '' };
}

function placeOf(kind: Kind, namespace: string | undefined): Place {
  const { apiVersion, plural } = RESOURCES[kind];
  return { apiVersion, plural, namespace: namespace ?? 'default' };
}

function isAboutResources(error: unknown): boolean {
  return error instanceof KubeError && error.isFinal && /\b(?:cpu|memory)\b/i.test(error.words);
}
