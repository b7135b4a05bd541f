// Detects the one refusal of a new Pod that deleting the old one fixes: a quota too small for both.
// The API server reports its counts, as in "exceeded quota: all, requested: pods=1, used: pods=3,
// limited: pods=3", and the old Pod's usage is subtracted from them.
import type { Pod } from '../../api/kube-objects.ts';
import { parseQuantity } from '../../api/quantity.ts';

const EXCEEDED =
  /exceeded quota: [^,\s]+, requested: (?<requested>\S+), used: (?<used>\S+), limited: (?<limited>\S+)/;

/** Whether the successor of `pod` fits the quota that refused it, once `pod` is gone. */
export function fitsInstead(refusal: string, pod: Pod): boolean {
  const { requested, used, limited } = EXCEEDED.exec(refusal)?.groups ?? {};
  if (requested === undefined || used === undefined || limited === undefined) return false;
  const [inUse, most] = [amountsOf(used), amountsOf(limited)];
  return [...amountsOf(requested)].every(([resource, amount]) => {
    const rest = (inUse.get(resource) ?? 0) - usageOf(pod, resource);
    return rest + amount <= (most.get(resource) ?? 0);
  });
}

/** "pods=1,requests.memory=2Gi" */
function amountsOf(text: string): ReadonlyMap<string, number> {
  return new Map(
    text.split(',').map((pair) => {
      const [resource = '', amount = ''] = pair.split('=');
      return [resource, amountOf(amount)];
    }),
  );
}

/** CPU amounts may be in millicores: "500m". */
function amountOf(text: string): number {
  if (text.endsWith('m')) return Number(text.slice(0, -1)) / 1000;
  return parseQuantity(text) ?? (Number(text) || 0);
}

function usageOf({ spec }: Pod, resource: string): number {
  if (resource === 'pods' || resource === 'count/pods') return 1;
  const kind = resource.startsWith('limits.') ? 'limits' : 'requests';
  const name = resource.replace(/^(?:limits|requests)\./, '');
  let sum = 0;
  for (const { resources } of spec.containers) {
    const amounts = isRecord(resources) ? resources[kind] : undefined;
    const amount = isRecord(amounts) ? amounts[name] : undefined;
    if (typeof amount === 'string' || typeof amount === 'number') sum += amountOf(String(amount));
  }
  return sum;
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}
