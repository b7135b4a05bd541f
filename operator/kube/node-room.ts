// Tells whether a node has room for a Pod, by adding up requests as the scheduler does (PodRequests
// in k8s.io/component-helpers/resource). A node whose Pods cannot be read has none.
import type { Pod } from '../api/kube-objects.ts';
import { parseAmount } from '../api/quantity.ts';
import type { ObservedNode } from '../model/observed.ts';
import { type Json, listAt, recordAt, textAt } from './decode.ts';
import type { KubeApi } from './kube-api.ts';
import { NODE_PODS_MAX, SUSPECT_NODE_AGE_MS } from './limits.ts';

/** By resource, in whole thousandths, so that sums of CPUs are exact. */
type Amounts = ReadonlyMap<string, number>;

interface Reading {
  /** On the monotonic clock. */
  readonly readAtMs: number;
  readonly used: Promise<Amounts | undefined>;
}

export class NodeRoom {
  readonly #api: KubeApi;
  /** Recent readings by node, shared by all clusters. */
  readonly #readings: Map<string, Reading> = new Map();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  /** True if each of the Pods, taken alone, fits on the node. Never fails. */
  async fits(
    pods: readonly Pod[],
    name: string,
    node: ObservedNode,
    signal: AbortSignal,
  ): Promise<boolean> {
    const used = await this.#used(name, signal);
    if (used === undefined) return false;
    const allocatable = amountsOf(node.allocatable ?? {});
    const isLeft = ([resource, amount]: readonly [string, number]): boolean =>
      amount === 0 || amount + (used.get(resource) ?? 0) <= (allocatable.get(resource) ?? 0);
    return pods.every((pod) => [...requestsOf(pod)].every(isLeft));
  }

  #used(name: string, signal: AbortSignal): Reading['used'] {
    const nowMs = performance.now();
    for (const [each, { readAtMs }] of this.#readings) {
      if (nowMs - readAtMs >= SUSPECT_NODE_AGE_MS) this.#readings.delete(each);
    }
    const known = this.#readings.get(name);
    if (known !== undefined) return known.used;
    const fieldSelector = `spec.nodeName=${name},status.phase!=Succeeded,status.phase!=Failed`;
    // Version 0 is served from the API server's cache, which has an index by node.
    const query = { limit: NODE_PODS_MAX, fieldSelector, resourceVersion: '0' } as const;
    const used = this.#api
      .firstPage({ apiVersion: 'v1', plural: 'pods' }, query, signal)
      .then(usedBy, () => undefined);
    this.#readings.set(name, { readAtMs: nowMs, used });
    return used;
  }
}

function usedBy(page: unknown): Amounts | undefined {
  if (textAt(recordAt(page, 'metadata'), 'continue')) return undefined;
  return sum(...listAt(recordAt(page), 'items').map(requestsOf));
}

function requestsOf(pod: unknown): Amounts {
  const [spec, status] = [recordAt(pod, 'spec'), recordAt(pod, 'status')];
  const states = [
    ...listAt(status, 'containerStatuses'),
    ...listAt(status, 'initContainerStatuses'),
  ];
  const isInfeasible = listAt(status, 'conditions').some(
    ({ type, reason }) => type === 'PodResizePending' && reason === 'Infeasible',
  );
  // During a resize in place the larger size counts, unless the kubelet has refused the new one.
  const resized = (wanted: unknown, state: unknown): Amounts => {
    const held = max(ownRequests(state), amountsOf(recordAt(state, 'allocatedResources')));
    return isInfeasible && held.size > 0 ? held : max(ownRequests(wanted), held);
  };
  const sizeOf = (container: Json): Amounts => {
    const state = states.find(({ name }) => name === container['name']);
    return resized(container, state);
  };
  let sidecars = sum();
  let peak = sum();
  // An init container runs beside the sidecars that precede it.
  for (const container of listAt(spec, 'initContainers')) {
    const running = sum(sidecars, sizeOf(container));
    if (container['restartPolicy'] === 'Always') sidecars = running;
    peak = max(peak, running);
  }
  const steady = sum(sidecars, ...listAt(spec, 'containers').map(sizeOf));
  // Requests of the whole Pod replace those of its containers, and are never smaller.
  const whole = max(peak, steady, resized(spec, status));
  return sum(whole, amountsOf(recordAt(spec, 'overhead')), amountsOf({ pods: 1 }));
}

function ownRequests(owner: unknown): Amounts {
  return amountsOf(recordAt(owner, 'resources', 'requests'));
}

function amountsOf(quantities: Json): Amounts {
  return new Map(
    Object.entries(quantities).map(([resource, quantity]) => [
      resource,
      Math.round(parseAmount(String(quantity)) * 1000),
    ]),
  );
}

function sum(...all: readonly Amounts[]): Amounts {
  return combine(all, (a, b) => a + b);
}

function max(...all: readonly Amounts[]): Amounts {
  return combine(all, Math.max);
}

function combine(all: readonly Amounts[], by: (a: number, b: number) => number): Amounts {
  const result = new Map<string, number>();
  for (const [resource, amount] of all.flatMap((each) => [...each])) {
    result.set(resource, by(result.get(resource) ?? 0, amount));
  }
  return result;
}
