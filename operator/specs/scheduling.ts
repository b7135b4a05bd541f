// Places members on separate nodes and spreads them over zones. By default these are preferences,
// so that a cluster also starts on one machine. A user's affinity is added to them, and a user's
// spread constraints replace the zone constraint.
import type { PassedOn, PodSpec } from '../api/kube-objects.ts';
import { LABEL_MEMBER, podSelector } from '../api/labels.ts';
import type { ClusterContext } from './context.ts';

type Scheduling = Pick<PodSpec, 'affinity' | 'topologySpreadConstraints'>;

const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';
const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';

/**
 * `outgoing` members do not count for the spread. With them, the last new member of a rollout would
 * find all zones equally full, and leave empty the zone of the member that it replaces.
 */
export function schedulingOf(context: ClusterContext, outgoing: readonly string[]): Scheduling {
  const matchExpressions = [{ key: LABEL_MEMBER, operator: 'NotIn', values: outgoing }];
  const staying = {
    matchLabels: podSelector(context.name),
    ...(outgoing.length === 0 ? {} : { matchExpressions }),
  };
  return {
    affinity: affinityOf(context, staying),
    topologySpreadConstraints: spreadOf(context, staying),
  };
}

/**
 * The scheduling fields in a Pod's fingerprint. The default preference is omitted if the user sets
 * an affinity, so that Pods already placed without it are not restarted.
 */
export function hashedSchedulingOf(context: ClusterContext): Scheduling {
  const { affinity, antiAffinity } = context.spec.pod;
  const scheduling = schedulingOf(context, []);
  const isUsers = affinity !== undefined && antiAffinity !== 'Required';
  return isUsers ? { ...scheduling, affinity } : scheduling;
}

function affinityOf({ name, spec: { pod } }: ClusterContext, staying: PassedOn): PassedOn {
  // An empty affinity has no other purpose than to turn the default off.
  const isEmpty = pod.affinity !== undefined && Object.keys(pod.affinity).length === 0;
  const { affinity = {}, antiAffinity = isEmpty ? 'None' : 'Preferred' } = pod;
  if (antiAffinity === 'None') return affinity;
  const topologyKey = 'kubernetes.io/hostname';
  const given: PassedOn = Object(affinity['podAntiAffinity']);
  const [field, term] =
    antiAffinity === 'Required'
      ? [REQUIRED, { labelSelector: { matchLabels: podSelector(name) }, topologyKey }]
      : [PREFERRED, { weight: 100, podAffinityTerm: { labelSelector: staying, topologyKey } }];
  const terms: unknown = given[field];
  const all = [...(Array.isArray(terms) ? terms : []), term];
  return { ...affinity, podAntiAffinity: { ...given, [field]: all } };
}

function spreadOf({ spec: { pod } }: ClusterContext, labelSelector: PassedOn): readonly PassedOn[] {
  const zones: PassedOn = {
    maxSkew: 1,
    topologyKey: 'topology.kubernetes.io/zone',
    whenUnsatisfiable: 'ScheduleAnyway',
  };
  return (pod.topologySpreadConstraints ?? [zones]).map((constraint) => ({
    labelSelector,
    ...constraint,
  }));
}
