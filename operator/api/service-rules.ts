// Validation rules for spec.service and spec.memberServices. They reject fields that do not fit the
// Service type, which would otherwise make the API server refuse the Service later.
import { DEFAULTS } from './defaults.ts';
import type { EtcdClusterSpec } from './etcd-cluster.ts';
import { PORTS } from './names.ts';
import type { Rule } from './rule.ts';

type Place = 'service' | 'memberServices';
type ServiceSpec = NonNullable<EtcdClusterSpec['service']>;

/** A rule that applies only if the field is set. */
function fieldRule(
  [place, field]: readonly [Place, keyof ServiceSpec],
  cel: string,
  isGood: (service: ServiceSpec) => boolean,
  message: string,
): Rule {
  return {
    scope: 'spec',
    path: `spec.${place}.${field}`,
    cel: `!has(self.${place}) || !has(self.${place}.${field}) || ${cel}`,
    message,
    holds: ({ spec }) => {
      const service: ServiceSpec = spec[place] ?? {};
      return service[field] === undefined || isGood(service);
    },
  };
}

const DEFAULT_TYPES = { service: DEFAULTS.serviceType, memberServices: DEFAULTS.memberServiceType };

function needsNodes(place: Place, field: 'nodePort' | 'externalTrafficPolicy'): Rule {
  return fieldRule(
    [place, field],
    `self.${place}.type != 'ClusterIP'`,
    ({ type = DEFAULT_TYPES[place] }) => type !== 'ClusterIP',
    `${place}.${field} needs type NodePort or LoadBalancer`,
  );
}

function needsBalancer(
  place: Place,
  field: 'loadBalancerClass' | 'loadBalancerSourceRanges',
): Rule {
  return fieldRule(
    [place, field],
    `self.${place}.type == 'LoadBalancer'`,
    ({ type = DEFAULT_TYPES[place] }) => type === 'LoadBalancer',
    `${place}.${field} needs type LoadBalancer`,
  );
}

function typeRules(place: Place): readonly Rule[] {
  return [
    needsNodes(place, 'externalTrafficPolicy'),
    needsBalancer(place, 'loadBalancerClass'),
    needsBalancer(place, 'loadBalancerSourceRanges'),
  ];
}

export const SERVICE_RULES: readonly Rule[] = [
  needsNodes('service', 'nodePort'),
  ...typeRules('service'),
  ...typeRules('memberServices'),
  fieldRule(
    ['service', 'ports'],
    `self.service.ports.all(port, port.name != 'client' && port.port != ${PORTS.client})`,
    ({ ports = [] }) => ports.every(({ name, port }) => name !== 'client' && port !== PORTS.client),
    `service.ports are beside the port client (${PORTS.client}), which is there always`,
  ),
  fieldRule(
    ['service', 'ipFamilies'],
    "self.service.ipFamilies.size() < 2 || (self.service.ipFamilies[0] != self.service.ipFamilies[1] && (!has(self.service.ipFamilyPolicy) || self.service.ipFamilyPolicy != 'SingleStack'))",
    ({ ipFamilies: [first, second] = [], ipFamilyPolicy }) =>
      second === undefined || (first !== second && ipFamilyPolicy !== 'SingleStack'),
    'service.ipFamilies has two different families only with ipFamilyPolicy PreferDualStack or RequireDualStack',
  ),
];
