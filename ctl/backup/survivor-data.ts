// Reads everything that a stopped member has as one database, and finds where its log ends.

import { join } from 'node:path';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { logLine } from '../../lib/command-line/log-line.ts';
import { indexOf } from '../../server/storage/bbolt/database-facts.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import type { LogContents } from '../../server/storage/wal/read-log.ts';
import { withDatabase } from '../utl/database-file.ts';
import { META_BUCKET, MetaKey, metaValue } from '../utl/revision-record.ts';
import { readMember } from '../utl/stopped-member.ts';

export interface Survivor {
  /** A bbolt database. */
  readonly file: string;
  /** The last index that is in it, and the highest term that the member has seen. */
  readonly position: { readonly index: number; readonly term: number };
  /** Undefined when it is lost or damaged. */
  readonly log: LogContents | undefined;
}

export async function readSurvivor(dataDir: string, scratch: string): Promise<Survivor> {
  const target = { scratch, file: join(scratch, 'db') };
  // Like --force-new-cluster, this is the last resort: no other member has the lost writes.
  const { file, tail } = await readMember(dataPaths(dataDir), target, (reason, { index }) =>
    logLine('warn', 'writes that are only in the write-ahead log are missing', {
      reason,
      'missing-after-index': index,
    }),
  );
  if (tail.kind === 'behind') {
    throw new ExitError(Exit.error, `${tail.reason}: start the member once, then try again`);
  }
  const { log } = tail;
  const meta = await withDatabase(file, (reader) => [...reader.pairs(META_BUCKET)]);
  const position = {
    index: Math.max(
      indexOf(metaValue(meta, MetaKey.consistentIndex)),
      log?.entries.at(-1)?.index ?? 0,
    ),
    term: Math.max(indexOf(metaValue(meta, MetaKey.term)), log?.hardState.term ?? 0, 1),
  };
  return { file, position, log };
}
