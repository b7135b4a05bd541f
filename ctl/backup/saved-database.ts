// Reads the position and hash of a saved database, for comparison with its source member or a
// restored cluster.
import { withDatabase } from '../utl/database-file.ts';
import { type HashKv, hashKv } from '../utl/hash-kv.ts';
import { META_BUCKET, MetaKey, metaValue, readU64 } from '../utl/revision-record.ts';

export interface SavedDatabase extends HashKv {
  /** The index of the last applied log entry. */
  readonly raftIndex: number;
}

/** Reads the whole file. Throws ExitError for one that is damaged. */
export async function readSaved(path: string): Promise<SavedDatabase> {
  return await withDatabase(path, (reader) => {
    const index = metaValue(reader.pairs(META_BUCKET), MetaKey.consistentIndex);
    return { ...hashKv(reader, 0), raftIndex: index === undefined ? 0 : readU64(index, 0) };
  });
}
