// The source of a takeover: the StatefulSet "etcd" with its Services. Clients on this machine reach
// it only through the Service, at its node port.

import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { EtcdClient } from '../../../client/client.ts';
import type { TlsOptions } from '../../../client/tls.ts';
import type { Json } from '../../../operator/kube/decode.ts';
import { recordAt } from '../../../operator/kube/decode.ts';
import { until } from '../../support/until.ts';
import { DEBIAN_ETCD } from '../nodes/images.ts';
import type { Authority } from './authority.ts';
import { API_VERSION, STEP_MS, type Workspace } from './workspace.ts';

export const ROOT_LOGIN = { user: 'root', password: 'root-secret' };
const APP_LOGIN = { user: 'app', password: 'app-secret' };
const RESTRICTIONS = [
  '--client-cert-auth=false',
  '--client-crl-file=/secrets/crl',
  '--tls-min-version=TLS1.3',
];
const LABELS = { app: 'old-etcd' };

export interface SourceOptions {
  readonly size: number;
  /** With TLS on both ports, and users. */
  readonly authority?: Authority;
  /** The variables, Secrets and users of Bitnami's chart. The tests act as its scripts. */
  readonly isBitnami?: boolean;
  /** With TLS: a revocation list and TLS 1.3, and a certificate's name is no user. */
  readonly isRestricted?: boolean;
  readonly image?: string;
  readonly pod?: Json;
}

export class SourceCluster {
  readonly space: Workspace;
  readonly #options: SourceOptions;
  readonly #clients: EtcdClient[] = [];
  #nodePort = 0;
  #tls: TlsOptions | undefined;

  private constructor(space: Workspace, options: SourceOptions) {
    this.space = space;
    this.#options = options;
  }

  static async with(
    space: Workspace,
    options: SourceOptions,
    use: (source: SourceCluster) => Promise<string>,
  ): Promise<string> {
    const source = new SourceCluster(space, options);
    try {
      await source.#start();
      return await use(source);
    } finally {
      for (const client of source.#clients) client.close();
      await source.#goWithCluster();
    }
  }

  /** An unfinished takeover can be deleted only while its source runs. */
  async #goWithCluster(): Promise<void> {
    const { space } = this;
    const cluster = await space.rig.kube.get(space.path('EtcdCluster', 'main')).catch(() => ({}));
    const { uid } = recordAt(cluster, 'metadata');
    const ownerReferences = [{ apiVersion: API_VERSION, kind: 'EtcdCluster', name: 'main', uid }];
    const path = `/apis/apps/v1/namespaces/${space.namespace}/statefulsets/etcd`;
    const done =
      uid === undefined
        ? space.rig.kube.delete(path)
        : space.rig.kube.patch(path, { metadata: { ownerReferences } });
    await done.catch(() => undefined);
  }

  get url(): string {
    return `${this.#scheme}://${this.space.rig.nodeAddress}:${this.#nodePort}`;
  }

