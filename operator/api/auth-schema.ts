// The schema of spec.auth.
import { objectName } from './pod-schema.ts';
import { flag, record, type Schema } from './schema.ts';

export const AUTH_SCHEMA: Schema = record(
  "etcd's users and roles. Create users with EtcdUser objects, or with etcdctl.",
  {
    enabled: flag(
      'Enables authentication. Only false disables it again, which keeps users and roles. Without this field it is on in a new cluster with auto certificates, and otherwise follows the data and status.closedByDefault.',
    ),
    rootSecretRef: record(
      'A Secret in the same namespace with the password of root, under password. A new one takes effect within a minute. Without it root authenticates with a client certificate with that common name.',
      { name: objectName('Name.') },
      { required: ['name'] },
    ),
  },
);
