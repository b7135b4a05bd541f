// The schemas of spec.maintenance and status.space.
import { DEFAULTS } from './defaults.ts';
import { QUANTITY_PATTERN } from './quantity.ts';
import { flag, list, record, type Schema, text, whole } from './schema.ts';

const DAYTIME_PATTERN = '^([01][0-9]|2[0-3]):[0-5][0-9]$';

export const WEEKDAYS = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'] as const;

const WINDOW: Schema = record(
  'When healthy members may be restarted or replaced for a changed spec (default: any time). Repairs and scaling never wait for it.',
  {
    days: list(
      'Days on which the window opens (default: every day).',
      text('A day.', { enum: [...WEEKDAYS] }),
      WEEKDAYS.length,
    ),
    from: text('Time of day at which it opens, like 22:00.', {
      pattern: DAYTIME_PATTERN,
      maxLength: 5,
    }),
    until: text('Time of day at which it closes; on the next day unless it is later than from.', {
      pattern: DAYTIME_PATTERN,
      maxLength: 5,
    }),
    timeZone: text('Time zone, like Europe/Berlin (default: UTC).', { maxLength: 64 }),
  },
  { required: ['from', 'until'] },
);

export const MAINTENANCE_SCHEMA: Schema = record('Maintenance of the database and the members.', {
  window: WINDOW,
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
  compactedRevision: { ...whole('Revision of that compaction.'), format: 'int64' },
  defragmenting: text('Name of the member whose defragmentation has not shown an effect yet.'),
  defragmentingBytes: {
    ...whole('Database size of the member before its defragmentation.'),
    format: 'int64',
  },
  defragmentedAt: text('Start of the last defragmentation.', { maxLength: 32 }),
});
