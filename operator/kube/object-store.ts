// The operator's view of its objects: a cache with an informer for each kind. Writes go through
// object-writer.ts.
import { messageOf } from '../../lib/base/message-of.ts';
import { LABEL_CLUSTER } from '../api/labels.ts';
import { Discovery } from './discovery.ts';
import { Informer } from './informer.ts';
import type { KubeApi } from './kube-api.ts';
import { BACKUPS_LISTED_MS, DISCOVERY_AGE_MS, RETRY_MS_MIN } from './limits.ts';
import type { Log } from './log.ts';
import { NodeReader } from './node-reader.ts';
import { type Caches, ObjectCache } from './object-cache.ts';
import { ObjectWriter } from './object-writer.ts';
import { Outage } from './outage.ts';
import { pause } from './pause.ts';
import { type Kind, type KindMap, type KubeObject, RESOURCES } from './resource.ts';

/** Clusters can be managed without these kinds. */
const BACKUP_KINDS: readonly Kind[] = ['EtcdBackup', 'EtcdBackupSchedule'];

export interface ObjectStoreOptions {
  readonly api: KubeApi;
  /** All namespaces when undefined. */
  readonly namespace?: string | undefined;
  readonly log: Log;
  /** Called with the affected cluster for each change that the operator did not make. */
  readonly onChange: (namespace: string, cluster: string) => void;
}

export class ObjectStore {
  readonly caches: Caches;
  /** Undefined when watching one namespace, since a Role cannot grant access to Nodes. */
  readonly nodes: NodeReader | undefined;
  readonly #options: ObjectStoreOptions;
  readonly #discovery: Discovery;
  readonly #outage: Outage = new Outage();
  /** The optional kinds that are being watched. */
  readonly #following: Set<Kind> = new Set();
  readonly #informers: { readonly isSynced: boolean }[] = [];

  constructor(options: ObjectStoreOptions) {
    this.#options = options;
    this.nodes = options.namespace === undefined ? new NodeReader(options.api) : undefined;
    this.#discovery = new Discovery(options.api);
    const byLabel = (object: KubeObject): string | undefined =>
      object.metadata.labels?.[LABEL_CLUSTER];
    this.caches = {
      EtcdCluster: new ObjectCache(({ metadata }) => metadata.name),
      EtcdMember: new ObjectCache(({ spec }) => spec.clusterName),
      Pod: new ObjectCache<KindMap['Pod']>(byLabel),
      PersistentVolumeClaim: new ObjectCache<KindMap['PersistentVolumeClaim']>(byLabel),
      Service: new ObjectCache<KindMap['Service']>(byLabel),
      PodDisruptionBudget: new ObjectCache<KindMap['PodDisruptionBudget']>(byLabel),
      EtcdBackup: new ObjectCache(({ spec }) => spec.clusterName),
      EtcdBackupSchedule: new ObjectCache(({ spec }) => spec.backup.clusterName),
      EtcdUser: new ObjectCache(({ spec }) => spec.clusterName),
    };
  }

  get api(): KubeApi {
    return this.#options.api;
  }

  get log(): Log {
    return this.#options.log;
  }

  get hasPolicyApi(): boolean {
    return this.#discovery.hasPolicyApi;
  }

  get isSynced(): boolean {
    return this.#informers.length > 0 && this.#informers.every(({ isSynced }) => isSynced);
  }

  /** Resolves once every kind is listed. The informers run until `signal` is aborted. */
  async start(signal: AbortSignal): Promise<void> {
    await this.#ask(signal);
    const started = [
      this.#follow('EtcdCluster', signal),
      this.#follow('EtcdMember', signal),
      this.#follow('Pod', signal, LABEL_CLUSTER),
      this.#follow('PersistentVolumeClaim', signal, LABEL_CLUSTER),
      this.#follow('Service', signal, LABEL_CLUSTER),
    ];
    await Promise.all([...started, ...this.#followOptional(signal)]);
    void this.#discover(signal);
  }

  /** A writer whose requests `signal` cancels. */
  writer(signal: AbortSignal): ObjectWriter {
    return new ObjectWriter(this.#options.api, this.caches, signal);
  }

  /** Starts watching optional kinds once the server has them. */
  #followOptional(signal: AbortSignal): readonly Promise<void>[] {
    const { hasPolicyApi, hasBackupApi, hasUserApi } = this.#discovery;
    const there: readonly (readonly [boolean, Kind, string?])[] = [
      [hasPolicyApi, 'PodDisruptionBudget', LABEL_CLUSTER],
      [hasBackupApi, 'EtcdBackup'],
      [hasBackupApi, 'EtcdBackupSchedule'],
      [hasUserApi, 'EtcdUser'],
    ];
    return there
      .filter(([isThere, kind]) => isThere && !this.#following.has(kind))
      .map(([, kind, label]) => {
        this.#following.add(kind);
        const listed = this.#follow(kind, signal, label);
        if (!BACKUP_KINDS.includes(kind)) return listed;
        // Upgrading the operator alone does not grant permissions on these kinds.
        return Promise.race([listed, pause(BACKUPS_LISTED_MS, signal)]);
      });
  }

  /** The server may be upgraded, or get new CRDs, while the operator runs. */
  async #discover(signal: AbortSignal): Promise<void> {
    for (;;) {
      await pause(DISCOVERY_AGE_MS, signal);
      if (signal.aborted) return;
      try {
        await this.#discovery.refresh(signal);
      } catch (error) {
        this.#options.log('warn', 'failed to query the API server', { error: messageOf(error) });
      }
      await Promise.all(this.#followOptional(signal));
    }
  }

  /** Retries discovery until the server responds, since an outage at startup is not fatal. */
  async #ask(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        await this.#discovery.refresh(signal);
        return;
      } catch (error) {
        this.#options.log('warn', 'the API server is unreachable', { error: messageOf(error) });
        await pause(RETRY_MS_MIN, signal);
      }
    }
  }

  #follow<K extends Kind>(kind: K, signal: AbortSignal, labelSelector?: string): Promise<void> {
    const { api, namespace, log, onChange } = this.#options;
    const cache = this.caches[kind];
    const informer = new Informer<KindMap[K]>({
      api,
      resource: RESOURCES[kind],
      selection: { namespace, labelSelector },
      cache,
      log,
      outage: this.#outage,
      onChange: (object) => {
        const cluster = cache.clusterOf(object);
        if (cluster !== undefined) onChange(cluster.namespace, cluster.name);
      },
    });
    if (!BACKUP_KINDS.includes(kind)) this.#informers.push(informer);
    void informer.run(signal);
    return informer.synced;
  }
}
