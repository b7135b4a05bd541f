// Turns a combination into what a user would write: the Secrets and the quota of the namespace, the
// spec of a cluster, and the certificates and password of its clients.

import type { TlsOptions } from '../../../client/tls.ts';
import { type Json, recordAt, textAt } from '../../../operator/kube/decode.ts';
import { newKeyPair } from '../../support/age-keys.ts';
import { Authority } from './authority.ts';
import type { Combination } from './combinations.ts';
import type { Access } from './traffic.ts';
import type { Workspace } from './workspace.ts';

const PASSWORD = 'pässword with "quotes" and $igns';
/** The spec.tls of a cluster whose test calls it without certificates. */
export const PLAIN_TEXT = { default: 'PlainText' };
const IDENTITIES = { name: 'age-keys' };
const RESOURCES = {
  requests: { cpu: '20m', memory: '128Mi' },
  limits: { cpu: '1', memory: '1Gi' },
};
/** Room for six such Pods; one that does not state all four values is refused. */
const QUOTA = {
  'requests.cpu': '120m',
  'requests.memory': '768Mi',
  'limits.cpu': '6',
  'limits.memory': '6Gi',
};

export class Features {
  readonly #space: Workspace;
  readonly #combination: Combination;
  readonly #authority: Authority;
  /** The public keys so far. The last one is in use. */
  readonly recipients: string[] = [];

  private constructor(space: Workspace, combination: Combination, authority: Authority) {
    this.#space = space;
    this.#combination = combination;
    this.#authority = authority;
  }

  static async prepare(space: Workspace, combination: Combination): Promise<Features> {
    if (combination.auth === 'password') await space.secret('etcd-root', { password: PASSWORD });
    if (combination.quota) {
      const quota = { metadata: { name: 'compute' }, spec: { hard: QUOTA } };
      await space.rig.kube.create(`${space.core}/resourcequotas`, quota);
    }
    return new Features(space, combination, await Authority.create('company'));
  }

  async bucket(bucket: string): Promise<Json> {
    return this.#combination.store === 's3'
      ? { s3: await this.#space.s3({ bucket }) }
      : { azure: await this.#space.azure(bucket) };
  }

  /** Adds a key to the Secret, and returns the fields of an archive that uses it. */
  async nextKey(): Promise<Json> {
    if (!this.#combination.age) return {};
    const { identity, recipient } = await newKeyPair();
    const stringData = { [`key-${this.recipients.push(recipient)}`]: identity };
    await this.#space.secret(IDENTITIES.name, {});
    await this.#space.rig.kube.patch(`${this.#space.core}/secrets/${IDENTITIES.name}`, {
      stringData,
    });
    return { encryption: { recipients: [recipient], identitySecretRef: IDENTITIES } };
  }

  /** Everything but the archive, which a copy does not share. */
  async specOf(cluster: string): Promise<Json> {
    const { auth, tls, quota, age } = this.#combination;
    const root = auth === 'password' ? { rootSecretRef: { name: 'etcd-root' } } : {};
    const port = tls === 'secret' ? await this.#ownSecret(cluster) : { auto: true };
    return {
      replicas: 1,
      storage: { size: '1Gi' },
      auth: { enabled: auth !== 'none', ...root },
      tls: tls === 'none' ? PLAIN_TEXT : { client: port, peer: port },
      ...(age ? { backupPods: { identitySecretRef: IDENTITIES } } : {}),
      ...(quota ? { resources: RESOURCES } : {}),
    };
  }

  /** Of a cluster that is Ready. */
  async accessTo(cluster: string): Promise<Access> {
    const { auth, tls } = this.#combination;
    return {
      space: this.#space,
      cluster,
      ...(tls === 'none' ? {} : { tls: await this.#clientFiles(cluster) }),
      ...(auth === 'password' ? { credentials: { user: 'root', password: PASSWORD } } : {}),
    };
  }

  async #ownSecret(cluster: string): Promise<Json> {
    const members = `*.${cluster}-peers.${this.#space.namespace}.svc`;
    const names = [members, `${members}.cluster.local`, 'localhost'];
    const name = `${cluster}-own`;
    await this.#space.secret(name, await this.#authority.issue('etcd', names));
    return { secretRef: { name } };
  }

  async #clientFiles(cluster: string): Promise<TlsOptions> {
    const { auth, tls } = this.#combination;
    const files =
      tls === 'secret'
        ? await this.#authority.issue(auth === 'certificate' ? 'root' : 'program')
        : await this.#read(`${cluster}-client-tls`);
    const [ca = '', cert = '', key = ''] = [files['ca.crt'], files['tls.crt'], files['tls.key']];
    // Pods are called by their addresses here, which no certificate has.
    return { ca, cert, key, serverName: 'localhost' };
  }

  async #read(secret: string): Promise<Readonly<Record<string, string>>> {
    const { rig, core } = this.#space;
    const data = recordAt(await rig.kube.get(`${core}/secrets/${secret}`), 'data');
    const decode = (name: string) => Buffer.from(textAt(data, name) ?? '', 'base64').toString();
    return Object.fromEntries(Object.keys(data).map((name) => [name, decode(name)]));
  }
}
