// Reads the settings of the Raft log archive. Not in etcd.
import type { ArchiveConfig } from './config.ts';
import { ConfigError } from './config-error.ts';
import type { FlagValues } from './flag-values.ts';
import { ARCHIVE_INTERVAL_MS_MAX, ARCHIVE_INTERVAL_MS_MIN } from './limits.ts';

const ENCRYPTIONS = ['AES256', 'aws:kms'] as const;

/** Undefined without --archive-url. Throws ConfigError. */
export function readArchive(values: FlagValues): ArchiveConfig | undefined {
  const url = values.text('archive-url');
  if (url === '') return undefined;
  const scheme = URL.canParse(url) ? new URL(url).protocol : '';
  if (scheme !== 'file:' && scheme !== 's3:') {
    throw new ConfigError(
      `--archive-url must be file:///FOLDER or s3://BUCKET/PREFIX (set to ${JSON.stringify(url)})`,
    );
  }
  const intervalMs = values.durationMs('archive-interval');
  if (intervalMs < ARCHIVE_INTERVAL_MS_MIN || intervalMs > ARCHIVE_INTERVAL_MS_MAX) {
    throw new ConfigError('--archive-interval must be between 100ms and 1h');
  }
  const retentionMs = Math.max(0, values.durationMs('archive-retention'));
  return {
    url,
    s3: readS3(values),
    intervalMs,
    retentionMs,
    isVerified: values.isOn('archive-verify'),
  };
}

function readS3(values: FlagValues): ArchiveConfig['s3'] {
  const given = <K extends string>(key: K, flag: string): { readonly [P in K]?: string } =>
    values.text(flag) === '' ? {} : ({ [key]: values.text(flag) } as { [P in K]: string });
  const encryption = ENCRYPTIONS.find((each) => each === values.text('archive-s3-encryption'));
  const hasStyle =
    values.text('archive-s3-endpoint') !== '' || values.isGiven('archive-s3-path-style');
  return {
    ...given('endpoint', 'archive-s3-endpoint'),
    ...(hasStyle ? { pathStyle: values.isOn('archive-s3-path-style') } : {}),
    ...given('region', 'archive-s3-region'),
    ...given('caFile', 'archive-s3-ca-file'),
    ...given('keysDirectory', 'archive-s3-keys-dir'),
    ...(encryption === undefined ? {} : { encryption }),
    ...given('kmsKeyId', 'archive-s3-kms-key-id'),
  };
}
