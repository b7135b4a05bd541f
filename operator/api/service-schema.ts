// The schemas of spec.service (the client Service, and the IP families of all Services) and
// spec.memberServices (one Service per member).

import { DEFAULTS } from './defaults.ts';
import { LIST_ITEMS_MAX } from './limits.ts';
import {
  keyedList,
  labelMap,
  list,
  record,
  type Schema,
  stringMap,
  text,
  whole,
} from './schema.ts';

const PORT = { minimum: 1, maximum: 65_535 };
const PORT_NAME_PATTERN = '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$';

const EXTRA_PORT = record(
  'A port.',
  {
    name: text('Name.', { pattern: PORT_NAME_PATTERN, maxLength: 63 }),
    port: whole('Port of the Service.', PORT),
    targetPort: {
      description: 'Number or name of the port of the Pods (default: port).',
      'x-kubernetes-int-or-string': true,
    },
    protocol: text('Protocol (default: TCP).', { enum: ['TCP', 'UDP', 'SCTP'] }),
    nodePort: whole(
      'Node port, with type NodePort or LoadBalancer (default: chosen by Kubernetes).',
      PORT,
    ),
  },
  { required: ['name', 'port'] },
);

/** Fields common to externally reachable Services. */
const FROM_OUTSIDE: Readonly<Record<string, Schema>> = {
  loadBalancerClass: text(
    'Load balancer class, like service.k8s.aws/nlb. Immutable while type is LoadBalancer.',
  ),
  loadBalancerSourceRanges: list(
    'Client addresses that the load balancer accepts, like 10.0.0.0/8 (default: all).',
    text('A range.', { pattern: '^[0-9a-fA-F.:]+/[0-9]{1,3}$', maxLength: 64 }),
    LIST_ITEMS_MAX,
  ),
  externalTrafficPolicy: text(
    'Local preserves client addresses and only uses nodes with a member (default: Cluster).',
    { enum: ['Cluster', 'Local'] },
  ),
};

export const SERVICE_SCHEMA: Schema = record(
  'Service for clients. status.endpoints has one URL per voter.',
  {
    type: text('Type of the Service.', {
      enum: ['ClusterIP', 'NodePort', 'LoadBalancer'],
      default: DEFAULTS.serviceType,
    }),
    labels: labelMap('Labels of the Service; those of the operator take precedence.'),
    annotations: stringMap('Annotations of the Service.'),
    nodePort: whole(
      'Node port, with type NodePort or LoadBalancer (default: chosen by Kubernetes).',
      PORT,
    ),
    ...FROM_OUTSIDE,
    trafficDistribution: text('Prefers members near the client. Needs Kubernetes 1.31.', {
      enum: ['PreferClose', 'PreferSameZone', 'PreferSameNode'],
    }),
    ports: keyedList(
      'Additional ports, like those of sidecars. The port client (2379) always exists.',
      EXTRA_PORT,
      {
        key: 'name',
        maxItems: LIST_ITEMS_MAX,
      },
    ),
    aliases: list(
      'Further Services in this namespace that lead to the voters, such as those that a takeover has switched. A missing one is created; one that leads elsewhere is left alone and reported. Before Kubernetes 1.36, a name must begin with a letter.',
      text('Name.', { pattern: PORT_NAME_PATTERN, maxLength: 63 }),
      LIST_ITEMS_MAX,
    ),
    ipFamilyPolicy: text(
      'IP family policy of all Services of the cluster (default: SingleStack).',
      { enum: ['SingleStack', 'PreferDualStack', 'RequireDualStack'] },
    ),
    ipFamilies: list(
      'IP families of all Services of the cluster, the primary one first. The primary one is immutable.',
      text('An IP family.', { enum: ['IPv4', 'IPv6'] }),
      2,
    ),
  },
);

export const MEMBER_SERVICES_SCHEMA: Schema = record(
  'Creates a Service for each member, with its name, for clients outside Kubernetes.',
  {
    type: text('Type of the Services.', {
      enum: ['ClusterIP', 'NodePort', 'LoadBalancer'],
      default: DEFAULTS.memberServiceType,
    }),
    labels: labelMap('Labels of the Services; those of the operator take precedence.'),
    annotations: stringMap(
      'Annotations of the Services. "{member}" is replaced by the name of the member.',
    ),
    ...FROM_OUTSIDE,
    advertisedHost: text(
      'External host name of each member, like {member}.etcd.example.com, which members advertise to clients in addition to the internal one.',
      { pattern: '^[-a-z0-9.]*[{]member[}][-a-z0-9.]*$' },
    ),
    advertisedPort: whole('Port of advertisedHost (default: 2379).', PORT),
  },
);
