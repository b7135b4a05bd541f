// Rebuilds the database at a point in time from an archive, for the restore commands.
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Bucket } from '../../lib/bucket/bucket.ts';
import { badArgs, Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import type { FlagSet, FlagSpec } from '../../lib/command-line/flag-set.ts';
import type { ReplayTarget } from '../../server/archive/find-replay.ts';
import type { RestoredDatabase } from '../../server/archive/restore.ts';
import type { RestoreListener } from '../../server/archive/restore-base.ts';
import { textFlag } from '../flag-specs.ts';
import { Progress } from '../progress.ts';

/** RFC 3339, as logs and Kubernetes write times. */
const TIME = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)$/;

export const ARCHIVE_FLAG: FlagSpec = textFlag(
  'archive',
  'archive that members wrote with --archive-url: a directory, s3://BUCKET/PREFIX or azblob://CONTAINER/PREFIX',
);

export function archiveUrl(flags: FlagSet): string {
  const archive = flags.text('archive');
  if (archive === '') throw badArgs('--archive is required');
  return archive.includes('://') ? archive : pathToFileURL(resolve(archive)).href;
}

/** The value of --to-time. */
export function momentOf(time: string): ReplayTarget {
  const timeMs = Date.parse(time);
  if (TIME.test(time) && Number.isFinite(timeMs)) return { kind: 'time', timeMs };
  throw badArgs(`--to-time must be like 2026-12-24T14:00:00Z, got ${JSON.stringify(time)}`);
}

/** Loads the server modules lazily, because other commands do not need them. */
export async function replayArchive(
  bucket: Bucket,
  target: ReplayTarget,
  directory: string,
): Promise<RestoredDatabase> {
  const { restoreArchive } = await import('../../server/archive/restore.ts');
  return await withProgress((listener) => restoreArchive({ bucket, target, directory, listener }));
}

/** Shows the phases of `work`, and converts archive errors to ExitError. */
export async function withProgress<Result>(
  work: (listener: RestoreListener) => Promise<Result>,
): Promise<Result> {
  const { ArchiveError, ArchiveFormatError } = await import(
    '../../server/archive/archive-error.ts'
  );
  let progress: Progress | undefined;
  const listener: RestoreListener = {
    onPhase: (phase, totalBytes) => {
      progress?.end();
      progress = new Progress(phase, 'bytes');
      progress.expect(totalBytes);
    },
    onBytes: (sizeBytes) => progress?.add(sizeBytes),
  };
  try {
    return await work(listener);
  } catch (cause) {
    if (!(cause instanceof ArchiveError || cause instanceof ArchiveFormatError)) throw cause;
    throw new ExitError(Exit.error, cause.message, { cause });
  } finally {
    progress?.end();
  }
}
