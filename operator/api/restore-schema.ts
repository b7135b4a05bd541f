// The schema and validation rules of spec.bootstrap.restore.
import { BUCKET_FIELDS, FILE_PATTERN } from './bucket-schema.ts';
import { DEFAULTS } from './defaults.ts';
import type { Rule } from './rule.ts';
import { record, type Schema, text, whole } from './schema.ts';

export const RESTORE_SCHEMA: Schema = record(
  'What to start from: backupName, or s3, azure or volume with file or toTime.',
  {
    backupName: text('Name of an EtcdBackup in the same namespace.'),
    ...BUCKET_FIELDS,
    file: text('Name of the file in s3, azure or volume.', {
      pattern: FILE_PATTERN,
      maxLength: 1024,
    }),
    toTime: text(
      'Moment to restore from the archive in s3, azure or volume (spec.archive of the old cluster), like 2026-12-24T14:00:00Z, or latest.',
      {
        pattern: '^(latest|[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]+)?Z)$',
        maxLength: 32,
      },
    ),
    bumpRevision: {
      ...whole(
        '0 keeps the revision of the backup. Any other value raises it to one from the clock, above all that clients have seen, and compacts the older ones.',
        { minimum: 0, maximum: 1_000_000_000_000, default: DEFAULTS.bumpRevision },
      ),
      format: 'int64',
    },
  },
);

const SOURCES = ['backupName', 's3', 'azure', 'volume'] as const;
const WHATS = ['backupName', 'file', 'toTime'] as const;
const SELF = 'self.bootstrap.restore';
const count = (names: readonly string[]): string =>
  names.map((name) => `(has(${SELF}.${name}) ? 1 : 0)`).join(' + ');
const ABSENT = `!has(self.bootstrap) || !has(${SELF})`;

export const RESTORE_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.bootstrap.restore',
    cel: `${ABSENT} || (${count(SOURCES)} == 1 && ${count(WHATS)} == 1)`,
    message: 'restore needs backupName, or one of s3, azure and volume with file or toTime',
    holds: ({ spec: { bootstrap } }) => {
      const { restore } = bootstrap ?? {};
      if (restore === undefined) return true;
      return [SOURCES, WHATS].every(
        (names) => names.filter((name) => restore[name] !== undefined).length === 1,
      );
    },
  },
];
