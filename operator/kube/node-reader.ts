// Reads the Nodes that members run on, by name. There is no informer: a large Kubernetes cluster
// has thousands of constantly changing Nodes, and the operator may lack permission to read them. In
// that case it relies on the Pods alone. While a voter is down, or a roll meets a tainted node, it
// also lists one page of Nodes, which shows whether one is free, and node-room.ts examines a few.
import { findCondition } from '../api/conditions.ts';
import type { PassedOn, Pod } from '../api/kube-objects.ts';
import type { ObservedNode, ObservedObjects } from '../model/observed.ts';
import { listAt, recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { KubeError } from './kube-error.ts';
import { SUSPECT_NODE_AGE_MS } from './limits.ts';
import { NodeRoom } from './node-room.ts';

/** Zones do not change, and a Node whose Pods are ready is alive. */
const NODE_AGE_MS = 300_000;
/** A round does without its Nodes rather than wait for them. */
const NODE_DEADLINE_MS = 5_000;
/** Nodes that are searched for a free one. Each takes about 20 kB. */
const NODES_LISTED_MAX = 100;
/** Nodes whose Pods are read to find room for a member. Each takes about 1 MB. */
export const NODES_EXAMINED_MAX = 5;
/** Kubernetes supports 5,000 Nodes. */
const NODES_KNOWN_MAX = 5_000;

const LABEL_ZONE = 'topology.kubernetes.io/zone';

interface Known {
  /** On the monotonic clock. */
  readonly readAtMs: number;
  /** Undefined when it does not exist or may not be read. */
  readonly node: ObservedNode | undefined;
  readonly isForbidden: boolean;
}

type Nodes = Pick<ObservedObjects, 'nodes' | 'unreadNodes' | 'listedNodes'>;

export class NodeReader {
  readonly #api: KubeApi;
  readonly #room: NodeRoom;
  /** In the order in which they were read. */
  readonly #known: Map<string, Known> = new Map();
  /** The latest list of Nodes, shared by all clusters. */
  #listing: { readonly readAtMs: number; readonly found: Promise<Nodes> } | undefined;

  constructor(api: KubeApi) {
    this.#api = api;
    this.#room = new NodeRoom(api);
  }

  /** Returns the members' Nodes. Never fails: a Node that cannot be read is left out. */
  async observe(
    { cluster, members, pods }: Pick<ObservedObjects, 'cluster' | 'members' | 'pods'>,
    signal: AbortSignal,
  ): Promise<Nodes> {
    const within = AbortSignal.any([signal, AbortSignal.timeout(NODE_DEADLINE_MS)]);
    const isConverged =
      cluster.status?.observedGeneration === cluster.metadata.generation &&
      findCondition(cluster.status?.conditions, 'Progressing')?.reason === 'Converged' &&
      pods.every(({ status }) => status?.ready);
    const names = new Set([
      ...pods.flatMap(({ spec }) => spec.nodeName ?? []),
      ...members.flatMap(({ status }) => status?.nodeName ?? []),
    ]);
    const found = new Map<string, ObservedNode>();
    await Promise.all(
      [...names].map(async (name) => {
        const node = await this.#look(name, !isConverged, within);
        if (node !== undefined) found.set(name, node);
      }),
    );
    const isPlaceSought =
      pods.some(({ status }) => status?.unschedulable) ||
      (!isConverged && pods.some((pod) => hasNewTaint(pod, found))) ||
      [...found.values()].some(({ isReady }) => !isReady);
    const listed = isPlaceSought && found.size > 0 ? await this.#list(within) : {};
    const unreadNodes = [...names].filter((name) => !this.#known.has(name));
    const nodes = new Map([...(listed.nodes ?? []), ...found]);
    await Promise.all(
      nodesToExamine(nodes, pods, names).map(async ([name, node]) => {
        const hasRoom = await this.#room.fits(waitingForRoom(pods), name, node, within);
        nodes.set(name, { ...node, mayBeFull: !hasRoom });
      }),
    );
    return { ...listed, unreadNodes, nodes };
  }

  #list(signal: AbortSignal): Promise<Nodes> {
    const last = this.#listing;
    const readAtMs = performance.now();
    if (last !== undefined && readAtMs - last.readAtMs < SUSPECT_NODE_AGE_MS) return last.found;
    const query = { limit: NODES_LISTED_MAX, fieldSelector: 'spec.unschedulable=false' };
    const found = this.#api
      .firstPage({ apiVersion: 'v1', plural: 'nodes' }, query, signal)
      .then(decodePage, (error: unknown) =>
        error instanceof KubeError && error.isFinal ? {} : (last?.found ?? {}),
      );
    this.#listing = { readAtMs, found };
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

/**
 * The nodes whose room matters most: open ones without a member, first those in the zones with the
 * fewest members. This only saves requests: the planner decides which nodes admit the Pod.
 */
export function nodesToExamine(
  nodes: ReadonlyMap<string, ObservedNode>,
  pods: readonly Pod[],
  taken: ReadonlySet<string>,
): readonly (readonly [string, ObservedNode])[] {
  const [pod] = waitingForRoom(pods);
  if (pod === undefined) return [];
  const zones = pods.flatMap(({ spec }) => nodes.get(spec.nodeName ?? '')?.zone ?? []);
  const membersNear = ({ zone }: ObservedNode): number =>
    zones.filter((each) => each === zone).length;
  const isOpen = ({ isReady, labels, taints = [] }: ObservedNode): boolean =>
    isReady &&
    taints.every((taint) => taint['effect'] === 'PreferNoSchedule' || toleratesKey(pod, taint)) &&
    Object.entries(pod.spec.nodeSelector ?? {}).every(([key, value]) => labels?.[key] === value);
  return [...nodes]
    .filter(([name, node]) => !taken.has(name) && isOpen(node))
    .sort(([, a], [, b]) => membersNear(a) - membersNear(b))
    .slice(0, NODES_EXAMINED_MAX);
}

/** The unschedulable Pods for which the scheduler counts full nodes. */
function waitingForRoom(pods: readonly Pod[]): readonly Pod[] {
  return pods.filter(
    ({ status }) =>
      status?.unschedulable && /Insufficient |Too many pods/.test(status.problem ?? ''),
  );
}

function toleratesKey({ spec }: Pod, taint: PassedOn): boolean {
  return spec.tolerations?.some(({ key }) => key === taint['key']) === true;
}

/** True if the Pod's node has a taint whose key the Pod does not tolerate. */
function hasNewTaint(pod: Pod, nodes: ReadonlyMap<string, ObservedNode>): boolean {
  const { taints = [] } = nodes.get(pod.spec.nodeName ?? '') ?? {};
  return taints.some((taint) => !toleratesKey(pod, taint));
}

function decodePage(page: unknown): Nodes {
  const nodes = listAt(recordAt(page), 'items').map(
    (item) => [textAt(recordAt(item, 'metadata'), 'name') ?? '', decodeNode(item)] as const,
  );
  const hasMore = Boolean(textAt(recordAt(page, 'metadata'), 'continue'));
  return { nodes: new Map(nodes), listedNodes: hasMore ? 'some' : 'all' };
}

function decodeNode(raw: unknown): ObservedNode {
  const [labels, spec] = [recordAt(raw, 'metadata', 'labels'), recordAt(raw, 'spec')];
  const zone = textAt(labels, LABEL_ZONE);
  const ready = listAt(recordAt(raw, 'status'), 'conditions').find(({ type }) => type === 'Ready');
  const isReady = ready?.['status'] === 'True';
  return {
    isReady,
    notReadySince: isReady ? undefined : textAt(ready ?? {}, 'lastTransitionTime'),
    isCordoned: spec['unschedulable'] === true,
    labels: Object.fromEntries(Object.entries(labels).map(([key, value]) => [key, String(value)])),
    taints: listAt(spec, 'taints'),
    allocatable: recordAt(raw, 'status', 'allocatable'),
    mayBeFull: true,
    ...(zone === undefined ? {} : { zone }),
  };
}
