// Owns the schema of spec.maintenance, and of what the status says about space.
import { DEFAULTS } from './defaults.ts';
import { QUANTITY_PATTERN } from './quantity.ts';
import { flag, record, type Schema, text } from './schema.ts';

const DAYTIME_PATTERN = '^([01][0-9]|2[0-3]):[0-5][0-9]$';

export const MAINTENANCE_SCHEMA: Schema = record('Maintenance of the database.', {
  noSpaceRemedy: flag(
    'When the database is full (NOSPACE): compact the whole history, defragment the members one at a time, and disarm the alarm once less than 80 % of the quota is used.',
    { default: false },
  ),
  defrag: record(
    'Defragmentation of the members, one at a time and the leader last, when it frees enough space. A Go etcd does not answer meanwhile.',
    {
      minFree: text('Space that a defragmentation of a member has to free, like 200Mi.', {
        pattern: QUANTITY_PATTERN,
        maxLength: 32,
        default: DEFAULTS.defragMinFree,
      }),
      from: text('Time of day in UTC from which it may start, like 02:00 (default: any time).', {
        pattern: DAYTIME_PATTERN,
        maxLength: 5,
      }),
      until: text('Time of day in UTC until which it may start.', {
        pattern: DAYTIME_PATTERN,
        maxLength: 5,
      }),
    },
  ),
});

export const SPACE_STATUS_SCHEMA: Schema = record('State of database maintenance.', {
  fullSince: text('Time since which a member has the alarm NOSPACE.', { maxLength: 32 }),
  compacted: text('Time of the last compaction for it.', { maxLength: 32 }),
  defragmenting: text('Name of the member that was defragmented last.'),
  defragmentedAt: text('Time of that.', { maxLength: 32 }),
});
