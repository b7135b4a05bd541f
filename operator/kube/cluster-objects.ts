// Implements the KubePort of operator/controller: reads a cluster's objects from the caches, and
// writes their changes, its status and its events.

import type { EtcdCluster, EtcdClusterStatus } from '../api/etcd-cluster.ts';
import { ANNOTATION_RESTORE, LABEL_MEMBER, RESTORE_COMPONENT } from '../api/labels.ts';
import type { ObjectMeta } from '../api/meta.ts';
import { budgetName, claimName, clientServiceName, headlessServiceName } from '../api/names.ts';
import { isClaimSought, isPodSought } from '../api/sought.ts';
import { checkPodName, takeoverOf, takeoverSpecOf } from '../api/takeover.ts';
import { withValidSpec } from '../api/valid-spec.ts';
import type { EventText, KubeAct } from '../model/action.ts';
import type { ClusterKey, ObservedObjects } from '../model/observed.ts';
import type { CertManager } from './cert-manager.ts';
import { makeChange } from './changes.ts';
import type { EventRecorder } from './event-recorder.ts';
import { KubeError } from './kube-error.ts';
import type { LoginSecrets } from './login-secrets.ts';
import type { ObjectStore } from './object-store.ts';
import { adoptOrDelete, findVolumeUsers, isStrayPod, withLiveDeletion } from './orphans.ts';
import { StrayMembers } from './stray-members.ts';
import type { TlsSecrets } from './tls-secrets.ts';
import { recordUsernames } from './usernames.ts';

export interface ClusterObjectsParts {
  readonly store: ObjectStore;
  readonly events: EventRecorder;
  readonly secrets: TlsSecrets;
  readonly logins: LoginSecrets;
  readonly certManager: CertManager;
  /** The DNS domain of the Kubernetes cluster. */
  readonly clusterDomain: string;
  /** Image with etcd-ts-backup. */
  readonly agentImage: string;
}

export class ClusterObjects {
  readonly #store: ObjectStore;
  readonly #events: EventRecorder;
  readonly #secrets: TlsSecrets;
  readonly #logins: LoginSecrets;
  readonly #certManager: CertManager;
  readonly #clusterDomain: string;
  readonly #agentImage: string;
  readonly #strays: StrayMembers;

  constructor(parts: ClusterObjectsParts) {
    const { store, events, secrets, logins, certManager, clusterDomain, agentImage } = parts;
    this.#store = store;
    this.#events = events;
    this.#secrets = secrets;
    this.#logins = logins;
    this.#certManager = certManager;
    this.#clusterDomain = clusterDomain;
    this.#agentImage = agentImage;
    this.#strays = new StrayMembers(store);
  }

  /**
   * Undefined if the cluster does not exist. Members of an earlier cluster of this name are listed
   * separately and released.
   */
  observe({ namespace, name }: ClusterKey): ObservedObjects | undefined {
    const { caches, hasPolicyApi } = this.#store;
    const cluster = caches.EtcdCluster.get(namespace, name);
    if (cluster === undefined) return undefined;
    const ours = <T extends Owned>(object: T | undefined): T | undefined =>
      object !== undefined && isControlledBy(cluster, object) ? object : undefined;
    const headlessService = ours(caches.Service.get(namespace, headlessServiceName(name)));
    const clientService = ours(caches.Service.get(namespace, clientServiceName(name)));
    const budget = ours(caches.PodDisruptionBudget.get(namespace, budgetName(name)));
    const members = caches.EtcdMember.ofCluster(namespace, name);
    const strays = members.filter((member) => isControlledByAnother(cluster, member));
    this.#strays.release(cluster, strays);
    const pods = caches.Pod.ofCluster(namespace, name).filter((pod) =>
      isControlledBy(cluster, pod),
    );
    const restorePods = pods.filter(
      ({ metadata }) => metadata.labels?.['app.kubernetes.io/component'] === RESTORE_COMPONENT,
    );
    const checkPod = pods.find(({ metadata }) => metadata.name === checkPodName(name));
    const users = caches.EtcdUser.ofCluster(namespace, name).filter(
      ({ metadata }) => metadata.deletionTimestamp === undefined,
    );
    const takeover = { agentImage: this.#agentImage, checkPod, services: [] };
    return {
      ...withValidSpec(cluster),
      strayMembers: strays,
      strayPods: caches.Pod.ofCluster(namespace, name).filter((pod) => isStrayPod(cluster, pod)),
      members: members.filter((member) => !strays.includes(member)),
      pods: pods.filter((pod) => !restorePods.includes(pod) && pod !== checkPod),
      ...(takeoverOf(cluster) && { takeover }),
      ...(restorePods.length === 0 ? {} : { restorePods }),
      claims: caches.PersistentVolumeClaim.ofCluster(namespace, name),
      ...(headlessService === undefined ? {} : { headlessService }),
      ...(clientService === undefined ? {} : { clientService }),
      memberServices: caches.Service.ofCluster(namespace, name).filter(
        (service) =>
          service.metadata.labels?.[LABEL_MEMBER] !== undefined && isControlledBy(cluster, service),
      ),
      ...(budget === undefined ? {} : { budget }),
      secrets: new Map(),
      logins: new Map(),
      ...this.#observeRestoring(cluster),
      users,
      backups: caches.EtcdBackup.ofCluster(namespace, name),
      schedules: caches.EtcdBackupSchedule.ofCluster(namespace, name),
      clusterDomain: this.#clusterDomain,
      hasPolicyApi,
    };
  }

  #observeRestoring({ metadata, spec, status }: EtcdCluster): Pick<ObservedObjects, 'restoring'> {
    const running = status?.restoring && (status.restoring.backupName ?? '');
    const again = metadata.annotations?.[ANNOTATION_RESTORE] ?? running;
    const { restore } = spec.bootstrap ?? {};
    const isBorn = status?.clusterID !== undefined;
    // The survivor of a recovery also needs the agent image.
    const isForcing = status?.recovery?.phase === 'Forcing';
    if (again === undefined && !isForcing && (restore === undefined || isBorn)) return {};
    const name = again ?? restore?.backupName ?? '';
    const backup = this.#store.caches.EtcdBackup.get(metadata.namespace ?? '', name);
    const agentImage = this.#agentImage;
    return { restoring: { agentImage, ...(backup === undefined ? {} : { backup }) } };
  }

