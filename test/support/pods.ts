// Values shaped like the Pods of a real cluster, of about 12 KB. The Pods of one workload share a
// template, and each has its own name, UID, node, addresses, times and container IDs.

import { Prng } from '../../lib/base/prng.ts';

const WORKLOADS = 2000;
const NAMESPACES = 500;
/** Stands for as many characters that differ between Pods and between updates. */
const OWN = '~';

interface Template {
  readonly bytes: Buffer;
  /** Alternating start and end of what is each Pod's own. */
  readonly holes: readonly number[];
}

export class Pods {
  readonly #random: Prng;
  readonly #templates: Template[] = [];
  readonly #noise: Buffer;

  constructor(seed: number = 1) {
    this.#random = new Prng(seed);
    this.#noise = Buffer.from(this.#hex(4 << 20));
  }

  key(pod: number): string {
    return `/registry/pods/team-${pod % NAMESPACES}/app-${pod % WORKLOADS}-${pod}`;
  }

  /** Every call returns another state of the Pod. */
  value(pod: number): Buffer {
    this.#templates[pod % WORKLOADS] ??= this.#template(pod % WORKLOADS);
    const { bytes, holes } = this.#templates[pod % WORKLOADS] as Template;
    const value = Buffer.from(bytes);
    let from = this.#random.below(this.#noise.length - bytes.length);
    for (let i = 0; i < holes.length; i += 2) {
      const [start = 0, end = 0] = [holes[i], holes[i + 1]];
      from += this.#noise.copy(value, start, from, from + end - start);
    }
    return value;
  }

  #hex(length: number): string {
    const words = Array.from({ length: Math.ceil(length / 8) }, () =>
      (this.#random.next() >>> 0).toString(16).padStart(8, '0'),
    );
    return words.join('').slice(0, length);
  }

  #template(workload: number): Template {
    const volumes = ['config', 'secrets', 'cache', 'kube-api-access'].map(
      (name) => `${name}-${this.#hex(5)}`,
    );
    const containers = ['app', 'proxy', 'logs'].map((name) => this.#container(name, volumes));
    const spec = {
      containers,
      volumes: volumes.map((name) => ({ name, configMap: { name, defaultMode: 420 } })),
      tolerations: ['not-ready', 'unreachable'].map((state) => ({
        key: `node.kubernetes.io/${state}`,
        operator: 'Exists',
        effect: 'NoExecute',
        tolerationSeconds: 300,
      })),
      nodeName: `node-${own(8)}`,
    };
    const status = statusOf(containers);
    const name = `app-${workload}-${this.#hex(10)}`;
    const metadata = {
      name: `${name}-${own(5)}`,
      uid: own(36),
      labels: { 'app.kubernetes.io/name': name, 'pod-template-hash': this.#hex(10) },
      annotations: { 'checksum/config': this.#hex(64) },
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name, uid: this.#hex(36) }],
      managedFields: [
        { manager: 'kube-controller-manager', time: own(10), fieldsV1: fieldsOf({ spec }) },
        { manager: 'kubelet', time: own(10), fieldsV1: fieldsOf({ status }) },
      ],
    };
    const text = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata, spec, status });
    const holes = [...text.matchAll(/~+/g)].flatMap(({ index, 0: run }) => [
      index,
      index + run.length,
    ]);
    return { bytes: Buffer.from(text), holes };
  }

  #container(name: string, volumes: readonly string[]): { name: string; image: string } {
    const more = {
      env: Array.from({ length: 11 }, () => ({
        name: `SETTING_${this.#hex(8).toUpperCase()}`,
        value: this.#hex(18),
      })),
      resources: { requests: { cpu: '100m', memory: '128Mi' }, limits: { memory: '512Mi' } },
      volumeMounts: volumes.map((volume) => ({ name: volume, mountPath: `/var/run/${volume}` })),
      readinessProbe: { httpGet: { path: '/ready', port: 8080 }, periodSeconds: 10 },
      terminationMessagePath: '/dev/termination-log',
      imagePullPolicy: 'IfNotPresent',
    };
    return { name, image: `example.org/${name}-${this.#hex(6)}@sha256:${this.#hex(64)}`, ...more };
  }
}

function own(length: number): string {
  return OWN.repeat(length);
}

function statusOf(containers: readonly { name: string; image: string }[]): object {
  return {
    phase: 'Running',
    podIP: own(8),
    hostIP: own(8),
    conditions: ['Initialized', 'Ready', 'ContainersReady', 'PodScheduled'].map((type) => ({
      type,
      status: 'True',
      lastTransitionTime: own(10),
    })),
    containerStatuses: containers.map(({ name, image }) => ({
      ...{ name, image, imageID: image, ready: true, restartCount: 0 },
      state: { running: { startedAt: own(10) } },
      containerID: `containerd://${own(64)}`,
    })),
  };
}

/** The set of fields that server-side apply records for a manager. */
function fieldsOf(value: unknown): object {
  if (typeof value !== 'object' || value === null) return {};
  const entries = Array.isArray(value)
    ? value.map((item) => [`k:${JSON.stringify({ name: item.name ?? item.type })}`, item])
    : Object.entries(value).map(([name, field]) => [`f:${name}`, field]);
  return Object.fromEntries([['.', {}], ...entries.map(([key, field]) => [key, fieldsOf(field)])]);
}
