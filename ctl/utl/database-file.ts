// Opens a database for reading: a snapshot, a copy of a member's database, or a stopped member's
// data directory.

import { statSync } from 'node:fs';
import { Exit, ExitError } from '../../lib/command-line/exit-error.ts';
import { BboltReader } from '../../server/storage/bbolt/bbolt-reader.ts';
import { BboltError } from '../../server/storage/bbolt/page.ts';
import { dataPaths } from '../../server/storage/data-dir.ts';
import type { DiskFile } from '../../server/storage/file-system.ts';
import { NODE_FILE_SYSTEM } from '../../server/storage/node-file-system.ts';
import { PACKING_HEAD_BYTES, packingAdvice } from './packing.ts';
import { dataDirOf, withDatabaseOf } from './stopped-member.ts';

/**
 * Runs `use` with the database in `path`. Throws when there is no such file or no database in
 * it. `walDir` applies to a data directory.
 */
export async function withDatabase<Result>(
  path: string,
  use: (reader: BboltReader, file: DiskFile) => Result | Promise<Result>,
  walDir: string = '',
): Promise<Result> {
  const dataDir = dataDirOf(path);
  if (dataDir !== undefined)
    return withDatabaseOf(dataPaths(dataDir, walDir), (saved) => withDatabase(saved, use));
  // Go's message for a missing file names this call.
  statSync(path);
  const file = NODE_FILE_SYSTEM.open(path, 'read');
  try {
    return await use(openReader(file), file);
  } catch (error) {
    if (!(error instanceof BboltError)) throw error;
    throw new ExitError(
      Exit.error,
      `snapshot file integrity check failed. 1 errors found.\n${error.message}`,
      { cause: error },
    );
  } finally {
    file.close();
  }
}

function openReader(file: DiskFile): BboltReader {
  try {
    return new BboltReader(file);
  } catch (error) {
    if (!(error instanceof BboltError)) throw error;
    const head = new Uint8Array(PACKING_HEAD_BYTES);
    file.read(head, 0);
    throw new ExitError(Exit.error, packingAdvice(head) ?? 'invalid database', { cause: error });
  }
}
