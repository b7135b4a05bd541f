// The EtcdUser "ada" of the cluster "main", with the real planner and edges on a server that speaks
// the Kubernetes API. Each run is that of a new operator, which remembers nothing.
import { onTestFinished } from 'vitest';
import type { EtcdUser } from '../../../operator/api/etcd-user.ts';
import { issueCertificate, type KeyPair } from '../../../operator/certificates/issue.ts';
import { KubeApi } from '../../../operator/kube/kube-api.ts';
import { LoginSecrets } from '../../../operator/kube/login-secrets.ts';
import { Rest } from '../../../operator/kube/rest.ts';
import { TlsSecrets } from '../../../operator/kube/tls-secrets.ts';
import { UserObjects } from '../../../operator/kube/user-objects.ts';
import { planUser } from '../../../operator/reconcile/users/plan.ts';
import { FakeApiServer } from './fake-api-server.ts';
import { plainConnection } from './plain-connection.ts';

export const SECRETS = '/api/v1/namespaces/db/secrets';
export const DAY_MS = 86_400_000;
export const OF_USER = { ownerReferences: [{ uid: 'uid-ada', controller: true }] };
const OF_CLUSTER = { ownerReferences: [{ uid: 'uid-main', controller: true }] };
const { signal } = new AbortController();

export class UserBench {
  readonly server = new FakeApiServer();
  api: KubeApi;
  cluster = { metadata: { name: 'main', namespace: 'db', uid: 'uid-main' }, spec: {} };
  annotations = {};
  account = { roles: ['ada'], permissions: [], isLetIn: true };
  status = undefined;

  static async start(): Promise<UserBench> {
    const bench = new UserBench();
    const connection = plainConnection(await bench.server.start());
    bench.api = new KubeApi(new Rest(connection));
    onTestFinished(async () => {
      connection.close();
      await bench.server.stop();
    });
    return bench;
  }

  userOf(spec): EtcdUser {
    return {
      apiVersion: 'etcd-ts.io/v1alpha1',
      kind: 'EtcdUser',
      metadata: { name: 'ada', namespace: 'db', uid: 'uid-ada', annotations: this.annotations },
      spec: { clusterName: 'main', ...spec },
      status: { username: 'ada' },
    };
  }

  /** Runs until it rests. Returns the events of its writes, and the last reason. */
  async reconcile(spec = {}, nowMs = Date.now()): Promise<string[]> {
    const { api, cluster, account } = this;
    const logins = new LoginSecrets(api);
    const objects = new UserObjects({ api, secrets: new TlsSecrets(api), logins });
    const user = this.userOf(spec);
    const said: string[] = [];
    while (said.length < 5) {
      const read = await objects.secretsOf(user, cluster, signal);
      const seen = { user, cluster, all: [user], account, ...read };
      const { acts, status } = planUser(seen, said.length === 0 ? nowMs : Date.now());
      this.status = status;
      if (acts.length === 0) return [...said, status.conditions[0].reason];
      for (const act of acts) await objects.perform(user, act, signal);
      said.push(...acts.map(({ event }) => event.reason));
    }
    return said;
  }

  get message(): string {
    return this.status.conditions[0].message;
  }

  object(name = 'ada-etcd') {
    return this.server.objects.get(`${SECRETS}/${name}`);
  }

  stored(name = 'ada-etcd'): Record<string, string> {
    const entries = Object.entries(this.object(name).data);
    return Object.fromEntries(entries.map(([key, text]) => [key, atob(text)]));
  }

  edit(name: string, data: Record<string, string>, metadata = {}): void {
    const before = this.object(name);
    const encoded = Object.entries(data).map(([key, text]) => [
      key,
      Buffer.from(text).toString('base64'),
    ]);
    this.server.put(SECRETS, {
      kind: 'Secret',
      metadata: { name, ...before?.metadata, ...metadata },
      data: { ...before?.data, ...Object.fromEntries(encoded) },
    });
  }

  /** Makes this the cluster's own CA. */
  setAuthority(authority: KeyPair): void {
    this.edit('main-client-ca', filesOf(authority, [authority]), OF_CLUSTER);
  }

  /** Gives members and the operator a certificate of `signer`, and these CAs to trust. */
  async setServer(signer: KeyPair, trusted = [signer]): Promise<void> {
    const pair = await sign(signer, { names: ['127.0.0.1'], uses: ['serverAuth', 'clientAuth'] });
    this.edit('main-server-tls', filesOf(pair, trusted), OF_CLUSTER);
    await this.setCaller(signer, trusted);
  }

  /** The same for the operator's client certificate. */
  async setCaller(signer: KeyPair, trusted: readonly KeyPair[]): Promise<void> {
    this.edit('main-client-tls', filesOf(await sign(signer, {}), trusted), OF_CLUSTER);
  }
}

export function sign(authority: KeyPair | undefined, wanted): Promise<KeyPair> {
  const defaults = {
    commonName: 'some',
    names: [],
    uses: ['clientAuth'],
    lifetimeMs: 900 * DAY_MS,
  };
  return issueCertificate({ ...defaults, ...wanted }, authority, Date.now());
}

export function newAuthority(commonName = 'ca'): Promise<KeyPair> {
  return sign(undefined, { commonName, uses: ['sign'] });
}

export function filesOf({ certificate, key }: KeyPair, trusted: readonly KeyPair[]) {
  const bundle = trusted.map((each) => each.certificate).join('');
  return { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': bundle };
}
