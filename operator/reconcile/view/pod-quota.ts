// Predicts from the refusal of a ResourceQuota whether another Pod would fit. The API server
// reports its counts, as in "exceeded quota: all, requested: pods=1, used: pods=3, limited:
// pods=3". It names only the first quota that is exceeded, so a prediction can be wrong.
import type { PassedOn, Pod } from '../../api/kube-objects.ts';
import { recordOf } from '../../api/pod-rules.ts';
import { parseAmount } from '../../api/quantity.ts';

const EXCEEDED =
  /exceeded quota: (?<name>[^,\s]+), requested: (?<requested>\S+), used: (?<used>\S+), limited: (?<limited>\S+)/;

/** The name of the ResourceQuota that is exceeded; undefined for any other refusal. */
export function exceededQuota(refusal: string): string | undefined {
  return EXCEEDED.exec(refusal)?.groups?.['name'];
}

/** The refusal without the name of its Pod, if a quota is the cause. */
export function quotaCounts(refusal: string): string | undefined {
  return EXCEEDED.exec(refusal)?.[0];
}

/** Whether the refused Pod fits the quota once `pod` is gone. */
export function fitsInstead(refusal: string, pod: Pod): boolean {
  return fits(refusal, (resource, requested) => requested - usageOf(pod, resource));
}

/** Whether the quota has room for `pod` beside all that it counts now. */
export function fitsBeside(refusal: string, pod: Pod): boolean {
  return fits(refusal, (resource) => usageOf(pod, resource));
}

function fits(refusal: string, added: (resource: string, requested: number) => number): boolean {
  const { requested, used, limited } = EXCEEDED.exec(refusal)?.groups ?? {};
  if (requested === undefined || used === undefined || limited === undefined) return false;
  const [inUse, most] = [amountsOf(used), amountsOf(limited)];
  return [...amountsOf(requested)].every(
    ([resource, amount]) =>
      (inUse.get(resource) ?? 0) + added(resource, amount) <= (most.get(resource) ?? 0),
  );
}

/** "pods=1,requests.memory=2Gi" */
function amountsOf(text: string): ReadonlyMap<string, number> {
  return new Map(
    text.split(',').map((pair) => {
      const [resource = '', amount] = pair.split('=');
      return [resource, thousandthsOf(amount)];
    }),
  );
}

/** Parses a quantity into whole thousandths, so that three times 100m is exactly 300m. */
function thousandthsOf(amount: unknown): number {
  return Math.round(parseAmount(String(amount ?? 0)) * 1000);
}

/**
 * As Kubernetes counts a Pod: the larger of its running containers and its largest init container,
 * plus the overhead of its RuntimeClass. An init container that restarts keeps running.
 */
function usageOf({ spec }: Pod, resource: string): number {
  if (resource === 'pods' || resource === 'count/pods') return thousandthsOf(1);
  const kind = resource.startsWith('limits.') ? 'limits' : 'requests';
  const name = resource.replace(/^(?:limits|requests)\./, '');
  const amountIn = (resources: unknown): number => {
    const given: PassedOn = recordOf(resources);
    return thousandthsOf(recordOf(given[kind])[name] ?? recordOf(given['limits'])[name]);
  };
  let [running, starting] = [0, 0];
  for (const { resources, restartPolicy } of spec.initContainers ?? []) {
    starting = Math.max(starting, running + amountIn(resources));
    if (restartPolicy === 'Always') running += amountIn(resources);
  }
  for (const { resources } of spec.containers) running += amountIn(resources);
  return Math.max(running, starting) + thousandthsOf(spec.overhead?.[name]);
}
