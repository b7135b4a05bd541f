// Reads the settings of the Raft log archive. Not in etcd.

import { recipientProblem } from '../../lib/base/age-recipient.ts';
import { BUCKET_ADDRESSES, readBucketOptions, storeOf } from '../../lib/base/bucket-options.ts';
import type { ArchiveConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';

/** Shorter intervals create too many tiny files. Longer ones lose more than a backup would. */
const ARCHIVE_INTERVAL_MS_MIN = 100;
const ARCHIVE_INTERVAL_MS_MAX = 3_600_000;

/** Undefined without --archive-url. Throws ConfigError. */
export function readArchive(values: FlagValues): ArchiveConfig | undefined {
  const url = values.text('archive-url');
  if (url === '') return undefined;
  if (storeOf(url) === undefined) {
    throw new ConfigError(
      `--archive-url must be ${BUCKET_ADDRESSES} (set to ${JSON.stringify(url)})`,
    );
  }
  const intervalMs = values.durationMs('archive-interval');
  if (intervalMs < ARCHIVE_INTERVAL_MS_MIN || intervalMs > ARCHIVE_INTERVAL_MS_MAX) {
    throw new ConfigError('--archive-interval must be between 100ms and 1h');
  }
  const retentionMs = Math.max(0, values.durationMs('archive-retention'));
  return {
    url,
    store: readBucketOptions(url, ({ name, kind }) => {
      const flag = `archive-${name}`;
      if (!values.isGiven(flag)) return '';
      return kind === 'bool' ? values.isOn(flag) : values.text(flag);
    }),
    keys: readKeySources(values),
    intervalMs,
    retentionMs,
    isCompressed: values.isOn('archive-compress'),
    isVerified: values.isOn('archive-verify'),
  };
}

function readKeySources(values: FlagValues): ArchiveConfig['keys'] {
  const recipients = values.list('archive-age-recipient');
  const recipientFiles = values.list('archive-age-recipients-file');
  for (const [i, text] of recipients.entries()) {
    const problem = recipientProblem(text.trim());
    if (problem !== undefined)
      throw new ConfigError(`--archive-age-recipient: value ${i + 1} ${problem}`);
  }
  return { recipients, recipientFiles, identityFiles: values.list('archive-age-identity-file') };
}
