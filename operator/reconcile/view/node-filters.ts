// Evaluates those filters of the scheduler that need only a Node and a Pod: cordons, taints, node
// selectors and node affinity. Whether a node has room also depends on its other Pods.

import type { PassedOn, Pod } from '../../api/kube-objects.ts';
import type { StringMap } from '../../api/meta.ts';
import { recordOf, recordsOf } from '../../api/pod-rules.ts';
import type { ObservedNode } from '../../model/observed.ts';

export const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

const CORDON: PassedOn = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

/** What the tolerations Lt and Gt can compare. */
const INTEGER = /^(?:0|-?[1-9]\d*)$/;

/** How a node keeps new Pods out. Autoscalers drain by taint in place of a cordon. */
export type Closure = 'cordoned' | 'tainted';

/** Taints that Kubernetes gives to a node that is down. They are no sign of a maintenance. */
const FAILURE_TAINTS: readonly unknown[] = [
  'node.kubernetes.io/not-ready',
  'node.kubernetes.io/unreachable',
  'node.kubernetes.io/out-of-service',
  'node.cloudprovider.kubernetes.io/shutdown',
];

export function closureOf(
  node: ObservedNode,
  tolerations: readonly PassedOn[] = [],
): Closure | undefined {
  const repels = (taint: PassedOn): boolean =>
    taint['effect'] !== 'PreferNoSchedule' && !tolerations.some((each) => tolerates(each, taint));
  if (node.isCordoned === true && repels(CORDON)) return 'cordoned';
  const taints = node.taints?.filter(({ key }) => node.isReady || !FAILURE_TAINTS.includes(key));
  return taints?.some(repels) ? 'tainted' : undefined;
}

/** True if the node would take the Pod, given room and a volume. */
export function admits(name: string, node: ObservedNode, { spec }: Pod): boolean {
  const terms = recordsOf(
    recordOf(recordOf(spec.affinity?.['nodeAffinity'])[REQUIRED])['nodeSelectorTerms'],
  );
  const matches = ({ matchExpressions, matchFields }: PassedOn): boolean =>
    selects({ matchExpressions }, node.labels) &&
    selects({ matchExpressions: matchFields }, { 'metadata.name': name });
  return (
    node.isReady &&
    closureOf(node, spec.tolerations) === undefined &&
    selects({ matchLabels: spec.nodeSelector }, node.labels) &&
    (terms.length === 0 || terms.some(matches))
  );
}

/** Evaluates a label selector, with the operators of node selectors. */
export function selects(
  { matchLabels, matchExpressions }: PassedOn,
  labels: StringMap = {},
): boolean {
  return (
    Object.entries(recordOf(matchLabels)).every(([key, value]) => labels[key] === value) &&
    recordsOf(matchExpressions).every((each) => holds(each, labels[String(each['key'])]))
  );
}

function holds({ operator, values }: PassedOn, label: string | undefined): boolean {
  const list: readonly unknown[] = Array.isArray(values) ? values : [];
  switch (operator) {
    case 'In':
      return list.includes(label);
    case 'NotIn':
      return !list.includes(label);
    case 'Exists':
      return label !== undefined;
    case 'DoesNotExist':
      return label === undefined;
    case 'Gt':
      return Number(label) > Number(list[0]);
    case 'Lt':
      return Number(label) < Number(list[0]);
    default:
      return false;
  }
}

/** An empty key or effect of a toleration matches all. */
function tolerates({ key, effect, operator, value = '' }: PassedOn, taint: PassedOn): boolean {
  return (
    (!key || key === taint['key']) &&
    (!effect || effect === taint['effect']) &&
    toleratesValue(operator, String(value), String(taint['value'] ?? ''))
  );
}

function toleratesValue(operator: unknown, tolerated: string, ofTaint: string): boolean {
  if (operator !== 'Lt' && operator !== 'Gt') return operator === 'Exists' || tolerated === ofTaint;
  if (!INTEGER.test(tolerated) || !INTEGER.test(ofTaint)) return false;
  const excess = BigInt(ofTaint) - BigInt(tolerated);
  return operator === 'Lt' ? excess < 0n : excess > 0n;
}
