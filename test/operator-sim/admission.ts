// The model of what a namespace does to a new Pod: a webhook changes it, a LimitRange completes and
// bounds it, and ResourceQuotas count it.
import type { Pod } from '../../operator/api/kube-objects.ts';
import { parseAmount, quantityOf } from '../../operator/api/quantity.ts';

/** By the name of a resource in a quota. Memory is in bytes, and CPU in millicores. */
export type Amounts = Readonly<Record<string, number>>;

export const WEBHOOKS = ['none', 'sidecar', 'native-sidecar', 'mirror', 'no-dry-run'] as const;

export interface Policies {
  /** The hard limits, by the name of the quota. */
  quotas: Readonly<Record<string, Amounts>>;
  /** For the memory of each container. */
  limitRange?: { readonly default: string; readonly max: string } | undefined;
  webhook?: (typeof WEBHOOKS)[number];
}

const PROXY = {
  name: 'proxy',
  image: 'proxy',
  resources: { requests: { cpu: '100m' }, limits: { memory: '64Mi' } },
};

/** The Pod as it is stored, or the refusal. `counted` are the Pods that the quotas know of. */
export function admitted(policies: Policies, given: Pod, counted: readonly Pod[]): Pod | string {
  const { limitRange, quotas } = policies;
  const pod = mutated(policies.webhook, given);
  const forbidden = `pods "${pod.metadata.name}" is forbidden`;
  for (const container of limitRange === undefined ? [] : pod.spec.containers) {
    const limits = { memory: limitRange.default, ...container.resources?.limits };
    container.resources = { ...container.resources, limits };
    if (parseAmount(limits.memory) <= parseAmount(limitRange.max)) continue;
    return `${forbidden}: maximum memory usage per Container is ${limitRange.max}, but limit is ${limits.memory}`;
  }
  const [requested, used] = [usageOf([pod]), usageOf(counted)];
  for (const [name, hard] of Object.entries(quotas)) {
    const over = Object.keys(hard)
      .filter((key) => used[key] + requested[key] > hard[key])
      .sort();
    if (over.length === 0) continue;
    const text = (amounts: Amounts): string =>
      over.map((key) => `${key}=${amountText(key, amounts[key])}`).join(',');
    return `${forbidden}: exceeded quota: ${name}, requested: ${text(requested)}, used: ${text(used)}, limited: ${text(hard)}`;
  }
  return pod;
}

/** A copy, changed as by a service mesh or a registry mirror. */
export function mutated(webhook: Policies['webhook'], given: Pod): Pod {
  const pod = structuredClone(given);
  const { spec, metadata } = pod;
  if (webhook === 'mirror') spec.containers[0].image = `mirror.test/${spec.containers[0].image}`;
  if (webhook === 'sidecar') {
    // Linkerd, and Istio if the program has to wait for the network, put their proxy first.
    spec.containers.unshift(structuredClone(PROXY));
    metadata.annotations = { ...metadata.annotations, 'mesh.test/injected': 'true' };
  }
  if (webhook === 'native-sidecar') {
    spec.initContainers = [{ ...PROXY, restartPolicy: 'Always' }, ...(spec.initContainers ?? [])];
  }
  return pod;
}

/** Pods that have ended do not count. Ours have no init container that is larger than etcd's. */
export function usageOf(pods: readonly Pod[]): Amounts {
  const live = pods.filter(({ status }) => !['Failed', 'Succeeded'].includes(status?.phase));
  const containers = live.flatMap(({ spec }) => [
    ...spec.containers,
    ...(spec.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === 'Always'),
  ]);
  const sum = (kind: string, name: string): number =>
    containers.reduce(
      (all, { resources }) => all + parseAmount(resources?.[kind]?.[name] ?? '0'),
      0,
    );
  return {
    pods: live.length,
    'limits.memory': sum('limits', 'memory'),
    'requests.cpu': Math.round(1000 * sum('requests', 'cpu')),
  };
}

export function amountText(resource: string, amount: number): string {
  if (resource !== 'requests.cpu') return quantityOf(amount);
  return amount % 1000 === 0 ? String(amount / 1000) : `${amount}m`;
}
