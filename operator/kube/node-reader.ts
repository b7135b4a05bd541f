// Reads the Nodes that members run on, by name. There is no informer: a large Kubernetes cluster
// has thousands of constantly changing Nodes, and the operator may lack permission to read them. In
// that case it relies on the Pods alone.
import type { Pod } from '../api/kube-objects.ts';
import type { ObservedNode } from '../model/observed.ts';
import { listAt, recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { NODE_AGE_MS, NODE_DEADLINE_MS, NODES_KNOWN_MAX, SUSPECT_NODE_AGE_MS } from './limits.ts';

const LABEL_ZONE = 'topology.kubernetes.io/zone';

interface Known {
  /** On the monotonic clock. */
  readonly readAtMs: number;
  /** Undefined when it does not exist or may not be read. */
  readonly node: ObservedNode | undefined;
  readonly isForbidden: boolean;
}

export class NodeReader {
  readonly #api: KubeApi;
  /** In the order in which they were read. */
  readonly #known: Map<string, Known> = new Map();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** The Nodes of these Pods by name. Never fails: one that cannot be read is left out. */
  async observe(
    pods: readonly Pod[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, ObservedNode>> {
    const within = AbortSignal.any([signal, AbortSignal.timeout(NODE_DEADLINE_MS)]);
    const found = new Map<string, ObservedNode>();
    const names = new Set(pods.flatMap(({ spec }) => spec.nodeName ?? []));
    await Promise.all(
      [...names].map(async (name) => {
        const isSuspect = pods.some(({ spec, status }) => spec.nodeName === name && !status?.ready);
        const node = await this.#look(name, isSuspect, within);
        if (node !== undefined) found.set(name, node);
      }),
    );
    return found;
  }

  async #look(
    name: string,
    isSuspect: boolean,
    signal: AbortSignal,
  ): Promise<ObservedNode | undefined> {
    const known = this.#known.get(name);
    const isUrgent = (isSuspect || known?.node?.isReady === false) && known?.isForbidden !== true;
    const ageMs = isUrgent ? SUSPECT_NODE_AGE_MS : NODE_AGE_MS;
    if (known !== undefined && performance.now() - known.readAtMs < ageMs) return known.node;
    try {
      const raw = await this.#api.get({ apiVersion: 'v1', plural: 'nodes', name }, signal);
      return this.#remember(name, decodeNode(raw), false);
    } catch (error) {
      if (!(error instanceof KubeError && error.isFinal)) return known?.node;
      return this.#remember(name, undefined, !error.isNotFound);
    }
  }

  #remember(
    name: string,
    node: ObservedNode | undefined,
    isForbidden: boolean,
  ): ObservedNode | undefined {
    this.#known.delete(name);
    this.#known.set(name, { readAtMs: performance.now(), node, isForbidden });
    const [oldest] = this.#known.keys();
    if (this.#known.size > NODES_KNOWN_MAX && oldest !== undefined) this.#known.delete(oldest);
    return node;
  }
}

function decodeNode(raw: unknown): ObservedNode {
  const zone = textAt(recordAt(raw, 'metadata', 'labels'), LABEL_ZONE);
  const ready = listAt(recordAt(raw, 'status'), 'conditions').find(({ type }) => type === 'Ready');
  return { isReady: ready?.['status'] === 'True', ...(zone === undefined ? {} : { zone }) };
}
