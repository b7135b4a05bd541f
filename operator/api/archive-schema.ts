// The schema of spec.archive, and its cross-field rules.

import { SECRET, STORE_FIELDS } from './bucket-schema.ts';
import { DEFAULTS } from './defaults.ts';
import {
  areRecipientsValid,
  BAD_RECIPIENT,
  RECIPIENTS_SCHEMA,
  recipientNames,
} from './encryption-schema.ts';
import type { EtcdClusterSpec } from './etcd-cluster.ts';
import { ARCHIVE_KEYS_MAX, ARCHIVE_RANGES_MAX } from './limits.ts';
import type { Rule } from './rule.ts';
import { flag, list, record, type Schema, text } from './schema.ts';
import { DURATION_PATTERN, parseDuration } from './time.ts';

/** More than one segment per second is not worth its cost, and members accept at most an hour. */
const ARCHIVE_INTERVAL_MS_MIN = 1_000;
const ARCHIVE_INTERVAL_MS_MAX = 3_600_000;

export const ARCHIVE_SCHEMA: Schema = record(
  'Continuous archive of the log, from which any moment can be restored. Needs the image of etcd-ts. A change rolls the members.',
  {
    ...STORE_FIELDS,
    encryption: record(
      'Encrypts the archive with age.',
      {
        recipients: RECIPIENTS_SCHEMA,
        identitySecretRef: SECRET(
          'Secret whose entries are private keys, for verification and restores. Without it the archive is not verified.',
        ),
      },
      { required: ['recipients'] },
    ),
    interval: text(
      'Interval at which the leader writes: the most data that losing all members can cost.',
      {
        pattern: DURATION_PATTERN,
        maxLength: 16,
        default: DEFAULTS.archiveInterval,
      },
    ),
    retention: text('How far back a moment can be restored; 0s deletes nothing.', {
      pattern: DURATION_PATTERN,
      maxLength: 16,
      default: DEFAULTS.archiveRetention,
    }),
    compress: flag('Compresses the archive with gzip, before any encryption.'),
    verify: flag(
      'Verify each base, and every 6 hours the log after it, by restoring them in a separate process of the leader and comparing HashKV.',
      { default: true },
    ),
  },
);

export const KEY_SCHEMA: Schema = record(
  'One set of recipients.',
  {
    recipients: recipientNames(
      'The private key of any one is enough. Empty: files without encryption.',
    ),
    until: text('Last restorable time that needs this key. Absent while the key is in use.', {
      maxLength: 32,
    }),
  },
  { required: ['recipients'] },
);

export const ARCHIVE_STATUS_SCHEMA: Schema = record(
  'What the archive of the log can restore, and its bases (snapshots).',
  {
    restorable: list(
      'Time ranges that can be restored, oldest first. Between two of them is a gap.',
      record(
        'A time range, both ends included.',
        {
          from: text('First time.', { maxLength: 32 }),
          until: text('Last time; absent while the range grows with every write.', {
            maxLength: 32,
          }),
        },
        { required: ['from'] },
      ),
      ARCHIVE_RANGES_MAX,
    ),
    keys: list(
      'Keys that the restorable times need; absent if nothing is encrypted.',
      KEY_SCHEMA,
      ARCHIVE_KEYS_MAX,
    ),
    lastVerifiedLogTime: text(
      'When the newest base and the log after it were last restored as a test.',
      { maxLength: 32 },
    ),
    unreportedSince: text('Since when no leader has reported on the archive.', { maxLength: 32 }),
    lastBaseTime: text('Time of the newest base.', { maxLength: 32 }),
    lastVerifiedBaseTime: text('Time of the newest base that was restored with the right HashKV.', {
      maxLength: 32,
    }),
  },
);

/** Whether an update keeps the archive in this store, at the same place. */
function isSamePlaceCel(store: 's3' | 'azure', name: 'bucket' | 'container'): string {
  const [own, old] = [`self.archive.${store}`, `oldSelf.archive.${store}`];
  const prefixOf = (place: string): string => `(has(${place}.prefix) ? ${place}.prefix : '')`;
  return `(has(${own}) && has(${old}) && ${own}.${name} == ${old}.${name} && ${prefixOf(own)} == ${prefixOf(old)})`;
}

function placeOf({ s3, azure }: NonNullable<EtcdClusterSpec['archive']>): string {
  return JSON.stringify([s3?.bucket, azure?.container, (s3 ?? azure)?.prefix ?? '']);
}

export const ARCHIVE_RULES: readonly Rule[] = [
  {
    scope: 'spec',
    path: 'spec.archive',
    cel: '!has(self.archive) || has(self.archive.s3) != has(self.archive.azure)',
    message: 'archive needs either s3 or azure',
    holds: ({ spec: { archive } }) =>
      archive === undefined || (archive.s3 === undefined) !== (archive.azure === undefined),
  },
  {
    scope: 'spec',
    path: 'spec.archive.encryption.recipients',
    message: BAD_RECIPIENT,
    holds: ({ spec: { archive } }) => areRecipientsValid(archive?.encryption),
  },
  {
    // A member without recipients does not start on an encrypted archive.
    scope: 'spec',
    path: 'spec.archive.encryption',
    cel: `!has(self.archive) || has(self.archive.encryption) || !has(oldSelf.archive) || !has(oldSelf.archive.encryption) || !(${isSamePlaceCel('s3', 'bucket')} || ${isSamePlaceCel('azure', 'container')})`,
    message: 'an encrypted archive stays encrypted: to remove encryption, also change the prefix',
    holds: ({ spec: { archive } }, old) =>
      archive === undefined ||
      archive.encryption !== undefined ||
      old?.spec.archive?.encryption === undefined ||
      placeOf(archive) !== placeOf(old.spec.archive),
  },
  {
    scope: 'spec',
    path: 'spec.archive.interval',
    cel: `!has(self.archive) || !has(self.archive.interval) || (duration(self.archive.interval) >= duration('${ARCHIVE_INTERVAL_MS_MIN / 1000}s') && duration(self.archive.interval) <= duration('${ARCHIVE_INTERVAL_MS_MAX / 1000}s'))`,
    message: 'archive.interval is at least 1s and at most 1h',
    holds: ({ spec: { archive } }) => {
      const intervalMs = parseDuration(archive?.interval ?? DEFAULTS.archiveInterval) ?? 0;
      return intervalMs >= ARCHIVE_INTERVAL_MS_MIN && intervalMs <= ARCHIVE_INTERVAL_MS_MAX;
    },
  },
  {
    // etcd refuses to start if a flag is also set in its environment.
    scope: 'spec',
    path: 'spec.archive',
    cel: "!has(self.archive) || !has(self.options) || !has(self.options.extraArgs) || !self.options.extraArgs.exists(arg, arg.startsWith('--archive-'))",
    message: 'archive and --archive flags in options.extraArgs are mutually exclusive: use archive',
    holds: ({ spec: { archive, options } }) =>
      archive === undefined ||
      !(options?.extraArgs ?? []).some((arg) => arg.startsWith('--archive-')),
  },
];
