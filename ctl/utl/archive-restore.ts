// Implements `etcdutl restore`: creates the first member of a new cluster from a point in an
// archive. Not in etcd.

import { withEncryption } from '../../lib/bucket/encrypted-bucket.ts';
import type { Command, Invocation } from '../../lib/command-line/command.ts';
import { badArgs } from '../../lib/command-line/exit-error.ts';
import type { FlagSet } from '../../lib/command-line/flag-set.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import type { ReplayTarget } from '../../server/archive/find-replay.ts';
import { STORE_FLAGS, withBucketAt } from '../backup/bucket-flags.ts';
import { decryptionKeys, IDENTITY_FLAG } from '../backup/key-flags.ts';
import { textFlag, uintFlag } from '../flag-specs.ts';
import { ARCHIVE_FLAG, archiveUrl, momentOf, replayArchive } from './archive-replay.ts';
import { RESTORE_FLAGS } from './restore-flag-specs.ts';
import { placeFields, readRestoreFlags } from './restore-flags.ts';
import { restoreMade } from './snapshot-restore.ts';

export const restoreCommand: Command = {
  use: 'restore --archive {directory or URL} --data-dir {output dir} [options]',
  short: 'Restores the data of an archived cluster at any moment to a data directory',
  flags: [
    ARCHIVE_FLAG,
    textFlag('to-time', 'last moment to restore, such as 2026-12-24T14:00:00Z (default: the end)'),
    uintFlag('to-revision', 'last revision to restore'),
    ...RESTORE_FLAGS,
    IDENTITY_FLAG,
    ...STORE_FLAGS,
  ],
  run: restore,
};

async function restore({ args, flags }: Invocation): Promise<void> {
  if (args.length > 0) throw badArgs('restore takes no arguments');
  const url = archiveUrl(flags);
  const keys = await decryptionKeys(flags);
  const target = readTarget(flags);
  const { places, plan } = readRestoreFlags(flags, 'auto');
  const fields = { archive: flags.text('archive'), ...placeFields(places) };
  logLine('info', 'restoring from the archive', fields);
  const { digest, index, timeMs } = await withBucketAt(url, flags, (bucket) =>
    restoreMade(places, plan, (directory) =>
      replayArchive(withEncryption(bucket, keys), target, directory),
    ),
  );
  logLine('info', 'restored from the archive', {
    ...fields,
    'last-write': new Date(timeMs).toISOString(),
    revision: digest.revision,
    ...(places.revisionBump ? { 'revision-raised-by': places.revisionBump } : {}),
    'raft-index': index,
    hash: digest.hash,
    'compact-revision': digest.compactRevision,
  });
}

function readTarget(flags: FlagSet): ReplayTarget {
  const [time, revision] = [flags.text('to-time'), flags.int('to-revision')];
  if (time !== '' && revision > 0)
    throw badArgs('--to-time and --to-revision are mutually exclusive');
  if (revision > 0) return { kind: 'revision', revision };
  if (time === '') return { kind: 'end' };
  return momentOf(time);
}
