// The structural schema of EtcdUser, and its immutable fields.

import { CONDITION_SCHEMA } from './condition-schema.ts';
import { PERMISSIONS_MAX, SECRET_KEYS_MAX, USERNAME_LENGTH_MAX } from './limits.ts';
import { objectName } from './pod-schema.ts';
import {
  type CelRule,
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
import {
  LIMITS_SCHEMA,
  QUOTAS_SCHEMA,
  QUOTAS_STATUS_SCHEMA,
  USAGE_SCHEMA,
} from './tenant-schema.ts';
import { DURATION_PATTERN } from './time.ts';

const KEY = { maxLength: 1024 } as const;

const PERMISSION = record(
  'Keys and the access granted to them: one of prefix and key.',
  {
    prefix: text('All keys that begin with this; an empty one is all keys.', KEY),
    key: text('One key, or the first of a range.', { ...KEY, minLength: 1 }),
    rangeEnd: text('First key after the range that begins with key.', { ...KEY, minLength: 1 }),
    access: text('Access to grant.', {
      enum: ['read', 'write', 'readwrite'],
      default: 'readwrite',
    }),
  },
  {
    'x-kubernetes-validations': [
      {
        rule: 'has(self.prefix) != has(self.key)',
        message: 'a permission has either prefix or key',
      },
      { rule: '!has(self.rangeEnd) || has(self.key)', message: 'rangeEnd needs key' },
    ],
  },
);

const ENDPOINT_KEYS = ['endpoints', 'host', 'port'];
const LOGIN_KEYS = ['username', 'password', 'ca.crt', 'tls.crt', 'tls.key'];
/** The keys with credentials. Releases up to 0.7.0 wrote former.crt. */
export const CREDENTIAL_KEYS: readonly string[] = [...LOGIN_KEYS, 'former.crt'];
export const RESERVED_KEYS: readonly string[] = [...ENDPOINT_KEYS, ...CREDENTIAL_KEYS];
export const RESERVED_KEY_MESSAGE = 'the operator writes a key of this name itself';

const SECRET_KEY = record(
  'A further key of the Secret, with the value of another.',
  {
    // Kubernetes refuses "." and names that begin with "..".
    name: text('Name of the key.', { pattern: '^\\.?[-_A-Za-z0-9][-._A-Za-z0-9]*$' }),
    from: text('Key whose value it has.', { enum: [...ENDPOINT_KEYS, ...LOGIN_KEYS] }),
  },
  {
    required: ['name', 'from'],
    'x-kubernetes-validations': [
      { rule: `!(self.name in ${JSON.stringify(RESERVED_KEYS)})`, message: RESERVED_KEY_MESSAGE },
    ],
  },
);

const CERTIFICATE = record('The certificate in the Secret, if the client port has TLS.', {
  duration: text('Its lifetime (default: 2160h). It is renewed after two thirds of that.', {
    pattern: DURATION_PATTERN,
    maxLength: 16,
    'x-kubernetes-validations': [
      {
        rule: "duration(self) >= duration('1h') && duration(self) <= duration('87600h')",
        message: 'must be between 1h and 87600h',
      },
    ],
  }),
  omitCommonName: flag(
    'The certificate names no user, and programs log in with the password. Clients of the JSON gateway, such as Patroni, need this: etcd refuses their certificates otherwise.',
  ),
});

/** Changing these would leave the old user in etcd, or the old Secret with its credentials. */
const FIXED: readonly CelRule[] = ['clusterName', 'username', 'secretName'].map((field) => ({
  rule: `has(self.${field}) == has(oldSelf.${field}) && (!has(self.${field}) || self.${field} == oldSelf.${field})`,
  message: `${field} cannot be changed: create another EtcdUser`,
}));

export const USER_SPEC_SCHEMA: Schema = record(
  'Cluster and permissions of the user.',
  {
    clusterName: objectName('Name of the EtcdCluster, in the same namespace.'),
    username: text('Name of the user in etcd, and of its role (default: that of the EtcdUser).', {
      pattern: '^[-A-Za-z0-9_.:@]+$',
      minLength: 1,
      maxLength: USERNAME_LENGTH_MAX,
    }),
    permissions: list('Permissions of the user.', PERMISSION, PERMISSIONS_MAX),
    limits: LIMITS_SCHEMA,
    quotas: QUOTAS_SCHEMA,
    secretName: objectName(
      'Secret that the operator creates for the programs of the user (default: the name of the EtcdUser and "-etcd").',
    ),
    secretTemplate: record('Labels and annotations for that Secret.', {
      labels: labelMap('Labels; those of the operator take precedence.'),
      annotations: stringMap('Annotations; those of the operator take precedence.'),
    }),
    passwordSecret: record(
      'Your own Secret in the same namespace, with the password under the key password (default: a generated one). A new password takes effect within a minute.',
      { name: objectName('Name.') },
      { required: ['name'] },
    ),
    certificate: CERTIFICATE,
    secretKeys: keyedList(
      'Further keys of the Secret, for programs that expect other names. They follow each renewal.',
      SECRET_KEY,
      { key: 'name', maxItems: SECRET_KEYS_MAX },
    ),
    whenDeleted: text(
      'Keys of a deleted EtcdUser. Delete removes those that it may write and no other EtcdUser may see.',
      { enum: ['Retain', 'Delete'], default: 'Retain' },
    ),
  },
  { required: ['clusterName'], 'x-kubernetes-validations': FIXED },
);

export const USER_STATUS_SCHEMA: Schema = record('Last observed state of the user.', {
  observedGeneration: { ...whole('Generation of spec that was observed.'), format: 'int64' },
  username: text(
    'Name of the user in etcd. It has a suffix such as ~2 if a deleted EtcdUser had a certificate for its name.',
  ),
  secretName: text('Secret with its credentials.'),
  expires: text('Time until which its certificate is valid.', { maxLength: 32 }),
  usage: USAGE_SCHEMA,
  quotas: QUOTAS_STATUS_SCHEMA,
  conditions: keyedList('Ready.', CONDITION_SCHEMA, { key: 'type', maxItems: 8 }),
});

export const USER_SCHEMA: Schema = {
  type: 'object',
  description: 'A user of an EtcdCluster, with its permissions and a Secret for its programs.',
  required: ['spec'],
  properties: {
    apiVersion: { type: 'string', description: 'etcd-ts.io/v1alpha1.' },
    kind: { type: 'string', description: 'EtcdUser.' },
    metadata: { type: 'object' },
    spec: USER_SPEC_SCHEMA,
    status: USER_STATUS_SCHEMA,
  },
};
