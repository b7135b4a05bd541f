// Implements the UserPort of operator/controller: reads EtcdUsers from the caches, and manages
// their Secrets, finalizers, statuses and events.

import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { type EtcdUser, USER_FINALIZER } from '../api/etcd-user.ts';
import type { EventText } from '../model/action.ts';
import type { ClusterKey } from '../model/observed.ts';
import type { UserAct, UserSecrets } from '../model/users.ts';
import { CertManager } from './cert-manager.ts';
import type { EventRecorder } from './event-recorder.ts';
import { KubeError } from './kube-error.ts';
import type { ObjectStore } from './object-store.ts';
import { refOf } from './object-writer.ts';
import { UserSecretStore, type UserSecretsParts } from './user-secrets.ts';

export interface UserObjectsParts extends UserSecretsParts {
  readonly store: ObjectStore;
  readonly events: EventRecorder;
}

export class UserObjects {
  readonly #parts: UserObjectsParts;
  readonly #secrets: UserSecretStore;

  constructor(parts: UserObjectsParts) {
    this.#parts = parts;
    this.#secrets = new UserSecretStore(parts);
  }

  observe({ namespace, name }: ClusterKey): {
    readonly cluster?: EtcdCluster;
    readonly users: readonly EtcdUser[];
  } {
    const { caches } = this.#parts.store;
    const cluster = caches.EtcdCluster.get(namespace, name);
    const users = caches.EtcdUser.ofCluster(namespace, name);
    return { users, ...(cluster === undefined ? {} : { cluster }) };
  }

  secretsOf(user: EtcdUser, cluster: EtcdCluster, signal: AbortSignal): Promise<UserSecrets> {
    return this.#secrets.observe(user, cluster, signal);
  }

  async perform(
    user: EtcdUser,
    act: Exclude<UserAct, { readonly kind: 'changeAuth' }>,
    signal: AbortSignal,
  ): Promise<void> {
    switch (act.kind) {
      case 'writeUserSecret':
        return await this.#secrets.write(user, act, signal);
      case 'recordUsernames':
        return await this.#secrets.record(user, act, signal);
      case 'applyCertificate':
        return await new CertManager(this.#parts.api).apply(act.certificate, signal);
      default: {
        const isWanted = act.kind === 'addUserFinalizer';
        return await this.#parts.store.writer(signal).setFinalizer(user, USER_FINALIZER, isWanted);
      }
    }
  }

  async writeStatus(user: EtcdUser, signal: AbortSignal): Promise<void> {
    try {
      await this.#parts.store.writer(signal).replaceStatus(user);
    } catch (error) {
      const isOutdated = error instanceof KubeError && (error.isConflict || error.isNotFound);
      if (!isOutdated) throw error;
    }
  }

  recordEvent({ apiVersion, kind, metadata }: EtcdUser, event: EventText): void {
    this.#parts.events.record({ apiVersion, kind, ...refOf(metadata) }, event);
  }
}
