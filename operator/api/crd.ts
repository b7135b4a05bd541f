// The CustomResourceDefinitions as data; scripts/gen-crd.ts writes manifests/crds from them.
import { CLUSTER_SCHEMA } from './cluster-schema.ts';
import { GROUP, VERSION } from './etcd-cluster.ts';
import { MEMBER_SCHEMA } from './member-schema.ts';
import { NOT_OBSERVED } from './meta.ts';
import { type Schema, whole } from './schema.ts';

export interface PrinterColumn {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'date';
  readonly jsonPath: string;
  readonly description: string;
  readonly priority?: number;
}

export interface CustomResourceDefinition {
  readonly apiVersion: 'apiextensions.k8s.io/v1';
  readonly kind: 'CustomResourceDefinition';
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly group: string;
    readonly scope: 'Namespaced';
    readonly names: Readonly<Record<string, string | readonly string[]>>;
    readonly versions: readonly CrdVersion[];
  };
}

interface CrdVersion {
  readonly name: string;
  readonly served: true;
  readonly storage: true;
  readonly additionalPrinterColumns: readonly PrinterColumn[];
  readonly subresources: Readonly<Record<string, unknown>>;
  readonly schema: { readonly openAPIV3Schema: Schema };
}

export const AGE: PrinterColumn = {
  name: 'Age',
  type: 'date',
  jsonPath: '.metadata.creationTimestamp',
  description: 'Time since it was created.',
};

const CLUSTER_COLUMNS: readonly PrinterColumn[] = [
  { ...column('Desired', '.spec.replicas', 'Desired number of voting members.'), type: 'integer' },
  { ...column('Ready', '.status.readyReplicas', 'Number of healthy voters.'), type: 'integer' },
  column('Leader', '.status.leader', 'Name of the leader.'),
  column('Version', '.status.version', 'Lowest running version.'),
  column(
    'Status',
    '.status.conditions[?(@.type=="Ready")].reason',
    'Reason of the condition Ready.',
  ),
  AGE,
  { ...column('Cluster ID', '.status.clusterID', 'Cluster ID.'), priority: 1 },
];

const MEMBER_COLUMNS: readonly PrinterColumn[] = [
  column('Cluster', '.spec.clusterName', 'Its EtcdCluster.'),
  column('Phase', '.status.phase', 'Phase of its life cycle.'),
  column('ID', '.status.memberID', 'Member ID.'),
  AGE,
];

export const CLUSTER_CRD: CustomResourceDefinition = definition({
  kind: 'EtcdCluster',
  plural: 'etcdclusters',
  shortNames: ['etcd'],
  columns: CLUSTER_COLUMNS,
  schema: CLUSTER_SCHEMA,
  subresources: {
    status: {},
    scale: {
      specReplicasPath: '.spec.replicas',
      statusReplicasPath: '.status.replicas',
      labelSelectorPath: '.status.selector',
    },
  },
});

export const MEMBER_CRD: CustomResourceDefinition = definition({
  kind: 'EtcdMember',
  plural: 'etcdmembers',
  shortNames: ['etcdm'],
  columns: MEMBER_COLUMNS,
  schema: MEMBER_SCHEMA,
  subresources: { status: {} },
});

export function column(name: string, jsonPath: string, description: string): PrinterColumn {
  return { name, type: 'string', jsonPath, description };
}

export function definition(options: {
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly columns: readonly PrinterColumn[];
  readonly schema: Schema;
  readonly subresources: Readonly<Record<string, unknown>>;
}): CustomResourceDefinition {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `${options.plural}.${GROUP}` },
    spec: {
      group: GROUP,
      scope: 'Namespaced',
      names: {
        kind: options.kind,
        listKind: `${options.kind}List`,
        plural: options.plural,
        singular: options.kind.toLowerCase(),
        shortNames: options.shortNames,
        categories: ['etcd-ts'],
      },
      versions: [
        {
          name: VERSION,
          served: true,
          storage: true,
          additionalPrinterColumns: options.columns,
          subresources: options.subresources,
          schema: { openAPIV3Schema: withUnobservedStatus(options.schema) },
        },
      ],
    },
  };
}

/**
 * Helm and Flux consider an object without a status ready, but wait while observedGeneration
 * differs from metadata.generation. The default status makes them wait until the operator writes
 * one.
 */
function withUnobservedStatus(schema: Schema): Schema {
  const { status = {} } = schema.properties ?? {};
  const observedGeneration = {
    ...whole(`${NOT_OBSERVED} until the operator has seen the object.`),
    format: 'int64',
  };
  const marked = {
    ...status,
    properties: { observedGeneration, ...status.properties },
    default: { observedGeneration: NOT_OBSERVED },
  };
  return { ...schema, properties: { ...schema.properties, status: marked } };
}