  get #scheme(): string {
    return this.#options.authority === undefined ? 'http' : 'https';
  }

  get #hasUsers(): boolean {
    return this.#options.authority !== undefined || this.#options.isBitnami === true;
  }

  #urlOf(pod: string, port: number): string {
    return `${this.#scheme}://${pod}.etcd-headless.${this.space.namespace}.svc.cluster.local:${port}`;
  }

  client(user: 'root' | 'app' = 'root'): EtcdClient {
    const credentials = user === 'root' ? ROOT_LOGIN : APP_LOGIN;
    const client = new EtcdClient({
      endpoints: [this.url],
      requestTimeoutMs: 10_000,
      ...(this.#tls && { tls: this.#tls }),
      ...(this.#hasUsers && { credentials }),
    });
    this.#clients.push(client);
    return client;
  }

  /** Everything that a takeover could leave changed. */
  async describe(): Promise<unknown> {
    const { cluster, auth, maintenance } = this.client();
    const { header, members } = await until('the source answers', () => cluster.memberList());
    const service = await this.space.rig.kube.get(`${this.space.core}/services/etcd`);
    return {
      cluster: [header?.clusterId, members, (await maintenance.alarms()).alarms],
      users: [(await auth.userList()).users, (await auth.status()).authRevision],
      service: [service['spec'], recordAt(service, 'metadata', 'annotations')],
      pods: await this.space.kubectl(
        'get',
        'pods',
        '--selector=app=old-etcd',
        '--output=jsonpath={..containerID}',
      ),
    };
  }

  async scale(replicas: number): Promise<void> {
    await this.space.kubectl('scale', 'statefulset/etcd', `--replicas=${replicas}`);
  }

  /** Starts the highest Pod again, empty and as a new voter, as Bitnami's libetcd.sh does. */
  async rejoin(ordinal: number): Promise<void> {
    const { space } = this;
    const pod = `etcd-${ordinal}`;
    await space.kubectl('delete', `pvc/data-${pod}`);
    const { cluster } = this.client();
    const { members } = await until('a voter is added', () =>
      cluster.memberAdd([this.#urlOf(pod, 2380)]),
    );
    const ETCD_INITIAL_CLUSTER = members
      .map(({ name, peerUrls }) => `${name || pod}=${peerUrls}`)
      .join();
    await space.rig.kube.patch(`${space.core}/configmaps/etcd`, {
      data: { ETCD_INITIAL_CLUSTER, ETCD_INITIAL_CLUSTER_STATE: 'existing' },
    });
    await this.scale(ordinal + 1);
    await this.#ready(ordinal + 1);
  }

  async #ready(count: number): Promise<void> {
    await this.space.kubectl(
      'wait',
      'statefulset/etcd',
      `--for=jsonpath={.status.readyReplicas}=${count}`,
      `--timeout=${STEP_MS}ms`,
    );
  }

  async #start(): Promise<void> {
    const { space } = this;
    const { size, authority } = this.#options;
    const pods = `*.etcd-headless.${space.namespace}.svc.cluster.local`;
    const files = await authority?.issue('etcd', [pods, '127.0.0.1', space.rig.nodeAddress]);
    this.#tls = files && { ca: files['ca.crt'], cert: files['tls.crt'], key: files['tls.key'] };
    await space.secret('etcd', {
      ...files,
      'etcd-root-password': ROOT_LOGIN.password,
      'jwt-token.pem': newJwtKey(),
      crl: readFileSync(new URL('../../fixtures/tls/revoked.crl', import.meta.url), 'utf8'),
    });
    const ports = [{ name: 'etcd', port: 2379, targetPort: 'etcd' }];
    const object = (kind: string, name: string, rest: Json): Json => ({
      apiVersion: 'v1',
      kind,
      metadata: { name },
      ...rest,
    });
    await space.apply([
      object('ConfigMap', 'etcd', { data: this.#variables() }),
      object('Service', 'etcd', { spec: { type: 'NodePort', selector: LABELS, ports } }),
      object('Service', 'etcd-headless', {
        spec: { clusterIP: 'None', publishNotReadyAddresses: true, selector: LABELS, ports },
      }),
      object('StatefulSet', 'etcd', { apiVersion: 'apps/v1', spec: this.#statefulSet() }),
    ]);
    this.#nodePort = Number(
      await space.kubectl('get', 'service/etcd', '--output=jsonpath={..nodePort}'),
    );
    await this.#ready(size);
    const { auth, kv } = this.client();
    await until('the Service leads to the source', () => kv.get('any'));
    if (!this.#hasUsers) return;
    for (const { user, password } of [ROOT_LOGIN, APP_LOGIN]) {
      await auth.userAdd(user, password);
      await auth.roleAdd(user);
      await auth.userGrantRole(user, user);
    }
    await auth.roleGrantPermission('app', { key: 'app/', rangeEnd: 'app0', type: 'readwrite' });
    await auth.enable();
  }

  #variables(): Json {
    const { size, isBitnami } = this.#options;
    const names = Array.from({ length: size }, (_, index) => `etcd-${index}`);
    return {
      ETCD_INITIAL_CLUSTER: names.map((name) => `${name}=${this.#urlOf(name, 2380)}`).join(),
      ETCD_SNAPSHOT_COUNT: '1000',
      ...(isBitnami && {
        ETCD_ON_K8S: 'yes',
        ETCD_QUOTA_BACKEND_BYTES: '4294967296',
        ETCD_ROOT_PASSWORD_FILE: '/secrets/etcd-root-password',
        ETCD_AUTH_TOKEN: 'jwt,priv-key=/secrets/jwt-token.pem,sign-method=RS256,ttl=10m',
      }),
    };
  }

  #statefulSet(): Json {
    const {
      size,
      authority,
      pod,
      image = `${DEBIAN_ETCD.repository}:v${DEBIAN_ETCD.version}`,
    } = this.#options;
    const tls = [
      'cert-file=/secrets/tls.crt',
      'key-file=/secrets/tls.key',
      'trusted-ca-file=/secrets/ca.crt',
      'client-cert-auth',
    ];
    const container = {
      name: 'etcd',
      image,
      command: ['etcd', '--name=$(POD)', '--data-dir=/data/etcd'],
      args: [
        `--listen-client-urls=${this.#scheme}://0.0.0.0:2379`,
        `--listen-peer-urls=${this.#scheme}://0.0.0.0:2380`,
        '--listen-metrics-urls=http://0.0.0.0:2381',
        `--advertise-client-urls=${this.#urlOf('$(POD)', 2379)}`,
        `--initial-advertise-peer-urls=${this.#urlOf('$(POD)', 2380)}`,
        ...(authority === undefined ? [] : tls.flatMap((flag) => [`--${flag}`, `--peer-${flag}`])),
        ...(this.#options.isRestricted ? RESTRICTIONS : []),
      ],
      env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
      envFrom: [{ configMapRef: { name: 'etcd' } }],
      ports: [{ name: 'etcd', containerPort: 2379 }],
      readinessProbe: {
        httpGet: { path: '/readyz', port: 2381 },
        periodSeconds: 2,
        timeoutSeconds: 5,
      },
      volumeMounts: [
        { name: 'data', mountPath: '/data' },
        { name: 'secrets', mountPath: '/secrets' },
      ],
    };
    const volumes = [{ name: 'secrets', secret: { secretName: 'etcd' } }];
    const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '8Gi' } } };
    return {
      replicas: size,
      serviceName: 'etcd-headless',
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: LABELS },
      template: {
        metadata: { labels: LABELS },
        spec: {
          containers: [container],
          volumes,
          enableServiceLinks: false,
          securityContext: { fsGroup: 65532 },
          ...pod,
        },
      },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    };
  }
}

export function newJwtKey(): string {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  return privateKey.export({ type: 'pkcs1', format: 'pem' }).toString();
}
