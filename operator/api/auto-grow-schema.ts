// The schema and validation rules of storage.autoGrow, and the schema of status.grown.
import { DEFAULTS } from './defaults.ts';
import { parseQuantity, QUANTITY_PATTERN } from './quantity.ts';
import type { Rule } from './rule.ts';
import { record, type Schema, text } from './schema.ts';

export const AUTO_GROW_SCHEMA: Schema = record(
  'Raises the quota of the database, and with it the volumes, before the database is full. Each larger quota rolls the members one at a time, the leader last.',
  {
    limit: text(
      'Size up to which volumes may grow, like 100Gi. The quota grows up to half of it.',
      { pattern: QUANTITY_PATTERN, maxLength: 32 },
    ),
  },
  { required: ['limit'] },
);

export const GROWN_SCHEMA: Schema = record(
  'Sizes that storage.autoGrow has raised above spec.',
  {
    size: text('Size of each volume.', { maxLength: 32 }),
    quotaBackendBytes: text('Maximum size of the database.', { maxLength: 32 }),
    since: text('Time of the last growth.', { maxLength: 32 }),
  },
  { required: ['since'] },
);

const SELF = 'self.storage.autoGrow';

export const AUTO_GROW_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.storage.autoGrow',
    cel: `!has(${SELF}) || self.storage.medium == 'Disk'`,
    message: 'autoGrow needs medium Disk: no other can grow while a member runs',
    holds: ({ spec: { storage } }) =>
      storage?.autoGrow === undefined || (storage.medium ?? DEFAULTS.medium) === 'Disk',
  },
  {
    scope: 'spec',
    path: 'spec.storage.autoGrow.limit',
    cel: `!has(${SELF}) || quantity(${SELF}.limit).compareTo(quantity(self.storage.size)) >= 0`,
    message: 'autoGrow.limit is at least storage.size: volumes only grow',
    holds: ({ spec: { storage } }) => {
      const limit = parseQuantity(storage?.autoGrow?.limit ?? '');
      const size = parseQuantity(storage?.size ?? DEFAULTS.storageSize);
      return limit === undefined || size === undefined || limit >= size;
    },
  },
];
