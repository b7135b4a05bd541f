// The schemas for shared clusters: limits, quotas and usage of an EtcdUser, and the audit log.

import { AUDIT_ITEMS_MAX, PERMISSIONS_MAX } from './limits.ts';
import { QUANTITY_PATTERN } from './quantity.ts';
import { flag, keyedList, list, record, type Schema, text, whole } from './schema.ts';

const count = (description: string): Schema =>
  whole(description, { format: 'int64', minimum: 1, maximum: Number.MAX_SAFE_INTEGER });
const size = (description: string): Schema =>
  text(description, { pattern: QUANTITY_PATTERN, maxLength: 32 });
const figure = (description: string): Schema => whole(description, { format: 'int64' });
const PREFIX = text('Prefix of the keys.', { minLength: 1, maxLength: 256 });
const BY_PREFIX = { key: 'prefix', maxItems: PERMISSIONS_MAX };

export const LIMITS_SCHEMA: Schema = record(
  'Limits on the load of the user. Members must run etcd-ts.',
  {
    requestsPerSecond: count('Requests a second on each member.'),
    bytesPerSecond: size('Bytes of requests and responses a second on each member, like 10Mi.'),
    watchers: count('Watchers on each member.'),
    leases: count('Leases in the cluster.'),
  },
);

export const QUOTAS_SCHEMA: Schema = keyedList(
  'Quotas of prefixes that the user may write. If several EtcdUsers name one prefix, the lowest values apply.',
  record(
    'What may be stored under a prefix.',
    {
      prefix: PREFIX,
      maxBytes: size('Bytes of keys and their current values, like 1Gi.'),
      maxKeys: count('Number of keys.'),
    },
    { required: ['prefix'] },
  ),
  BY_PREFIX,
);

export const QUOTAS_STATUS_SCHEMA: Schema = keyedList(
  'Prefixes whose quotas this EtcdUser manages.',
  record(
    'What is stored under a prefix.',
    {
      prefix: PREFIX,
      usedBytes: figure('Bytes of keys and their current values.'),
      usedKeys: figure('Number of keys.'),
    },
    { required: ['prefix'] },
  ),
  BY_PREFIX,
);

export const USAGE_SCHEMA: Schema = record('Usage on the members that answered.', {
  requests: figure('Requests since each member started.'),
  refused: figure('Those refused by a limit or a quota.'),
  watchers: figure('Open watchers.'),
  leases: figure('Leases.'),
  denied: text('The last keys that the user was denied, while it lacks the permission.', {
    maxLength: 4096,
  }),
});

const AUDIT_RULE = record('Matches the requests that meet all of its conditions.', {
  kinds: list(
    'Kinds of requests.',
    text('A kind.', { enum: ['read', 'write', 'admin', 'login'] }),
    4,
  ),
  users: list('Names of users.', text('A user.'), AUDIT_ITEMS_MAX),
  prefixes: list('Prefixes of keys.', PREFIX, AUDIT_ITEMS_MAX),
  log: flag('Whether they are logged (default: true).'),
});

export const AUDIT_SCHEMA: Schema = record(
  'Audit log on the standard output of each member. Members must run etcd-ts.',
  {
    enabled: flag('Enables the audit log. A change restarts the members one by one.'),
    rules: list(
      'The first matching rule decides (default: writes, administration and logins).',
      AUDIT_RULE,
      AUDIT_ITEMS_MAX,
    ),
    whenFull: text('While the log cannot be written: drop lines (default) or refuse requests.', {
      enum: ['drop', 'refuse'],
    }),
  },
);
