// A real kube-apiserver as a Deployment on the nodes, as a hosted control plane has it. The program
// comes from this machine's disk, which the nodes share.

import { mkdtempSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { openConnection } from '../../../../operator/kube/connection.ts';
import type { Json } from '../../../../operator/kube/decode.ts';
import { Rest } from '../../../../operator/kube/rest.ts';
import { delay, until } from '../../../support/until.ts';
import { writeKeys, writeKubeconfig } from '../../control-plane.ts';
import { Kube } from '../../kube.ts';
import { DEBIAN_ETCD } from '../../nodes/images.ts';
import { Authority } from '../authority.ts';
import { STEP_MS, type Workspace } from '../workspace.ts';

const PORT = 6443;
const FLAGS = [
  '--tls-cert-file=/own/tls.crt',
  '--tls-private-key-file=/own/tls.key',
  '--token-auth-file=/own/tokens',
  '--authorization-mode=RBAC',
  '--endpoint-reconciler-type=none',
  '--service-cluster-ip-range=10.96.0.0/16',
  '--service-account-issuer=https://kubernetes.default.svc',
  '--service-account-key-file=/own/publicKey',
  '--service-account-signing-key-file=/own/privateKey',
];

export interface Storage {
  /** The flags that lead to an etcd. */
  readonly flags: readonly string[];
  /** Each is mounted at /NAME. */
  readonly volumes: readonly Json[];
}

export class ApiServerPods {
  readonly name: string;
  /** A client of this API server, through a NodePort. */
  readonly kube: Kube;
  readonly #space: Workspace;

  private constructor(space: Workspace, name: string, kube: Kube) {
    this.name = name;
    this.kube = kube;
    this.#space = space;
  }

  static async create(space: Workspace, name: string, storage: Storage): Promise<ApiServerPods> {
    const { kube, nodeAddress } = space.rig;
    const folder = mkdtempSync(join(space.rig.folder, `${name}-`));
    const keys = Object.entries(writeKeys(folder, [])).map(([key, file]) => [
      key,
      readFileSync(file, 'utf8'),
    ]);
    const tls = await (await Authority.create(name)).issue(name, [nodeAddress]);
    const own = { ...tls, ...Object.fromEntries(keys) };
    await space.secret(`${name}-own`, own);
    const service = await kube.create(`${space.core}/services`, {
      metadata: { name },
      spec: { type: 'NodePort', selector: { app: name }, ports: [{ port: PORT }] },
    });
    await kube.create(deploymentsOf(space), deploymentOf(space, name, storage));
    writeFileSync(join(folder, 'ca.crt'), tls['ca.crt']);
    const config = writeKubeconfig(join(folder, 'admin.json'), {
      server: `https://${nodeAddress}:${service.spec.ports[0].nodePort}`,
      ca: join(folder, 'ca.crt'),
      token: own.tokens.split(',')[0],
    });
    return new ApiServerPods(space, name, new Kube(new Rest(openConnection(config))));
  }

  async restart(reason: string): Promise<void> {
    const spec = { template: { metadata: { annotations: { reason } } } };
    await this.#space.rig.kube.patch(`${deploymentsOf(this.#space)}/${this.name}`, { spec });
  }

  /** Waits until only a ready Pod of the newest template is left. Resolves with its identity. */
  async rolledOut(): Promise<string> {
    const space = this.#space;
    const look = async (): Promise<string> => {
      const { metadata, status } = await space.rig.kube.get(`${deploymentsOf(space)}/${this.name}`);
      const pods = await space.rig.kube.list(`${space.core}/pods?labelSelector=app%3D${this.name}`);
      const counts = [pods.length, status.replicas, status.updatedReplicas, status.readyReplicas];
      if (status.observedGeneration === metadata.generation && counts.every((each) => each === 1)) {
        await this.kube.get('/version');
        return `${pods[0].metadata.name}, ${pods[0].status.containerStatuses[0].restartCount} restarts`;
      }
      throw new Error(await space.kubectl('logs', `--selector=app=${this.name}`, '--tail=2'));
    };
    return await until(`the API server ${this.name} is rolled out`, () => slowly(look), STEP_MS);
  }

  async remove(): Promise<void> {
    await this.#space.rig.kube.delete(`${deploymentsOf(this.#space)}/${this.name}`);
  }
}

/** Each look starts kubectl, which would take a processor from the API servers. */
async function slowly<T>(look: () => Promise<T>): Promise<T> {
  return await look().catch(async (error: unknown) => {
    await delay(2_000);
    throw error;
  });
}

function deploymentsOf({ namespace }: Workspace): string {
  return `/apis/apps/v1/namespaces/${namespace}/deployments`;
}

function deploymentOf({ rig }: Workspace, name: string, storage: Storage): Json {
  const volumes = [
    { name: 'program', hostPath: { path: realpathSync(join(rig.assets, 'kube-apiserver')) } },
    { name: 'own', secret: { secretName: `${name}-own` } },
    ...storage.volumes,
  ];
  const container = {
    name: 'kube-apiserver',
    // For its dynamic loader.
    image: `${DEBIAN_ETCD.repository}:v${DEBIAN_ETCD.version}`,
    command: ['/program', ...FLAGS, '--advertise-address=$(POD_IP)', ...storage.flags],
    env: [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }],
    volumeMounts: volumes.map((each) => ({ name: each.name, mountPath: `/${each.name}` })),
    readinessProbe: {
      httpGet: { path: '/readyz', port: PORT, scheme: 'HTTPS' },
      periodSeconds: 2,
      timeoutSeconds: 10,
    },
  };
  const labels = { app: name };
  const spec = { terminationGracePeriodSeconds: 5, containers: [container], volumes };
  return {
    metadata: { name },
    spec: {
      selector: { matchLabels: labels },
      // Kamaji's default.
      strategy: { rollingUpdate: { maxSurge: '100%', maxUnavailable: 0 } },
      template: { metadata: { labels }, spec },
    },
  };
}