  /**
   * Informers select objects by label, and users can remove labels. Expected objects that the
   * caches lack are therefore read by name, or a volume would count as lost with its data. Secrets
   * are always read by name. Throws if the API server fails to respond.
   */
  async complete(cached: ObservedObjects, signal: AbortSignal): Promise<ObservedObjects> {
    const writer = this.#store.writer(signal);
    const seen = await withLiveDeletion(writer, cached);
    const known = new Set([...seen.pods, ...seen.claims].map(({ metadata }) => metadata.name));
    const hasClaims = (seen.cluster.spec.storage?.medium ?? 'Disk') === 'Disk';
    const pods = seen.members
      .filter((member) => isPodSought(seen.cluster, member))
      .filter(({ metadata, status }) => status?.memberID !== undefined && !known.has(metadata.name))
      .map(({ metadata }) => writer.find('Pod', metadata));
    const claims = seen.members
      .filter((member) => hasClaims && isClaimSought(member))
      .map(({ metadata }) => ({ ...metadata, name: claimName(metadata.name) }))
      .filter(({ name }) => !known.has(name))
      .map((metadata) => writer.find('PersistentVolumeClaim', metadata));
    const [foundPods, foundClaims, secrets, logins, requests, nodes, users] = await Promise.all([
      Promise.all(pods),
      Promise.all(claims),
      this.#secrets.observe(seen.cluster, signal),
      this.#logins.observe(seen.cluster, signal),
      this.#certManager.observe(seen.cluster, signal),
      this.#store.nodes?.observe(seen, signal),
      findVolumeUsers(this.#store.api, seen, signal),
    ]);
    const own = foundPods.filter((pod) => pod !== undefined && isControlledBy(seen.cluster, pod));
    const { namespace } = seen.cluster.metadata;
    const findServices = async (names: readonly string[] = []) => {
      const found = names.map((name) => writer.find('Service', { namespace, name }));
      return (await Promise.all(found)).flatMap((service) => service ?? []);
    };
    const services = await findServices(takeoverSpecOf(seen.cluster).services);
    const aliases = await findServices(seen.cluster.spec.service?.aliases);
    return {
      ...seen,
      ...(seen.takeover && { takeover: { ...seen.takeover, services } }),
      aliases,
      secrets,
      logins,
      requests,
      ...nodes,
      strayPods: [...(seen.strayPods ?? []), ...users],
      pods: [...seen.pods, ...own.flatMap((pod) => pod ?? [])],
      claims: [...seen.claims, ...foundClaims.flatMap((claim) => claim ?? [])],
    };
  }

  async perform(
    cluster: EtcdCluster,
    act: KubeAct,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (
      act.kind === 'adoptObject' ||
      act.kind === 'deleteSecret' ||
      act.kind === 'recordUsernames'
    ) {
      if (act.kind !== 'recordUsernames') await adoptOrDelete(this.#store, cluster, act, signal);
      else await recordUsernames(this.#store.api, cluster.metadata, act, signal);
      const secret = `${cluster.metadata.namespace ?? 'default'}/${act.name}`;
      for (const known of [this.#secrets, this.#logins]) known.forget(secret);
      return undefined;
    }
    if (act.kind === 'applyCertificate') {
      await this.#certManager.apply(act.certificate, signal);
      return undefined;
    }
    if (act.kind === 'issueCertificate') {
      await this.#secrets.issue(act, signal);
      return undefined;
    }
    if (act.kind === 'createLogin') {
      await this.#logins.create(act, signal);
      return undefined;
    }
    return await makeChange(this.#store.writer(signal), cluster, act);
  }

  /** Writes nothing if the object has changed since it was observed. The next round retries. */
  async writeStatus(
    cluster: EtcdCluster,
    status: EtcdClusterStatus,
    signal: AbortSignal,
  ): Promise<void> {
    const { metadata } = cluster;
    const now = this.#store.caches.EtcdCluster.get(metadata.namespace ?? '', metadata.name);
    if (now?.metadata.resourceVersion !== metadata.resourceVersion) return;
    try {
      await this.#store.writer(signal).replaceStatus({ ...cluster, status });
    } catch (error) {
      const isOutdated = error instanceof KubeError && (error.isConflict || error.isNotFound);
      if (!isOutdated) throw error;
    }
  }

  recordEvent({ apiVersion, kind, metadata }: EtcdCluster, event: EventText): void {
    const { name, namespace = 'default', uid = '' } = metadata;
    this.#events.record({ apiVersion, kind, namespace, name, uid }, event);
  }
}

interface Owned {
  readonly metadata: ObjectMeta;
}

/** Excludes objects of an earlier cluster of the same name that await garbage collection. */
function isControlledBy(cluster: EtcdCluster, object: Owned): boolean {
  return controllerOf(object) === cluster.metadata.uid;
}

function isControlledByAnother(cluster: EtcdCluster, object: Owned): boolean {
  const uid = controllerOf(object);
  return uid !== undefined && uid !== cluster.metadata.uid;
}

function controllerOf({ metadata }: Owned): string | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid;
}
