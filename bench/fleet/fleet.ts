// A fleet of EtcdClusters in a real API server, with stand-ins for the kubelet and the members.
// Each cluster has three members, certificates from the operator and a namespace of its own.

import { EtcdClient } from '../../client/client.ts';
import { must } from '../../lib/base/assert.ts';
import { findCondition } from '../../operator/api/conditions.ts';
import { API_VERSION, type EtcdCluster } from '../../operator/api/etcd-cluster.ts';
import type { Pod } from '../../operator/api/kube-objects.ts';
import { peerUrl } from '../../operator/api/names.ts';
import { tlsSecretNames } from '../../operator/api/tls.ts';
import { openConnection } from '../../operator/kube/connection.ts';
import { recordAt } from '../../operator/kube/decode.ts';
import { Informer } from '../../operator/kube/informer.ts';
import { KubeApi } from '../../operator/kube/kube-api.ts';
import { ObjectCache } from '../../operator/kube/object-cache.ts';
import { Outage } from '../../operator/kube/outage.ts';
import { type KubeObject, RESOURCES, type Resource } from '../../operator/kube/resource.ts';
import { Rest } from '../../operator/kube/rest.ts';
import { kubernetesAssets } from '../../test/kubernetes/assets.ts';
import {
  type ControlPlane,
  startApiServer,
  startStorage,
} from '../../test/kubernetes/control-plane.ts';
import { installDefinitions, installRights } from '../../test/kubernetes/install.ts';
import { Kube } from '../../test/kubernetes/kube.ts';
import { stopRunning } from '../../test/kubernetes/processes.ts';
import { freePort } from '../../test/support/free-ports.ts';
import { retried, until } from '../../test/support/until.ts';
import { copyCluster, readCluster } from './copies.ts';
import { StandInMembers } from './stand-in-members.ts';

const MEMBERS = 3;
/** Tenants arrive over time. All at once would measure the API server. */
const FOUNDED_AT_ONCE = 50;
const COPIED_AT_ONCE = 8;
const FOUNDING_MS_MAX = 180_000;

const SPEC = {
  replicas: MEMBERS,
  storage: { size: '1Gi' },
  tls: { client: { auto: true }, peer: { auto: true } },
  // The stand-ins for members have no users.
  auth: { enabled: false },
  options: { autoCompactionMode: 'periodic', autoCompactionRetention: '0' },
};

/** Starts a control plane with no clusters and no operator. Ends all processes afterwards. */
export async function withFleet(
  folder: string,
  use: (fleet: Fleet) => Promise<void>,
): Promise<void> {
  let fleet: Fleet | undefined;
  try {
    const port = await freePort();
    startStorage(folder, port, await freePort());
    const store = `http://127.0.0.1:${port}`;
    const plane = await startApiServer(await kubernetesAssets(), folder, [
      `--etcd-servers=${store}`,
    ]);
    fleet = new Fleet(plane, store);
    await fleet.open();
    await use(fleet);
  } finally {
    fleet?.close();
    await stopRunning();
  }
}

export class Fleet {
  readonly plane: ControlPlane;
  /** Where all members listen. Their port is fixed, so each process takes an address of its own. */
  readonly address: string =
    `127.${128 + (process.pid >> 16)}.${(process.pid >> 8) & 255}.${process.pid & 255}`;
  readonly members: StandInMembers;
  /** The clusters that have lacked the condition Ready since this set was cleared. */
  readonly doubted: Set<string> = new Set();
  readonly #ready: Set<string> = new Set();
  readonly #clusters: Map<string, EtcdCluster> = new Map();
  readonly #kube: Kube;
  readonly #store: EtcdClient;
  readonly #closing: AbortController = new AbortController();
  #size = 0;

