// The CustomResourceDefinition of EtcdUser as data.
import {
  AGE,
  type CustomResourceDefinition,
  column,
  definition,
  type PrinterColumn,
} from './crd.ts';
import { USER_SCHEMA } from './user-schema.ts';

const COLUMNS: readonly PrinterColumn[] = [
  column('Cluster', '.spec.clusterName', 'Its EtcdCluster.'),
  column('User', '.status.username', 'Name of the user in etcd.'),
  column('Secret', '.status.secretName', 'Secret with its credentials.'),
  column(
    'Status',
    '.status.conditions[?(@.type=="Ready")].reason',
    'Reason of the condition Ready.',
  ),
  AGE,
];

export const USER_CRD: CustomResourceDefinition = definition({
  kind: 'EtcdUser',
  plural: 'etcdusers',
  shortNames: ['etcdu'],
  columns: COLUMNS,
  schema: USER_SCHEMA,
  subresources: { status: {} },
});
