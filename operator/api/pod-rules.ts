// Validation rules for spec.pod and spec.resources. User additions must not override the operator's
// settings or make the Pod invalid.
import type { EtcdClusterSpec } from './etcd-cluster.ts';
import type { PassedOn } from './kube-objects.ts';
import { DATA_MOUNT, PORTS } from './names.ts';
import type { Rule } from './rule.ts';

type PodField = 'env' | 'volumes' | 'volumeMounts' | 'sidecars' | 'initContainers';

/** A rule for each item of a list in spec.pod. The CEL expression refers to it as `item`. */
function eachItem(
  field: PodField,
  cel: string,
  isGood: (item: PassedOn, pod: NonNullable<EtcdClusterSpec['pod']>) => boolean,
  message: string,
): Rule {
  return {
    scope: 'spec',
    path: `spec.pod.${field}`,
    cel: `!has(self.pod) || !has(self.pod.${field}) || self.pod.${field}.all(item, ${cel})`,
    message,
    holds: ({ spec: { pod = {} } }) => (pod[field] ?? []).every((item) => isGood(item, pod)),
  };
}

const ports = Object.values(PORTS);

function sidecarRules(field: 'sidecars' | 'initContainers'): readonly Rule[] {
  return [
    eachItem(
      field,
      "item.name != 'etcd'",
      ({ name }) => name !== 'etcd',
      `${field} has a container named etcd, which is the name of the member's own`,
    ),
    eachItem(
      field,
      `!has(item.ports) || item.ports.all(port, !(port.containerPort in [${ports.join(', ')}]))`,
      (item) =>
        recordsOf(item['ports']).every(
          (port) => !ports.some((own) => own === port['containerPort']),
        ),
      `${field} has a container with a port of etcd (${ports.join(', ')}): containers of a Pod share its address`,
    ),
  ];
}

export const POD_RULES: readonly Rule[] = [
  eachItem(
    'env',
    "!item.name.startsWith('ETCD_')",
    ({ name }) => !String(name).startsWith('ETCD_'),
    'env has a name that begins with ETCD_, which etcd takes for a flag: use options, or extraArgs',
  ),
  eachItem(
    'volumes',
    "item.name != 'data'",
    ({ name }) => name !== 'data',
    "volumes has one named data, which is the name of the member's own",
  ),
  eachItem(
    'volumeMounts',
    'has(self.pod.volumes) && self.pod.volumes.exists(volume, volume.name == item.name)',
    ({ name }, { volumes = [] }) => volumes.some((volume) => volume['name'] === name),
    'volumeMounts names a volume that is not in pod.volumes',
  ),
  eachItem(
    'volumeMounts',
    `item.mountPath != '${DATA_MOUNT}' && !item.mountPath.startsWith('${DATA_MOUNT}/')`,
    ({ mountPath }) => !`${String(mountPath)}/`.startsWith(`${DATA_MOUNT}/`),
    `volumeMounts has a path in ${DATA_MOUNT}, where the data is`,
  ),
  ...sidecarRules('sidecars'),
  ...sidecarRules('initContainers'),
  {
    scope: 'spec',
    path: 'spec.resources',
    message: 'resources.limits.memory is in thousandths of a byte (m): write M or Mi',
    holds: ({ spec: { resources } }) => {
      const { memory } = recordOf(resources?.['limits']);
      return !String(memory).endsWith('m');
    },
  },
];

export function recordOf(value: unknown): PassedOn {
  return typeof value === 'object' && value !== null ? { ...value } : {};
}

export function recordsOf(value: unknown): readonly PassedOn[] {
  return Array.isArray(value) ? value.map(recordOf) : [];
}