  constructor(plane: ControlPlane, store: string) {
    this.#store = new EtcdClient({ endpoints: [store], requestTimeoutMs: FOUNDING_MS_MAX });
    this.plane = plane;
    this.#kube = new Kube(new Rest(openConnection(plane.kubeconfig)));
    this.members = new StandInMembers(async (name) => {
      const path = `/api/v1/namespaces/${name}/secrets/${tlsSecretNames(name).server}`;
      return recordAt(await this.#kube.get(path), 'data');
    });
  }

  get size(): number {
    return this.#size;
  }

  async open(): Promise<void> {
    await installDefinitions(this.#kube);
    await installRights(this.#kube);
    await this.members.listen(this.address);
    this.#follow(RESOURCES.Pod, (pod) => void this.#run(pod));
    this.#follow(RESOURCES.EtcdCluster, (cluster) => {
      const { name } = cluster.metadata;
      this.#clusters.set(name, cluster);
      if (findCondition(cluster.status?.conditions, 'Ready')?.status === 'True') {
        this.#ready.add(name);
      } else {
        this.#ready.delete(name);
        this.doubted.add(name);
      }
    });
  }

  close(): void {
    this.#closing.abort();
    this.members.close();
    this.#store.close();
  }

  /** Creates clusters until there are `size`, and waits until an operator has made them Ready. */
  async grow(size: number): Promise<void> {
    for (; this.#size < size; this.#size++) {
      const hasRoom = (): boolean => this.#size - this.#ready.size < FOUNDED_AT_ONCE;
      await until('clusters become Ready', hasRoom, FOUNDING_MS_MAX);
      const metadata = { name: clusterName(this.#size) };
      await this.#kube.create('/api/v1/namespaces', { metadata });
      await this.#kube.create(`/apis/${API_VERSION}/namespaces/${metadata.name}/etcdclusters`, {
        ...{ apiVersion: API_VERSION, kind: 'EtcdCluster', metadata, spec: SPEC },
      });
    }
    await this.whenReady();
  }

  /** Copies the first cluster until there are `size`. No operator may run meanwhile. */
  async multiply(size: number): Promise<void> {
    const first = must(this.#clusters.get(clusterName(0)), 'a cluster was founded');
    const stored = await readCluster(this.#kube, clusterName(0));
    const { leader, members = [] } = first.status ?? {};
    const names = new Set([leader ?? '', ...members.map(({ name }) => name)]);
    const copy = async (): Promise<void> => {
      const cluster = clusterName(this.#size++);
      const urls = [...names].map((name) => {
        const member = name.replace(clusterName(0), cluster);
        return peerUrl({ cluster, namespace: cluster, member, encrypted: ['peer'] });
      });
      this.members.adopt(cluster, urls);
      const objects = [...(await copyCluster(stored, first, cluster))];
      await Promise.all(objects.map(([key, one]) => this.#store.kv.put(key, JSON.stringify(one))));
    };
    const lanes = Array.from({ length: COPIED_AT_ONCE }, async () => {
      while (this.#size < size) await copy();
    });
    await Promise.all(lanes);
    await this.whenReady();
  }

  async whenReady(): Promise<void> {
    await until('all clusters are Ready', () => this.#ready.size === this.#size, FOUNDING_MS_MAX);
  }

  /** The members that the status of a cluster calls unhealthy. */
  unhealthyOf(cluster: string): readonly string[] {
    const members = this.#clusters.get(cluster)?.status?.members ?? [];
    return members.filter(({ healthy }) => !healthy).map(({ name }) => name);
  }

  #follow<T extends KubeObject>(resource: Resource<T>, onChange: (object: T) => void): void {
    const [api, cache] = [new KubeApi(this.#kube.rest), new ObjectCache<T>(() => undefined)];
    const options = { api, resource, selection: {}, cache, outage: new Outage(), onChange };
    void new Informer({ ...options, log: () => {} }).run(this.#closing.signal);
  }

  async #run({ metadata, status }: Pod): Promise<void> {
    if (status?.phase !== 'Pending') return;
    const state = { running: { startedAt: new Date().toISOString() } };
    const running = {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: 'True' }],
      containerStatuses: [{ name: 'etcd', ready: true, started: true, restartCount: 0, state }],
    };
    const path = `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}/status`;
    const start = (): Promise<unknown> => this.#kube.patch(path, { status: running });
    // A Pod that stays Pending fails the wait for its cluster.
    await retried('a Pod starts', start).catch(() => undefined);
  }
}

export function clusterName(index: number): string {
  return `tenant-${index}`;
}
