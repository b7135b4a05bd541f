// The schema of spec.pod: the user's additions to member Pods. Kubernetes types are passed through
// (core-schemas.ts), and rules.ts rejects values that conflict with the operator's own fields.
import { core } from './core-schemas.ts';
import { GRACE_SECONDS_MAX, GRACE_SECONDS_MIN, LIST_ITEMS_MAX } from './limits.ts';
import {
  flag,
  keyedList,
  labelMap,
  list,
  record,
  type Schema,
  stringMap,
  text,
  whole,
} from './schema.ts';

const SUBDOMAIN_PATTERN = '^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$';

/** The name of a referenced object. */
export function objectName(description: string): Schema {
  return text(description, { pattern: SUBDOMAIN_PATTERN });
}

function probe(description: string): Schema {
  return record(description, {
    initialDelaySeconds: whole('Seconds between the start of the container and the first probe.', {
      minimum: 0,
    }),
    periodSeconds: whole('Seconds between probes.', { minimum: 1 }),
    timeoutSeconds: whole('Seconds after which a probe times out.', {
      minimum: 1,
    }),
    failureThreshold: whole('Consecutive failures after which the probe has failed.', {
      minimum: 1,
    }),
  });
}

const PLACEMENT: Readonly<Record<string, Schema>> = {
  affinity: core('Affinity', 'Affinity, in addition to that of antiAffinity.', 'pod.spec.affinity'),
  antiAffinity: text(
    'Whether members keep off the nodes of other members (default: Preferred). Required needs a node for each member, and one more while members are replaced in a rollout.',
    { enum: ['Preferred', 'Required', 'None'] },
  ),
  tolerations: list(
    'Tolerations.',
    core('Toleration', 'A toleration.', 'pod.spec.tolerations'),
    LIST_ITEMS_MAX,
  ),
  nodeSelector: labelMap('Labels that a node must have.'),
  topologySpreadConstraints: list(
    'Topology spread constraints (default: spread members over zones if possible).',
    core(
      'TopologySpreadConstraint',
      'A constraint (default of labelSelector: the members of the cluster).',
      'pod.spec.topologySpreadConstraints',
    ),
    LIST_ITEMS_MAX,
  ),
  priorityClassName: objectName('Priority class.'),
  schedulerName: text('Scheduler (default: default-scheduler).'),
  runtimeClassName: objectName('Runtime class.'),
};

const NETWORK: Readonly<Record<string, Schema>> = {
  dnsPolicy: text('DNS policy (default: ClusterFirst).', {
    enum: ['ClusterFirst', 'ClusterFirstWithHostNet', 'Default', 'None'],
  }),
  dnsConfig: core(
    'PodDNSConfig',
    'Name servers, search domains and options in addition to dnsPolicy. Members must still resolve the names of Services.',
    'pod.spec.dnsConfig',
  ),
  hostAliases: keyedList(
    'Entries of /etc/hosts.',
    core('HostAlias', 'An address and its names.', 'pod.spec.hostAliases'),
    { key: 'ip', maxItems: LIST_ITEMS_MAX },
  ),
};

const CONTAINERS: Readonly<Record<string, Schema>> = {
  env: keyedList(
    'Environment variables of etcd. Names that begin with ETCD_ are refused: use options.',
    core('EnvVar', 'A variable.', 'pod.spec.containers.env'),
    { key: 'name', maxItems: LIST_ITEMS_MAX },
  ),
  volumes: keyedList(
    'Additional volumes for etcd (volumeMounts), sidecars and initContainers. The data of the member is in the volume "data".',
    core('Volume', 'A volume.', 'pod.spec.volumes'),
    { key: 'name', maxItems: LIST_ITEMS_MAX },
  ),
  volumeMounts: keyedList(
    'Mounts of these volumes in the etcd container.',
    core('VolumeMount', 'A mount.', 'pod.spec.containers.volumeMounts'),
    { key: 'mountPath', maxItems: LIST_ITEMS_MAX },
  ),
  sidecars: keyedList(
    'Additional containers. A Pod is ready when all its containers are.',
    core('Container', 'A container.', 'pod.spec.containers'),
    { key: 'name', maxItems: LIST_ITEMS_MAX },
  ),
  initContainers: keyedList(
    'Containers that run to completion before etcd starts.',
    core('Container', 'A container.', 'pod.spec.initContainers'),
    { key: 'name', maxItems: LIST_ITEMS_MAX },
  ),
  probes: record('Timing of the probes of etcd.', {
    startup: probe('Startup probe (default: fails after 30 minutes).'),
    readiness: probe('Readiness probe (default: fails after 15 seconds).'),
    liveness: probe('Liveness probe (default: fails after 2 minutes).'),
  }),
  terminationGracePeriodSeconds: whole(
    'Seconds for a member to transfer leadership and stop (default: 30).',
    { minimum: GRACE_SECONDS_MIN, maximum: GRACE_SECONDS_MAX },
  ),
};

const SECURITY: Readonly<Record<string, Schema>> = {
  securityContext: core(
    'PodSecurityContext',
    'Pod security context; its fields take precedence over those of the operator, and null removes one of these.',
    'pod.spec.securityContext',
  ),
  containerSecurityContext: core(
    'SecurityContext',
    'Security context of etcd; its fields take precedence over those of the operator.',
    'pod.spec.containers.securityContext',
  ),
  serviceAccountName: objectName('ServiceAccount of the Pods (default: default).'),
  automountServiceAccountToken: flag(
    'Mounts the token of the ServiceAccount (default: false). Only sidecars need it.',
  ),
};

export const POD_SCHEMA: Schema = record(
  'Additions to the Pods of members. A change rolls the members one at a time.',
  {
    labels: labelMap('Labels; those of the operator take precedence.'),
    annotations: stringMap('Annotations; those of the operator take precedence.'),
    ...PLACEMENT,
    ...SECURITY,
    ...CONTAINERS,
    ...NETWORK,
  },
);
