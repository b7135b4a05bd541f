// Implements the UserPort of operator/controller: reads EtcdUsers from the caches, and manages
// their Secrets, finalizers, statuses and events.
import type { EtcdCluster } from '../api/etcd-cluster.ts';
import { type EtcdUser, USER_FINALIZER, usernameOf, userSecretName } from '../api/etcd-user.ts';
import { tlsSecretNames } from '../api/tls.ts';
import type { EventText } from '../model/action.ts';
import type { ClusterKey } from '../model/observed.ts';
import type { ExtraKeys } from '../model/secrets.ts';
import type { ObservedUser, UserAct } from '../model/users.ts';
import { recordAt, textAt } from './decode.ts';
import type { EventRecorder } from './event-recorder.ts';
import { extrasIn, withExtras } from './extra-keys.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { USER_SECRET_AGE_MS } from './limits.ts';
import { type LoginSecrets, ownerUidOf } from './login-secrets.ts';
import type { ObjectStore } from './object-store.ts';
import { secretsIn } from './secret-reader.ts';
import type { TlsSecrets } from './tls-secrets.ts';

export interface UserObjectsParts {
  readonly api: KubeApi;
  readonly store: ObjectStore;
  readonly events: EventRecorder;
  readonly secrets: TlsSecrets;
  readonly logins: LoginSecrets;
}

export class UserObjects {
  readonly #parts: UserObjectsParts;

  constructor(parts: UserObjectsParts) {
    this.#parts = parts;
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

  async secretsOf(
    user: EtcdUser,
    credentials: 'certificate' | 'password',
    signal: AbortSignal,
  ): Promise<Pick<ObservedUser, 'login' | 'certificate' | 'example'>> {
    const { namespace = 'default', uid } = user.metadata;
    const { secrets, logins } = this.#parts;
    const place = { namespace, name: userSecretName(user) };
    if (credentials === 'password') {
      const owner = { user: usernameOf(user), ownerUid: uid };
      return { login: await logins.look(place, owner, signal, USER_SECRET_AGE_MS) };
    }
    const example = { namespace, name: tlsSecretNames(user.spec.clusterName).client };
    return {
      certificate: await secrets.look(place, uid, signal),
      example: await secrets.look(example, undefined, signal),
    };
  }

  async perform(
    user: EtcdUser,
    act: Exclude<UserAct, { readonly kind: 'changeAuth' }>,
    signal: AbortSignal,
  ): Promise<void> {
    switch (act.kind) {
      case 'createLogin':
        return await this.#parts.logins.create(act, signal);
      case 'issueCertificate':
        return await this.#parts.secrets.issue(act, signal);
      case 'setExtraKeys':
        return await this.#setExtraKeys(user, act.extras, signal);
      default:
        return await this.#setFinalizer(user, act.kind === 'addUserFinalizer', signal);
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
    const { name, namespace = 'default', uid = '' } = metadata;
    this.#parts.events.record({ apiVersion, kind, namespace, name, uid }, event);
  }

  async #setExtraKeys(user: EtcdUser, wanted: ExtraKeys, signal: AbortSignal): Promise<void> {
    const { api, secrets, logins } = this.#parts;
    const { namespace = 'default', uid } = user.metadata;
    const name = userSecretName(user);
    const place = { ...secretsIn(namespace), name };
    try {
      const secret = await api.get(place, signal);
      if (ownerUidOf(secret) !== uid) {
        throw new KubeError(`the Secret ${name} has been replaced`, { status: 409 });
      }
      const metadata = { resourceVersion: textAt(recordAt(secret, 'metadata'), 'resourceVersion') };
      const body = { metadata, data: recordAt(secret, 'data') };
      await api.patch(place, withExtras(body, wanted, extrasIn(secret).extras), signal);
    } finally {
      for (const cache of [secrets, logins]) cache.forget(`${namespace}/${name}`);
    }
  }

  async #setFinalizer(user: EtcdUser, isWanted: boolean, signal: AbortSignal): Promise<void> {
    const { name, namespace = 'default', uid = '', resourceVersion } = user.metadata;
    const others = (user.metadata.finalizers ?? []).filter((each) => each !== USER_FINALIZER);
    const finalizers = isWanted ? [...others, USER_FINALIZER] : others;
    const metadata = { resourceVersion, finalizers };
    const writer = this.#parts.store.writer(signal);
    await writer.patch('EtcdUser', { namespace, name, uid }, { metadata });
  }
}
